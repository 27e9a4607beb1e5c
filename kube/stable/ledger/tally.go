package ledger

import (
	"iter"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
)

// A Tally counts evictions against budgets.
type Tally struct {
	budgets *Budgets
	used    map[*Budget]int32
}

// Tally returns a tally without evictions.
func (all *Budgets) Tally() Tally { return Tally{all, map[*Budget]int32{}} }

// Try counts the eviction of all the pods if every budget allows that. Otherwise it counts
// none and returns the budgets that do not. Like an informer's pods, these must not be modified later.
func (t Tally) Try(pods []*v1.Pod) (exceeded []*Budget) {
	charges := t.budgets.chargesFor(pods)
	exceeded = t.add(charges)
	if len(exceeded) > 0 {
		for _, c := range charges {
			t.used[c.budget] -= c.disruptions
		}
	}
	return exceeded
}

// Budgets returns the budgets that any tried eviction would count against.
func (t Tally) Budgets() iter.Seq[*Budget] { return maps.Keys(t.used) }

// Violations returns how many of the pods violate a budget if all are evicted.
func (all *Budgets) Violations(pods []*v1.Pod) (violations int) {
	t := all.Tally()
	for i := range pods {
		exceeded := t.add(all.chargesFor(pods[i : i+1]))
		if len(exceeded) > 0 {
			violations++
		}
	}
	return violations
}

func (t Tally) add(charges []charge) (exceeded []*Budget) {
	for _, c := range charges {
		t.used[c.budget] += c.disruptions
		if t.used[c.budget] > c.budget.PDB.Status.DisruptionsAllowed {
			exceeded = append(exceeded, c.budget)
		}
	}
	return exceeded
}

// A charge is what some evictions cost one budget.
type charge struct {
	budget      *Budget
	disruptions int32
}

// An atomic job of 1,000 pods is tried as a victim on each of its nodes. So the charges for a list of at least
// largeJob pods are remembered.
const largeJob = 16

type chargedJob struct {
	pods    []*v1.Pod
	charges []charge
}

func (all *Budgets) chargesFor(pods []*v1.Pod) []charge {
	if len(pods) < largeJob {
		return all.countCharges(pods)
	}
	if job, known := all.jobs.Load(pods[0].UID); known && slices.Equal(job.(chargedJob).pods, pods) {
		return job.(chargedJob).charges
	}
	charges := all.countCharges(pods)
	if len(charges) > 0 { // then the job's end replaces these budgets, which frees its pods
		all.jobs.Store(pods[0].UID, chargedJob{slices.Clone(pods), charges})
	}
	return charges
}

func (all *Budgets) countCharges(pods []*v1.Pod) (charges []charge) {
	for _, pod := range pods {
		for b := range all.Matching(pod) {
			if _, free := b.PDB.Status.DisruptedPods[pod.Name]; free || pod.DeletionTimestamp != nil {
				continue
			}
			if i := slices.IndexFunc(charges, func(c charge) bool { return c.budget == b }); i >= 0 {
				charges[i].disruptions++
			} else {
				charges = append(charges, charge{b, 1})
			}
		}
	}
	return charges
}
