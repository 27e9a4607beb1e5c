package plugin

import (
	"fmt"
	"testing"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	schedulercache "k8s.io/kubernetes/pkg/scheduler/backend/cache"
	"k8s.io/kubernetes/pkg/scheduler/framework"
)

// BenchmarkPodThatFits has kube-scheduler filter and score the nodes for one pod, without batching. A lower pod is nominated
// to every tenth node.
func BenchmarkPodThatFits(b *testing.B) {
	for _, c := range []struct {
		name, args string
		noFilter   bool
	}{
		{"filter=disabled", `{}`, true},
		{"filter=idle", `{}`, false},
		{"filter=waiting", `{"waitForTerminating": "1m"}`, false},
	} {
		b.Run(c.name, func(b *testing.B) {
			l := newLoop(b)
			l.noFilter = c.noFilter
			for i := 0; i < *loopNodes; i += 10 {
				l.add(nominatedTo(fmt.Sprint("n", i), pod(fmt.Sprint("lower-", i), "", 50, 500, 0)))
			}
			ctx := klog.NewContext(b.Context(), logr.Discard())
			s := l.newScheduler(ctx, c.args)
			profile := s.Profiles[v1.DefaultSchedulerName]
			l.check(s.Cache.UpdateSnapshot(logr.Discard(), profile.SnapshotSharedLister().(*schedulercache.Snapshot)))
			info, err := framework.NewPodInfo(pod("new", "", 100, 100, 0))
			l.check(err)
			for b.Loop() {
				_, err := s.SchedulePod(ctx, profile, framework.NewCycleState(), &framework.QueuedPodInfo{PodInfo: info})
				l.check(err)
			}
		})
	}
}
