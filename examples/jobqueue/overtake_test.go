package main

import (
	"fmt"
	"testing"
	"time"
)

// Each hour a small job comes, before the last one ends.
func TestSmallJobsKeepALargeOneOfTheirPriorityQueuedUntilTheLimit(t *testing.T) {
	h, last := newHarness(t, "a1", "a2"), gpuJob("small0", 10, 1, 8)
	h.overtakeLimit = 4 * time.Hour
	h.expect("small0 on [a1]", last, gpuJob("large", 10, 2, 8))
	for i := 1; i <= 4; i++ {
		h.now = h.now.Add(time.Hour)
		next := gpuJob(fmt.Sprint("small", i), 10, 1, 8)
		h.expect(fmt.Sprintf("%s on [a%d]", next.name, 1+i%2), next)
		h.must(h.remove(last))
		last = next
	}
	h.now = h.now.Add(time.Second)
	h.expect("large evicts small4", gpuJob("small5", 10, 1, 8))
	h.must(h.remove(last))
	h.expect("large on [a1 a2]", last)
	h.now = h.now.Add(10 * h.overtakeLimit)
	h.expect("") // the victim does not evict in turn
}

func TestAfterTheLimitAJobStillSparesEarlierAndHigherOnes(t *testing.T) {
	h, higher := newHarness(t, "a1", "a2", "b1", "b2"), gpuJob("higher", 11, 2, 5)
	h.overtakeLimit = 4 * time.Hour
	other := gpuJob("other", 10, 1, 1)
	h.expect("earlier on [a1], blocker on [a2], other on [b1]",
		gpuJob("earlier", 10, 1, 8), gpuJob("blocker", 10, 1, 8), other, gpuJob("large", 10, 2, 8))
	h.now = h.now.Add(time.Hour)
	h.expect("higher on [b1 b2]", higher)
	h.must(h.remove(other))
	h.now = h.now.Add(h.overtakeLimit)
	h.expect("")
}

// Otherwise each victim that has run for hours would evict a younger job in turn.
func TestTheLimitCountsFromTheLastSubmission(t *testing.T) {
	h, old := newHarness(t, "a1", "b1"), gpuJob("old", 10, 1, 8)
	h.overtakeLimit = 4 * time.Hour
	h.expect("old on [a1]", old)
	h.now = h.now.Add(2 * h.overtakeLimit)
	h.expect("young on [b1]", gpuJob("young", 10, 1, 8))
	h.must(h.remove(old))
	h.expect("higher on [a1]", old, gpuJob("higher", 20, 1, 8))
}

func TestWithoutALimitNoJobEvictsItsOwnPriority(t *testing.T) {
	h, first := newHarness(t, "a1", "a2"), gpuJob("first", 10, 1, 8)
	h.expect("first on [a1]", first, gpuJob("large", 10, 2, 8))
	h.now = h.now.Add(time.Hour)
	h.expect("later on [a2]", gpuJob("later", 10, 1, 8))
	h.must(h.remove(first))
	h.now = h.now.Add(1000 * time.Hour)
	h.expect("")
}

func TestALaterJobOfTheSameCycleMayBeEvicted(t *testing.T) {
	h, first := newHarness(t, "a1", "a2"), gpuJob("first", 10, 1, 8)
	h.overtakeLimit = 4 * time.Hour
	h.expect("first on [a1], small on [a2]", first, gpuJob("large", 10, 2, 8), gpuJob("small", 10, 1, 8))
	h.must(h.remove(first))
	h.now = h.now.Add(100 * time.Hour)
	h.expect("large evicts small")
}

// Large had been queued for three hours before the restart. It does not matter whether submit sees that time.
func TestTheLimitOutlastsARestart(t *testing.T) {
	for _, isSetBeforeSubmit := range []bool{true, false} {
		h := newHarness(t, "a1", "a2", "b1", "b2")
		h.overtakeLimit = 4 * time.Hour
		early, large, small := gpuJob("early", 10, 1, 8), gpuJob("large", 10, 2, 8), gpuJob("small", 10, 1, 8)
		if isSetBeforeSubmit {
			large.queuedAt = h.now.Add(-3 * time.Hour)
		}
		for _, j := range []*job{early, large, small} {
			h.must(h.submit(j))
		}
		if !isSetBeforeSubmit {
			large.queuedAt = h.now.Add(-3 * time.Hour)
		}
		h.must(h.start(early, []string{"a1"}, h.now))
		h.must(h.start(small, []string{"b1"}, h.now))
		h.expect("")
		h.now = h.now.Add(61 * time.Minute)
		h.expect("large evicts small")
	}
}

// The higher job has kept large from using the rack.
func TestAfterTheLimitAJobStillEvictsLowerOnes(t *testing.T) {
	h, higher := newHarness(t, "a1", "a2"), gpuJob("higher", 20, 1, 8)
	h.overtakeLimit = 4 * time.Hour
	h.expect("higher on [a1], lower on [a2]", higher, gpuJob("lower", 5, 1, 8), gpuJob("large", 10, 2, 8))
	h.now = h.now.Add(2 * h.overtakeLimit)
	h.must(h.remove(higher))
	h.expect("large evicts lower")
}
