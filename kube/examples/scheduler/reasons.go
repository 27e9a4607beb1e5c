package main

import (
	"context"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube/stable"
	"example.com/preemption/kube/stable/client"
)

// Telling a pod why it stays pending costs a look at every node and two requests. So a pass does that only after its
// decisions, and for a limited time. The price is that conditions come later in a burst.
const (
	// longestTelling limits the time for pods that have no reason yet. Autoscalers wait for their conditions.
	longestTelling = time.Second
	// longestUpdate limits the time for all others. It is counted from the same moment.
	longestUpdate = 200 * time.Millisecond
	// urgentTries is how often a missing reason is tried first. Without a limit, denied patches would starve the others.
	urgentTries = 3
)

// A refusal is a pod that stays pending. Its reason is worked out only on demand, and equal pods share it.
type refusal struct {
	pod *preemption.Pod
	why func() string
}

// A telling is the last try to write a pod's reason.
type telling struct {
	at      time.Time
	tries   int    // so far
	sent    bool   // without an error
	version string // of the pod at the time
}

// writeReasons writes the missing reasons in the order of priority, and then updates the oldest ones. It reports
// whether it has reached all missing ones.
func (s *scheduler) writeReasons(ctx context.Context, refusals []refusal) bool {
	begun := time.Now()
	var missing, old []refusal
	for _, r := range refusals {
		last := s.told[r.pod.UID]
		if !s.hasReason(r.pod) && last.tries < urgentTries {
			missing = append(missing, r)
		} else if begun.Sub(last.at) >= retry {
			old = append(old, r)
		}
	}
	slices.SortStableFunc(old, func(a, b refusal) int { return s.told[a.pod.UID].at.Compare(s.told[b.pod.UID].at) })
	finished := s.tellUntil(ctx, missing, begun.Add(longestTelling))
	s.tellUntil(ctx, old, begun.Add(longestUpdate))
	return finished
}

// hasReason reports whether a pod has its condition. The informers may not show that yet. But if they show another
// version without it, the condition was lost in a conflict.
func (s *scheduler) hasReason(pod *preemption.Pod) bool {
	object, last := stable.PodOf(pod), s.told[pod.UID]
	if last.sent && last.version == object.ResourceVersion {
		return true
	}
	return slices.ContainsFunc(object.Status.Conditions, func(c v1.PodCondition) bool { return c.Reason == v1.PodReasonUnschedulable })
}

func (s *scheduler) tellUntil(ctx context.Context, refusals []refusal, deadline time.Time) (finished bool) {
	for _, r := range refusals {
		if time.Now().After(deadline) {
			return false
		}
		s.tell(ctx, r)
	}
	return true
}

// tell writes to the latest version of a pod, because the API server refuses a condition for an older one.
func (s *scheduler) tell(ctx context.Context, r refusal) {
	var pod *preemption.Pod
	s.tracker.Do(func(c *preemption.Cluster) {
		if isPending(c, r.pod) {
			pod = c.Pod(r.pod.Namespace, r.pod.Name)
		}
	})
	if pod == nil {
		return
	}
	try := telling{at: time.Now(), tries: s.told[pod.UID].tries + 1, version: stable.PodOf(pod).ResourceVersion}
	if why := r.why(); why != "" {
		err := client.MarkUnschedulable(ctx, s.clientset, pod, why)
		s.report(err)
		try.sent = err == nil
	}
	s.told[pod.UID] = try
}

// explain returns the plan's own reason, or else kube-scheduler's. That is empty if the pod fits by now.
func (s *scheduler) explain(ctx context.Context, pod *preemption.Pod, p plan) (why string) {
	if p.why != "" {
		return p.why
	}
	s.tracker.Do(func(c *preemption.Cluster) {
		evaluator := s.evaluatorFor(c, pod)
		evaluator.IgnoreSiblings = !s.keepsItsNode(c, pod)
		examination, err := evaluator.Examine(ctx, c, pod)
		if err != nil {
			s.report(err)
			return
		}
		why = examination.Message()
	})
	return why
}
