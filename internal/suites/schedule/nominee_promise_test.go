package schedule_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// The judge looks for free room by itself. It leaves each nominee its resources and ports, but lets it close a domain only to
// the pods that could not evict it.
func TestANomineeKeepsOutOnlyPodsThatCouldNotEvictIt(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "starts where a nominee would repel", func(w *world) {
		w.settings, w.constrained = 0, true
		w.judge = func(d *preemption.Decision) {
			if !slices.ContainsFunc(w.state.Nodes, func(n *preemption.Node) bool { return len(w.cluster.NominatedTo(n.Name)) > 0 }) {
				return
			}
			members := w.minimumOf(d.Pods)
			if members == nil || !w.isWithinLimits(members[0].Queue, requestOf(members, gpu)) {
				return
			}
			couldNotEvict := func(nominee *preemption.Pod) bool { return !w.couldEvict(members, nominee) }
			if !w.hasFreeRoom(members, couldNotEvict) {
				return
			}
			wouldRepel := !w.hasFreeRoom(members, always)
			if wouldRepel {
				w.count["starts where a nominee would repel"]++
			}
			mayWait := w.now.Sub(members[0].Arrived) <= 70*time.Second || w.predecessor[members[0].Name] != nil
			// An elastic job may wait for the room of more workers, although its minimum would fit. No nominee is the cause of that.
			mayWait = mayWait || w.groupOf(members[0]).MinCount > 0 && !wouldRepel
			if d.Refusal != "" || len(d.Start) == 0 && !mayWait {
				w.Errorf("seed %d with %+v: after %v, %v stay pending beside free room: %s", w.seed, w.traits, w.now.Sub(noon), d.Pods, d.Refusal)
			}
		}
		w.busyCycles += 10
		w.play(nil)
	})
}

// minimumOf returns the pods that a job needs to start, or nil for a job that the judge does not understand. That is one
// with a spread, or a gang that has bound pods.
func (w *world) minimumOf(pods []*preemption.Pod) []*preemption.Pod {
	first := pods[0]
	if first.Constraints != nil && len(first.Constraints.TopologySpread) > 0 ||
		slices.ContainsFunc(w.pods(), func(p *preemption.Pod) bool { return jobOf(p) == jobOf(first) && p.NodeName != "" }) {
		return nil
	}
	switch g := w.groupOf(first); {
	case g.MinCount > len(pods):
		return nil
	case g.MinCount > 0:
		return pods[:g.MinCount]
	}
	return pods
}

func (w *world) groupOf(p *preemption.Pod) *preemption.PodGroup {
	if i := slices.IndexFunc(w.state.PodGroups, func(g *preemption.PodGroup) bool { return g.Name == p.Group }); i >= 0 {
		return w.state.PodGroups[i]
	}
	return new(preemption.PodGroup)
}

func requestOf(pods []*preemption.Pod, resource string) (sum int64) {
	for _, p := range pods {
		sum += p.Requests[resource]
	}
	return sum
}

// couldEvict reports whether the manual surely lets a job evict a nominee once that runs. Between teams it asks for more
// than the rules do: the nominee's team keeps its whole guarantee, and no department has a say.
func (w *world) couldEvict(members []*preemption.Pod, nominee *preemption.Pod) bool {
	p := members[0]
	isHigher := p.Priority > nominee.Priority
	if p.PreemptionPolicy == preemption.PreemptNever {
		return false
	}
	if p.Queue == nominee.Queue || nominee.Queue == legacy {
		return isHigher && (w.queue(nominee.Queue) == nil || !w.staysAgainst(members, nominee))
	}
	if w.queue(p.Queue).Parent+w.queue(nominee.Queue).Parent != "" {
		return false
	}
	_, namesMemory := w.queue("ads").Guarantee["memory"]
	job := slices.DeleteFunc(w.pods(), func(o *preemption.Pod) bool { return jobOf(o) != jobOf(nominee) })
	if !namesMemory && requestOf(members, gpu)+requestOf(job, gpu) == 0 {
		return isHigher
	}
	kept := w.gpusOf(func(o *preemption.Pod) bool {
		return o.Queue == nominee.Queue && o.NodeName != "" && jobOf(o) != jobOf(nominee)
	})
	if requestOf(members, gpu) == 0 || nominee.Requests[gpu] == 0 || kept < w.queue(nominee.Queue).Guarantee[gpu] {
		return false
	}
	if p.Queue == legacy {
		return isHigher
	}
	if !isHigher && w.isGuaranteed(nominee) { // the rank rule does not yield for a nominee
		return false
	}
	// Against a lower priority, the lower teammates do not count.
	counted := slices.DeleteFunc(w.pods(), func(o *preemption.Pod) bool {
		isWaitingBehind := o.NodeName+o.NominatedNode == "" && o.Priority <= p.Priority
		return o.Queue != p.Queue || isLeaving(o) || jobOf(o) == jobOf(p) || isWaitingBehind || isHigher && o.Priority < p.Priority
	})
	for resource, guarantee := range w.queue(p.Queue).Guarantee {
		if requestOf(counted, resource)+requestOf(members, resource) > guarantee {
			return false
		}
	}
	return true
}

// staysAgainst is the stay rule: a team that is within its guarantee with a nominee keeps it against a job that would borrow, or has no GPU.
func (w *world) staysAgainst(members []*preemption.Pod, nominee *preemption.Pod) bool {
	guarantee, wanted := w.queue(nominee.Queue).Guarantee[gpu], requestOf(members, gpu)
	runningFrom := func(priority int32) int64 {
		return w.gpusOf(func(o *preemption.Pod) bool {
			return o.Queue == nominee.Queue && o.NodeName != "" && o.Priority >= priority
		})
	}
	isWithin := nominee.Requests[gpu] > 0 && runningFrom(math.MinInt32)+nominee.Requests[gpu] <= guarantee
	return isWithin && (wanted == 0 || runningFrom(members[0].Priority)+wanted > guarantee)
}

// isGuaranteed reports whether a nominee may fit its team's guarantee beside the running teammates of at least its priority.
func (w *world) isGuaranteed(p *preemption.Pod) bool {
	peers := w.gpusOf(func(o *preemption.Pod) bool {
		return o.Queue == p.Queue && o.NodeName != "" && o.Priority >= p.Priority
	})
	return peers+p.Requests[gpu] <= w.queue(p.Queue).Guarantee[gpu]
}

// hasFreeRoom tries all placements of a job. Each other nominee takes its room, and those that repel also keep their distance.
func (w *world) hasFreeRoom(members []*preemption.Pod, repels func(nominee *preemption.Pod) bool) bool {
	var others []*preemption.Pod
	for _, p := range w.pods() {
		if p.NodeName != "" {
			others = append(others, p)
		} else if p.NominatedNode != "" && jobOf(p) != jobOf(members[0]) {
			held := p.Clone()
			if held.NodeName = p.NominatedNode; !repels(p) {
				held.Labels, held.Constraints = nil, nil
			}
			others = append(others, held)
		}
	}
	return w.canPlace(members, others, "")
}

// canPlace puts some members of a job beside other pods. The domain is that of the members before them.
func (w *world) canPlace(members, others []*preemption.Pod, domain string) bool {
	return len(members) == 0 || slices.ContainsFunc(w.state.Nodes, func(n *preemption.Node) bool {
		placed, here := *members[0], n.Labels[w.groupOf(members[0]).Within]
		placed.NodeName = n.Name
		return (domain == "" || here == domain) && w.fitsBeside(&placed, others) && w.canPlace(members[1:], append(others, &placed), here)
	})
}

func (w *world) fitsBeside(p *preemption.Pod, others []*preemption.Pod) bool {
	n, here := w.node(p.NodeName), []*preemption.Pod{p}
	for _, o := range others {
		if o.NodeName == n.Name {
			here = append(here, o)
		}
	}
	if rack, selects := p.NodeSelector["rack"]; n.Unschedulable || selects && rack != n.Labels["rack"] ||
		requestOf(here, gpu) > n.Allocatable[gpu] || requestOf(here, "memory") > n.Allocatable["memory"] {
		return false
	}
	return !slices.ContainsFunc(others, func(o *preemption.Pod) bool {
		return o.NodeName == n.Name && len(o.HostPorts) > 0 && len(p.HostPorts) > 0 || w.avoids(p, o) || w.avoids(o, p)
	})
}

// avoids takes a nominee's spread for an anti-affinity, because it may act as one.
func (w *world) avoids(p, other *preemption.Pod) bool {
	if p.Constraints == nil {
		return false
	}
	terms := slices.Clone(p.Constraints.PodAntiAffinity)
	for _, spread := range p.Constraints.TopologySpread {
		if p.NominatedNode != "" {
			terms = append(terms, preemption.PodAffinityTerm{TopologyKey: spread.TopologyKey, Selector: spread.Selector})
		}
	}
	return slices.ContainsFunc(terms, func(t preemption.PodAffinityTerm) bool {
		for key, value := range t.Selector.MatchLabels {
			if other.Labels[key] != value {
				return false
			}
		}
		return w.node(p.NodeName).Labels[t.TopologyKey] == w.node(other.NodeName).Labels[t.TopologyKey] &&
			(t.NamespaceSelector != nil || p.Namespace == other.Namespace)
	})
}
