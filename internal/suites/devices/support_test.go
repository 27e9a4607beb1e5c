// Package devices tests the rule that victims which hold fewer devices go first. The expected values are model-labelled.
package devices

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

var noon = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)

type resources = preemption.Resources

func has(cpus, gpus int64) resources {
	if gpus == 0 {
		return resources{preemption.CPU: 1000 * cpus}
	}
	return resources{preemption.CPU: 1000 * cpus, "gpu": gpus}
}

func with(r resources, name string, amount int64) resources {
	r[name] = amount
	return r
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// withoutRule decides as the default does, except that it ignores the devices.
func withoutRule(e preemption.Evaluator) *preemption.Evaluator {
	e.Orders = preemption.DefaultOrders()
	return &e
}

// A site is a cluster under construction. Each pod has started later than those before it, so without the rule the last of equal pods goes.
type site struct {
	preemption.ClusterState
	queue string
}

func (s *site) node(name string, size resources) {
	s.Nodes = append(s.Nodes, &preemption.Node{Name: name, Allocatable: size, Labels: map[string]string{"host": name}})
}

func (s *site) pod(kind, owner, node string, requests resources) *preemption.Pod {
	name := fmt.Sprint(owner, "-", len(s.Pods))
	p := &preemption.Pod{
		Name: name, UID: name, NodeName: node, Requests: requests, Queue: s.queue,
		Start: noon.Add(time.Duration(len(s.Pods)-1000) * time.Minute), Labels: map[string]string{"app": owner},
	}
	if kind != "" {
		p.Owner = preemption.Owner{Kind: kind, Name: owner}
	}
	s.Pods = append(s.Pods, p)
	return p
}

func (s *site) job(name, node string, requests resources) *preemption.Pod {
	return s.pod("Job", name, node, requests)
}

func (s *site) replicas(count int, name, node string, requests resources) {
	for range count {
		s.pod("Service", name, node, requests)
	}
}

// fill adds a pod that nobody may evict.
func (s *site) fill(node string, requests resources) { s.job("high", node, requests).Priority = 1000 }

func (s *site) group(name string, pods ...*preemption.Pod) {
	s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: name, DisruptionMode: preemption.DisruptAll})
	for _, p := range pods {
		p.Group = name
	}
}

func (s *site) pending(name string, requests resources) *preemption.Pod {
	return &preemption.Pod{Name: name, UID: name, Priority: 100, Requests: requests, Queue: s.queue}
}

func gangOf(members ...*preemption.Pod) *preemption.Gang {
	return &preemption.Gang{Name: "urgent", Priority: members[0].Priority, Members: members}
}

// apps lists the applications of some pods, each once.
func apps(pods []*preemption.Pod) string {
	var all []string
	for _, p := range pods {
		all = append(all, p.Labels["app"])
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " ")
}

// victimsByRoute asks for the same pod in every way that a user has.
func victimsByRoute(t *testing.T, c *preemption.Cluster, e preemption.Evaluator, p *preemption.Pod) map[string][]*preemption.Pod {
	t.Helper()
	victims, settings := map[string][]*preemption.Pod{}, preemptiontest.Settings{Evaluator: e, Most: 8}
	for route, decide := range fixture.BothWays(&e) {
		r, err := decide(t.Context(), c, p)
		check(t, err)
		check(t, preemptiontest.CheckResult(c, c.DisruptionBudgets(), p, r, settings))
		victims[route] = r.Delete
	}
	r, err := e.PreemptGroup(t.Context(), c, gangOf(p), nil)
	check(t, err)
	check(t, preemptiontest.CheckGang(c, r, settings))
	victims["PreemptGroup"] = r.Delete

	for _, route := range []string{"Schedule", "Schedule for a gang"} {
		c, p := c.Clone(), p.Clone()
		if route != "Schedule" {
			p.Group = "urgent"
			check(t, c.SetPodGroup(&preemption.PodGroup{Name: p.Group, DisruptionMode: preemption.DisruptAll}))
		}
		check(t, c.AddPod(p))
		victims[route] = nil
		adjust := func(_ *preemption.Decision, own *preemption.Evaluator) {
			own.Orders, own.Compare, own.Filters, own.RecentVictims = e.Orders, e.Compare, e.Filters, e.RecentVictims
		}
		for d, err := range c.Schedule(t.Context(), noon, adjust) {
			check(t, err)
			victims[route] = append(victims[route], d.Stop...)
		}
	}
	return victims
}
