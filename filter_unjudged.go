package preemption

// unjudgedFilter refuses a pod that is [Pod.Unjudged]. It is no nodeFilter, because it has to be absent for all other pods,
// whose decisions would otherwise ask it about each node.
type unjudgedFilter struct{}

func (unjudgedFilter) Name() string { return "Unjudged" }

func (f unjudgedFilter) Prepare(preemptor *Pod, view View) (Prepared, error) {
	if !isRefusedAsUnjudged(preemptor, view) {
		return nil, nil
	}
	return nodeRule(f.Name(), preemptor.Unjudged, func(*Pod, *Node) bool { return true }).Prepare(preemptor, view)
}

// A judgingView knows whether [Pod.Unjudged] counts, as a [Cluster] does. In any other view it does.
type judgingView interface {
	refusesUnjudged() bool
}

func isRefusedAsUnjudged(p *Pod, view View) bool {
	if p.Unjudged == "" {
		return false
	}
	switch v := view.(type) {
	case judgingView:
		return v.refusesUnjudged()
	case derivedView:
		return isRefusedAsUnjudged(p, v.DerivedFrom())
	}
	return true
}
