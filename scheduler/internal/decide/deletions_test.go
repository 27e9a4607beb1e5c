package decide

import (
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// The pod has 30 seconds of grace, and the first attempt comes a minute after the event.
func TestAGracePeriodCountsFromTheEvent(t *testing.T) {
	for name, c := range map[string]struct {
		dated, want time.Duration // the deletion and the end of the grace period, after the event
		atStart     bool
	}{
		"the API server is behind":   {dated: -time.Hour, want: 30 * time.Second},
		"the API server is ahead":    {dated: time.Hour, want: 30 * time.Second},
		"deleted before the start":   {dated: -time.Hour, want: 30*time.Second - time.Hour, atStart: true},
		"in the future at the start": {dated: time.Hour, want: 30 * time.Second, atStart: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			x, event := &deletions{lags: map[types.UID]time.Duration{}}, time.Now()
			pod := &v1.Pod{UID: "victim", DeletionGracePeriodSeconds: new(int64(30)),
				DeletionTimestamp: new(metav1.NewTime(event.Add(c.dated + 30*time.Second)))}
			x.handler().OnAdd(pod, c.atStart)
			time.Sleep(time.Minute)
			x.handler().OnUpdate(pod, pod)
			x.keepOnly(func() []*v1.Pod { return []*v1.Pod{pod} })
			if got := x.dueAt(pod, time.Now()).Sub(event); got != c.want {
				t.Errorf("%s: due after %v, want %v", name, got, c.want)
			}
			if x.keepOnly(func() []*v1.Pod { return nil }); len(x.lags) > 0 {
				t.Errorf("%s: the pod is remembered after its end", name)
			}
		})
	}
}
