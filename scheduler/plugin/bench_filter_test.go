package plugin

import (
	"fmt"
	"testing"
	"time"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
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

// BenchmarkBindingBesideNominees has two schedulers bind the same pods of web, of which only one has the plugin's Filter. They take
// turns, so that both meet the same noise, and the result is the ratio of their median times. Give -benchtime as a count.
func BenchmarkBindingBesideNominees(b *testing.B) {
	spreadOverZones := func(p *v1.Pod) {
		p.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{
			{TopologyKey: "zone", MaxSkew: 10_000, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selecting("web")}}
	}
	for _, c := range []struct {
		name      string
		nominees  int
		constrain func(*v1.Pod)
	}{
		{"none", 0, nil},
		{"many-unrelated", *loopNodes / 2, func(p *v1.Pod) { shunning("other", v1.LabelHostname, p) }},
		{"one-avoids", 1, func(p *v1.Pod) { shunning("web", v1.LabelHostname, p) }},
		{"many-avoid", *loopNodes / 2, func(p *v1.Pod) { shunning("web", v1.LabelHostname, p) }},
		{"many-spread", *loopNodes / 2, func(p *v1.Pod) { // with too few domains, each may have only the nominee
			p.Labels["app"], p.Spec.TopologySpreadConstraints = "web", []v1.TopologySpreadConstraint{{TopologyKey: v1.LabelHostname,
				MaxSkew: 1, MinDomains: new(int32(1e6)), WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selecting("web")}}
		}},
		{"one-spread-has-room", 1, spreadOverZones},
		{"many-spreads-have-room", *loopNodes / 2, spreadOverZones},
	} {
		for _, batches := range []bool{false, true} {
			b.Run(fmt.Sprintf("nominees=%s/batches=%t", c.name, batches), func(b *testing.B) {
				var cycles [2]func() time.Duration
				for i := range cycles {
					l := newLoop(b)
					l.noFilter, l.batches = i == 0, batches
					cycles[i] = l.besideNominees(c.nominees, c.constrain)
				}
				var times [2][]time.Duration
				b.ResetTimer()
				for range b.N {
					for i, cycle := range cycles {
						times[i] = append(times[i], cycle())
					}
				}
				b.ReportMetric(medianMilliseconds(times[0]), "ms-without")
				b.ReportMetric(medianMilliseconds(times[1])/medianMilliseconds(times[0]), "with/without")
			})
		}
	}
}

// besideNominees returns a function that binds the next pod of web and times that, while higher nominees wait.
func (l *loop) besideNominees(nominees int, constrain func(*v1.Pod)) (bindNext func() time.Duration) {
	for i := range nominees {
		nominee := nominatedTo(fmt.Sprint("n", i), pod(fmt.Sprint("nominee-", i), "", 100, 1000, 0))
		constrain(nominee)
		nominee.Spec.SchedulingGates = []v1.PodSchedulingGate{{Name: "example.com/wait"}} // so that only the pods of web have cycles
		l.add(nominee)
	}
	for i := range l.b.N + 1 {
		l.add(webPod(fmt.Sprint("new-", i), "", 10))
	}
	bound := make(chan struct{})
	l.client.PrependReactor("create", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
		bound <- struct{}{}
		return true, nil, nil
	})
	ctx := klog.NewContext(l.b.Context(), logr.Discard())
	s := l.newScheduler(ctx, `{}`)
	bindNext = func() time.Duration {
		began := time.Now()
		if s.ScheduleOne(ctx); len(l.takeCalls()) > 0 {
			l.b.Fatal("a pod does not fit: lower -benchtime, or raise -nodes")
		}
		<-bound
		return time.Since(began)
	}
	bindNext()
	return bindNext
}
