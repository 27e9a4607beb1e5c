// Each test of this package makes one mistake of a new user, and gets the right result or a clear error.
// All clusters are invented, and the expected values are model-labelled.
package mistakes_test

import (
	"context"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

var (
	ctx  = context.Background()
	noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
)

// A scene is one short program of a user.
type scene struct {
	*testing.T
	*preemption.Cluster
	wantError string
	refused   bool
}

// play runs a scene in which nothing may fail.
func play(t *testing.T, body func(s *scene)) { body(&scene{T: t}) }

// refuses runs a scene up to its first error, which has to come, and has to contain a text.
func refuses(t *testing.T, text string, body func(s *scene)) {
	s, done := &scene{T: t, wantError: text}, make(chan struct{})
	go func() {
		defer close(done)
		body(s)
	}()
	if <-done; !s.refused {
		t.Errorf("there is no error, want one with %q", text)
	}
}

func (s *scene) ok(err error) {
	s.Helper()
	if err == nil {
		return
	}
	if s.refused = s.wantError != "" && strings.Contains(err.Error(), s.wantError); !s.refused {
		s.Fatalf("unexpected error: %v", err)
	}
	runtime.Goexit()
}

func (s *scene) load(state preemption.ClusterState) {
	s.Helper()
	c, err := preemption.NewCluster(state)
	s.ok(err)
	s.Cluster = c
}

func (s *scene) decide(e preemption.Evaluator, p *preemption.Pod) *preemption.Result {
	s.Helper()
	r, err := e.Preempt(ctx, s.Cluster, p)
	s.ok(err)
	return r
}

func (s *scene) commit(e preemption.Evaluator, p *preemption.Pod) *preemption.Result {
	s.Helper()
	r := s.decide(e, p)
	s.ok(s.Commit(r))
	return r
}

func (s *scene) decideGang(g *preemption.Gang, planner preemption.Planner) *preemption.GangResult {
	s.Helper()
	r, err := new(preemption.Evaluator).PreemptGroup(ctx, s.Cluster, g, planner)
	s.ok(err)
	return r
}

// evicts checks the names of the evicted pods, which are given in alphabetical order.
func (s *scene) evicts(pods []*preemption.Pod, want ...string) {
	s.Helper()
	var got []string
	for _, p := range pods {
		got = append(got, p.Name)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		s.Errorf("evicts %v, want %v", got, want)
	}
}

func (s *scene) fits(got preemption.Outcome, want bool) {
	s.Helper()
	if (got == preemption.OutcomeFits) != want {
		s.Errorf("the outcome is %q, but whether there is room is %v", got, want)
	}
}

// nodes have 4 CPUs each.
func nodes(names ...string) (list []*preemption.Node) {
	for _, name := range names {
		list = append(list, &preemption.Node{Name: name, Allocatable: preemption.Resources{preemption.CPU: 4000, preemption.PodCount: 110}})
	}
	return list
}

// pod takes its label and its owner from the part of its name before the dash.
func pod(name, node string, priority int32, cpus int64, changes ...func(*preemption.Pod)) *preemption.Pod {
	app, _, _ := strings.Cut(name, "-")
	p := &preemption.Pod{
		Namespace: "shop", Name: name, UID: name, NodeName: node, Priority: priority, Labels: map[string]string{"app": app},
		Owner: preemption.Owner{Kind: "ReplicaSet", Name: app}, Requests: preemption.Resources{preemption.CPU: 1000 * cpus},
	}
	if node != "" {
		p.Start = noon.Add(-time.Hour)
	}
	for _, change := range changes {
		change(p)
	}
	return p
}

func young(p *preemption.Pod)   { p.Start = noon.Add(-time.Minute) }
func inTrain(p *preemption.Pod) { p.Group = "train" }

func list[T any](items ...T) []T { return items }

func pdb(app string, allowed int32) *preemption.PodDisruptionBudget {
	selector := &preemption.Selector{MatchLabels: map[string]string{"app": app}}
	return &preemption.PodDisruptionBudget{Namespace: "shop", Name: app, Selector: selector, Allowed: allowed}
}

// keeping returns a PDB that counts its pods itself.
func keeping(minimum int, app string) *preemption.PodDisruptionBudget {
	b := pdb(app, 0)
	b.MinAvailable = &preemption.Amount{Value: minimum}
	return b
}

var respectful = preemption.Evaluator{Budgets: preemption.BudgetsRespected}

// guarded has db on node a, which the PDB is meant to protect, and the higher api on node b.
func guarded(b *preemption.PodDisruptionBudget) preemption.ClusterState {
	return preemption.ClusterState{
		Nodes: nodes("a", "b"), Pods: list(pod("db", "a", 100, 4), pod("api", "b", 200, 4)), DisruptionBudgets: list(b),
	}
}

// training has a job of priority 100 on two nodes.
func training(groups ...*preemption.PodGroup) preemption.ClusterState {
	return preemption.ClusterState{
		Nodes: nodes("a", "b"), Pods: list(pod("train-0", "a", 100, 4, inTrain), pod("train-1", "b", 100, 4, inTrain)), PodGroups: groups,
	}
}

func urgent() *preemption.Pod { return pod("urgent", "", 1000, 4) }

// enough is the README's filter function.
func enough(p *preemption.Pod, n *preemption.Node, others []*preemption.Pod) preemption.Status {
	free := n.Allocatable[preemption.CPU]
	for _, other := range others {
		free -= other.Requests[preemption.CPU]
	}
	if p.Requests[preemption.CPU] > free {
		return preemption.Status{Code: preemption.Unschedulable}
	}
	return preemption.Status{}
}

// choose is the README's use of the four functions. change may alter the case of each node.
func (s *scene) choose(p *preemption.Pod, state preemption.ClusterState, f preemption.FilterFunc, change func(*preemption.NodeCase)) *preemption.Candidate {
	s.Helper()
	var candidates []*preemption.Candidate
	for _, n := range state.Nodes {
		bound := slices.DeleteFunc(slices.Clone(state.Pods), func(p *preemption.Pod) bool { return p.NodeName != n.Name })
		c := preemption.NodeCase{Preemptor: p, Node: n, DryRun: f.DryRun(p, n, bound), Budgets: state.DisruptionBudgets}
		for _, victim := range bound {
			c.Victims = append(c.Victims, preemption.NewPodVictim(victim, n))
		}
		if change != nil {
			change(&c)
		}
		selection, err := preemption.SelectVictimsOnNode(c)
		s.ok(err)
		if selection.Status.Fits() {
			candidates = append(candidates, &preemption.Candidate{Node: n, Victims: selection.Victims, Violations: selection.Violations})
		}
	}
	if best, _ := preemption.PickOneNode(candidates); best != nil {
		return best
	}
	return &preemption.Candidate{}
}

// web has two replicas, of which one may go.
func web() preemption.ClusterState {
	return preemption.ClusterState{
		Nodes: nodes("a", "b"), Pods: list(pod("web-0", "a", 100, 4, young), pod("web-1", "b", 100, 4)),
		DisruptionBudgets: list(keeping(1, "web")),
	}
}

// evictedOld has urgent evict the pod old on node a. Then a younger pod starts on node b.
func (s *scene) evictedOld() *preemption.Result {
	s.load(preemption.ClusterState{Nodes: nodes("a", "b"), Pods: list(pod("old", "a", 100, 4), pod("other", "b", 2000, 4))})
	r := s.commit(respectful, urgent())
	s.evicts(r.Delete, "old")
	s.ok(s.RemovePod("shop", "other"))
	s.ok(s.AddPod(pod("new", "b", 50, 4, young)))
	return r
}
