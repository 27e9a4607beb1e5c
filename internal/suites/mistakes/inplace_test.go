package mistakes_test

import (
	"testing"

	"example.com/preemption"
)

// These tests change less common parts of an object in place.

func TestRequestsOrAntiAffinityChangedInPlace(t *testing.T) {
	type term = preemption.PodAffinityTerm
	for name, change := range map[string]func(*preemption.Pod, *term){
		"a third resource":      func(p *preemption.Pod, _ *term) { p.Requests["gpu"] = 1 },
		"a GPU for the CPU":     func(p *preemption.Pod, _ *term) { delete(p.Requests, preemption.CPU); p.Requests["gpu"] = 1 },
		"a GPU for the memory":  func(p *preemption.Pod, _ *term) { delete(p.Requests, preemption.Memory); p.Requests["gpu"] = 1 },
		"the topology key":      func(_ *preemption.Pod, t *term) { t.TopologyKey = "zone" },
		"a label":               func(_ *preemption.Pod, t *term) { t.Selector.MatchLabels["app"] = "api" },
		"an expression's value": func(_ *preemption.Pod, t *term) { t.Selector.MatchExpressions[0].Values[0] = "back" },
		"a namespace":           func(_ *preemption.Pod, t *term) { t.Namespaces[0] = "other" },
	} {
		t.Run(name, func(t *testing.T) {
			refuses(t, "it was modified after the cluster got it", func(s *scene) {
				selector := pdb("web", 0).Selector
				selector.MatchExpressions = list(preemption.Requirement{Key: "tier", Operator: preemption.SelectorIn, Values: list("front")})
				p := pod("web-0", "a", 100, 0)
				p.Requests[preemption.Memory] = 0
				p.Constraints = &preemption.Constraints{PodAntiAffinity: list(term{TopologyKey: "host", Selector: selector, Namespaces: list("shop")})}
				s.load(preemption.ClusterState{Nodes: nodes("a"), Pods: list(p)})
				change(p, &p.Constraints.PodAntiAffinity[0])
				s.ok(s.UpdatePod(p))
			})
		})
	}
}

func TestCompositeGroupChangedInPlace(t *testing.T) {
	play(t, func(s *scene) {
		all, state := &preemption.CompositePodGroup{Namespace: "shop", Name: "all"}, training(&preemption.PodGroup{Namespace: "shop", Name: "train", Parent: "all"})
		state.CompositePodGroups = list(all)
		s.load(state)
		all.DisruptionMode = preemption.DisruptAll
		s.ok(s.SetCompositePodGroup(all))
		s.evicts(s.decide(respectful, urgent()).Delete, "train-0", "train-1")

		all.DisruptionMode = preemption.DisruptSingle
		s.ok(s.RemoveCompositePodGroup("shop", "all"))
		s.evicts(s.decide(respectful, urgent()).Delete, "train-0")
	})
}

func TestGroupChangedInPlaceAndRemoved(t *testing.T) {
	play(t, func(s *scene) {
		group := &preemption.PodGroup{Namespace: "shop", Name: "train", DisruptionMode: preemption.DisruptAll}
		s.load(training(group))
		group.DisruptionMode = preemption.DisruptSingle
		s.ok(s.RemovePodGroup("shop", "train"))
		s.evicts(s.decide(respectful, urgent()).Delete, "train-0")
	})
}
