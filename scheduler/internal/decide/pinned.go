package decide

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
)

// OrdersSparingPinned returns the orders with [preemption.FewestPinned] just before
// [preemption.LatestStart], or last if that is not among them. No orders stand for the default ones.
// Orders that already have FewestPinned are returned as they are.
func OrdersSparingPinned(orders []preemption.Order) []preemption.Order {
	if len(orders) == 0 {
		orders = preemption.DefaultOrders()
	}
	index := func(wanted preemption.Order) int {
		return slices.IndexFunc(orders, func(o preemption.Order) bool { return o.Name == wanted.Name })
	}
	if index(preemption.FewestPinned) >= 0 {
		return orders
	}
	at := index(preemption.LatestStart)
	if at < 0 {
		at = len(orders)
	}
	return slices.Insert(slices.Clone(orders), at, preemption.FewestPinned)
}

// MoreImportantSparingPinned is [preemption.CompareSparingPinned] for kube-scheduler's own search. At
// equal priority a victim with a pinned pod is the more important, and otherwise more decides.
func MoreImportantSparingPinned(more func(a, b upstream.Victim) bool) func(a, b upstream.Victim) bool {
	return func(a, b upstream.Victim) bool {
		if a.Priority() == b.Priority() && pinned(a) != pinned(b) {
			return pinned(a)
		}
		return more(a, b)
	}
}

func pinned(v upstream.Victim) bool {
	return slices.ContainsFunc(v.Pods(), func(p fwk.PodInfo) bool { return stable.Pinned(p.GetPod()) })
}

func countPinned(pods []*v1.Pod) (n int) {
	for _, pod := range pods {
		if stable.Pinned(pod) {
			n++
		}
	}
	return n
}
