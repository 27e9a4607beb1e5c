package combinations

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/relocate"
)

// A rollout has deleted a pod, and two pending pods want its room. These tests say when the lower one loses its nomination.

// askAndCommit decides for a pod, which it adds to the cluster first if it is new.
func askAndCommit(t *testing.T, c *preemption.Cluster, p *preemption.Pod) *preemption.Result {
	t.Helper()
	if c.Pod(p.Namespace, p.Name) == nil {
		want(t, "AddPod", c.AddPod(p), nil)
	}
	r := askPod(t, byDefault, c, p)
	want(t, "Commit", c.Commit(r), nil)
	return r
}

func nomineesOf(c *preemption.Cluster, node string) string {
	return strings.Join(names(c.NominatedTo(node)), " ")
}

// In ten passes, api asks for GPUs on a node of 8 where the lower web waits for 4.
func TestWhenAPreemptorClearsALowerNomination(t *testing.T) {
	team := list(queue("team", nil))
	for _, row := range []struct {
		name             string
		release          preemption.Release
		queues           []*preemption.Queue
		ownRules         bool
		apiGPUs, running int64 // a lower pod runs on so many GPUs, and the deleted one has the others
		byPod, byGang    int   // how often web's nomination is cleared
	}{
		{name: "1.34 marks no deleted pod by default", release: preemption.Release134, ownRules: true, apiGPUs: 4},
		{name: "1.35, room for both", release: preemption.Release135, ownRules: true, apiGPUs: 4},
		{name: "1.37, room for both", release: preemption.Release137, apiGPUs: 4},
		{name: "1.38, room for both", release: preemption.Release138, apiGPUs: 4},
		{name: "1.37, room for one", release: preemption.Release137, apiGPUs: 8},
		{name: "1.38, room for one", release: preemption.Release138, apiGPUs: 8},
		{name: "1.37, an eviction", release: preemption.Release137, apiGPUs: 8, running: 2, byPod: 1},
		{name: "1.38, an eviction", release: preemption.Release138, apiGPUs: 8, running: 2, byPod: 1, byGang: 1},
		{name: "by default, room for both", ownRules: true, apiGPUs: 4},
		{name: "by default, room for one", ownRules: true, apiGPUs: 6, byGang: 1},
		{name: "tenants, room for both", queues: team, apiGPUs: 4},
		{name: "tenants on 1.34, room for both", release: preemption.Release134, ownRules: true, queues: team, apiGPUs: 4},
		{name: "tenants, room for one", queues: team, apiGPUs: 6, byPod: 1, byGang: 1},
		{name: "tenants, an eviction", queues: team, apiGPUs: 8, running: 2, byPod: 1, byGang: 1},
	} {
		t.Run(row.name, func(t *testing.T) {
			api, web := pod("api", "", "", 9, gpus(row.apiGPUs)), nominee("web", "", "a1", 5, gpus(4))
			s := state{Release: row.release, Queues: row.queues, AsKubeScheduler: !row.ownRules, Nodes: machines("a1")}
			s.Pods = list(api, web, deleted(time.Minute, pod("old", "", "a1", 1, gpus(8-row.running))), pod("batch", "", "a1", 7, gpus(row.running)))
			clearedInTenPasses := func(askForAPI func(*preemption.Cluster) []*preemption.Pod) (cleared int) {
				c := cluster(t, s)
				for range 10 {
					cleared += len(askForAPI(c))
					askAndCommit(t, c, web)
				}
				return cleared
			}

			want(t, "by a pod", clearedInTenPasses(func(c *preemption.Cluster) []*preemption.Pod {
				return askAndCommit(t, c, api).ClearNominations
			}), row.byPod)
			for _, planner := range bothPlanners {
				want(t, fmt.Sprintf("by a gang with %T", planner), clearedInTenPasses(func(c *preemption.Cluster) []*preemption.Pod {
					r := askGang(t, byDefault, c, &preemption.Gang{Name: "api", Priority: 9, Members: list(api)}, planner)
					want(t, "CommitGroup", c.CommitGroup(r), nil)
					return r.ClearNominations
				}), row.byGang)
			}
		})
	}
}

// forWeb applies a failing filter to the pod web alone.
type forWeb struct{ failing }

func (f forWeb) Prepare(p *preemption.Pod, _ preemption.View) (preemption.Prepared, error) {
	if p.Name != "web" {
		return nil, nil
	}
	return f.failing, fixture.FailIf(f.step == "prepare")
}

func failingForWeb(step string) []preemption.Filter {
	return append(preemption.DefaultFilters(), forWeb{failing{"a1", step}})
}

// Api and the lower web both wait for 2 of a node's 8 GPUs. Each row has something else that may keep them apart.
func TestAWaitClearsANomineeThatCannotStartBesideIt(t *testing.T) {
	repelling := func(app string) *preemption.Constraints {
		selector := &preemption.Selector{MatchLabels: map[string]string{"app": app}}
		return &preemption.Constraints{PodAntiAffinity: list(preemption.PodAffinityTerm{TopologyKey: "host", Selector: selector})}
	}
	atMost := func(pods int) []preemption.Filter {
		return append(preemption.DefaultFilters(), preemption.PodsFilter("AtMost", true,
			func(_ *preemption.Pod, _ *preemption.Node, others []*preemption.Pod) preemption.Status {
				if len(others) >= pods {
					return preemption.Status{Code: preemption.Unschedulable}
				}
				return preemption.Status{}
			}))
	}
	for _, row := range []struct {
		name         string
		ofAPI, ofWeb *preemption.Constraints
		filters      []preemption.Filter
		nominees     []*preemption.Pod
		isStuck      bool // the terminating pod of 6 GPUs
		cleared      string
	}{
		{name: "api and its old pod repel web", ofAPI: repelling("web"), cleared: "web"},
		{name: "web repels api", ofWeb: repelling("api"), cleared: "web"},
		{name: "both repel a terminating pod", ofAPI: repelling("small"), ofWeb: repelling("small")},
		{name: "a custom filter allows one pod", filters: atMost(1), cleared: "web"},
		{name: "a custom filter allows two", filters: atMost(2)},
		{name: "web repels api, but its filter cannot be prepared", ofWeb: repelling("api"), filters: failingForWeb("prepare")},
		{name: "or cannot begin", ofWeb: repelling("api"), filters: failingForWeb("begin")},
		{name: "or cannot remove a pod", ofWeb: repelling("api"), filters: failingForWeb("remove")},
		{name: "or fails in the fit test", ofWeb: repelling("api"), filters: failingForWeb("fits"), nominees: list(nominee("db", "", "a1", 20, nil))},
		{name: "a pod is stuck", isStuck: true, cleared: "web"},
	} {
		t.Run(row.name, func(t *testing.T) {
			api, web := pod("api", "", "", 9, gpus(2)), nominee("web", "", "a1", 5, gpus(2))
			small, large := deleted(time.Minute, pod("small", "", "a1", 1, gpus(2))), deleted(time.Minute, pod("large", "", "a1", 1, gpus(6)))
			api.Constraints, large.Constraints, web.Constraints = row.ofAPI, row.ofAPI, row.ofWeb
			if row.isStuck {
				deleted(-time.Hour, large)
			}
			s := state{Nodes: machines("a1"), Pods: append(list(api, web, small, large), row.nominees...)}
			for _, p := range s.Pods {
				p.Labels = map[string]string{"app": p.Name}
			}
			e := preemption.Evaluator{Filters: row.filters, Eligible: preemption.SpareStuck(noon, time.Minute)}
			wantCleared := func(by string, deleted, cleared []*preemption.Pod) {
				want(t, "the number of victims of "+by, len(deleted), 0)
				want(t, "cleared by "+by, strings.Join(names(cleared), " "), row.cleared)
			}
			for _, s.Queues = range list(nil, list(queue("team", nil))) {
				for _, planner := range bothPlanners {
					r := askGang(t, e, cluster(t, s), &preemption.Gang{Name: "api", Priority: 9, Members: list(api)}, planner)
					wantCleared(fmt.Sprintf("%T with %d queues", planner, len(s.Queues)), r.Delete, r.ClearNominations)
				}
			}
			r := askPod(t, e, cluster(t, s), api)
			wantCleared("a pod among tenants", r.Delete, r.ClearNominations)
		})
	}
}

// The room beside high suffices for one member of the job.
func TestAGangThatLosesOneNominationPlansAnewWithoutTheOthers(t *testing.T) {
	job := gang("job", 50, nominee("job0", "ads", "a1", 50, gpus(3)), nominee("job1", "ads", "a1", 50, gpus(3)))
	others := list(evicted(pod("victim", "web", "a1", 0, gpus(8))), pod("borrower", "web", "a2", 0, gpus(8)))
	c := twoTeams(t, machines("a1", "a2"), append(others, job.Members...)...)
	want(t, "SetPodGroup", c.SetPodGroup(group("job", 0)), nil)
	askAndCommit(t, c, pod("high", "ads", "", 100, gpus(4)))
	want(t, "the nominees", nomineesOf(c, "a1"), "high")
	wantDeleted(t, askPlanners(t, byDefault, c, job), "borrower")
}

// twoTeams has nodes of 8 GPUs, which are all guaranteed to ads.
func twoTeams(t *testing.T, nodes []*preemption.Node, running ...*preemption.Pod) *preemption.Cluster {
	queues := list(queue("ads", gpus(int64(8*len(nodes)))), queue("web", resources{gpu: 0}))
	return cluster(t, state{Release: preemption.Release137, Nodes: nodes, Queues: queues, Pods: running})
}

func TestAGangWaitsBesideALowerPod(t *testing.T) {
	for _, planner := range bothPlanners {
		c := twoTeams(t, machines("a1"), deleted(time.Minute, pod("old", "ads", "a1", 0, gpus(8))), nominee("low", "ads", "a1", 0, gpus(4)))
		want(t, "SetPodGroup", c.SetPodGroup(group("job", 0)), nil)
		r := askGang(t, byDefault, c, gang("job", 100, pods(2, "job", "ads", "", 100, gpus(2))...), planner)
		want(t, "CommitGroup", c.CommitGroup(r), nil)
		want(t, "the nominees", nomineesOf(c, "a1"), "job0 job1 low")
	}
}

// Without its nomination, low would lose the room that it has evicted for to a younger pod of its own priority.
func TestAWaitLeavesALowerPodTheRoomThatItHasCleared(t *testing.T) {
	c := twoTeams(t, machines("a1"), pod("borrower", "web", "a1", 0, gpus(8)))
	low := pod("low", "ads", "", 0, gpus(4))
	want(t, "the victims of low", fmt.Sprint(askAndCommit(t, c, low).Delete), "[ns/borrower]")
	for _, p := range list(pod("high", "ads", "", 100, gpus(4)), pod("younger", "ads", "", 0, gpus(4)), low) {
		want(t, "the number of victims of "+p.Name, len(askAndCommit(t, c, p).Delete), 0)
	}
	want(t, "the nominees", nomineesOf(c, "a1"), "high low")
}

// Nobody asks about a stand-in, so it would never get its nomination back.
func TestAWaitLeavesAStandInItsRoom(t *testing.T) {
	training := pod("training", "ads", "", 200, gpus(8))
	c := twoTeams(t, machines("a1", "a2"), training, pod("notebook", "ads", "a1", 0, gpus(2)),
		pod("tuning", "ads", "a2", 200, gpus(2)), deleted(time.Minute, pod("old", "ads", "a2", 0, gpus(6))))
	mover := relocate.Mover{Movable: func(p *preemption.Pod) bool { return p.Name == "notebook" || p.Name == "old" }}
	plan, err := mover.Plan(t.Context(), c, &preemption.Gang{Members: list(training), Priority: training.Priority})
	if err != nil || plan == nil || len(plan.Moves) != 1 {
		t.Fatalf("the plan is %v, %v; want one move", plan, err)
	}
	want(t, "Commit", plan.Commit(t.Context(), c), nil)

	want(t, "the number of victims", len(askAndCommit(t, c, pod("high", "ads", "", 100, gpus(4))).Delete), 0)
	want(t, "the nominees", nomineesOf(c, "a2"), strings.Join(names(list(c.Pod("ns", "high"), plan.Moves[0].StandIn)), " "))
}

// The job waits for b on a2. Then the cluster changes.
func TestANomineeStillMovesToABetterNode(t *testing.T) {
	a, job := pod("a", "ads", "a1", 0, gpus(8)), pod("job", "ads", "", 0, gpus(8))
	waiting := func() *preemption.Cluster {
		c := twoTeams(t, machines("a1", "a2"), a, deleted(time.Minute, pod("b", "ads", "a2", 0, gpus(4))))
		want(t, "the first node", askAndCommit(t, c, job).Node.Name, "a2")
		return c
	}

	c := waiting()
	want(t, "AddPod", c.AddPod(pod("intruder", "web", "a2", 0, gpus(4))), nil)
	want(t, "UpdatePod", c.UpdatePod(deleted(time.Minute, a.Clone())), nil)
	want(t, "the number of victims, if it can wait elsewhere", len(askAndCommit(t, c, job).Delete), 0)
	want(t, "the nominees of a1", nomineesOf(c, "a1"), "job")

	c = waiting()
	want(t, "RemovePod", c.RemovePod("ns", "a"), nil)
	want(t, "the outcome beside a free node", askAndCommit(t, c, job).Outcome, preemption.OutcomeFits)
}

// Api of priority 9 wants 2 of a node's 8 GPUs.
func TestWhichNomineesAPodAmongTenantsClears(t *testing.T) {
	old := func(left time.Duration, size int64) *preemption.Pod {
		return deleted(left, pod("old", "", "a1", 1, gpus(size)))
	}
	waiter := func(name string, priority int32, size int64) *preemption.Pod {
		return nominee(name, "", "a1", priority, gpus(size))
	}
	picky := waiter("picky", 5, 1)
	picky.NodeSelector = map[string]string{"rack": "b"}
	for _, row := range []struct {
		name    string
		pods    []*preemption.Pod
		cleared string
	}{
		{"an eviction clears even one that needs no GPU", list(pod("batch", "", "a1", 1, gpus(8)), waiter("web", 5, 0)), "web"},
		{"a wait leaves the room to the more important", list(old(time.Minute, 8), waiter("minor", 4, 4), waiter("major", 5, 4)), "minor"},
		{"a wait clears one that lacks room anyway", list(old(time.Minute, 2), pod("db", "", "a1", 20, gpus(6)), waiter("web", 5, 4)), "web"},
		{"a wait is not to blame for a node selector", list(old(time.Minute, 8), picky), ""},
		{"a fit counts every terminating pod as gone", list(old(-time.Hour, 4), waiter("web", 5, 4)), ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			c, api := cluster(t, state{Nodes: machines("a1"), Queues: list(queue("team", nil)), Pods: row.pods}), pod("api", "", "", 9, gpus(2))
			want(t, "by a pod", strings.Join(names(askPod(t, sparingStuck, c, api).ClearNominations), " "), row.cleared)
			want(t, "by a gang", strings.Join(names(askGang(t, sparingStuck, c, gang("api", 9, api), nil).ClearNominations), " "), row.cleared)
		})
	}
}
