package combinations

import (
	"errors"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

// The decision is made on a clone, as for slow work, and the pod is deleted meanwhile.
func TestCommitDoesNotBringBackADeletedPreemptor(t *testing.T) {
	for _, queues := range withAndWithoutTenants {
		train, batch := pod("train", "", "", 100, gpus(8)), pod("batch", "", "a", 1, gpus(8))
		for _, held := range list(true, false) {
			s := state{Nodes: machines("a"), Queues: queues, Pods: list(batch)}
			if held {
				s.Pods = append(s.Pods, train.Clone())
			}
			before := cluster(t, s)
			r, ofGang := askPod(t, byDefault, before, train), askGang(t, byDefault, before, gang("job", 100, train), nil)
			x, err := byDefault.Examine(t.Context(), before, train)
			if err != nil {
				t.Fatal(err)
			}
			for way, commit := range map[string]func(*preemption.Cluster) error{
				"Preempt":      func(c *preemption.Cluster) error { return c.Commit(r) },
				"Examine":      func(c *preemption.Cluster) error { return c.Commit(&x.Result) },
				"PreemptGroup": func(c *preemption.Cluster) error { return c.CommitGroup(ofGang) },
			} {
				c := before.Clone()
				if err := commit(c); err != nil || len(c.NominatedTo("a")) != 1 {
					t.Errorf("%s, held %t: without a deletion the error is %v, and the nominees are %v", way, held, err, c.NominatedTo("a"))
				}
				if !held {
					continue
				}
				c = before.Clone()
				if err := c.RemovePod(train.Namespace, train.Name); err != nil {
					t.Fatal(err)
				}
				err := commit(c)
				if !errors.Is(err, preemption.ErrStale) || c.Pod(train.Namespace, train.Name) != nil || c.Pod(batch.Namespace, batch.Name) != batch {
					t.Errorf("%s: the error is %v, want ErrStale and an unchanged cluster", way, err)
				}

				// A finalizer keeps the deleted pod in the cluster.
				if err := c.AddPod(deleted(0, train.Clone())); err != nil {
					t.Fatal(err)
				}
				if err := commit(c); !errors.Is(err, preemption.ErrStale) {
					t.Errorf("%s: the error for a terminating preemptor is %v, want ErrStale", way, err)
				}
			}
		}
	}
}

func TestNilResultOrGangIsAnErrorThatNamesIt(t *testing.T) {
	c := cluster(t, state{Nodes: machines("a")})
	_, ofPlanner := byDefault.PreemptGroup(t.Context(), c, nil, nil)
	_, ofPlacer := preemption.LeastAllocated()(t.Context(), c, nil)
	for call, err := range map[string]error{
		"PreemptGroup": ofPlanner, "a placer": ofPlacer, "Commit": c.Commit(nil), "CommitGroup": c.CommitGroup(nil),
		"CheckResult": preemptiontest.CheckResult(c, nil, pod("train", "", "", 100, gpus(8)), nil, preemptiontest.Settings{}),
		"CheckGang":   preemptiontest.CheckGang(c, nil, preemptiontest.Settings{}),
	} {
		if err == nil || !strings.Contains(err.Error(), " is nil: ") {
			t.Errorf("%s: the error is %v, want one that says what is nil", call, err)
		}
	}
}
