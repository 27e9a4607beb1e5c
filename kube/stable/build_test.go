package stable_test

import "example.com/preemption/kube/internal/fixture"

var (
	list     = fixture.List
	podOn    = fixture.PodOn
	nodeWith = fixture.NodeWith
)
