package cases

import (
	"slices"

	"example.com/preemption"
)

// Evaluator adds the case's settings to an evaluator.
func (x *Case) Evaluator(e preemption.Evaluator) preemption.Evaluator {
	p := &x.Preemptor
	if p.Respect {
		e.Budgets = preemption.BudgetsRespected
	}
	if p.PerOwner > 0 {
		e.Accept = preemption.VictimsPerOwner(func(string, preemption.Owner) int { return p.PerOwner })
	}
	if p.NodeFilter {
		e.Filters = append(preemption.DefaultFilters(), preemption.NodeFilter("pool", inPool))
	}
	if p.Shared {
		e.Filters = append(preemption.DefaultFilters(), preemption.PodsFilter("devices", true, onOneDevice))
	}
	if slices.ContainsFunc(x.Pods, func(p *Pod) bool { return p.Spared }) {
		e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool { return p.Object.(*Pod).Spared })
		}
	}
	return e
}

func inPool(p *preemption.Pod, n *preemption.Node) preemption.Status {
	if pool := p.Object.(*Member).Pool; pool != "" && pool != n.Labels["pool"] {
		return preemption.Status{Code: preemption.Unresolvable, Reasons: []string{"another pool"}}
	}
	return preemption.Status{}
}

// onOneDevice wants the devices of a node to have a share left, beside those of the members there.
func onOneDevice(p *preemption.Pod, n *preemption.Node, pods []*preemption.Pod) preemption.Status {
	const whole = 1000
	free, shares := slices.Repeat([]int64{whole}, int(n.Allocatable["gpu"]/whole)), int64(0)
	for _, other := range pods {
		running, isRunning := other.Object.(*Pod)
		if !isRunning {
			shares--
			continue
		}
		for _, device := range running.Devices {
			free[device] -= min(running.Req["gpu"], whole)
		}
	}
	for _, amount := range free {
		shares += amount / p.Requests["gpu"]
	}
	if shares <= 0 {
		return preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"no device has room"}}
	}
	return preemption.Status{}
}
