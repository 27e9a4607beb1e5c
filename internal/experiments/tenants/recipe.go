package main

import (
	"slices"
	"time"

	"example.com/preemption"
)

// A recipe is the choices that a batch scheduler makes. The zero value is the library's defaults.
type recipe struct {
	rootQueues      bool // teams have no parent
	byCost          bool // victims are chosen by the work that they would lose
	packed          bool // free GPUs are kept together
	patient         bool // a job beyond its guarantee waits before it evicts
	guaranteedFirst bool // jobs that are nominated or within their guarantee are tried first
	moving          bool // running pods are moved for a job within its guarantee
}

// recipes add one choice after another to the defaults.
var recipes = []struct {
	name string
	recipe
}{
	{"the defaults", recipe{}},
	{"teams are roots", recipe{rootQueues: true}},
	{"and cost", recipe{rootQueues: true, byCost: true}},
	{"and packing", recipe{rootQueues: true, byCost: true, packed: true}},
	{"and patience", recipe{rootQueues: true, byCost: true, packed: true, patient: true}},
	{"and guaranteed first", recipe{rootQueues: true, byCost: true, packed: true, patient: true, guaranteedFirst: true}},
	{"and moves", wholeRecipe},
}

var wholeRecipe = recipe{
	rootQueues: true, byCost: true, packed: true, patient: true, guaranteedFirst: true, moving: true,
}

// stuckAfter is how long after its TerminatesAt a pod counts as stuck.
const stuckAfter = 2 * time.Minute

// waitLimit is how long a job counts on the room of pods that their owners delete. Higher jobs that keep restarting could
// otherwise take one such room after another. It counts from the job's first nomination, because a job may be queued for hours.
const waitLimit = 70 * time.Second

// notLeavingAnyway refuses a victim whose pods have all been deleted by others.
func notLeavingAnyway(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
	return slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return p.Termination != preemption.TerminatingOther })
}

// evaluator returns the settings for a scheduling cycle.
func (r recipe) evaluator(now time.Time) *preemption.Evaluator {
	if r == (recipe{}) {
		return &preemption.Evaluator{}
	}
	e := &preemption.Evaluator{
		Budgets:  preemption.BudgetsRespected,
		Eligible: preemption.SpareStuck(now, stuckAfter),
	}
	if r.byCost {
		e.Orders = slices.Insert(preemption.DefaultOrders(), 1, preemption.LowestCost)
	}
	if r.packed {
		e.Pack = gpu
	}
	return e
}
