package relocate

// A fence keeps a pod inside one topology domain, or outside it. The search sets one when it has seen the pod
// break a [watch], so that the next try puts the pod somewhere else.
type fence struct {
	key, value string
	inside     bool
}

func (f fence) admits(s *site) bool { return (s.Labels[f.key] == f.value) == f.inside }

// remedy returns a pod and a fence for it that may mend a breach. The pod is nil if no suspect is to blame.
func (b *breach) remedy() (*pod, fence) {
	domain := b.pod.at.Labels[b.key]
	in := func(s *site) bool { return s != nil && s.Labels[b.key] == domain }

	// A spread breaks if a pod enters the watcher's domain, or leaves another one, which may be the emptiest.
	// Affinity breaks if a pod leaves the watcher's domain.
	for _, p := range b.suspects {
		if b.spread && in(p.at) && !in(p.home) {
			return p, fence{b.key, domain, false}
		}
	}
	for _, p := range b.suspects {
		if p.home != nil && p.home.Labels[b.key] != p.at.Labels[b.key] && in(p.home) != b.spread {
			return p, fence{b.key, p.home.Labels[b.key], true}
		}
	}
	return nil, fence{}
}
