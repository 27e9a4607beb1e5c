package simulation

import (
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Admission denies the eviction of each pod of the lowest priority, and the urgent pod has to get past them all. With the
// larger number, that takes longer than the plugin remembers a single denial.
func TestDeniedVictimsDoNotKeepAPodCircling(t *testing.T) {
	for _, denied := range []int{7, 80} {
		s := scene(func(p *play) func() {
			guarded := service("guarded", 0, 1000, 5)
			for range denied {
				p.fill("a", guarded)
			}
			p.fill("a", service("batch", 10, 1000, 5))
			p.refuse(guarded, 0, errDenied)
			return func() { p.addPod(service("urgent", preemptorPriority, 1000, 30)) }
		})
		for _, args := range []string{"{}", pageArgs} {
			s.wantAtMost(t, args, tally{victims: 1, longestWait: float64(5 + 5*denied)})
		}
	}
}

// Two replicas of web can be spared, and each other pod is the last of its service. For a minute no eviction succeeds.
func TestNoLastReplicaIsEvictedAfterAllEvictionsHaveFailed(t *testing.T) {
	for name, c := range map[string]struct {
		delay time.Duration
		err   error
	}{
		"errors":                    {0, errWebhook},
		"a webhook's timeouts":      {10 * time.Second, errWebhook},
		"the API server's timeouts": {34 * time.Second, apierrors.NewTimeoutError("the request has timed out", 0)},
	} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				web, urgent := service("web", 0, 1000, 5), service("urgent", preemptorPriority, 1000, 30)
				for i := range 3 {
					p.fill("a", web)
					p.fill("a", service(fmt.Sprint("single", i), 0, 1000, 5))
				}
				return func() {
					p.admit = func(*v1.Pod) (time.Duration, error) { return c.delay, c.err }
					p.in(60, func() { p.admit = nil })
					p.addPod(urgent)
					p.addPod(urgent)
				}
			}).play(t, pageArgs, func(p *play) {
				if p.outages > 0 || len(p.victims) != 2 || p.longestPending("urgent") > 90 {
					t.Errorf("want two replicas of web evicted, and no wait over 90 s:\n%s", p.story())
				}
			})
		})
	}
}
