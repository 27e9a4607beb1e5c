package relocate_test

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// guarded is twoHalves with a PDB, an elastic group and a limit, each of which just allows the plan.
func guarded() *scene {
	s := twoHalves()
	withGroup(s, group{Min: 2, Rack: true})
	s.Pods[0].Budget, s.Pods[0].App, s.Budgets = "x", "db", map[string]int{"x": 1}
	s.Job[0].Queue, s.Job[0].Group, s.Queues = "t", "job", []queue{{Name: "t", Limit: 8}}
	return s
}

func TestCommit(t *testing.T) {
	q := guarded().question(t)
	q.job.Priority = 50
	plan, c := q.plan(t), q.cluster
	must(t, plan.Commit(t.Context(), c))
	if p := c.Pod(namespace, "p"); p.Termination != preemption.TerminatingByPreemption {
		t.Error("the moved pod is not terminating")
	}
	if plan.Moves[0].Pod.Termination != preemption.NotTerminating || plan.Moves[0].Pod.AwaitedOn != nil {
		t.Error("the caller's pod has been modified")
	}
	for node, want := range map[string]*preemption.Pod{"a1": q.job.Members[0], "b1": plan.Moves[0].StandIn} {
		if got := c.NominatedTo(node); !slices.Equal(got, []*preemption.Pod{want}) {
			t.Errorf("%v are nominated to %s, want %s", got, node, want)
		}
	}
	if allowed := c.DisruptionBudgets()[0].Allowed; allowed != 0 {
		t.Errorf("the PDB allows %d more disruptions, want 0", allowed)
	}
	priorities := make(map[string]int32)
	for _, g := range c.State().PodGroups {
		priorities[g.Name] = g.Priority
	}
	if want := map[string]int32{"g": 0, "job": 50}; !reflect.DeepEqual(priorities, want) {
		t.Errorf("the groups have the priorities %v, want %v", priorities, want)
	}
	if again := q.plan(t); again != nil {
		t.Errorf("the job gets a second plan: %v", destinations(again))
	}
	if err := plan.Commit(t.Context(), c); !errors.Is(err, preemption.ErrStale) {
		t.Errorf("a second commit returns %v, want ErrStale", err)
	}
}

// The plan is made for one scene, and committed to a cluster that has changed since.
func TestCommitChecksAgain(t *testing.T) {
	add := func(p pod) func(*scene) {
		p.Name = "new"
		return func(s *scene) { s.Pods = append(s.Pods, p) }
	}
	for _, test := range []struct {
		name   string
		change func(*scene)
		want   string // part of the error; "" for none
	}{
		{"a harmless pod has come", add(pod{Node: "b1", CPU: 1}), ""},
		{"the destination is taken", add(pod{Node: "b1", GPU: 1}), "test/p does not fit on node b1: Insufficient gpu"},
		{"the job's node is taken", add(pod{Node: "a1", GPU: 1}), "test/job does not fit on node a1"},
		{"a nominee has come", add(pod{Node: "b1", GPU: 1, Priority: -1, Nominated: true}), "does not fit on node b1"},
		{"a pod needs the moved one", add(pod{Node: "a1", Near: "db"}), "affinity or topology spread of test/new"},
		{"the pod is gone", func(s *scene) { s.Pods = s.Pods[1:] }, "test/p has left"},
		{"the pod is terminating", func(s *scene) { s.Pods[0].Leaving = true }, "test/p is terminating"},
		{"the pod has grown", func(s *scene) { s.Pods[0].CPU++ }, "test/p has left"},
		{"the pod may no longer move", func(s *scene) { s.Pods[0].Fixed = true }, "move: Movable refuses it"},
		{"the pod is critical", func(s *scene) { s.Pods[0].Priority = 2e9 }, "move: it is system-critical"},
		{"the PDB is spent", func(s *scene) { s.Budgets["x"] = 0 }, "test/p may no longer move: a PDB"},
		{"the group has shrunk", func(s *scene) { s.Pods = s.Pods[:3] }, "test/g1 would have to restart"},
		{"the group is in another rack", func(s *scene) { s.Pods[2].Node = "a1" }, "within one rack"},
		{"the limit is lower", func(s *scene) { s.Queues[0].Limit-- }, "over a limit"},
		{"the queue is gone", func(s *scene) { s.Queues = nil }, "queue t"},
		{"the node is gone", func(s *scene) { s.Nodes, s.Pods = s.Nodes[:1], s.Pods[:1] }, "node b1 is gone"},
		{"the job is bound", func(s *scene) {
			s.Job[0].Node = "a1"
			s.Pods = append(s.Pods, s.Job[0])
		}, "has been bound"},
		{"the job is nominated", func(s *scene) {
			s.Job[0].Node, s.Job[0].Nominated = "b1", true
			s.Pods = append(s.Pods, s.Job[0])
		}, "nominated already"},
	} {
		t.Run(test.name, func(t *testing.T) {
			plan, later := guarded().question(t).plan(t), guarded()
			test.change(later)
			c := later.question(t).cluster
			before := c.State()
			err := plan.Commit(t.Context(), c)
			if test.want == "" {
				must(t, err)
				return
			}
			if !errors.Is(err, preemption.ErrStale) || !strings.Contains(err.Error(), test.want) {
				t.Errorf("the error is %v, want ErrStale with %q", err, test.want)
			}
			if !reflect.DeepEqual(c.State(), before) {
				t.Error("the cluster has changed")
			}
		})
	}
}

// The replacement shares its rack with the old pod, which repels it from another node until it is gone.
func TestReplacementWaitsForItsPredecessor(t *testing.T) {
	for seed := range uint64(4) {
		s := twoHalves()
		s.Nodes[1].Rack, s.Pods[0].App = "a", "db"
		q := s.question(t)
		alone := s.Pods[0].build()
		alone.Constraints = &preemption.Constraints{
			PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: labelled("app", "db")}},
		}
		must(t, q.cluster.UpdatePod(alone))
		rollOut(t, q, q.plan(t), rand.New(rand.NewPCG(seed, 0)))
	}
}

// The moved pod has left a1, where the job waits to be bound. A rival wants that node.
func TestWhoTakesTheNodeOfAGuaranteedJob(t *testing.T) {
	for _, k := range []struct {
		name  string
		rival pod
		later int64 // the GPUs that the job's team takes meanwhile
		takes bool
	}{
		{"another team", pod{Queue: "ads", Priority: 200}, 0, false},
		{"a higher priority of its own team", pod{Queue: "research", Priority: 200}, 0, true},
		{"another team, once the job would borrow", pod{Queue: "ads"}, 8, true},
	} {
		t.Run(k.name, func(t *testing.T) {
			s := twoHalves()
			s.Nodes = append(s.Nodes, node{Name: "c1", Rack: "c", GPU: 8})
			s.Queues = []queue{{Name: "research", Guarantee: 8}, {Name: "ads", Guarantee: 8}, {Name: "guests"}}
			s.Job[0].Queue, s.Job[0].Only = "research", "a"
			s.Pods[0].Queue, s.Pods[0].Only, s.Pods[1].Queue = "guests", "b", "guests"
			q := s.question(t)
			must(t, q.plan(t).Commit(t.Context(), q.cluster))
			must(t, q.cluster.RemovePod(namespace, "p"))
			must(t, q.cluster.AddPod(pod{Name: "later", Node: "c1", GPU: k.later, Queue: "research"}.build()))

			k.rival.Name, k.rival.GPU, k.rival.Only = "rival", 8, "a"
			r, err := new(preemption.Evaluator).Preempt(t.Context(), q.cluster, k.rival.build())
			must(t, err)
			takes := slices.ContainsFunc(r.ClearNominations, func(p *preemption.Pod) bool { return p.Name == "job" })
			if takes != k.takes {
				t.Errorf("the outcome is %s and clears %v, want the job among those to be %t", r.Outcome, r.ClearNominations, k.takes)
			}
		})
	}
}

// This is the example of README.md: a moved borrower can lose its new place, and the job still starts.
func TestGuaranteeTakesTheNewPlaceOfABorrower(t *testing.T) {
	s := twoHalves()
	s.Queues = []queue{{Name: "research", Guarantee: 8}, {Name: "ads", Guarantee: 8}, {Name: "guests"}}
	s.Job[0].Queue, s.Pods[0].Queue, s.Pods[1].Queue = "research", "guests", "ads"
	q := s.question(t)
	plan, c := q.plan(t), q.cluster
	must(t, plan.Commit(t.Context(), c))
	var e preemption.Evaluator
	decide := func(p *preemption.Pod) *preemption.Result {
		r, err := e.Preempt(t.Context(), c, p)
		must(t, err)
		must(t, c.Commit(r))
		return r
	}

	guaranteed := pod{Name: "guaranteed", GPU: 4, Queue: "ads"}
	r := decide(guaranteed.build())
	if r.Node.Name != "b1" || !slices.Equal(r.ClearNominations, []*preemption.Pod{plan.Moves[0].StandIn}) {
		t.Fatalf("the guaranteed pod goes to %s and displaces %v, want b1 and the stand-in",
			r.Node.Name, r.ClearNominations)
	}
	guaranteed.Node = "b1"
	must(t, c.AddPod(guaranteed.build()))
	if r := decide(q.job.Members[0]); r.Outcome != preemption.OutcomeWaiting {
		t.Errorf("while the moved pod terminates the job's outcome is %s, want it to wait", r.Outcome)
	}

	// The borrower's replacement has the higher priority, and still must not take its old node back.
	replacement := pod{Name: "p-2", GPU: 4, Queue: "guests", Priority: 100}.build()
	must(t, plan.Moves[0].Replace(c, replacement))
	if nominees := c.NominatedTo("b1"); len(nominees) > 0 {
		t.Errorf("%v got the nomination that the stand-in has lost", nominees)
	}
	must(t, c.RemovePod(namespace, "p"))
	if r := decide(replacement); r.Node != nil {
		t.Errorf("the replacement gets node %s", r.Node.Name)
	}
	if r := decide(q.job.Members[0]); r.Outcome != preemption.OutcomeFits || r.Node.Name != "a1" {
		t.Errorf("at the end the job's outcome is %s, want it to fit on a1", r.Outcome)
	}
}

// A pod of a StatefulSet comes back under its old name, and may move again before its stand-in has been removed.
func TestStandInGetsAFreeName(t *testing.T) {
	s := twoHalves()
	s.Pods = append(s.Pods, pod{Name: "p~moved", Node: "b1", Nominated: true})
	q := s.question(t)
	must(t, q.plan(t).Commit(t.Context(), q.cluster))
	if nominees := q.cluster.NominatedTo("b1"); len(nominees) != 2 {
		t.Errorf("%v are nominated to b1, want both stand-ins", nominees)
	}
}

// The pod p needs its partner in its rack, and both change racks. If p's replacement comes first, it must not
// evict the bystander, although that would let it run beside another partner.
func TestReplacementWaitsForItsPartner(t *testing.T) {
	for seed := range uint64(24) {
		s := twoHalves()
		s.Nodes, s.Pods[0].GPU, s.Pods[0].Near = nodes("a1 b1 c1"), 2, "db"
		s.Pods = append(s.Pods, pod{Name: "partner", Node: "a1", GPU: 2, App: "db"},
			pod{Name: "other-partner", Node: "c1", GPU: 6, App: "db", Priority: 200, Fixed: true},
			pod{Name: "bystander", Node: "c1", GPU: 2, Fixed: true})
		q := s.question(t)
		rollOut(t, q, q.plan(t), rand.New(rand.NewPCG(seed, 0)))
	}
}

func TestCommitRefusesDeletedJob(t *testing.T) {
	for name, change := range map[string]func(*preemption.Cluster, *preemption.Pod) error{
		"removed": func(c *preemption.Cluster, p *preemption.Pod) error { return c.RemovePod(p.Namespace, p.Name) },
		"terminating": func(c *preemption.Cluster, p *preemption.Pod) error {
			p.Termination = preemption.TerminatingOther
			return c.UpdatePod(p)
		},
	} {
		q := twoHalves().question(t)
		must(t, q.cluster.AddPod(q.job.Members[0]))
		plan := q.plan(t)
		must(t, plan.Commit(t.Context(), q.cluster.Clone()))
		must(t, change(q.cluster, q.job.Members[0].Clone()))
		if err := plan.Commit(t.Context(), q.cluster); !errors.Is(err, preemption.ErrStale) {
			t.Errorf("the job is %s, and Commit returns %v, want ErrStale", name, err)
		}
	}
}

// These are the steps of "Giving a plan up" in the package comment.
func TestPlanCanBeGivenUp(t *testing.T) {
	q := twoHalves().question(t)
	plan, c := q.plan(t), q.cluster
	must(t, plan.Commit(t.Context(), c))
	move := plan.Moves[0]
	stays := move.Pod.Clone()
	stays.AwaitedOn = []string{}
	must(t, c.UpdatePod(stays))
	must(t, c.RemovePod(move.StandIn.Namespace, move.StandIn.Name))
	must(t, c.Nominate(q.job.Members[0], ""))
	rollOut(t, q, q.plan(t), rand.New(rand.NewPCG(1, 0)))
}

// A pod on a node that the plan does not touch is terminating, and repels the job from its rack until it is gone.
func TestJobWaitsForTerminatingPodElsewhere(t *testing.T) {
	for seed := range uint64(12) {
		s := twoHalves()
		s.Nodes = nodes("a1 a2 b1")
		s.Pods = append(s.Pods, pod{Name: "old", Node: "a2", App: "db", Leaving: true},
			pod{Name: "r", Node: "a2", GPU: 8, Fixed: true})
		q := s.question(t)
		q.job.Members[0].Constraints = &preemption.Constraints{
			PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: labelled("app", "db")}},
		}
		rollOut(t, q, q.plan(t), rand.New(rand.NewPCG(seed, 0)))
	}
}
