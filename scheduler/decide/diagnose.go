package decide

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// A diagnosis finds out why preemption does not help, node by node. That takes the first half
// of a dry run with the library's filters, a small part of the cost of kube-scheduler's search.
type diagnosis struct {
	*attempt
	preemptor *preemption.Pod
	prepared  preemption.Prepared
	eligible  func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool
	vetoes    map[*preemption.Node]preemption.Status
	verified  map[string]bool // statuses that kube-scheduler has confirmed on one node
	victims   []*preemption.Pod
}

var (
	errFeasible = errors.New("the pod fits without the potential victims")
	noVictims   = []string{preemption.ReasonNoVictims}
)

// diagnose returns the message of kube-scheduler's search over the nodes that evictions may
// help, or an error if only that search can tell.
func (a *attempt) diagnose(preemptor *preemption.Pod, filters []preemption.Filter, nodes []*preemption.Node, vetoes map[*preemption.Node]preemption.Status) (string, error) {
	prepared, err := preemption.All(filters...).Prepare(preemptor, a.state.cluster)
	if err != nil || prepared == nil {
		return "", cmp.Or(err, errFeasible)
	}
	d := diagnosis{attempt: a, preemptor: preemptor, prepared: prepared, eligible: a.eligible(a.pod), vetoes: vetoes, verified: map[string]bool{}}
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

// reasons returns why a node is no candidate.
func (d *diagnosis) reasons(n *preemption.Node) ([]string, error) {
	d.victims = d.victims[:0]
	for _, p := range d.state.cluster.PodsOn(n) {
		if p.Group != "" { // its group decides its priority, and who goes with it
			return d.dryRun(n, d.guard)
		}
		if p.Priority < d.preemptor.Priority && (d.eligible == nil || d.eligible(d.preemptor, preemption.NewPodVictim(p, n), n)) {
			d.victims = append(d.victims, p)
		}
	}
	if len(d.victims) == 0 {
		return noVictims, d.verify(n, noVictims)
	}
	run, err := d.prepared.Begin(n)
	if err != nil {
		return nil, err
	}
	for _, p := range d.victims {
		if err := run.Remove(p, n); err != nil {
			return nil, err
		}
	}
	status, err := d.fits(n, run)
	switch {
	case err != nil:
		return nil, err
	case !status.Fits():
		return status.Reasons, d.verify(n, status.Reasons)
	case d.guard == nil:
		return nil, errFeasible
	}
	return d.heldBy(n, run)
}

func (d *diagnosis) fits(n *preemption.Node, run preemption.DryRun) (preemption.Status, error) {
	return preemption.FitsWithNominated(d.preemptor, n, run, d.state.cluster.NominatedTo(n.Name))
}

// heldBy finds the rule that is in the way on a node where the pod fits without all potential
// victims: it adds the protected ones back, the most strongly protected first.
func (d *diagnosis) heldBy(n *preemption.Node, run preemption.DryRun) ([]string, error) {
	if status, vetoed := d.vetoes[n]; vetoed {
		return d.guard.vetoed(status), nil
	}
	victims := make([]*preemption.Victim, len(d.victims))
	for i, p := range d.victims {
		victims[i] = preemption.NewPodVictim(p, n)
	}
	compare := d.compare()
	if compare == nil {
		compare = preemption.CompareImportance
	}
	slices.SortStableFunc(victims, compare)
	pods := make([][]*v1.Pod, len(victims))
	for i, v := range victims {
		pods[i] = []*v1.Pod{kube.PodOf(v.Pods[0])}
	}
	protection := d.guard.classify(pods)
	for rule := RuleStuck; rule > noRule; rule-- {
		if len(protection.holds[rule].rules) == 0 {
			continue
		}
		for i, v := range victims {
			if protection.rules[i] != rule {
				continue
			}
			if err := run.Add(v.Pods[0], n); err != nil {
				return nil, err
			}
		}
		if status, err := d.fits(n, run); err != nil {
			return nil, err
		} else if !status.Fits() {
			return d.guard.noteOn(n.Name, protection, rule), nil
		}
	}
	return nil, errFeasible
}

// verify has kube-scheduler confirm each distinct status on the first node that has it.
func (d *diagnosis) verify(n *preemption.Node, reasons []string) error {
	key := strings.Join(reasons, ",")
	if d.verified[key] {
		return nil
	}
	d.verified[key] = true
	theirs, err := d.dryRun(n, nil)
	if err == nil && !slices.Equal(slices.Sorted(slices.Values(reasons)), slices.Sorted(slices.Values(theirs))) {
		err = fmt.Errorf("the library found %q, kube-scheduler %q", reasons, theirs)
	}
	return err
}

// dryRun returns the reasons of kube-scheduler's dry run, within the policy if g is not nil.
func (d *diagnosis) dryRun(n *preemption.Node, g *guard) ([]string, error) {
	status := d.dryRunOn(n.Name, g)
	if !status.IsRejected() {
		return nil, cmp.Or(status.AsError(), errFeasible)
	}
	return status.Reasons(), nil
}
