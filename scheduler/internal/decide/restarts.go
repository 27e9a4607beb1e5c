package decide

import (
	"context"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/internal/library"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/statustext"
)

// A restarted job waits for its own old pods without any argument. The library says which pods those are, and the scheduler's
// clock says when they are overdue.

// awaitedOldPodsOf returns nil if the members replace no pod that is still worth waiting for.
func (g *guard) awaitedOldPodsOf(members ...*preemption.Pod) func(*preemption.Pod) bool {
	c := g.d.state.cluster
	dueAt := func(p *preemption.Pod) time.Time { return g.d.deletions.dueAt(kube.PodOf(p), g.now) }
	return library.Rules.AwaitedOldPodsOf(c, members, dueAt, g.now)
}

// awaitOldPods only nominates a group, if the profile confirms that it fits once those pods are gone.
func (g *guard) awaitOldPods(ctx context.Context, p *preemptor, schedule fwk.PodGroupSchedulingFunc, old []*v1.Pod) (*round, *fwk.Status) {
	later := g.again()
	later.gone = slices.Concat(g.gone, old)
	r, status := later.onlyNominate(ctx, p, schedule)
	if !status.IsSuccess() {
		return nil, status
	}
	for _, pod := range old { // no event says that one hangs
		g.held.endBy(g.d.deletions.dueAt(pod, g.now).Add(givenUpAfter))
	}
	return r, fwk.NewStatus(fwk.Success, statustext.WaitsForOldPods(lastDeletionOf(old)))
}

func lastDeletionOf(pods []*v1.Pod) time.Time {
	return slices.MaxFunc(pods, func(a, b *v1.Pod) int { return a.DeletionTimestamp.Compare(b.DeletionTimestamp.Time) }).DeletionTimestamp.Time
}
