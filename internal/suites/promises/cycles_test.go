package promises_test

import (
	"cmp"
	"slices"

	"example.com/preemption"
)

// Both cycles do only what docs/scheduling.md asks of a caller.

func schedule(p *platform) {
	for d, err := range p.cluster.Schedule(p.t.Context(), p.now, nil) {
		p.must(err)
		p.store(slices.Concat(d.Start, d.Stop, d.Nominated)...)
		for _, pod := range d.Stop {
			p.world.Evicted(pod.Name)
		}
		for _, pod := range d.Start {
			p.world.Bound(pod.Name, pod.NodeName)
		}
	}
}

func preemptAndCommit(p *platform) {
	p.cluster.SetNow(p.now)
	pending := slices.DeleteFunc(p.pods(), func(pod *preemption.Pod) bool { return pod.NodeName != "" })
	slices.SortStableFunc(pending, func(a, b *preemption.Pod) int { return cmp.Compare(b.Priority, a.Priority) })
	decided := map[string]bool{} // by group
	for _, pod := range pending {
		switch {
		case pod.Group == "":
			p.decidePod(pod)
		case !decided[pod.Group]:
			decided[pod.Group] = true
			p.decideGang(slices.DeleteFunc(slices.Clone(pending), func(other *preemption.Pod) bool { return other.Group != pod.Group }))
		}
	}
	p.storeNominations()
}

func (p *platform) decidePod(pod *preemption.Pod) {
	r, err := new(preemption.Evaluator).Preempt(p.t.Context(), p.cluster, p.cluster.Pod(pod.Namespace, pod.Name))
	p.must(err)
	p.must(p.cluster.Commit(r))
	p.evict(r.Delete)
	if r.Outcome == preemption.OutcomeFits {
		p.bind(pod, r.Node)
	}
}

func (p *platform) decideGang(members []*preemption.Pod) {
	gang := &preemption.Gang{Namespace: members[0].Namespace, Name: members[0].Group}
	for _, pod := range members {
		gang.Members = append(gang.Members, p.cluster.Pod(pod.Namespace, pod.Name))
	}
	r, err := new(preemption.Evaluator).PreemptGroup(p.t.Context(), p.cluster, gang, nil)
	p.must(err)
	p.must(p.cluster.CommitGroup(r))
	p.evict(r.Delete)
	if r.Outcome == preemption.OutcomeFits {
		for _, a := range r.Assignments {
			p.bind(a.Pod, a.Node)
		}
	}
}

func (p *platform) evict(victims []*preemption.Pod) {
	for _, victim := range victims {
		dated := p.copyOf(victim.Name)
		dated.TerminatesAt = p.now.Add(victim.GracePeriod)
		p.update(dated)
		p.world.Evicted(victim.Name)
	}
}

func (p *platform) bind(pod *preemption.Pod, node *preemption.Node) {
	bound := p.copyOf(pod.Name)
	bound.NodeName, bound.NominatedNode, bound.Start = node.Name, "", p.now
	p.update(bound)
	p.world.Bound(pod.Name, node.Name)
}

func (p *platform) storeNominations() {
	nodeOf := map[string]string{}
	for _, node := range p.cluster.Nodes() {
		for _, pod := range p.cluster.NominatedTo(node.Name) {
			nodeOf[pod.Name] = node.Name
		}
	}
	for _, pod := range p.pods() {
		if pod.NominatedNode != nodeOf[pod.Name] {
			nominated := p.copyOf(pod.Name)
			nominated.NominatedNode = nodeOf[pod.Name]
			p.store(nominated)
		}
	}
}
