// Package draw makes small random clusters for property tests. Its numbers come from short lists, so that
// ties, clashes and near misses are common.
package draw

import (
	"fmt"
	"math"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/naive"
	"pgregory.net/rapid"
)

// huge is the greatest amount of which the pods of a scenario can request their
// share without the sum overflowing.
const huge = math.MaxInt64 / 32

// Case draws a cluster of any release and either set of rules, and a pod that wants to get in.
func Case(t *rapid.T) naive.Case {
	releases := append(preemption.Releases(), preemption.ReleaseNewest)
	return CaseOf(t, rapid.SampledFrom(releases).Draw(t, "release"))
}

func CaseOf(t *rapid.T, release preemption.Release) naive.Case {
	s := naive.Case{Release: release, AsKubeScheduler: AsKubeScheduler(t)}
	for i := range Pick(t, "nodes", 2, 3, 1, 5) {
		s.Nodes = append(s.Nodes, Node(t, fmt.Sprintf("n%d", i)))
	}
	s.PodGroups, s.CompositePodGroups = drawGroups(t)
	for i := range Pick(t, "budgets", 1, 2, 0, 4) {
		s.DisruptionBudgets = append(s.DisruptionBudgets, Budget(t, fmt.Sprintf("b%d", i)))
	}
	for i := range Pick(t, "pods", 9, 12, 7, 16, 4, 12, 9, 0) {
		s.Pods = append(s.Pods, Pod(t, fmt.Sprintf("p%d", i), s.Nodes))
	}
	s.ClusterState, s.Preemptor = naive.Accepted(s.ClusterState), Preemptor(t)
	if OneIn(t, 3, "preemptor is known") {
		s.Pods = append(s.Pods, s.Preemptor)
	}
	return s
}

// AsKubeScheduler draws the set of rules, and shrinks to the library's own.
func AsKubeScheduler(t *rapid.T) bool { return rapid.Bool().Draw(t, "as kube-scheduler") }

func OneIn(t *rapid.T, n int, label string) bool {
	return rapid.IntRange(1, n).Draw(t, label) == n // shrinks to no
}

// Pick draws one of a list, each as likely, and shrinks to the first.
func Pick[T any](t *rapid.T, label string, from ...T) T {
	return rapid.SampledFrom(from).Draw(t, label)
}

func Node(t *rapid.T, name string) *preemption.Node {
	n := &preemption.Node{Name: name, Allocatable: preemption.Resources{
		preemption.CPU:      Pick[int64](t, "cpu", 4, 3, 4, 3, 4, 3, 5, 4, 0, math.MaxInt64),
		preemption.Memory:   Pick[int64](t, "memory", 8, 8, 4, 3),
		preemption.PodCount: Pick[int64](t, "pod count", 10, 10, 4, 2),
	}}
	if OneIn(t, 2, "has gpu") {
		n.Allocatable[naive.GPU] = Pick[int64](t, "gpu", 1, 2)
	}
	if OneIn(t, 2, "has zone") {
		n.Labels = map[string]string{"zone": Pick(t, "zone", "east", "west")}
	}
	if OneIn(t, 6, "tainted") {
		n.Taints = append(n.Taints, preemption.Taint{
			Key:    Pick(t, "taint", "gpu", "old"),
			Value:  Pick(t, "taint value", "", "yes"),
			Effect: Pick(t, "effect", preemption.NoSchedule, preemption.NoExecute, preemption.PreferNoSchedule),
		})
	}
	n.Unschedulable = OneIn(t, 8, "cordoned")
	return n
}

// drawGroups draws both kinds of group in both namespaces, with parents that may
// be missing or form a cycle.
func drawGroups(t *rapid.T) (groups []*preemption.PodGroup, composites []*preemption.CompositePodGroup) {
	if !OneIn(t, 2, "groups") {
		return nil, nil
	}
	for _, ns := range Namespaces {
		for i := range rapid.IntRange(0, 2).Draw(t, "pod groups") {
			groups = append(groups, PodGroup(t, ns, fmt.Sprintf("g%d", i)))
		}
		for i := range rapid.IntRange(0, 3).Draw(t, "composite groups") {
			composites = append(composites, Composite(t, ns, fmt.Sprintf("c%d", i)))
		}
	}
	return groups, composites
}

func PodGroup(t *rapid.T, namespace, name string) *preemption.PodGroup {
	return &preemption.PodGroup{Namespace: namespace, Name: name, Priority: Priority(t), DisruptionMode: Mode(t), Parent: Parent(t)}
}

func Composite(t *rapid.T, namespace, name string) *preemption.CompositePodGroup {
	return &preemption.CompositePodGroup{Namespace: namespace, Name: name, Priority: Priority(t), DisruptionMode: Mode(t), Parent: Parent(t)}
}

func Mode(t *rapid.T) preemption.DisruptionMode {
	return Pick(t, "mode", preemption.DisruptSingle, preemption.DisruptAll)
}

func Parent(t *rapid.T) string { return Pick(t, "parent", "", "c0", "c1", "c2", "lost") }

var Namespaces = []string{"team", "other"}

func Namespace(t *rapid.T) string { return Pick(t, "namespace", "team", "team", "other") }

func Priority(t *rapid.T) int32 {
	return Pick[int32](t, "priority", 1, 2, 0, 2, 1, 3, 0, 2, 1, 3, -1, math.MinInt32, math.MaxInt32)
}

func Labels(t *rapid.T) map[string]string {
	labels := map[string]string{}
	for _, key := range []string{"app", "tier"} {
		if v := Pick(t, key, "", "x", "y"); v != "" {
			labels[key] = v
		}
	}
	if len(labels) == 0 {
		return nil
	}
	return labels
}

func drawPorts(t *rapid.T) []preemption.HostPort {
	if !OneIn(t, 4, "has port") {
		return nil
	}
	return []preemption.HostPort{{
		Protocol: Pick(t, "protocol", "", "TCP", "UDP"),
		IP:       Pick(t, "ip", "", "0.0.0.0", "10.0.0.1", "10.0.0.2"),
		Port:     Pick[int32](t, "port", 80, 443, 0),
	}}
}

func Requests(t *rapid.T, amounts ...int64) preemption.Resources {
	r := preemption.Resources{preemption.CPU: Pick(t, "cpu", amounts...), preemption.Memory: Pick[int64](t, "memory", 1, 0, 1, 2)}
	if OneIn(t, 4, "wants gpu") {
		r[naive.GPU] = Pick[int64](t, "gpu", 1, 0, 2)
	}
	return r
}

// Pod draws a pod that is bound, nominated, or plainly pending.
func Pod(t *rapid.T, name string, nodes []*preemption.Node) *preemption.Pod {
	p := &preemption.Pod{
		Namespace:   Namespace(t),
		Name:        name,
		Labels:      Labels(t),
		Priority:    Priority(t),
		Requests:    Requests(t, 1, 2, 1, 2, 1, 2, 1, 1, 0, 3, huge),
		HostPorts:   drawPorts(t),
		Start:       Start(t),
		Termination: Pick(t, "termination", preemption.NotTerminating, preemption.NotTerminating, preemption.TerminatingByPreemption, preemption.TerminatingOther),
		Group:       Pick(t, "group", "", "", "g0", "g1", "lost"),
	}
	if !OneIn(t, 5, "no UID") {
		// Not in the order of names, and never the same twice.
		p.UID = fmt.Sprintf("%d-%s", rapid.IntRange(0, 9).Draw(t, "uid"), name)
	}
	switch Pick(t, "place", "bound", "bound", "bound", "bound", "bound", "nominated", "nominated", "pending") {
	case "bound":
		p.NodeName = Pick(t, "node", nodes...).Name
	case "nominated":
		p.NominatedNode = Pick(t, "nominated node", "n0", "n1", "n2", "lost")
	}
	return p
}

func Start(t *rapid.T) time.Time {
	return Pick(t, "start",
		time.Time{},
		time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC),
		time.Date(2026, 3, 1, 11, 0, 0, 0, time.UTC),
		time.Date(2026, 3, 1, 12, 0, 0, 1, time.FixedZone("CET", 3600)), // 11:00 and a nanosecond in UTC
		time.Unix(0, 0),
		time.Date(1066, 10, 14, 9, 0, 0, 0, time.UTC),
		time.Date(3000, 1, 1, 0, 0, 0, 0, time.UTC))
}

func Preemptor(t *rapid.T) *preemption.Pod {
	p := &preemption.Pod{
		Namespace: "team", Name: "preemptor", UID: Pick(t, "preemptor UID", "5", ""),
		Priority:      Pick[int32](t, "preemptor priority", 10, 3, 10, 3, 10, 3, 10, 2, 0, math.MaxInt32, math.MinInt32),
		Requests:      Requests(t, 3, 3, 3, 3, 2, 2, 2, 3, 4, 1, 0, huge),
		HostPorts:     drawPorts(t),
		NominatedNode: Pick(t, "own nomination", "", "", "n0", "n1", "lost"),
	}
	if OneIn(t, 12, "never") {
		p.PreemptionPolicy = preemption.PreemptNever
	}
	if OneIn(t, 10, "picky") {
		p.NodeSelector = map[string]string{"zone": "east"}
	}
	if OneIn(t, 4, "tolerant") {
		p.Tolerations = drawTolerations(t)
	}
	return p
}

func drawTolerations(t *rapid.T) []preemption.Toleration {
	return []preemption.Toleration{{
		Key:      Pick(t, "toleration", "gpu", "old", "", "node.kubernetes.io/unschedulable"),
		Operator: Pick(t, "operator", preemption.TolerationExists, preemption.TolerationEqual, "", "Near"),
		Value:    Pick(t, "toleration value", "", "yes"),
		Effect:   Pick(t, "toleration effect", "", preemption.NoSchedule, preemption.NoExecute),
	}}
}

func Budget(t *rapid.T, name string) *preemption.PodDisruptionBudget {
	b := &preemption.PodDisruptionBudget{
		Namespace: Namespace(t), Name: name,
		Selector: Selector(t),
		Allowed:  Pick[int32](t, "allowed", 0, 1, 2, -1, math.MinInt32),
	}
	if OneIn(t, 4, "disrupted") {
		b.Disrupted = []string{Pick(t, "disrupted pod", "p0", "p1", "p2", "nobody")}
	}
	return b
}

// Selector draws selectors that match often, the special ones included.
func Selector(t *rapid.T) *preemption.Selector {
	switch Pick(t, "selector", "label", "expression", "both", "empty", "nil", "invalid") {
	case "nil":
		return nil
	case "invalid":
		return &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: "Like", Values: []string{"x"}}}}
	case "label":
		return &preemption.Selector{MatchLabels: map[string]string{"app": Pick(t, "value", "x", "y")}}
	case "expression":
		return &preemption.Selector{MatchExpressions: []preemption.Requirement{Requirement(t)}}
	case "both":
		return &preemption.Selector{
			MatchLabels:      map[string]string{"tier": "x"},
			MatchExpressions: []preemption.Requirement{Requirement(t)},
		}
	}
	return &preemption.Selector{}
}

func Requirement(t *rapid.T) preemption.Requirement {
	r := preemption.Requirement{
		Key:      Pick(t, "key", "app", "tier"),
		Operator: Pick(t, "operator", preemption.SelectorIn, preemption.SelectorNotIn, preemption.SelectorExists, preemption.SelectorDoesNotExist),
	}
	if r.Operator == preemption.SelectorIn || r.Operator == preemption.SelectorNotIn {
		r.Values = slices.Clone([]string{"x", "y", "z"}[:rapid.IntRange(1, 3).Draw(t, "values")])
	}
	return r
}
