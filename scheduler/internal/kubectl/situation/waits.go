package situation

import (
	"errors"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/waiting"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/statustext"
)

// EndOfWaits returns the limit that the plugin has written into a pod's status. It is zero if there is none, or if the
// profile lets no pod wait for terminating pods.
func (s *Situation) EndOfWaits(p *preemption.Pod) time.Time {
	if s.Config.policy.WaitForTerminating <= 0 {
		return time.Time{}
	}
	limit, _ := statustext.EndOfWaits(UnschedulableMessage(p))
	return limit
}

// waitFor is the plugin's rule. It counts on no pod beside a stuck victim, because the node may be at fault.
func (s *Situation) waitFor(preemptor *preemption.Pod, now time.Time) func(*preemption.Pod, []*preemption.Pod) bool {
	ending := waiting.Limited(preemption.EndingWithin(now, s.Config.policy.WaitForTerminating), s.EndOfWaits(preemptor), now)
	stuckVictim := func(p *preemption.Pod) bool {
		return p.Termination == preemption.TerminatingByPreemption && s.longPastGrace(p)
	}
	return func(p *preemption.Pod, victims []*preemption.Pod) bool {
		return ending(p, victims) && !slices.ContainsFunc(s.Cluster.PodsOn(s.Cluster.Node(p.NodeName)), stuckVictim)
	}
}

// lineUpNominees puts the nominees of each node in order of age, as the plugin does if its pods may wait. The input lists
// them by name, and does not tell when they were nominated.
func (s *Situation) lineUpNominees() (err error) {
	if s.Config.policy.WaitForTerminating <= 0 && !s.Config.ownRules {
		return nil
	}
	for _, n := range s.Cluster.Nodes() {
		line := slices.Clone(s.Cluster.NominatedTo(n.Name))
		slices.SortStableFunc(line, CompareAges)
		for _, p := range line { // a new nomination goes to the end
			err = errors.Join(err, s.Cluster.Nominate(p, ""), s.Cluster.Nominate(p, n.Name))
		}
	}
	return err
}

// CompareAges puts the pod first that was created first.
func CompareAges(a, b *preemption.Pod) int {
	return kube.PodOf(a).CreationTimestamp.Compare(kube.PodOf(b).CreationTimestamp.Time)
}
