package main

import (
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"example.com/preemption"
)

const (
	// Victims are remembered for so long, and only so many of them.
	recentFor  = time.Hour
	mostRecent = 10_000
	// A pod whose eviction has kept failing for keepTrying is ineligible for passOver.
	keepTrying = 5 * time.Second
	passOver   = time.Minute
)

// A memory is what became of the last evictions. The same pods look cheapest at every decision, so without it
// the scheduler would keep evicting from one service, or return for ever to a pod whose deletion is denied.
type memory struct {
	victims   []*preemption.Pod // the oldest first
	evictedAt []time.Time       // parallel to victims
	failures  map[string]span   // by UID
}

type span struct{ first, last time.Time }

// noteEvicted keeps only what Evaluator.RecentVictims reads.
func (m *memory) noteEvicted(p *preemption.Pod, now time.Time) {
	delete(m.failures, p.UID)
	m.victims = append(m.victims, &preemption.Pod{Namespace: p.Namespace, Name: p.Name, UID: p.UID, Owner: p.Owner})
	m.evictedAt = append(m.evictedAt, now)
}

func (m *memory) noteFailed(p *preemption.Pod, err error, now time.Time) {
	if apierrors.IsTooManyRequests(err) {
		return // a busy API server would refuse any other victim too
	}
	if m.failures == nil {
		m.failures = map[string]span{}
	}
	failing, known := m.failures[p.UID]
	if !known {
		failing.first = now
	}
	failing.last = now
	m.failures[p.UID] = failing
}

func (m *memory) forgetOld(now time.Time) {
	for len(m.victims) > mostRecent || len(m.victims) > 0 && now.Sub(m.evictedAt[0]) > recentFor {
		m.victims, m.evictedAt = m.victims[1:], m.evictedAt[1:]
	}
	maps.DeleteFunc(m.failures, func(_ string, failing span) bool { return now.Sub(failing.last) > passOver })
}

// eligible spares a victim with a pod whose eviction keeps failing.
func (m *memory) eligible(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
	return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool {
		failing := m.failures[p.UID]
		return running(p) && failing.last.Sub(failing.first) >= keepTrying
	})
}
