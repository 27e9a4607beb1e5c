package simulation

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	goruntime "runtime"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

var siteNodes = flag.Int("nodes", 1000, "how many nodes the benchmarks with drivers have")

// BenchmarkDrivers reports the processor time of one cycle on full nodes, with one worker. Its twin is kube-scheduler on nodes with
// as many pods, whose devices are an extended resource. Use -benchtime 1x.
func BenchmarkDrivers(b *testing.B) {
	gpu, network := some(1, "whole"), some(1, "fabric")
	for _, c := range []struct {
		name          string
		pods, victims int // of each node
		low           []any
		want          ask
		kits          []kit
	}{
		{"eight GPUs beside free NICs", 8, 8, []any{gpu}, some(8, "whole"), []kit{wholeGPUs(8), nics(8), domainKit}},
		{"eight pairs", 8, 8, []any{pairs(1)}, pairs(8), []kit{wholeGPUs(8), nics(8)}},
		{"a partition among 56", 56, 3, []any{part("1e")}, part("3e"), []kit{cuttableGPUs(8)}},
		{"shares of one network", 8, 1, []any{gpu, network}, gpu, []kit{wholeGPUs(8)}},
		{"a pod that no eviction helps", 8, 9, []any{gpu}, some(9, "whole"), []kit{wholeGPUs(8)}},
	} {
		b.Run(c.name, func(b *testing.B) {
			evicts := c.victims <= c.pods
			twin := timeOf(b, profileWith(b, stockArgs), evicts, inTwin(c.victims), func(s *site) {
				s.fill(c.pods, []any{inTwin(1)}, func() *node { return s.twinMachine(c.pods) })
			})
			own := timeOf(b, profileWithTimeout(b, "1h"), evicts, c.want, func(s *site) {
				if len(c.low) > 1 {
					s.install("net", sharedNetwork.edited(everywhere))
				}
				s.fill(c.pods, c.low, func() *node { return s.machine(c.kits...) })
			})
			b.ReportMetric(float64(own), "ns/op")
			b.ReportMetric(float64(own)/float64(twin), "times-stock")
		})
	}
}

// inTwin asks for devices as an extended resource of the nodes.
func inTwin(n int) func(*v1.PodSpec) {
	return func(spec *v1.PodSpec) { spec.Containers[0].Resources.Requests[gpuName] = quantity(int64(n)) }
}

func (s *site) twinMachine(gpus int) *node {
	n := &node{name: fmt.Sprint("node", len(s.nodes)), milliCPU: int64(gpus) * milliCPUPerGPU}
	s.do(func() {
		s.gpuKind = ofNodes
		s.addNode(n)
	})
	return n
}

// fill adds the nodes, each with so many pods of four low priorities. Eight further pods hold no device, so they would be lighter victims.
func (s *site) fill(pods int, want []any, machine func() *node) {
	random := rand.New(rand.NewPCG(1, 2))
	for range *siteNodes {
		n := machine()
		s.alike = len(s.nodes) > 1
		for i := range pods {
			s.runs(s.app(fmt.Sprint(n.name, "-", i), 10+10*random.Int32N(4), want...), n)
		}
		for i := range 8 {
			s.runs(s.app(fmt.Sprint(n.name, "-plain-", i), 10+10*random.Int32N(4)), n)
		}
	}
}

// timeOf returns the median time of five urgent pods' cycles. Their evictions have no effect.
func timeOf(b *testing.B, profile config.KubeSchedulerProfile, evicts bool, want any, build func(*site)) time.Duration {
	ctx, stop := context.WithCancel(klog.NewContext(b.Context(), logr.Discard()))
	defer stop()
	p := &play{cluster: newCluster(0)}
	p.useGPUs(byClaims)
	go p.inform(ctx)
	var s *site
	p.locked(func() { s = newSite(p) })
	build(s)
	s.settle()
	sched, preempted := harmlessScheduler(ctx, b, p, profile)
	var all []time.Duration
	for i := range 5 {
		var name string
		s.do(func() { name = s.addPod(s.app(fmt.Sprint("urgent", i), urgent, want)) })
		goruntime.GC() // or a collection of the whole test's heap might count for one cycle
		s.settle()
		began := processorTime()
		sched.ScheduleOne(ctx)
		all = append(all, processorTime()-began)
		if s.settle(); preempted.Swap(false) != evicts {
			b.Errorf("whether the pod evicts should be %v", evicts)
		}
		s.do(func() { s.removePod(name) })
	}
	return slices.Sorted(slices.Values(all))[len(all)/2]
}

// settle waits until the process is idle.
func (s *site) settle() {
	for {
		before := processorTime()
		time.Sleep(200 * time.Millisecond)
		if len(s.changes) == 0 && processorTime()-before < 10*time.Millisecond {
			return
		}
	}
}

var timesGangs = flag.Bool("gangs", false, "time gangs beside their victims' replacements")

// A gang takes the place of as many pods, whose replacements stay pending. This is a benchmark, but virtual time needs a test. It
// reports the processor time from the gang's arrival until two minutes later.
func TestTimeOfAGangBesideReplacements(t *testing.T) {
	if !*timesGangs {
		t.Skip("this is a benchmark: run it with -gangs -v")
	}
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	for _, size := range []int{32, 256} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			timeWith := func(profile config.KubeSchedulerProfile, machine func(*site) *node, wants ...any) (took time.Duration) {
				driverScene{victims: fmt.Sprint(size), lasts: time.Second, play: func(s *site) {
					for i := range *siteNodes {
						s.runs(s.app(fmt.Sprint("low", i), 10, wants...), machine(s))
						time.Sleep(time.Millisecond) // the fake clientset's watchers have small buffers
					}
					time.Sleep(time.Second)
					began := processorTime()
					s.gangArrives(s.app("urgent", urgent, wants...), size)
					time.Sleep(2 * time.Minute)
					took = processorTime() - began
				}}.run(t, profile)
				return took
			}
			twin := timeWith(profileWith(t, stockArgs), func(s *site) *node { return s.twinMachine(4) }, inTwin(4))
			own := timeWith(profileWith(t, "{}"), func(s *site) *node { return s.machine(wholeGPUs(4), domainKit) }, some(4, "whole"), some(1, "channel"))
			t.Logf("%v, which is %.1f times stock's %v", own, float64(own)/float64(twin), twin)
		})
	}
}
