package preemption_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"example.com/preemption"
	"github.com/google/go-cmp/cmp"
)

// In each case the more important victim loses on all later criteria.
func TestCompareImportance(t *testing.T) {
	const pod, group, composite = preemption.KindPod, preemption.KindPodGroup, preemption.KindCompositePodGroup
	var notStarted time.Time
	early, middle, late := time.Unix(1, 0), time.Unix(2, 0), time.Unix(3, 0)
	// The victim has a pod for each start.
	victim := func(priority int32, kind preemption.VictimKind, uid string, starts ...time.Time) *preemption.Victim {
		v := &preemption.Victim{Priority: priority, Kind: kind}
		for i, start := range starts {
			v.Pods = append(v.Pods, &preemption.Pod{UID: fmt.Sprint(uid, i), Start: start})
		}
		return v
	}
	tests := []struct {
		name string
		a, b *preemption.Victim
		want int // the sign, which is 1 if a is more important
	}{
		{"the higher priority wins", victim(2, pod, "z", late), victim(1, group, "a", early, early), 1},
		{"extreme priorities do not overflow", victim(math.MaxInt32, pod, "z", late), victim(math.MinInt32, pod, "a", early), 1},
		{"a group beats a pod", victim(1, group, "z", late), victim(1, pod, "a", early), 1},
		{"a composite group beats a group", victim(1, composite, "z", late), victim(1, group, "a", early, early), 1},
		{"the larger group wins", victim(1, group, "z", late, late), victim(1, group, "a", early), 1},
		{"the earlier start wins", victim(1, pod, "z", early), victim(1, pod, "a", late), 1},
		{"a group starts with its earliest pod", victim(1, group, "z", late, early), victim(1, group, "a", middle, middle), 1},
		{"a pod that has not started is the youngest", victim(1, pod, "z", late), victim(1, pod, "a", notStarted), 1},
		{"the lower UID wins", victim(1, pod, "a", early), victim(1, pod, "z", early), 1},
		{"equal victims are tied", victim(1, pod, "a", early), victim(1, pod, "a", early), 0},
	}
	sign := func(n int) int { return min(max(n, -1), 1) }
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got := []int{sign(preemption.CompareImportance(test.a, test.b)), sign(preemption.CompareImportance(test.b, test.a))}
			if diff := cmp.Diff([]int{test.want, -test.want}, got); diff != "" {
				t.Errorf("CompareImportance of (a, b) and (b, a) (-want +got):\n%s", diff)
			}
			if got, want := preemption.MoreImportantVictim(test.a, test.b), test.want > 0; got != want {
				t.Errorf("MoreImportantVictim = %t, want %t", got, want)
			}
		})
	}
}
