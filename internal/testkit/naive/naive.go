// Package naive states the rules of preemption as plainly as they allow: from scratch at each step, in sets
// of pods and big numbers, without filters, dry runs or an index. It shares no code with the library, so
// property tests take their expected values from it.
package naive

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"time"

	"example.com/preemption"
)

// A Case is a cluster and a pending pod.
type Case struct {
	preemption.ClusterState
	Preemptor *preemption.Pod
	// Respects says that the decision has BudgetsRespected, which reads a PDB's selector as the Eviction API does.
	Respects bool
}

// GPU is the only resource that the rules know beside cpu and memory.
const GPU = "example.com/gpu"

// Minor resolves the zero value.
func (w Case) Minor() preemption.Release {
	return cmp.Or(w.Release, releases[len(releases)-1])
}

var releases = preemption.Releases()

// Before reports whether the release is older than a minor, such as "1.37".
func (w Case) Before(minor string) bool { return w.Minor().String() < minor }

// ForVictims returns the release whose rules groups, PDBs and terminating victims follow.
func (w Case) ForVictims() preemption.Release {
	if w.AsKubeScheduler {
		return w.Minor()
	}
	return releases[len(releases)-1]
}

// VictimsBefore is Before for that release.
func (w Case) VictimsBefore(minor string) bool { return w.ForVictims().String() < minor }

func (w Case) PodsOn(n *preemption.Node) []*preemption.Pod {
	return Filtered(w.Pods, func(p *preemption.Pod) bool { return p.NodeName == n.Name })
}

func (w Case) NominatedTo(n *preemption.Node) []*preemption.Pod {
	return Filtered(w.Pods, func(p *preemption.Pod) bool { return p.NodeName == "" && p.NominatedNode == n.Name })
}

func Filtered[T any](list []T, keep func(T) bool) []T {
	var kept []T
	for _, x := range list {
		if keep(x) {
			kept = append(kept, x)
		}
	}
	return kept
}

func Without(pods []*preemption.Pod, gone []*preemption.Pod) []*preemption.Pod {
	return Filtered(pods, func(p *preemption.Pod) bool { return !slices.Contains(gone, p) })
}

// --- what fits ---

// fits tells whether the node takes the preemptor beside these pods.
func (w Case) fits(n *preemption.Node, pods []*preemption.Pod) preemption.Status {
	p := w.Preemptor
	if n.Unschedulable && !twinTolerates(p, preemption.Taint{Key: "node.kubernetes.io/unschedulable", Effect: preemption.NoSchedule}) {
		return preemption.Status{Code: preemption.Unresolvable, Filter: "NodeUnschedulable", Reasons: []string{"node(s) were unschedulable"}}
	}
	for _, taint := range n.Taints {
		if taint.Effect != preemption.PreferNoSchedule && !twinTolerates(p, taint) {
			reason := "node(s) had untolerated taint(s)"
			if w.Before("1.34") {
				reason = fmt.Sprintf("node(s) had untolerated taint {%s: %s}", taint.Key, taint.Value)
			}
			return preemption.Status{Code: preemption.Unresolvable, Filter: "TaintToleration", Reasons: []string{reason}}
		}
	}
	for k, v := range p.NodeSelector {
		if have, ok := n.Labels[k]; !ok || have != v {
			return preemption.Status{Code: preemption.Unresolvable, Filter: "NodeAffinity", Reasons: []string{"node(s) didn't match Pod's node affinity/selector"}}
		}
	}
	for _, other := range pods {
		for _, a := range p.HostPorts {
			for _, b := range other.HostPorts {
				if twinClash(a, b) {
					return preemption.Status{Code: preemption.Unschedulable, Filter: "NodePorts", Reasons: []string{"node(s) didn't have free ports for the requested pod ports"}}
				}
			}
		}
	}
	return w.hasRoom(n, pods)
}

func (w Case) hasRoom(n *preemption.Node, pods []*preemption.Pod) preemption.Status {
	status := preemption.Status{Filter: "NodeResourcesFit"}
	if int64(len(pods))+1 > n.Allocatable[preemption.PodCount] {
		status.Code = preemption.Unschedulable
		status.Reasons = append(status.Reasons, "Too many pods")
	}
	for _, name := range []string{preemption.CPU, preemption.Memory, GPU} { // all that scenarios use, in order
		want := w.Preemptor.Requests[name]
		total := big.NewInt(want)
		for _, p := range pods {
			total.Add(total, big.NewInt(p.Requests[name]))
		}
		if want == 0 || total.Cmp(big.NewInt(n.Allocatable[name])) <= 0 {
			continue
		}
		status.Reasons = append(status.Reasons, "Insufficient "+name)
		status.Code = max(status.Code, preemption.Unschedulable)
		if want > n.Allocatable[name] && !w.Before("1.34") {
			status.Code = preemption.Unresolvable
		}
	}
	if status.Code == preemption.Fits {
		return preemption.Status{}
	}
	return status
}

func twinTolerates(p *preemption.Pod, taint preemption.Taint) bool {
	for _, t := range p.Tolerations {
		effect := t.Effect == "" || t.Effect == taint.Effect
		key := t.Key == "" || t.Key == taint.Key
		value := t.Operator == preemption.TolerationExists ||
			(t.Operator == "" || t.Operator == preemption.TolerationEqual) && t.Value == taint.Value
		if effect && key && value {
			return true
		}
	}
	return false
}

func twinClash(a, b preemption.HostPort) bool {
	protocol := func(h preemption.HostPort) string { return cmp.Or(h.Protocol, "TCP") }
	everywhere := func(h preemption.HostPort) bool { return h.IP == "" || h.IP == "0.0.0.0" }
	return a.Port > 0 && b.Port > 0 && a.Port == b.Port && protocol(a) == protocol(b) &&
		(everywhere(a) || everywhere(b) || a.IP == b.IP)
}

// FitsTwice is the fit test with nominated pods, then without.
func (w Case) FitsTwice(n *preemption.Node, pods []*preemption.Pod) preemption.Status {
	held := Filtered(w.NominatedTo(n), func(p *preemption.Pod) bool {
		return w.HoldsAt(p) >= w.Preemptor.Priority && !w.IsPreemptor(p)
	})
	if s := w.fits(n, slices.Concat(pods, held)); !s.Fits() {
		return s
	}
	return w.fits(n, pods)
}

// Displaces reports whether some nominee of a node lacks what the preemptor takes, once the terminating pods are gone.
func (w Case) Displaces(n *preemption.Node) bool {
	nominees := Filtered(w.NominatedTo(n), func(p *preemption.Pod) bool { return !w.IsPreemptor(p) })
	slices.SortFunc(nominees, func(a, b *preemption.Pod) int {
		return cmp.Or(cmp.Compare(w.HoldsAt(b), w.HoldsAt(a)), strings.Compare(a.UID, b.UID), strings.Compare(a.String(), b.String()))
	})
	running := Filtered(w.PodsOn(n), func(p *preemption.Pod) bool { return p.Termination == preemption.NotTerminating })
	for i, nominee := range nominees {
		contested := preemption.Pod{Requests: preemption.Resources{}}
		for name, amount := range nominee.Requests {
			if w.Preemptor.Requests[name] > 0 {
				contested.Requests[name] = amount
			}
		}
		clashes := func(a preemption.HostPort) bool {
			return slices.ContainsFunc(w.Preemptor.HostPorts, func(b preemption.HostPort) bool { return twinClash(a, b) })
		}
		staying := slices.Concat(running, nominees[:i], []*preemption.Pod{w.Preemptor})
		if !(Case{Preemptor: &contested}).hasRoom(n, staying).Fits() || slices.ContainsFunc(nominee.HostPorts, clashes) {
			return true
		}
	}
	return false
}

// HoldsAt returns the priority of a nomination. By the library's own rules the pod's group raises it.
func (w Case) HoldsAt(p *preemption.Pod) int32 {
	if groups := w.ancestry(p); !w.AsKubeScheduler && len(groups) > 0 {
		return max(p.Priority, groups[0].priority)
	}
	return p.Priority
}

// IsPreemptor goes by UID, or by name where one has none.
func (w Case) IsPreemptor(p *preemption.Pod) bool {
	if p.UID == "" || w.Preemptor.UID == "" {
		return p.Namespace == w.Preemptor.Namespace && p.Name == w.Preemptor.Name
	}
	return p.UID == w.Preemptor.UID
}

// --- who goes together ---

type twinGroup struct {
	kind     preemption.VictimKind
	name     string
	priority int32
	mode     preemption.DisruptionMode
	parent   string
}

// ancestry lists the groups above a pod, lowest first, as far as they resolve.
func (w Case) ancestry(p *preemption.Pod) []twinGroup {
	var chain []twinGroup
	for _, g := range w.PodGroups {
		if p.Group != "" && g.Namespace == p.Namespace && g.Name == p.Group {
			chain = append(chain, twinGroup{preemption.KindPodGroup, g.Name, g.Priority, g.DisruptionMode, g.Parent})
		}
	}
	for len(chain) > 0 && len(chain) < 4 {
		parent := chain[len(chain)-1].parent
		i := slices.IndexFunc(w.CompositePodGroups, func(g *preemption.CompositePodGroup) bool {
			return parent != "" && g.Namespace == p.Namespace && g.Name == parent
		})
		known := slices.ContainsFunc(chain, func(g twinGroup) bool { return g.kind == preemption.KindCompositePodGroup && g.name == parent })
		if i < 0 || known {
			break
		}
		g := w.CompositePodGroups[i]
		chain = append(chain, twinGroup{preemption.KindCompositePodGroup, g.Name, g.Priority, g.DisruptionMode, g.Parent})
	}
	return chain
}

// UnitOf names the atomic group of a pod, "" if it goes alone, with the victim's
// kind and the pod's effective priority.
func (w Case) UnitOf(p *preemption.Pod) (unit string, v preemption.Victim) {
	v = preemption.Victim{Priority: p.Priority}
	if w.VictimsBefore("1.37") {
		return "", v
	}
	if w.ForVictims() == preemption.Release137 && p.Group != "" {
		v.Kind = preemption.KindPodGroup
	}
	for _, g := range w.ancestry(p) {
		if w.ForVictims() == preemption.Release137 {
			v.Priority = g.priority
		}
		if !w.AsKubeScheduler && g.priority != 0 {
			v.Priority = max(v.Priority, g.priority)
		}
		if g.mode == preemption.DisruptAll {
			unit, v.Kind, v.Group = fmt.Sprint(p.Namespace, g.kind, g.name), g.kind, g.name
		}
	}
	return unit, v
}

// VictimsOn lists the units with a pod on the node.
func (w Case) VictimsOn(n *preemption.Node) []*preemption.Victim {
	var victims []*preemption.Victim
	seen := map[string]bool{}
	for _, p := range w.PodsOn(n) {
		unit, v := w.UnitOf(p)
		if unit != "" && seen[unit] {
			continue
		}
		seen[unit] = true
		v.Pods = []*preemption.Pod{p}
		if unit != "" {
			v.Pods = Filtered(w.Pods, func(o *preemption.Pod) bool {
				u, _ := w.UnitOf(o)
				return o.NodeName != "" && u == unit
			})
			slices.SortFunc(v.Pods, func(a, b *preemption.Pod) int {
				return cmp.Or(strings.Compare(a.UID, b.UID), strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
			})
		}
		for _, o := range v.Pods {
			_, alone := w.UnitOf(o)
			v.Priority = max(v.Priority, alone.Priority)
			v.Nodes = append(v.Nodes, w.Node(o.NodeName))
		}
		victims = append(victims, &v)
	}
	return victims
}

func (w Case) Node(name string) *preemption.Node {
	i := slices.IndexFunc(w.Nodes, func(n *preemption.Node) bool { return n.Name == name })
	if i < 0 {
		return nil
	}
	return w.Nodes[i]
}

// importance is what counts of a victim, the greater the more important.
func importance(v *preemption.Victim) []*big.Int {
	earliest := twinStart(v.Pods[0])
	for _, p := range v.Pods {
		if s := twinStart(p); s.Cmp(earliest) < 0 {
			earliest = s
		}
	}
	return []*big.Int{
		big.NewInt(int64(v.Priority)), big.NewInt(int64(v.Kind)), big.NewInt(int64(len(v.Pods))), earliest.Neg(earliest),
	}
}

// twinStart is the start in nanoseconds, within the years that int64 holds.
func twinStart(p *preemption.Pod) *big.Int {
	if p.Start.IsZero() {
		return big.NewInt(math.MaxInt64)
	}
	n := new(big.Int).Mul(big.NewInt(p.Start.Unix()), big.NewInt(int64(time.Second)))
	n.Add(n, big.NewInt(int64(p.Start.Nanosecond())))
	if !n.IsInt64() {
		return big.NewInt(math.MaxInt64 * int64(n.Sign()))
	}
	return n
}

func MoreImportant(a, b *preemption.Victim) bool {
	x, y := importance(a), importance(b)
	for i := range x {
		if c := x[i].Cmp(y[i]); c != 0 {
			return c > 0
		}
	}
	return a.Pods[0].UID < b.Pods[0].UID
}

// MostImportantFirst is an insertion sort: the order of equals is plain to see.
func MostImportantFirst(victims []*preemption.Victim) []*preemption.Victim {
	var sorted []*preemption.Victim
	for _, v := range victims {
		i := len(sorted)
		for i > 0 && MoreImportant(v, sorted[i-1]) {
			i--
		}
		sorted = slices.Insert(sorted, i, v)
	}
	return sorted
}

// --- what budgets say ---

// Violations counts, victim by victim in this order, the pods that overdraw a
// budget.
func (w Case) Violations(victims []*preemption.Victim) []int {
	used := map[*preemption.PodDisruptionBudget]int64{}
	counts := make([]int, len(victims))
	for i, v := range victims {
		for _, p := range v.Pods {
			violates := false
			for _, b := range w.DisruptionBudgets {
				if !w.Covers(b, p) || slices.Contains(b.Disrupted, p.Name) {
					continue
				}
				if violates && !w.VictimsBefore("1.37") {
					continue // stopped at the first budget overdrawn
				}
				used[b]++
				violates = violates || used[b] > int64(b.Allowed)
			}
			if violates {
				counts[i]++
			}
		}
	}
	return counts
}

func (w Case) Covers(b *preemption.PodDisruptionBudget, p *preemption.Pod) bool {
	if b.Namespace != p.Namespace || b.Selector == nil {
		return false
	}
	conditions := len(b.Selector.MatchLabels) + len(b.Selector.MatchExpressions)
	if (conditions == 0 || len(p.Labels) == 0) && w.VictimsBefore("1.38") && !w.Respects {
		return false
	}
	return Matches(b.Selector, p.Labels)
}

// Matches knows the invalid selectors that scenarios use.
func Matches(s *preemption.Selector, labels map[string]string) bool {
	for k, v := range s.MatchLabels {
		if have, ok := labels[k]; !ok || have != v {
			return false
		}
	}
	for _, r := range s.MatchExpressions {
		have, ok := labels[r.Key]
		in := ok && slices.Contains(r.Values, have)
		holds := map[preemption.SelectorOperator]bool{
			preemption.SelectorIn: in, preemption.SelectorNotIn: !in, preemption.SelectorExists: ok, preemption.SelectorDoesNotExist: !ok,
		}
		if !holds[r.Operator] {
			return false
		}
	}
	return true
}

// --- between nodes ---

// Cost is what choosing a candidate costs, the most weighty first.
func Cost(c *preemption.Candidate) []*big.Int {
	pods := c.Pods()
	sum, top, latest := new(big.Int), new(big.Int), new(big.Int)
	if len(pods) == 0 {
		top.SetInt64(math.MinInt64)
		latest.SetInt64(math.MaxInt64)
	}
	for i, p := range pods {
		sum.Add(sum, big.NewInt(int64(p.Priority)+1<<31))
		if i == 0 {
			top.SetInt64(int64(p.Priority))
		}
	}
	highest := slices.MaxFunc(append(pods, &preemption.Pod{Priority: math.MinInt32}), func(a, b *preemption.Pod) int { return cmp.Compare(a.Priority, b.Priority) })
	for i, p := range Filtered(pods, func(p *preemption.Pod) bool { return p.Priority == highest.Priority }) {
		if s := twinStart(p); i == 0 || s.Cmp(latest) < 0 {
			latest = s
		}
	}
	return []*big.Int{big.NewInt(int64(c.Violations)), top, sum, big.NewInt(int64(len(pods))), new(big.Int).Neg(latest)}
}
