package tenants

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// These helpers build the small scenes of this package. The scenes use the zero Evaluator unless they say otherwise, and their
// expected values are model-labelled.

const gpu = "gpu"

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// nodes returns n0, n1 and so on, with so many GPUs each.
func nodes(gpus ...int64) (list []*preemption.Node) {
	for i, amount := range gpus {
		name := fmt.Sprint("n", i)
		list = append(list, &preemption.Node{Name: name, Labels: map[string]string{"host": name}, Allocatable: preemption.Resources{gpu: amount}})
	}
	return list
}

// teams returns ads and web, with these guarantees.
func teams(ads, web int64) []*preemption.Queue {
	return []*preemption.Queue{{Name: "ads", Guarantee: preemption.Resources{gpu: ads}}, {Name: "web", Guarantee: preemption.Resources{gpu: web}}}
}

// pod returns the only pod of a Job. It has run for a day, unless its node is "".
func pod(name, team string, priority int32, gpus int64, node string) *preemption.Pod {
	p := &preemption.Pod{
		Name: name, UID: name, Queue: team, Priority: priority, NodeName: node, Requests: preemption.Resources{gpu: gpus},
		Owner: preemption.Owner{Kind: "Job", Name: name}, GracePeriod: 30 * time.Second,
	}
	if node != "" {
		p.Start = noon.Add(-24 * time.Hour)
	}
	return p
}

func in(group string, p *preemption.Pod) *preemption.Pod {
	p.Group = group
	return p
}

func only(node string, p *preemption.Pod) *preemption.Pod {
	p.NodeSelector = map[string]string{"host": node}
	return p
}

func nominated(node string, p *preemption.Pod) *preemption.Pod {
	p.NominatedNode = node
	return p
}

// deleted marks a pod that was deleted at noon.
func deleted(grace time.Duration, p *preemption.Pod) *preemption.Pod {
	p.Termination, p.GracePeriod, p.TerminatesAt = preemption.TerminatingOther, grace, noon.Add(grace)
	return p
}

// elastic lets a group without a priority of its own shrink to one pod.
func elastic(t *testing.T, c *preemption.Cluster, group string) {
	t.Helper()
	check(t, c.SetPodGroup(&preemption.PodGroup{Name: group, DisruptionMode: preemption.DisruptAll, MinCount: 1}))
}

func cluster(t *testing.T, nodes []*preemption.Node, queues []*preemption.Queue, pods ...*preemption.Pod) *preemption.Cluster {
	t.Helper()
	c, err := preemption.NewCluster(preemption.ClusterState{Nodes: nodes, Queues: queues, Pods: pods})
	check(t, err)
	for _, p := range pods {
		if p.Group != "" {
			check(t, c.SetPodGroup(&preemption.PodGroup{Name: p.Group, Priority: p.Priority, DisruptionMode: preemption.DisruptAll}))
		}
	}
	return c
}

// decide commits the zero Evaluator's decision for a pod or a group. That for a pod is returned as a gang's.
func decide(t *testing.T, c *preemption.Cluster, members ...*preemption.Pod) *preemption.GangResult {
	t.Helper()
	return decideBy(t, preemption.Evaluator{}, c, members...)
}

func decideBy(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, members ...*preemption.Pod) *preemption.GangResult {
	t.Helper()
	first, settings := members[0], preemptiontest.Settings{Evaluator: e}
	if first.Group != "" {
		r, err := e.PreemptGroup(fixture.Strict(t), c, &preemption.Gang{Name: first.Group, Priority: first.Priority, Members: members}, nil)
		check(t, err)
		check(t, preemptiontest.CheckGang(c, r, settings))
		check(t, c.CommitGroup(r))
		return r
	}
	r, err := e.Preempt(fixture.Strict(t), c, first)
	check(t, err)
	check(t, preemptiontest.CheckResult(c, nil, first, r, settings))
	x, err := e.Examine(fixture.Strict(t), c, first)
	check(t, err)
	if x.Node != r.Node || !slices.Equal(x.Delete, r.Delete) {
		t.Fatalf("Preempt evicts %v, but Examine says:\n%s", r.Delete, x.Explain())
	}
	check(t, c.Commit(r))
	return &preemption.GangResult{
		Outcome: r.Outcome, Delete: r.Delete, Terminating: r.Terminating, ClearNominations: r.ClearNominations,
		Assignments: []preemption.Assignment{{Pod: first, Node: r.Node}},
	}
}

func names(pods []*preemption.Pod) string {
	var list []string
	for _, p := range pods {
		list = append(list, p.Name)
	}
	slices.Sort(list)
	return strings.Join(list, " ")
}

// want checks whom a decision deletes, and whom it waits for.
func want(t *testing.T, r *preemption.GangResult, deletes, awaits string) {
	t.Helper()
	if names(r.Delete) != deletes || names(r.Terminating) != awaits {
		t.Errorf("it deletes [%s] and awaits [%s]; want [%s] and [%s]", names(r.Delete), names(r.Terminating), deletes, awaits)
	}
}

// wantAloneAndAsGang is want for a pod, and for a gang of just that pod. It leaves the cluster as it is.
func wantAloneAndAsGang(t *testing.T, e preemption.Evaluator, c *preemption.Cluster, p *preemption.Pod, deletes, awaits string) {
	t.Helper()
	want(t, decideBy(t, e, c.Clone(), p), deletes, awaits)
	want(t, decideBy(t, e, c.Clone(), in("new", p.Clone())), deletes, awaits)
}

var byDefault preemption.Evaluator

// sparing has an Eligible that rejects the victims with a pod of that name.
func sparing(name string) preemption.Evaluator {
	return preemption.Evaluator{Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return p.Name == name })
	}}
}

// protect puts some pods under one PDB.
func protect(t *testing.T, c *preemption.Cluster, allowed int32, pods ...string) {
	t.Helper()
	labels := map[string]string{"app": pods[0]}
	for _, name := range pods {
		p := c.Pod("", name).Clone()
		p.Labels = labels
		check(t, c.UpdatePod(p))
	}
	check(t, c.SetBudget(&preemption.PodDisruptionBudget{Name: pods[0], Selector: &preemption.Selector{MatchLabels: labels}, Allowed: allowed}))
}
