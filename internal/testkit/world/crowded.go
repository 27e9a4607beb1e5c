package world

import (
	"fmt"
	"slices"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/naive"
)

// A Question is a cluster with a pod and a gang that want in, and the settings to decide under.
type Question struct {
	State     preemption.ClusterState
	Pod       *preemption.Pod
	Gang      *preemption.Gang
	Evaluator preemption.Evaluator
}

// Crowded draws every setting with every other, on a nearly full cluster of 15 to 60 running pods: too
// many for the planner of small clusters.
func (w *World) Crowded() Question {
	w.Costs, w.Tenants, w.Constraints = w.OneIn(2), w.OneIn(2), w.OneIn(2)
	q := Question{State: w.crowdedState(), Pod: w.Preemptor(nil), Gang: w.Gang()}
	if w.Constraints && w.OneIn(2) {
		q.Pod.Constraints = w.constraints()
		for _, m := range q.Gang.Members {
			m.Constraints = q.Pod.Constraints
		}
	}
	for _, m := range q.Gang.Members {
		delete(m.Requests, "unheard")
	}
	if w.OneIn(4) {
		q.Gang.Within = "zone"
	}
	if w.OneIn(4) {
		q.Gang.Required = 1
	}
	if w.OneIn(8) { // some of the gang runs already
		for _, m := range q.Gang.Members {
			m.Group = "g0"
			if w.Tenants {
				m.Queue = w.queueFor(m.Group)
			}
		}
	}
	hooks := Hooks()
	for range w.Choose(4) {
		Pick(w, hooks...).Set(&q.Evaluator)
	}
	q.Evaluator.Budgets = preemption.BudgetPolicy(w.Choose(3))
	q.Evaluator.Victims = preemption.VictimPolicy(w.Choose(2))
	if slices.ContainsFunc(q.Evaluator.Orders, func(o preemption.Order) bool { return o.Name == lastNode.Name }) {
		q.Evaluator.Victims = preemption.VictimsReprieve // VictimsBest takes no custom order
	}
	return q
}

func (w *World) crowdedState() preemption.ClusterState {
	s := w.State(w.GangRelease())
	if w.OneIn(2) {
		s.Release, s.AsKubeScheduler = Pick(w, preemption.Releases()...), false
		s = naive.Accepted(s)
	}
	s.Pods = nil
	for _, n := range s.Nodes {
		n.Labels["host"] = n.Name
		n.Allocatable = preemption.Resources{preemption.CPU: int64(w.Choose(3)) * 500, "gpu": int64(w.Choose(2)),
			preemption.PodCount: 110}
	}
	for i := range 15 + w.Choose(46) {
		p, n := w.enter(w.Pod(fmt.Sprint("running", i))), Pick(w, s.Nodes...)
		p.NodeName = n.Name
		for resource, amount := range p.Requests {
			n.Allocatable[resource] += amount
		}
		s.Pods = append(s.Pods, p)
	}
	for i := range max(w.Choose(6)-2, 0) {
		p := w.enter(w.Pod(fmt.Sprint("nominee", i)))
		p.NominatedNode, p.Termination = Pick(w, w.Nodes...), preemption.NotTerminating
		s.Pods = append(s.Pods, p)
	}
	return s
}

// constraints makes one constraint, by host or by zone, towards one app.
func (w *World) constraints() *preemption.Constraints {
	key := Pick(w, "host", "zone")
	app := &preemption.Selector{MatchLabels: map[string]string{"app": Pick(w, "x", "y", "z")}}
	terms := []preemption.PodAffinityTerm{{TopologyKey: key, Selector: app}}
	spread := []preemption.TopologySpreadConstraint{{TopologyKey: key, MaxSkew: int32(1 + w.Choose(2)), Selector: app}}
	return Pick(w,
		&preemption.Constraints{PodAntiAffinity: terms}, &preemption.Constraints{PodAntiAffinity: terms},
		&preemption.Constraints{PodAffinity: terms}, &preemption.Constraints{TopologySpread: spread})
}

// TouchInPlace changes one of the objects that a cluster was made of, as its callers must not.
func (w *World) TouchInPlace(s preemption.ClusterState) {
	p, n := Pick(w, s.Pods...), Pick(w, s.Nodes...)
	switch w.Choose(14) {
	case 0:
		p.Queue = Pick(w, "", "a", "org", "unknown")
	case 1:
		p.Name, p.Namespace = Pick(w, p.Name, "renamed", s.Pods[0].Name), Pick(w, "a", "b")
	case 2:
		p.Constraints = Pick(w, nil, w.constraints())
	case 3:
		p.NodeName = Pick(w, "", "nowhere", n.Name)
	case 4:
		*n = *w.touchedNode(n)
	case 5:
		n.Name = Pick(w, "renamed", s.Nodes[0].Name)
	case 6:
		for _, b := range s.DisruptionBudgets {
			*b = *w.touchedBudget(b)
			b.Name = Pick(w, b.Name, b.Name, "renamed")
		}
	case 7:
		for _, g := range s.PodGroups {
			*g = *w.PodGroup(g.Namespace, Pick(w, g.Name, g.Name, "renamed"))
		}
	case 8:
		for _, q := range s.Queues {
			*q = *w.queue(Pick(w, q.Name, q.Name, q.Name, "renamed"))
		}
	case 9:
		last := s.Pods[len(s.Pods)-1] // a nominee, if there is one
		*last = *w.Touched(last)
	default:
		*p = *w.Touched(p)
	}
}
