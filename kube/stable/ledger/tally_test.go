package ledger

import (
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The PDB allows all pods of the job but one.
func TestLargeJobIsCountedOnceUntilItChanges(t *testing.T) {
	const size = 1000
	c, labels := &catalog{byKey: map[string][]*v1.Pod{}}, map[string]string{"job": "train"}
	for range size {
		c.addPod("ns", labels)
	}
	c.pdbs = append(c.pdbs, allowingAll("ns", "train", &metav1.LabelSelector{MatchLabels: labels}))
	c.pdbs[0].Status.DisruptionsAllowed = size - 1
	budgets, job := New(c, time.Now).Budgets(), slices.Clone(c.pods)
	tally := budgets.Tally()
	want := func(what string, exceeded int) {
		got := tally.Try(job)
		if len(got) != exceeded {
			t.Errorf("%s exceeds %d PDBs, want %d", what, len(got), exceeded)
		}
	}
	if allocations := testing.AllocsPerRun(3, func() { want("the whole job", 1) }); allocations > 10 {
		t.Errorf("another try takes %v allocations, so it reads each pod again", allocations)
	}
	job[size-1] = job[size-1].DeepCopy()
	terminate(job[size-1])
	want("the job with a terminating pod", 0)
	want("a second eviction of as many pods", 1)
}

// No PDB changes when such a job ends, so nothing would ever release its pods.
func TestLargeJobWithoutAPDBIsNotRemembered(t *testing.T) {
	c := &catalog{byKey: map[string][]*v1.Pod{}}
	for range largeJob {
		c.addPod("ns", map[string]string{"job": "train"})
	}
	budgets := New(c, time.Now).Budgets()
	budgets.Tally().Try(c.pods)
	if _, remembered := budgets.jobs.Load(c.pods[0].UID); remembered {
		t.Error("the job's pods are kept")
	}
}
