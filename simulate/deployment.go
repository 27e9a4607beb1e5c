package simulate

import (
	"cmp"
	"slices"
)

// Why a controller deletes a pod; see [Event.Reason].
const (
	ReasonRollout   = "rollout"
	ReasonScaleDown = "scale-down"
	ReasonJobFailed = "its Job failed"
)

func (s *Simulation) syncDeployment(w *controller) error {
	switch {
	case w.Update.Paused && w.oldReplicas > 0:
	case w.Update.Recreate:
		w.oldReplicas = 0
		if !slices.ContainsFunc(w.members, func(l *life) bool { return l.outdated }) {
			w.newReplicas = w.Replicas
		}
	default:
		w.roll()
	}
	if err := s.scale(w, true, w.oldReplicas, ReasonRollout); err != nil {
		return err
	}
	err := s.scale(w, false, w.newReplicas, ReasonScaleDown)
	current, _ := w.revision(false)
	if w.missing = w.Replicas - len(current); w.Update.Paused {
		w.missing = w.newReplicas - len(current)
	}
	return err
}

// roll takes a rolling update as far as it can go with the pods that are healthy now.
func (w *controller) roll() {
	_, newHealthy := w.revision(false)
	// Outdated pods, the unhealthy ones first, go while the rest could still provide the minimum.
	minAvailable := w.Replicas - w.Update.unavailable()
	w.oldReplicas = min(w.oldReplicas, max(minAvailable-newHealthy, 0))
	w.newReplicas = min(w.Replicas, max(w.newReplicas, w.Replicas+w.Update.MaxSurge-w.oldReplicas))
}

// unavailable is MaxUnavailable, but at least 1 without a surge.
func (u Update) unavailable() int {
	if u.MaxSurge == 0 {
		return max(u.MaxUnavailable, 1)
	}
	return u.MaxUnavailable
}

// scale creates or deletes pods of one revision, as a ReplicaSet does.
func (s *Simulation) scale(w *controller, outdated bool, replicas int, reason string) error {
	pods, _ := w.revision(outdated)
	for range replicas - len(pods) {
		if created, err := s.createMember(w, "", outdated); !created {
			return err
		}
	}
	s.abandon(w, func(n *line) bool {
		surplus := n.last.outdated == outdated
		n.departed = n.departed || surplus
		return surplus
	})
	if len(pods) <= replicas {
		return nil
	}
	s.sortForDeletion(w, pods)
	for _, l := range pods[:len(pods)-replicas] {
		if err := s.retire(l, reason); err != nil {
			return err
		}
	}
	return nil
}

// sortForDeletion puts pending pods first, then unhealthy ones, those that share a node
// with more of the workload's pods, and younger ones.
func (s *Simulation) sortForDeletion(w *controller, pods []*life) {
	together := make(map[string]int)
	for _, l := range w.members {
		if l.phase == phaseBound {
			together[l.node]++
		}
	}
	slices.SortFunc(pods, func(a, b *life) int {
		return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(step(a.healthy), step(b.healthy)),
			cmp.Compare(together[b.node], together[a.node]), s.startOf(b).Compare(s.startOf(a)), comparePods(b.pod, a.pod))
	})
}
