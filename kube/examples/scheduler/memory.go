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
	// passOver is how long a pod is ineligible after its eviction was denied.
	passOver = 10 * time.Minute
)

// A memory is what became of the last evictions. The same pods look cheapest at every decision, so without it
// the scheduler would keep evicting one Job's replacement, or return for ever to a pod whose deletion is denied.
type memory struct {
	victims   []*preemption.Pod    // the oldest first
	evictedAt []time.Time          // parallel to victims
	deniedAt  map[string]time.Time // by UID
}

// noteEvicted keeps only what Evaluator.RecentVictims reads.
func (m *memory) noteEvicted(p *preemption.Pod, now time.Time) {
	m.victims = append(m.victims, &preemption.Pod{Namespace: p.Namespace, Name: p.Name, UID: p.UID, Owner: p.Owner, Labels: p.Labels})
	m.evictedAt = append(m.evictedAt, now)
}

// noteFailed remembers only a denial, by authorization, a webhook or an admission policy. Any other failure would
// also hit the next victim, so passing over pods for it would only lead to worse victims.
func (m *memory) noteFailed(p *preemption.Pod, err error, now time.Time) {
	denied := apierrors.IsForbidden(err) || apierrors.IsBadRequest(err) || apierrors.IsInvalid(err)
	if !denied {
		return
	}
	if m.deniedAt == nil {
		m.deniedAt = map[string]time.Time{}
	}
	m.deniedAt[p.UID] = now
}

func (m *memory) forgetOld(now time.Time) {
	for len(m.victims) > mostRecent || len(m.victims) > 0 && now.Sub(m.evictedAt[0]) > recentFor {
		m.victims, m.evictedAt = m.victims[1:], m.evictedAt[1:]
	}
	maps.DeleteFunc(m.deniedAt, func(_ string, at time.Time) bool { return now.Sub(at) > passOver })
}

// eligible spares a victim with a pod whose eviction was denied.
func (m *memory) eligible(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
	return !slices.ContainsFunc(v.Pods, func(p *preemption.Pod) bool {
		_, denied := m.deniedAt[p.UID]
		return denied && running(p)
	})
}
