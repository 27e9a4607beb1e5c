package explain

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"example.com/preemption"
	"example.com/preemption/internal/basic"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/predict"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
	"example.com/preemption/simulate"
)

// Risk tells by whom the running pod could be evicted, what protects it, and how it
// ranks on its node.
func Risk(ctx context.Context, s *situation.Situation, pod *preemption.Pod) (*explanation.EvictionRisk, error) {
	if err := s.Contents.Require("poddisruptionbudgets", "podgroups", "compositepodgroups"); err != nil {
		return nil, err
	}
	node := s.Cluster.Node(pod.NodeName)
	groups := preemption.NewGroups(s.State.PodGroups, s.State.CompositePodGroups)
	units := s.State.Release.Victims(node, s.Cluster, groups)
	unit := unitOf(units, pod)
	if unit == nil {
		return nil, fmt.Errorf("pod %s is not among the pods of node %s", pod, node.Name)
	}
	e := &explanation.EvictionRisk{
		APIVersion: explanation.APIVersion, Kind: explanation.EvictionKind,
		KubernetesVersion: s.State.Release.String(),
		Pod:               summary(pod),
		Node:              node.Name,
		Owner:             ownerOf(pod),
		Group:             unit.Group,
		Classes:           []string{},
		Budgets:           budgetsOf(s, pod),
		Preemptors:        []explanation.Preemptor{},
	}
	rule, lasts := s.Protection(pod)
	if unit.Priority < math.MaxInt32 && !lasts {
		lowest := unit.Priority + 1
		e.LowestPriority = &lowest
		e.Spared = spared(s, node, units, unit, lowest)
	}
	for _, c := range s.Contents.Cluster.PriorityClasses {
		if !lasts && c.Value > unit.Priority && (c.PreemptionPolicy == nil || *c.PreemptionPolicy != "Never") {
			e.Classes = append(e.Classes, c.Name)
		}
	}
	slices.Sort(e.Classes)
	e.Rank, e.RankOf = rankOf(units, unit)
	if err := preemptors(ctx, s, e, pod, unit); err != nil {
		return nil, err
	}
	if rule != "" {
		e.Protection = []string{"it is protected by " + rule}
	}
	if !lasts {
		e.Protection = append(e.Protection, protection(s, e, pod, unit)...)
	}
	s.NoteMissingBudgets()
	e.Warnings = append(e.Warnings, s.Notes...)
	return e, nil
}

func unitOf(units []*preemption.Victim, pod *preemption.Pod) *preemption.Victim {
	for _, v := range units {
		if slices.Contains(v.Pods, pod) {
			return v
		}
	}
	return nil
}

func budgetsOf(s *situation.Situation, p *preemption.Pod) []explanation.Budget {
	list := []explanation.Budget{}
	for _, b := range s.State.DisruptionBudgets {
		if covers(s.State.Release, b, p) {
			list = append(list, explanation.Budget{
				Namespace: b.Namespace, Name: b.Name, DisruptionsAllowed: b.Allowed,
				Violated: b.Allowed <= 0 && !slices.Contains(b.Disrupted, p.Name),
			})
		}
	}
	return list
}

// rankOf returns the unit's place on its node, the first to go being the first.
func rankOf(units []*preemption.Victim, unit *preemption.Victim) (rank, of int) {
	rank = 1
	for _, v := range units {
		if v != unit && preemption.CompareImportance(v, unit) < 0 {
			rank++
		}
	}
	return rank, len(units)
}

// spared is what a preemptor of that priority may request on the node so that the
// unit, put back after those that are more important, still has room: all that
// nobody else holds who comes before it or may not be evicted.
func spared(s *situation.Situation, node *preemption.Node, units []*preemption.Victim, unit *preemption.Victim, priority int32) map[string]string {
	left := make(map[string]int64)
	for name, n := range node.Allocatable {
		if name != preemption.PodCount {
			left[name] = n
		}
	}
	for _, v := range units {
		if v.Priority < priority && v != unit && preemption.CompareImportance(v, unit) < 0 {
			continue // it would go before
		}
		for i, p := range v.Pods {
			if v.Nodes[i] != node {
				continue
			}
			for name, n := range p.Requests {
				left[name] -= n
			}
		}
	}
	for _, p := range s.Cluster.NominatedTo(node.Name) {
		if p.Priority >= priority {
			for name, n := range p.Requests {
				left[name] -= n
			}
		}
	}
	out := make(map[string]string, len(left))
	for name, n := range left {
		if all := node.Allocatable[name]; all > 0 && all != scheduler.Unlimited {
			out[name] = Amount(name, max(n, 0))
		}
	}
	return out
}

// preemptors plays the cluster out and finds the pods that evict the pod, and those that
// would if they did not prefer another node.
func preemptors(ctx context.Context, s *situation.Situation, e *explanation.EvictionRisk, pod *preemption.Pod, unit *preemption.Victim) error {
	plan, err := workload.NewPlan(s, 0, nil)
	if err != nil {
		return err
	}
	m, err := predict.Everything(s, plan)
	if err != nil {
		return err
	}
	isPod := func(p *preemption.Pod) bool { return p.Object == pod.Object } // a change of readiness makes a copy
	hasPod := func(v *preemption.Victim) bool { return slices.ContainsFunc(v.Pods, isPod) }
	m.Observe = func(d simulate.Decision) error {
		if OnlyWaits(d.Result) {
			return nil
		}
		p := d.Pods[0]
		if d.Gang != nil && s.InBasicGroup(p) {
			hasItsVictim := func(share basic.Share) bool { return slices.ContainsFunc(share.Victims, hasPod) }
			p = d.Pods[max(0, slices.IndexFunc(basic.Split(d.Cluster, d.Gang), hasItsVictim))]
		}
		x := explanation.Preemptor{Namespace: p.Namespace, Name: p.Name, Priority: p.Priority, Would: slices.ContainsFunc(d.Victims(), hasPod)}
		if d.Gang != nil {
			x.PodGroup = d.Gang.Gang.Name
		} else if !x.Would && d.Outcome() == preemption.OutcomePreempt && p.Priority > unit.Priority {
			d.Evaluator.Statuses = func(n *preemption.Node) (preemption.Status, bool) {
				return preemption.Status{Code: preemption.Unresolvable}, !slices.Contains(unit.Nodes, n)
			}
			here, err := d.Evaluator.Preempt(ctx, d.Cluster, p)
			if err != nil {
				return err
			}
			if slices.ContainsFunc(preempted(here), hasPod) {
				x.Instead = d.Result.Node.Name
			}
		}
		if x.Would || x.Instead != "" {
			e.Preemptors = slices.DeleteFunc(e.Preemptors, func(old explanation.Preemptor) bool { return old.Namespace == x.Namespace && old.Name == x.Name })
			e.Preemptors = append(e.Preemptors, x)
		}
		return nil
	}
	for _, p := range m.LeftOut {
		if p.Priority > unit.Priority && s.NotTried(p) != situation.BeingDeleted {
			e.NotTried++
		}
	}
	r, err := m.Run(ctx)
	if err != nil {
		return err
	}
	noteWaitingPreemptors(s, r, e.Preemptors, pod)
	if end := newEnding(r).pods[keyOf(pod)]; end != nil && end.Deleted != "" {
		s.Note("the pod is deleted for another reason than preemption: %s", end.Deleted)
	}
	return nil
}

// noteWaitingPreemptors quotes the statuses of the listed preemptors, and of the pods whose cascades evict the pod.
func noteWaitingPreemptors(s *situation.Situation, r *simulate.Report, listed []explanation.Preemptor, pod *preemption.Pod) {
	threats := map[podKey]bool{}
	for _, p := range listed {
		threats[podKey{p.Namespace, p.Name}] = true
	}
	isPod := func(victim *preemption.Pod) bool { return keyOf(victim) == keyOf(pod) }
	for _, p := range r.Preemptions {
		if !slices.ContainsFunc(p.Victims, isPod) {
			continue
		}
		for i := p.Parent; i >= 0; i = r.Preemptions[i].Parent {
			threats[keyOf(r.Preemptions[i].By)] = true
		}
	}
	noteStatuses(s, func(p *preemption.Pod) bool { return threats[keyOf(p)] })
}

// protection says what speaks for the pod and what does not.
func protection(s *situation.Situation, e *explanation.EvictionRisk, pod *preemption.Pod, unit *preemption.Victim) []string {
	var list []string
	say := func(format string, args ...any) { list = append(list, fmt.Sprintf(format, args...)) }
	say("pods of priority %d or less never evict it", unit.Priority)
	if unit.Priority != pod.Priority {
		say("what counts is the priority of its group, %d, not its own, %d", unit.Priority, pod.Priority)
	}
	for _, b := range e.Budgets {
		if b.Violated && s.Evaluator.Budgets == preemption.BudgetsRespected {
			say("PDB %s/%s is exhausted, and the policy respects it", b.Namespace, b.Name)
		} else if b.Violated {
			say("PDB %s/%s is exhausted: the scheduler prefers other victims, but evicts this pod if there are none", b.Namespace, b.Name)
		} else {
			more := "disruptions"
			if b.DisruptionsAllowed == 1 {
				more = "disruption"
			}
			say("PDB %s/%s allows %d more %s: it does not protect the pod now", b.Namespace, b.Name, b.DisruptionsAllowed, more)
		}
	}
	switch {
	case !knowsBudgets(s):
		say("the input has no PDBs")
	case len(e.Budgets) == 0:
		say("no PDB matches it")
	}
	if s.PluginChooses() {
		say("whatever its rank, the plugin may evict a spare replica in the place of a workload's last one")
	}
	if unit.Group != "" {
		say("it goes only together with the %d pods of its group %s", len(unit.Pods), unit.Group)
	}
	object := kube.PodOf(pod)
	switch {
	case object != nil && IsMirror(object):
		say("it is a static pod: it keeps running even if its mirror pod is evicted")
	case pod.Termination != preemption.NotTerminating:
		say("it is already terminating")
	case e.Owner == nil:
		say("it has no controller: once evicted it is not replaced")
	case e.Owner.Kind == "DaemonSet":
		say("it belongs to a DaemonSet: once evicted it waits for room on this node")
	}
	if len(s.Contents.Cluster.PriorityClasses) > 0 && len(e.Classes) == 0 {
		say("no PriorityClass is above it")
	}
	if len(e.Classes) > 0 {
		say("pods of these classes may evict it: %s", strings.Join(e.Classes, ", "))
	}
	return list
}
