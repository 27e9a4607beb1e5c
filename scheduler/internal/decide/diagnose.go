package decide

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption"
)

// A diagnosis finds out why preemption does not help, node by node. That takes the first half
// of a dry run with the library's filters, a small part of the cost of kube-scheduler's search.
type diagnosis struct {
	*attempt
	preemptor *preemption.Pod
	prepared  preemption.Prepared
	crossNode bool // the dry runs have to hear of a group's pods on other nodes
	vetoes    map[*preemption.Node]preemption.Status
	verified  map[string]bool                        // statuses that kube-scheduler has confirmed on one node
	members   map[*preemption.Pod]*preemption.Victim // nil until a node has a member of a group

	// These read each group once.
	isEligible func(*preemption.Victim) bool
	assess     func(*preemption.Victim) assessment
	importance func(a, b *preemption.Victim) int
}

var (
	errFeasible = errors.New("the pod fits without the potential victims")
	noVictims   = []string{preemption.ReasonNoVictims}
)

// diagnose returns the message of kube-scheduler's search over the nodes that evictions may
// help, or an error if only that search can tell.
func (a *attempt) diagnose(preemptor *preemption.Pod, filters []preemption.Filter, nodes []*preemption.Node, vetoes map[*preemption.Node]preemption.Status) (string, error) {
	prepared, err := preemption.All(filters...).Prepare(preemptor, a.view())
	if err != nil || prepared == nil {
		return "", cmp.Or(err, errFeasible)
	}
	d := a.newDiagnosis(preemptor, prepared, vetoes)
	all := len(a.state.cluster.Nodes())
	counts := map[string]int{}
	if len(nodes) < all {
		counts[preemption.ReasonNotHelpful] = all - len(nodes)
	}
	for _, n := range nodes {
		reasons, err := d.reasons(n)
		if err != nil {
			return "", fmt.Errorf("node %s: %w", n.Name, err)
		}
		for _, reason := range reasons {
			counts[reason]++
		}
	}
	var histogram []string
	for reason, count := range counts {
		histogram = append(histogram, fmt.Sprint(count, " ", reason))
	}
	message := fmt.Sprintf(framework.NoNodeAvailableMsg+":", all)
	if slices.Sort(histogram); len(histogram) > 0 {
		message += " " + strings.Join(histogram, ", ") + "."
	}
	return message, nil
}

func (a *attempt) newDiagnosis(preemptor *preemption.Pod, prepared preemption.Prepared, vetoes map[*preemption.Node]preemption.Status) *diagnosis {
	d := &diagnosis{attempt: a, preemptor: preemptor, prepared: prepared, crossNode: a.profile.seesOtherNodes(a.cycle),
		vetoes: vetoes, verified: map[string]bool{}, importance: a.compare()}
	if d.importance == nil {
		d.importance = preemption.CompareImportance
	}
	eligible := a.eligible(a.pod)
	d.isEligible = oncePerGroup(func(v *preemption.Victim) bool {
		return eligible == nil || !slices.ContainsFunc(v.Nodes, func(n *preemption.Node) bool { return !eligible(preemptor, v, n) })
	})
	d.assess = oncePerGroup(func(v *preemption.Victim) assessment { return a.guard.assess(objectsOf(v.Pods)) })
	return d
}

// A localVictim is a potential victim with those of its pods that run on the node in question.
type localVictim struct {
	*preemption.Victim
	here []*preemption.Pod
}

func (d *diagnosis) potentialVictims(n *preemption.Node) (victims []localVictim) {
	pods := d.state.cluster.PodsOn(n)
	for at, p := range pods {
		v := d.lowerVictim(p, n)
		if v == nil || !d.isEligible(v) {
			continue
		}
		if i := slices.IndexFunc(victims, func(x localVictim) bool { return x.Victim == v }); i >= 0 {
			victims[i].here = append(victims[i].here, p)
		} else {
			victims = append(victims, localVictim{v, slices.Clip(pods[at : at+1])})
		}
	}
	return victims
}

// lowerVictim returns the victim that a pod belongs to, or nil if its priority protects it.
func (d *diagnosis) lowerVictim(p *preemption.Pod, n *preemption.Node) *preemption.Victim {
	if p.Group == "" {
		if p.Priority < d.preemptor.Priority {
			return preemption.NewPodVictim(p, n)
		}
		return nil
	}
	if d.members == nil {
		d.members = victimsOfMembers(d.state.cluster)
	}
	if v := d.members[p]; v.Priority < d.preemptor.Priority {
		return v
	}
	return nil
}

// reasons returns why a node is no candidate.
func (d *diagnosis) reasons(n *preemption.Node) ([]string, error) {
	victims := d.potentialVictims(n)
	if len(victims) == 0 {
		return noVictims, d.verify(n, noVictims)
	}
	status, err := d.statusWithout(n, victims)
	if err != nil {
		return nil, err
	}
	// Under a spread or an affinity, the pod may fit without some victims although it does not without all.
	if d.guard != nil && (status.Fits() || d.crossNode) {
		if reasons, err := d.heldBy(n, victims, status); reasons != nil || err != nil {
			return reasons, err
		}
	}
	if status.Fits() {
		return nil, errFeasible
	}
	return status.Reasons, d.verify(n, status.Reasons)
}

// statusWithout returns what the filters say of a node once the victims are gone.
func (d *diagnosis) statusWithout(n *preemption.Node, victims []localVictim) (preemption.Status, error) {
	run, err := d.prepared.Begin(n)
	if err != nil {
		return preemption.Status{}, err
	}
	for _, v := range victims {
		if err := d.remove(run, v, n); err != nil {
			return preemption.Status{}, err
		}
	}
	return preemption.FitsWithNominated(d.preemptor, n, run, d.state.cluster.NominatedTo(n.Name))
}

func (d *diagnosis) remove(run preemption.DryRun, v localVictim, n *preemption.Node) (err error) {
	if d.crossNode {
		for i := 0; i < len(v.Pods) && err == nil; i++ {
			err = run.Remove(v.Pods[i], v.Nodes[i])
		}
		return err
	}
	for i := 0; i < len(v.here) && err == nil; i++ {
		err = run.Remove(v.here[i], n)
	}
	return err
}

// heldBy returns the reasons of the rule that is in the way on a node, or nil if none is. Like guardedDryRun, it
// lets the protected victims in rule by rule, the weakest rule first. Putting them back instead could name another
// rule, because kube-scheduler frees a host port with the first of two pods that hold it.
func (d *diagnosis) heldBy(n *preemption.Node, victims []localVictim, withoutAll preemption.Status) (reasons []string, err error) {
	if status, vetoed := d.vetoes[n]; vetoed {
		return d.guard.vetoed(status), nil
	}
	slices.SortStableFunc(victims, func(a, b localVictim) int { return d.importance(a.Victim, b.Victim) })
	assessments := make([]assessment, len(victims))
	for i, v := range victims {
		assessments[i] = d.assess(v.Victim)
	}
	protection := d.guard.protectionOf(assessments)
	var gone []localVictim
	for _, rule := range slices.Compact(slices.Sorted(slices.Values(protection.rules))) {
		for i, v := range victims {
			if protection.rules[i] == rule {
				gone = append(gone, v)
			}
		}
		status := withoutAll
		if len(gone) < len(victims) {
			status, err = d.statusWithout(n, gone)
		}
		switch {
		case err != nil:
			return nil, err
		case status.Fits() && rule == noRule:
			return nil, errFeasible
		case status.Fits():
			return d.guard.noteOn(n.Name, protection, rule), nil
		}
	}
	return nil, nil
}

// verify has kube-scheduler confirm each distinct status on the first node that has it.
func (d *diagnosis) verify(n *preemption.Node, reasons []string) error {
	key := strings.Join(reasons, ",")
	if d.verified[key] || len(d.counted) > 0 { // it does not know all rules for counted nominees
		return nil
	}
	d.verified[key] = true
	theirs, err := d.dryRun(n)
	if err == nil && !slices.Equal(slices.Sorted(slices.Values(reasons)), slices.Sorted(slices.Values(theirs))) {
		err = fmt.Errorf("the library found %q, kube-scheduler %q", reasons, theirs)
	}
	return err
}

// dryRun returns the reasons of kube-scheduler's dry run, which ignores the policy.
func (d *diagnosis) dryRun(n *preemption.Node) ([]string, error) {
	status := d.dryRunOn(n.Name, nil)
	if !status.IsRejected() {
		return nil, cmp.Or(status.AsError(), errFeasible)
	}
	return status.Reasons(), nil
}
