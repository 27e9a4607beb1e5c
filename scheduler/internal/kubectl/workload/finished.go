package workload

import (
	"example.com/preemption"
	"example.com/preemption/kube"
)

// finishedPods are the finished pods whose controller has no scale, such as those of Jobs. They take no room, but the
// disruption controller fails on a PDB that selects one and needs the number of replicas. Both maps are by namespace.
type finishedPods struct {
	staying, drained map[string][]*preemption.Pod
}

func (p *Plan) findFinished() finishedPods {
	s, found := p.situation, finishedPods{map[string][]*preemption.Pod{}, map[string][]*preemption.Pod{}}
	replaced := map[Key]bool{} // these are deleted with their pods
	for _, a := range p.Applied {
		replaced[Key{a.Namespace, a.Owner}] = a.Update.Replaced
	}
	for _, object := range s.Contents.Cluster.Pods {
		owner := controllerOf(object, Key{})
		if !kube.Finished(object) || Scalable(owner.Kind) || replaced[owner] {
			continue
		}
		list := found.staying
		if s.Drains(object) && s.WhyStuck(object) == "" {
			list = found.drained
		}
		list[object.Namespace] = append(list[object.Namespace], &preemption.Pod{Namespace: object.Namespace, Labels: object.Labels})
	}
	return found
}
