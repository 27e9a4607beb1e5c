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
		{"the pod is terminating", func(s *scene) { s.Pods[0].Leaving = true }, "test/p has left"},
		{"the pod has grown", func(s *scene) { s.Pods[0].CPU++ }, "test/p has left"},
		{"the pod may no longer move", func(s *scene) { s.Pods[0].Fixed = true }, "test/p may no longer move"},
		{"the PDB is spent", func(s *scene) { s.Budgets["x"] = 0 }, "test/p may no longer move"},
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

// This is the example of docs/relocation.md: a moved borrower can lose its new place, and the job still starts.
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
	must(t, c.RemovePod(namespace, "p"))
	if r := decide(pod{Name: "p-2", GPU: 4, Queue: "guests", Priority: 100}.build()); r.Node != nil {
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
