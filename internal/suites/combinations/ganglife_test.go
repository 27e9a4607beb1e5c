package combinations

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// What becomes of a gang after its first decision.

func inOneRack(g *preemption.Gang) *preemption.Gang {
	g.Within = "rack"
	return g
}

func commitGang(t *testing.T, c *preemption.Cluster, r *preemption.GangResult) {
	t.Helper()
	if err := c.CommitGroup(r); err != nil {
		t.Fatal(err)
	}
}

func TestNewMemberJoinsTheRackOfItsGroup(t *testing.T) {
	running := inGroup("job", pod("first", "", "b1", 100, gpus(8)))[0]
	s := state{Nodes: machines("a1", "a2", "b1", "b2"), PodGroups: list(group("job", 0)),
		Pods: list(running, pod("near", "", "b2", 10, gpus(8)))}
	job := inOneRack(gang("job", 100, pod("second", "", "", 100, gpus(8))))
	wantDeleted(t, askPlanners(t, byDefault, cluster(t, s), job), "near")

	// A group whose pods are all terminating starts afresh.
	evicted(running)
	wantNodes(t, byDefault, cluster(t, s), job, "a1")
}

// The first gang clears rack b and the second rack a. If the first then took rack a, the second would have
// to clear rack c too.
func TestGangTakesTheRackThatItCleared(t *testing.T) {
	s := state{Nodes: machines("a1", "a2", "a3", "b1", "b2", "c1", "c2", "c3")}
	for _, n := range s.Nodes {
		p := pod("low-"+n.Name, "", n.Name, map[string]int32{"b": 1, "a": 2, "c": 3}[n.Labels["rack"]], gpus(8))
		p.Owner = preemption.Owner{}
		s.Pods = append(s.Pods, p)
	}
	for _, planner := range bothPlanners {
		r := settle(t, simulate.World{Cluster: cluster(t, s), Planner: planner, Gangs: list(
			inOneRack(gang("first", 100, pods(2, "first", "", "", 100, gpus(8))...)),
			inOneRack(gang("second", 50, pods(3, "second", "", "", 50, gpus(8))...)),
		)})
		want(t, "evicted pods", len(r.Homeless()), 5)
	}
}

func TestGangTakesTheNodesThatItCleared(t *testing.T) {
	members := inGroup("job", nominee("w0", "", "a4", 100, gpus(8)), nominee("w1", "", "a3", 100, gpus(8)))
	s := state{Nodes: machines("a1", "a2", "a3", "a4"), Pods: members}
	for _, e := range list(byDefault, packing) {
		wantNodes(t, e, cluster(t, s), gang("job", 100, members...), "a4 a3")
	}
}

func TestMemberThatIsLeftOutLosesItsNomination(t *testing.T) {
	members := inGroup("job", nominee("w0", "", "a1", 100, gpus(8)), nominee("w1", "", "a2", 100, gpus(8)))
	job := inOneRack(gang("job", 100, members...))
	job.MinCount = 1
	for _, planner := range bothPlanners {
		c := cluster(t, state{Nodes: machines("a1", "a2", "b1"), Pods: append(slices.Clone(members),
			pod("top1", "", "a1", 999, gpus(8)), pod("top2", "", "a2", 999, gpus(8)),
			pod("low", "", "b1", 0, gpus(8)))})
		r := askGang(t, byDefault, c, job, planner)
		want(t, "plan", nodesOf(r.Assignments), "b1 -")
		commitGang(t, c, r)
		want(t, "nominated to the old rack", len(c.NominatedTo("a1"))+len(c.NominatedTo("a2")), 0)
	}
}

// twoOfThree has two empty nodes and one with a pod that takes an hour to go, and a gang that needs two of three.
func twoOfThree(more ...string) (state, *preemption.Gang) {
	slow := pod("slow", "", "b3", 0, gpus(8))
	slow.GracePeriod = time.Hour
	job := gang("job", 100, pods(3, "job", "", "", 100, gpus(8))...)
	job.MinCount = 2
	return state{Nodes: machines(append(more, "b1", "b2", "b3")...), Pods: list(slow)}, job
}

func sortedNodes(assignments []preemption.Assignment) string {
	return strings.Join(slices.Sorted(strings.FieldsSeq(nodesOf(assignments))), " ")
}

// Rack a has room for the minimum too, but the gang has to start in the rack that it is clearing.
func TestMinimumIsReadyWhileTheRestPreempts(t *testing.T) {
	for _, planner := range bothPlanners {
		s, job := twoOfThree("a1", "a2")
		c := cluster(t, s)
		r := askGang(t, byDefault, c, inOneRack(job), planner)
		want(t, "outcome", r.Outcome, preemption.OutcomePreempt)
		want(t, "ready", sortedNodes(r.Ready), "b1 b2")

		commitGang(t, c, r)
		r = askGang(t, byDefault, c, job, planner)
		want(t, "the next outcome", r.Outcome, preemption.OutcomeWaiting)
		want(t, "ready while it waits", sortedNodes(r.Ready), "b1 b2")
	}
}

func TestNobodyIsReadyWithoutTheMinimum(t *testing.T) {
	for name, change := range map[string]func(*state, *preemption.Gang){
		"all are needed": func(_ *state, g *preemption.Gang) { g.MinCount = 0 },
		"one node is empty": func(s *state, _ *preemption.Gang) {
			s.Pods = append(s.Pods, pod("b", "", "b2", 0, gpus(8)))
		},
		"the required member has to wait": func(_ *state, g *preemption.Gang) {
			g.Required, g.Members[0].NodeSelector = 1, map[string]string{"host": "b3"}
		},
		"the victim holds the quota": func(s *state, g *preemption.Gang) {
			s.Queues = list(&preemption.Queue{Name: "ads", Limit: gpus(24)})
			s.Nodes, s.Pods = append(s.Nodes, machines("b4")...), append(s.Pods, pod("b", "", "b4", 0, gpus(8)))
			for _, p := range slices.Concat(s.Pods, g.Members) {
				p.Queue = "ads"
			}
		},
	} {
		s, job := twoOfThree()
		change(&s, job)
		for _, planner := range bothPlanners {
			r := askGang(t, byDefault, cluster(t, s), job, planner)
			if r.Outcome != preemption.OutcomePreempt || r.Ready != nil {
				t.Errorf("%s, %T: %s", name, planner, r.Explain())
			}
		}
	}
}

func TestSimulatedGangStartsWithItsMinimum(t *testing.T) {
	for _, planner := range bothPlanners {
		s, job := twoOfThree("a1", "a2")
		r := settle(t, simulate.World{Cluster: cluster(t, s), Gangs: list(inOneRack(job)), Planner: planner})
		var starts []time.Duration
		for _, e := range r.Events {
			if e.Kind == simulate.Placed && e.Pod.Group == "job" && e.Node[0] == 'b' {
				starts = append(starts, e.At)
			}
		}
		if !slices.Equal(starts, list(0, 0, time.Hour)) || len(r.Preemptions) != 1 {
			t.Errorf("%T: members start in rack b at %v, after %d preemptions", planner, starts, len(r.Preemptions))
		}
	}
}

func TestEligibleSeesTheGangsPriority(t *testing.T) {
	s := state{Nodes: machines("a1"), Pods: pods(2, "low", "", "a1", 50, gpus(4))}
	gap := preemption.Evaluator{Eligible: preemption.PriorityGap(10)}
	for _, s.Queues = range list(nil, list(queue("unused", nil))) {
		worker, launcher := pod("worker", "", "", 0, gpus(4)), pod("launcher", "", "", 100, gpus(4))
		wantDeleted(t, askPlanners(t, gap, cluster(t, s), gang("job", 100, worker, launcher)), "low", "low")
		wantNoPlan(t, askPlanners(t, gap, cluster(t, s), gang("job", 55, launcher, worker)))

		// Where the priorities agree, Eligible gets the caller's own pod.
		same := preemption.Evaluator{Eligible: func(p *preemption.Pod, _ *preemption.Victim, _ *preemption.Node) bool {
			return p == launcher
		}}
		wantDeleted(t, askPlanners(t, same, cluster(t, s), gang("job", 100, launcher, worker)), "low", "low")
	}
}
