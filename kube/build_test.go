package kube_test

import "example.com/preemption/kube/internal/fixture"

var (
	list      = fixture.List
	container = fixture.Container
	sidecar   = fixture.Sidecar
	podOn     = fixture.PodOn
	nodeWith  = fixture.NodeWith
)
