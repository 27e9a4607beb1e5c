package combinations

import (
	"errors"
	"fmt"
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

// The pod changes between the decision and the commit. One that was terminating at the time is no news.
func TestCommitNominatesTheLatestVersionOfThePreemptor(t *testing.T) {
	for _, train := range list(pod("train", "", "", 100, gpus(8)), deleted(0, pod("train", "", "", 100, gpus(8)))) {
		c, latest := cluster(t, state{Nodes: machines("a"), Pods: list(train, pod("batch", "", "a", 1, gpus(8)))}), train.Clone()
		r := askPod(t, byDefault, c, train)
		latest.Cost = 7
		want(t, "the error", errors.Join(c.UpdatePod(latest), c.Commit(r)), nil)
		want(t, "the cost", c.Pod("ns", "train").Cost, 7)
	}
}

// A nominee of another node yields only its quota, so the result needs a preemptor that shares it.
func TestCommitClearsANominationElsewhereOnlyForQuota(t *testing.T) {
	train, own, foreign := pod("train", "ads", "", 9, nil), nominee("own", "ads", "b", 0, nil), nominee("foreign", "lab", "b", 0, nil)
	idle := pod("idle", "ads", "", 0, nil)
	s := state{Nodes: machines("a", "b"), Queues: list(queue("ads", nil), queue("lab", nil)), Pods: list(own, foreign, idle)}
	for _, row := range []struct {
		preemptor, cleared *preemption.Pod
		stale              bool
	}{{train, own, false}, {nil, own, true}, {train, foreign, true}, {train, idle, true}} {
		err := cluster(t, s).Commit(&preemption.Result{Preemptor: row.preemptor, Node: s.Nodes[0], ClearNominations: list(row.cleared)})
		want(t, fmt.Sprintf("stale for %v and %v", row.preemptor, row.cleared), errors.Is(err, preemption.ErrStale), row.stale)
	}
}

// A result lists the head twice. Its group is atomic but not elastic, so Required has no meaning.
func TestCommitEvictsWhatItIsGivenOnce(t *testing.T) {
	head := pod("head", "", "a", 0, nil)
	head.Required = true
	c := cluster(t, protecting(2, state{Nodes: machines("a"), PodGroups: list(group("job", 0)), Pods: inGroup("job", head, pod("worker", "", "a", 0, nil))}))
	v := preemption.NewPodVictim(head, c.Node("a"))
	want(t, "the error", c.Commit(&preemption.Result{Victims: list(v, v)}), nil)
	want(t, "the allowed evictions", c.DisruptionBudgets()[0].Allowed, 1)
}

// The result lists both members and a third nominee in ClearNominations. Only the first member has a node.
func TestWhichNominationsCommitGroupClears(t *testing.T) {
	all := list(nominee("first", "", "a", 9, nil), nominee("second", "", "a", 9, nil), nominee("third", "", "a", 0, nil))
	s := state{Nodes: machines("a"), Pods: all}
	for left, waiting := range map[string][]*preemption.Pod{"first": nil, "": list(pod("old", "", "a", 0, nil))} {
		c := cluster(t, s)
		commitGang(t, c, &preemption.GangResult{}) // an empty result is no error
		commitGang(t, c, &preemption.GangResult{
			Nomination: preemption.SetNomination, Waiting: waiting, ClearNominations: all,
			Assignments: []preemption.Assignment{{Pod: all[0], Node: s.Nodes[0]}, {Pod: all[1]}},
		})
		want(t, fmt.Sprint("the nominees with a wait for ", waiting), nomineesOf(c, "a"), left)
	}
}

func TestAPodThatLostItsNominationStillBelongsToItsQueue(t *testing.T) {
	waiting := nominee("waiting", "ads", "a", 0, nil)
	c := cluster(t, state{Nodes: machines("a"), Queues: list(queue("ads", nil)), Pods: list(waiting)})
	want(t, "Commit", c.Commit(&preemption.Result{Preemptor: waiting, Nomination: preemption.ClearNomination}), nil)
	want(t, "its queue can be removed", c.RemoveQueue("ads") == nil, false)
}
