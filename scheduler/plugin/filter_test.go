package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/apis/scheduling"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"example.com/preemption/scheduler/internal/decide"
	"example.com/preemption/scheduler/internal/statustext"
)

// freedRoom is rollout after n3 has come free.
func freedRoom() setup {
	s := rollout()
	s.pods = s.pods[:2]
	return s
}

// withLowerNominee returns a bench in which a lower pod is nominated to n3.
func withLowerNominee(t *testing.T, s setup) *policyBench {
	b := newPolicyBench(t, s)
	b.nominate(pod("lower", "", 50, 2000, 0), "n3")
	return b
}

func (b *policyBench) nominate(p *v1.Pod, node string) {
	p.Status.NominatedNodeName = node
	b.fatal(b.pods.Add(p))
	b.nominated[node] = append(b.nominated[node], p)
}

// passes reports whether the profile's filters take the pod on a node.
func (b *bench) passes(p *v1.Pod, node string) bool {
	state := framework.NewCycleState()
	b.framework.RunPreFilterPlugins(b.t.Context(), state, p)
	info, err := b.snapshot.Get(node)
	b.fatal(err)
	return b.framework.RunFilterPluginsWithNominatedPods(b.t.Context(), state, p, info).IsSuccess()
}

func (b *policyBench) wantOvertakes(p *v1.Pod, node string) (message string) {
	b.t.Helper()
	if b.passes(p, node) {
		b.t.Fatalf("%s is not kept off %s", p.Name, node)
	}
	_, status := b.schedule(p)
	if d := b.last(); d.Outcome != decide.Ineligible || b.result.NominatedNodeName != node || !b.passes(p, node) {
		b.t.Fatalf("%s: %s on %q (%v), want it to take %s", p.Name, d.Outcome, b.result.NominatedNodeName, status, node)
	}
	if requests := b.client.Actions(); len(requests) > 0 {
		b.t.Fatalf("%s overtakes, but has made the requests %v", p.Name, requests)
	}
	b.wantActivated(p.Name)
	return status.Message()
}

// A passiveExtender has no say in preemption.
type passiveExtender struct {
	extender
	filters, interested bool
}

func (*passiveExtender) SupportsPreemption() bool    { return false }
func (e *passiveExtender) IsFilter() bool            { return e.filters }
func (e *passiveExtender) IsInterested(*v1.Pod) bool { return e.interested }

func TestWhoIsKeptOutOfALowerNomineesRoom(t *testing.T) {
	extendedBy := func(x passiveExtender) func(*setup, *v1.Pod) {
		return func(s *setup, _ *v1.Pod) { s.extenders = []fwk.Extender{&x} }
	}
	postFilters := func(plugins ...config.Plugin) func(*setup, *v1.Pod) {
		return func(s *setup, _ *v1.Pod) { s.plugins = func(all *config.Plugins) { all.PostFilter.Enabled = plugins } }
	}
	ours, stock := config.Plugin{Name: Name}, config.Plugin{Name: names.DefaultPreemption}
	for name, c := range map[string]struct {
		change func(*setup, *v1.Pod)
		kept   bool
	}{
		"a higher pod":                  {func(*setup, *v1.Pod) {}, true},
		"during its delay":              {func(s *setup, _ *v1.Pod) { s.args.PreemptionDelay = "5m" }, true},
		"just below critical":           {func(_ *setup, p *v1.Pod) { *p.Spec.Priority = scheduling.SystemCriticalPriority - 1 }, true},
		"an extender that only binds":   {extendedBy(passiveExtender{interested: true}), true},
		"an extender for other pods":    {extendedBy(passiveExtender{filters: true}), true},
		"an extender that filters":      {extendedBy(passiveExtender{filters: true, interested: true}), false},
		"an extender that preempts":     {func(s *setup, _ *v1.Pod) { paths["extender"](s) }, false},
		"no arguments":                  {func(s *setup, _ *v1.Pod) { s.args = Args{} }, false},
		"other arguments":               {func(s *setup, _ *v1.Pod) { s.args = Args{Budgets: BudgetsRespected} }, false},
		"shadow mode":                   {func(s *setup, _ *v1.Pod) { s.args.Shadow = true }, false},
		"room for both":                 {func(s *setup, _ *v1.Pod) { s.nodes[2] = node("n3", 4000) }, false},
		"a critical pod":                {func(_ *setup, p *v1.Pod) { *p.Spec.Priority = scheduling.SystemCriticalPriority }, false},
		"a pod that never preempts":     {func(_ *setup, p *v1.Pod) { p.Spec.PreemptionPolicy = new(v1.PreemptNever) }, false},
		"a resize":                      {func(_ *setup, p *v1.Pod) { p.Spec.NodeName = "n3" }, false},
		"the plugin is no PostFilter":   {postFilters(), false},
		"DefaultPreemption runs before": {postFilters(stock, ours), false},
		"DefaultPreemption runs after":  {postFilters(ours, stock), false},
		"a member of a pod group": {func(s *setup, p *v1.Pod) {
			s.features.EnableGenericWorkload, p.Spec.SchedulingGroup = true, &v1.PodSchedulingGroup{PodGroupName: new("train")}
		}, false},
		"only an ignored resource is short": {func(s *setup, p *v1.Pod) {
			s.fit = &config.NodeResourcesFitArgs{IgnoredResources: []string{"example.com/licence"},
				ScoringStrategy: &config.ScoringStrategy{Type: config.LeastAllocated}}
			p.Spec.Containers[0].Resources.Requests = v1.ResourceList{"example.com/licence": resource.MustParse("1")}
		}, false},
	} {
		inVirtualTime(t, name, func(t *testing.T) {
			s, p := freedRoom(), urgent("new")
			c.change(&s, p)
			b := withLowerNominee(t, s)
			if kept := !b.passes(p, "n3"); kept != c.kept {
				t.Fatalf("kept off n3: %t, want %t", kept, c.kept)
			}
			if c.kept {
				b.wantWaits(p, "n2")
			}
		})
	}
}

// The batch pod on n1 could be evicted in each case.
func TestAKeptPodEvictsNobodyIfNoWaitIsEnough(t *testing.T) {
	for name, change := range map[string]func(*setup){
		"nothing terminates":    func(s *setup) { s.pods[1].DeletionTimestamp = nil },
		"a long grace period":   func(s *setup) { s.pods[1] = old("slow", "n2", 2000, time.Hour) },
		"the old pod hangs":     func(s *setup) { s.pods[1] = old("slow", "n2", 2000, -11*time.Second) },
		"during the delay":      func(s *setup) { s.pods[1].DeletionTimestamp, s.args.PreemptionDelay = nil, "5m" },
		"with the cross-check":  func(s *setup) { s.pods[1].DeletionTimestamp, s.args.CrossCheck = nil, CrossCheckFull },
		"a filter refuses that": func(s *setup) { s.custom = closedFilter{node: "n2"} },
		"an eviction would make room for both": func(s *setup) {
			s.nodes[2], s.pods[1].DeletionTimestamp = node("n3", 4000), nil
			s.pods = append(s.pods, pod("cheap", "n3", 0, 2000, 1))
		},
	} {
		inVirtualTime(t, name, func(t *testing.T) {
			s := freedRoom()
			change(&s)
			b := withLowerNominee(t, s)
			b.wantOvertakes(urgent("new"), "n3")
			b.wantAgreement()
		})
	}
}

// The pod's status lags, so its next cycle tries all nodes. On n3 it would displace a second nominee.
func TestAPodOvertakesOnOneNodeOnly(t *testing.T) {
	s := freedRoom()
	s.pods = s.pods[:1]
	b, p := withLowerNominee(t, s), urgent("new")
	b.nominate(pod("other", "", 50, 2000, 0), "n2")
	b.wantOvertakes(p, "n2")
	if b.passes(p, "n3") {
		t.Error("it may take n3 too")
	}
}

// The pod has begun to evict on n1 when the room on n3 comes free. Waiting would not stop those evictions.
func TestAPodInTheMiddleOfItsEvictionsIsNotKeptOut(t *testing.T) {
	for name, answer := range map[string]error{"the eviction succeeds": nil, "it fails": errors.New("the webhook is down")} {
		inVirtualTime(t, name, func(t *testing.T) {
			s := rollout()
			s.features.EnableAsyncPreemption = true
			s.nodes, s.pods = []*v1.Node{s.nodes[0], s.nodes[2]}, []*v1.Pod{s.pods[0], s.pods[2]}
			b, p, asked := withLowerNominee(t, s), urgent("new"), make(chan struct{})
			b.onRemoval(func(string) error {
				<-asked
				return answer
			})
			b.schedule(p)
			synctest.Wait()
			*b.snapshot = *snapshotOf(s.pods[:1], s.nodes)
			if !b.passes(p, "n3") {
				t.Error("it is kept off n3 during the request")
			}
			close(asked)
			synctest.Wait()
			if passes := b.passes(p, "n3"); passes != (answer != nil) {
				t.Errorf("after the request it passes on n3: %t", passes)
			}
		})
	}
}

// One eviction makes room for the pod, and a second would make room for the lower nominee too.
func TestNoDryRunEvictsForALowerNominee(t *testing.T) {
	s := freedRoom()
	s.nodes, s.pods = []*v1.Node{node("n3", 4000)}, []*v1.Pod{pod("first", "n3", 10, 2000, 1), pod("second", "n3", 20, 2000, 1)}
	b := withLowerNominee(t, s)
	b.wantEvicts(urgent("new"), "n3", "first")
	b.wantAgreement()
}

// A closedFilter refuses one node.
type closedFilter struct {
	customFilter
	node string
}

func (f closedFilter) Filter(_ context.Context, _ fwk.CycleState, _ *v1.Pod, node fwk.NodeInfo) *fwk.Status {
	if node.Node().Name == f.node {
		return fwk.NewStatus(fwk.UnschedulableAndUnresolvable, "the node is closed")
	}
	return nil
}

// A hopelessFilter is an exclusiveFilter by which no eviction helps.
type hopelessFilter struct{ exclusiveFilter }

func (f hopelessFilter) Filter(ctx context.Context, state fwk.CycleState, p *v1.Pod, node fwk.NodeInfo) *fwk.Status {
	if status := f.exclusiveFilter.Filter(ctx, state, p, node); status.IsRejected() {
		return fwk.NewStatus(fwk.UnschedulableAndUnresolvable, status.Message())
	}
	return nil
}

func TestTheRefusalHidesNoLaterFilter(t *testing.T) {
	s := freedRoom()
	s.nodes, s.pods, s.custom = s.nodes[2:], []*v1.Pod{pod("small", "n3", 0, 0, 1)}, hopelessFilter{}
	b := withLowerNominee(t, s)
	if _, status := b.schedule(urgent("new")); b.last().Outcome != decide.Unhelpful || len(b.deleted()) > 0 {
		t.Errorf("%s (%v), want no eviction to help", b.last().Outcome, status)
	}
}

func TestAnEarlierNomineeYieldsToNoLaterOne(t *testing.T) {
	for name, age := range map[string]time.Duration{"earlier": time.Minute, "later": -time.Minute} {
		b, p, lower := newPolicyBench(t, freedRoom()), urgent("new"), pod("lower", "", 50, 2000, 0)
		p.CreationTimestamp.Time, lower.CreationTimestamp.Time = time.Now().Add(-age), time.Now()
		b.nominate(p, "n3")
		b.nominate(lower, "n3")
		if passes := b.passes(p, "n3"); passes != (age > 0) {
			t.Errorf("the %s nominee passes: %t", name, passes)
		}
	}
}

func TestAWaiterLeavesALowerPodGroupItsRoom(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		s := rollout()
		s.features.EnableGenericWorkload = true
		b, waiter := newPolicyBench(t, s), urgent("waiter")
		b.wantWaits(waiter, "n3")
		b.scheduleGang(pod("member", "", 50, 2000, 0))
		if deleted := b.deleted(); !slices.Equal(deleted, []string{"batch"}) {
			t.Fatalf("the group evicts %v, want batch", deleted)
		}
		b.replacePods(s.nodes, s.pods[1:]...)
		b.wantWaits(waiter, "n3")
	})
}

// Whenever the pod looks, another old pod is about to leave n2.
func TestAKeptPodOvertakesAtItsLimit(t *testing.T) {
	for name, crashes := range map[string]bool{"one leader": false, "a new leader for each attempt": true} {
		inVirtualTime(t, name, func(t *testing.T) {
			s, p := freedRoom(), urgent("new")
			b := withLowerNominee(t, s)
			after := func(pause time.Duration, message string) {
				time.Sleep(pause)
				s.pods[1] = old(fmt.Sprint("old-", time.Now().Unix()), "n2", 2000, 50*time.Second)
				b.replacePods(s.nodes, s.pods...)
				if crashes {
					b, p = withLowerNominee(t, s), refusedWith(message, urgent("new"))
				}
			}
			after(69*time.Second, b.wantWaits(p, "n2"))
			after(2*time.Second, b.wantWaits(p, "n2"))
			after(time.Second, b.wantOvertakes(p, "n3"))
			if crashes {
				b.wantOvertakes(p, "n3")
			}
		})
	}
}

func TestAfterItsLimitAPodWaitsOnlyWithoutVictims(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		limit := time.Now().Add(-time.Second)
		overdue := nominatedTo("n3", refusedWith(statustext.WaitsForTerminating("n3", limit, limit), urgent("new")))
		s := rollout()
		newPolicyBench(t, s).wantEvicts(overdue, "n1", "batch")

		s.pods[0] = pod("db", "n1", 100, 2000, 1)
		b := newPolicyBench(t, s)
		message := b.wantWaits(overdue, "n3")
		if kept, _ := statustext.EndOfWaits(message); !kept.Equal(limit) || !strings.HasSuffix(message, statustext.PastLimit) {
			t.Errorf("the event says %q, want it to say that %v is over", message, limit)
		}
		b.wantNotActivated()
	})
}

// The pod has evicted a pod on n3, and has no further victim there. But it has one on n1.
func TestTheLimitHoldsForAResumedPreemption(t *testing.T) {
	s := rollout()
	s.pods = append(s.pods[:2], old("quick", "n3", 1000, time.Minute/2), endingIn(time.Minute/2, pod("evicted", "n3", 5, 1000, 1)))
	withLimitIn := func(left time.Duration) *v1.Pod {
		return nominatedTo("n3", refusedWith(statustext.WaitsForTerminating("n3", time.Now(), time.Now().Add(left)), urgent("new")))
	}
	newPolicyBench(t, s).wantWaits(withLimitIn(time.Minute), "n3")
	newPolicyBench(t, s).wantEvicts(withLimitIn(-time.Second), "n1", "batch")
}

// The pod has lost n1. It could take the lower nominee's terminating victim on n3 as its own.
func TestAPodThatHasLostItsNodeLeavesALowerNomineeItsVictim(t *testing.T) {
	s := rollout()
	s.pods[0], s.pods[2] = pod("higher", "n1", 200, 2000, 1), endingIn(20*time.Second, pod("evicted", "n3", 10, 2000, 1))
	for _, nominated := range []string{"", "n1"} {
		withLowerNominee(t, s).wantWaits(nominatedTo(nominated, urgent("new")), "n2")
	}
}

// This is for the race detector. kube-scheduler filters nodes in parallel, and signs pods in its informers.
func TestFilterRunsBesideAttemptsAndRetries(t *testing.T) {
	inVirtualTime(t, "", func(t *testing.T) {
		b, p := withLowerNominee(t, freedRoom()), urgent("new")
		b.nominate(p, "n3")
		info, err := b.snapshot.Get("n3")
		b.fatal(err)
		var all sync.WaitGroup
		repeat := func(do func()) {
			all.Go(func() {
				for range 100 {
					do()
					time.Sleep(time.Second)
				}
			})
		}
		state := framework.NewCycleState()
		for range 4 {
			repeat(func() { b.plugin.Filter(t.Context(), state, p, info) })
			repeat(func() { b.plugin.SignPod(t.Context(), p) })
		}
		repeat(func() { b.postFilter(p) })
		all.Wait()
		if first := b.decisions[0].Outcome; first != decide.Waits || !b.passes(p, "n3") {
			t.Errorf("the first outcome is %s, want the pod to wait and then to overtake", first)
		}
	})
}
