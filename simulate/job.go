package simulate

import (
	"slices"
	"time"
)

func (s *Simulation) syncJob(w *controller) error {
	unfinished := 0
	for _, n := range w.vacant {
		if l := n.last; w.Job.AwaitTermination && l.phase != phaseGone {
			unfinished++
		} else if !l.counted {
			l.counted = true
			s.countFailure(w)
		}
	}
	switch {
	case w.failures > 0 && w.Job.Fail:
		return s.failJob(w, "the Job fails: its podFailurePolicy says so")
	case w.Job.Ignore:
	case w.Job.PerIndex:
		s.abandon(w, func(n *line) bool {
			exhausted := n.last.counted && n.lives > w.Job.Retries
			if exhausted {
				w.failedIndexes++
				w.failure = "the Job fails in the end: an index exceeds its backoffLimitPerIndex"
			}
			return exhausted
		})
	case w.failures > w.Job.Retries:
		return s.failJob(w, "the Job fails: it exceeds its backoffLimit")
	}
	pods, _ := w.revision(false)
	if w.missing = w.Replicas - w.succeeded - w.failedIndexes - len(pods); w.missing < 0 {
		return s.scale(w, false, w.Replicas, ReasonScaleDown)
	}
	slices.SortStableFunc(w.vacant, func(a, b *line) int { return step(b.last.counted) - step(a.last.counted) })
	for ; w.missing > unfinished && s.now >= w.notBefore; w.missing-- {
		if created, err := s.createMember(w, "", false); !created {
			return err
		}
	}
	return nil
}

// countFailure delays the Job's next pod: by 10 s, doubled with each failure, up to 10 min.
func (s *Simulation) countFailure(w *controller) {
	w.notBefore = s.now + min(10*time.Second<<min(w.failures, 6), 10*time.Minute)
	w.failures++
	w.stopTimer()
	w.timer = &item{at: w.notBefore, moment: momentHealthy, name: w.Namespace + "/" + w.Owner.String(), do: func() error {
		s.notify(w)
		return nil
	}}
	s.agenda.add(w.timer)
}

func (w *controller) stopTimer() {
	if w.timer != nil {
		w.timer.void = true
	}
}

func (s *Simulation) failJob(w *controller, reason string) error {
	w.failure, w.missing = reason, 0
	w.stopTimer()
	s.abandon(w, func(*line) bool { return true })
	pods, _ := w.revision(false)
	for _, l := range pods {
		s.want(l, false)
		if err := s.deleteMember(l, ReasonJobFailed); err != nil {
			return err
		}
	}
	return nil
}
