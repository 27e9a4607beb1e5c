package relocate_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// nodes returns nodes of 8 GPUs. The first letter of a name is the node's rack.
func nodes(names string) (list []node) {
	for name := range strings.FieldsSeq(names) {
		list = append(list, node{Name: name, Rack: name[:1], GPU: 8, CPU: 64})
	}
	return list
}

// twoHalves is the first example of README.md: the pod p has to leave a1 for a job of 8 GPUs.
func twoHalves() *scene {
	return &scene{
		Nodes: nodes("a1 b1"),
		Pods:  []pod{{Name: "p", Node: "a1", GPU: 4, Priority: 100}, {Name: "q", Node: "b1", GPU: 4, Fixed: true}},
		Job:   []pod{{Name: "job", GPU: 8}},
	}
}

// withGroup puts p in a group with two pods that take no GPU.
func withGroup(s *scene, g group) {
	g.Name = "g"
	s.Groups, s.Pods[0].Group = []group{g}, "g"
	s.Pods = append(s.Pods, pod{Name: "g1", Node: "b1", Group: "g"}, pod{Name: "g2", Node: "b1", Group: "g"})
}

// withSecondHole adds the node a2, which also has room for p, but is a looser fit than b1.
func withSecondHole(s *scene) {
	s.Nodes = append(s.Nodes, nodes("a2")...)
	s.Pods = append(s.Pods, pod{Name: "r", Node: "a2", GPU: 1, Fixed: true})
}

// Each rule is tested from both sides. The answer lists the moves, as "p>b1", or "p" if any node will do.
func TestRules(t *testing.T) {
	const none = "no plan"
	for _, test := range []struct {
		name   string
		change func(*scene)
		want   string
	}{
		{"a higher priority moves", func(*scene) {}, "p>b1"},
		{"in a plain cluster too", func(s *scene) { s.Plain = true }, "p>b1"},
		{"the job fits already", func(s *scene) { s.Job[0].GPU = 4 }, ""},
		{"no destination", func(s *scene) { s.Pods[1].GPU = 5 }, none},
		{"Movable refuses", func(s *scene) { s.Pods[0].Fixed = true }, none},
		{"almost critical", func(s *scene) { s.Pods[0].Priority = 2e9 - 1 }, "p>b1"},
		{"critical", func(s *scene) { s.Pods[0].Priority = 2e9 }, none},
		{"the job's own group", func(s *scene) { s.Pods[0].Group, s.Job[0].Group = "job", "job" }, none},
		{"a terminating pod counts as gone", func(s *scene) { s.Pods[0].Leaving = true }, ""},
		{"unless Movable refuses it", func(s *scene) { s.Pods[0].Leaving, s.Pods[0].Fixed = true, true }, none},
		{"a nominee keeps its room", func(s *scene) {
			s.Pods = append(s.Pods, pod{Name: "n", Node: "b1", GPU: 1, Priority: -1, Nominated: true})
		}, none},
		{"the cheaper pod moves", func(s *scene) { s.Pods[0].Cost, s.Pods[1].Fixed = 1, false }, "q>a1"},
		{"a chain of moves", func(s *scene) {
			s.Nodes = nodes("a1 b1 c1")
			s.Pods = append(s.Pods, pod{Name: "small", Node: "b1", GPU: 2},
				pod{Name: "r", Node: "c1", GPU: 6, Fixed: true})
		}, "p>b1 small>c1"},

		{"a PDB allows it", func(s *scene) { s.Pods[0].Budget, s.Budgets = "x", map[string]int{"x": 1} }, "p>b1"},
		{"a PDB is spent", func(s *scene) { s.Pods[0].Budget, s.Budgets = "x", map[string]int{"x": 0} }, none},
		{"a PDB counts all moves", func(s *scene) {
			s.Pods[0].GPU, s.Pods[0].Budget, s.Budgets = 2, "x", map[string]int{"x": 1}
			s.Pods = append(s.Pods, pod{Name: "p2", Node: "a1", GPU: 2, Budget: "x"})
		}, none},

		{"an atomic group restarts whole", func(s *scene) { withGroup(s, group{}) }, "g1 g2 p>b1"},
		{"or not at all", func(s *scene) { withGroup(s, group{}); s.Pods[2].Fixed = true }, none},
		{"an elastic group above its minimum", func(s *scene) { withGroup(s, group{Min: 2}) }, "p>b1"},
		{"an elastic group at its minimum", func(s *scene) { withGroup(s, group{Min: 3}) }, "g1 g2 p>b1"},
		{"a required pod takes its group along", func(s *scene) {
			withGroup(s, group{Min: 2})
			s.Pods[0].Required = true
		}, "g1 g2 p>b1"},
		{"a required pod cannot go alone", func(s *scene) {
			withGroup(s, group{Min: 2})
			s.Pods[0].Required, s.Pods[2].Fixed = true, true
		}, none},
		{"a pod stays in its group's rack", func(s *scene) {
			withGroup(s, group{Min: 2, Rack: true})
			s.Pods[2].Node, s.Pods[3].Node = "a1", "a1"
			withSecondHole(s)
		}, "p>a2"},
		{"a whole group changes its rack", func(s *scene) {
			withGroup(s, group{Rack: true})
			s.Pods[2].Node, s.Pods[3].Node = "a1", "a1"
		}, "g1>b1 g2>b1 p>b1"},
		{"an elastic group does so as a last resort", func(s *scene) {
			withGroup(s, group{Min: 2, Rack: true})
			s.Pods[2].Node, s.Pods[3].Node = "a1", "a1"
		}, "g1>b1 g2>b1 p>b1"},
		{"the job joins its running pods", func(s *scene) {
			s.Rack, s.Job[0].Group, s.Pods[1].Fixed = true, "job", false
			s.Pods = append(s.Pods, pod{Name: "head", Node: "b1", Group: "job"})
		}, "q>a1"},
		{"an elastic job moves only for its minimum", func(s *scene) {
			s.Nodes, s.Min, s.Job = nodes("a1 b1 c1 d1"), 1, append(s.Job, pod{Name: "extra", GPU: 8})
			s.Pods = append(s.Pods, pod{Name: "r", Node: "c1", GPU: 4}, pod{Name: "s", Node: "d1", GPU: 4})
		}, "p>b1"},

		{"the job is within its limit", func(s *scene) {
			s.Job[0].Queue, s.Queues = "t", []queue{{Name: "t", Limit: 8}}
		}, "p>b1"},
		{"the job is over it", func(s *scene) { s.Job[0].Queue, s.Queues = "t", []queue{{Name: "t", Limit: 7}} }, none},
		{"the moved pod is at its limit", func(s *scene) {
			s.Pods[0].Queue, s.Queues = "t", []queue{{Name: "t", Limit: 4}}
		}, "p>b1"},
		{"the moved pod is over its parent's", func(s *scene) {
			s.Pods[0].Queue, s.Queues = "t", []queue{{Name: "all", Limit: 3}, {Name: "t", Parent: "all"}}
		}, none},

		{"without constraints the tighter node wins", withSecondHole, "p>b1"},
		{"the moved pod's anti-affinity", func(s *scene) {
			withSecondHole(s)
			s.Pods[0].Apart, s.Pods[1].Apart = true, true
		}, "p>a2"},
		{"the moved pod's affinity", func(s *scene) { withSecondHole(s); s.Pods[0].Near, s.Pods[2].App = "db", "db" },
			"p>a2"},
		{"the affinity of a pod that stays", func(s *scene) {
			withSecondHole(s)
			s.Pods[0].App, s.Pods[2].Near = "db", "db"
		}, "p>a2"},
		{"that affinity cannot be kept", func(s *scene) {
			s.Pods[0].App = "db"
			s.Pods = append(s.Pods, pod{Name: "web", Node: "a1", Near: "db", Fixed: true})
		}, none},
		{"that affinity was unmet before", func(s *scene) {
			s.Nodes = nodes("a1 b1 c1")
			s.Pods[0].App = "db"
			s.Pods = append(s.Pods, pod{Name: "web", Node: "c1", GPU: 8, Near: "db", Fixed: true})
		}, "p>b1"},
		{"the job's affinity to the moved pod", func(s *scene) { s.Pods[0].App, s.Job[0].Near = "db", "db" }, none},
		{"the moved pod's spread", func(s *scene) {
			withSecondHole(s)
			s.Pods[0].App, s.Pods[0].Spread, s.Pods[1].App = "web", true, "web"
		}, "p>a2"},
		{"the spread of a pod that stays", func(s *scene) {
			withSecondHole(s)
			s.Pods[0].App, s.Pods[1].App, s.Pods[1].Spread = "web", "web", true
		}, "p>a2"},
		{"that spread cannot be kept", func(s *scene) {
			s.Pods[0].App, s.Pods[1].App, s.Pods[1].Spread = "web", "web", true
		}, none},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := twoHalves()
			test.change(s)
			q := s.question(t)
			plan, got := s.legalPlan(t, q), none
			if plan != nil {
				var moves []string
				for _, m := range plan.Moves {
					move := m.Pod.Name
					if !slices.Contains(strings.Fields(test.want), move) {
						move += ">" + m.To.Name
					}
					moves = append(moves, move)
				}
				got = strings.Join(slices.Sorted(slices.Values(moves)), " ")
			}
			if got != test.want {
				t.Fatalf("got %q, want %q", got, test.want)
			}
			if plan != nil {
				rollOut(t, q, plan, rand.New(rand.NewPCG(1, 2)))
			}
		})
	}
}

func TestJobThatMovesNobody(t *testing.T) {
	for name, change := range map[string]func(question) error{
		"the cluster has nominated it": func(q question) error { return q.cluster.Nominate(q.job.Members[0], "a1") },
		"it says that it is nominated": func(q question) error { q.job.Members[0].NominatedNode = "a1"; return nil },
		"the gang never preempts": func(q question) error {
			q.job.Policy = preemption.GangNeverPreempts
			return nil
		},
		"a member never preempts": func(q question) error {
			q.job.Members[0].PreemptionPolicy = preemption.PreemptNever
			return nil
		},
	} {
		q := twoHalves().question(t)
		must(t, change(q))
		if plan := q.plan(t); plan != nil {
			t.Errorf("%s: the plan is %v, want none", name, destinations(plan))
		}
	}
}

func TestGroupsBelowAnAtomicCompositeRestartTogether(t *testing.T) {
	for mode, want := range map[preemption.DisruptionMode]int{preemption.DisruptSingle: 1, preemption.DisruptAll: 2} {
		s := twoHalves()
		s.Pods[0].Group = "left"
		s.Pods = append(s.Pods, pod{Name: "other", Node: "b1", Group: "right"})
		q := s.question(t)
		must(t, q.cluster.SetCompositePodGroup(
			&preemption.CompositePodGroup{Namespace: namespace, Name: "both", DisruptionMode: mode}))
		for _, name := range []string{"left", "right"} {
			must(t, q.cluster.SetPodGroup(&preemption.PodGroup{Namespace: namespace, Name: name, Parent: "both"}))
		}
		if plan := q.plan(t); plan == nil || len(plan.Moves) != want {
			t.Errorf("mode %d: the plan is %v, want %d moves", mode, destinations(plan), want)
		}
	}
}

func TestCustomFilter(t *testing.T) {
	s := twoHalves()
	withSecondHole(s)
	q := s.question(t)
	notBesideQ := func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		if slices.ContainsFunc(pods, func(p *preemption.Pod) bool { return p.Name == "q" }) {
			return preemption.Status{Code: preemption.Unschedulable}
		}
		return preemption.Status{}
	}
	q.mover.Filters = append(preemption.DefaultFilters(), preemption.FilterFunc(notBesideQ))
	if got, want := destinations(q.plan(t)), map[string]string{"job": "a1", "p": "a2"}; !maps.Equal(got, want) {
		t.Errorf("the plan is %v, want %v", got, want)
	}
}

// Each node whose pods turn out to have no place uses up tries, so more of them reach further.
func TestMoreTriesFindMore(t *testing.T) {
	s := fragmented(400, 0, 2, 2, 2).withJob(1, false).withPods(func(p *pod, node int) { p.Pinned = node < 30 })
	for tries, found := range map[int]bool{1: false, 0: true} {
		q := s.question(t)
		q.mover.Tries = tries
		if plan := q.plan(t); (plan != nil) != found {
			t.Errorf("with %d tries the plan is %v", tries, destinations(plan))
		}
	}
}
