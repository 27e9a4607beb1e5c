package main

import (
	"slices"
	"time"

	"example.com/preemption"
)

// A recipe is the choices that a batch scheduler makes. The zero value is the defaults of Cluster.Schedule.
// Patience and moves read the costs, so they need byCost.
type recipe struct {
	rootQueues bool // teams have no parent
	byCost     bool // victims are chosen by the work that they would lose
	patient    bool // a job beyond its guarantee waits before it evicts
	moving     bool // running pods are moved for a job within its guarantee
}

// recipes add one choice after another to the defaults.
var recipes = []struct {
	name string
	recipe
}{
	{"the defaults", recipe{}},
	{"teams are roots", recipe{rootQueues: true}},
	{"and cost", recipe{rootQueues: true, byCost: true}},
	{"and patience", recipe{rootQueues: true, byCost: true, patient: true}},
	{"and moves", wholeRecipe},
}

var wholeRecipe = recipe{rootQueues: true, byCost: true, patient: true, moving: true}

// settingsAt returns the last argument of Schedule.
func (r recipe) settingsAt(now time.Time) func(*preemption.Decision, *preemption.Evaluator) {
	leastLoss := slices.Insert(preemption.DefaultOrders(), 1, preemption.LowestCost)
	return func(d *preemption.Decision, e *preemption.Evaluator) {
		if r.byCost {
			e.Orders = leastLoss
		}
		if r.patient && d.Borrows {
			e.Eligible = losingAtMost(jobOf(d.Pods[0]).waited(now))
		}
	}
}

// losingAtMost accepts a victim that would lose no more than so many GPU seconds, or that is stopping anyway.
func losingAtMost(limit int64) func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool {
	return func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
		return v.Pods[0].Termination != preemption.NotTerminating || totalCost(v.Pods) <= limit
	}
}

func totalCost(pods []*preemption.Pod) (sum int64) {
	for _, p := range pods {
		sum += p.Cost
	}
	return sum
}
