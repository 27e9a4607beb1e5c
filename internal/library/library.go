// Package library lets the project's other packages call rules of the library that have no exported name.
package library

import (
	"example.com/preemption"
	"example.com/preemption/internal/unpublished"
)

// Rules has the methods of unpublished.go in the root, and no state.
var Rules = unpublished.Of(new(preemption.Cluster))
