// Package basic has what kubectl and the simulation share about pod groups with the policy basic. Each pod of such a group
// may start alone, but from 1.37 on kube-scheduler chooses the victims for all of them together.
package basic

import (
	"context"

	"example.com/preemption"
)

// Groups is a set of the gangs of a simulated world.
type Groups map[*preemption.Gang]bool

type key struct{}

// With returns a context in which a simulation takes these gangs for basic groups.
func With(ctx context.Context, groups Groups) context.Context {
	return context.WithValue(ctx, key{}, groups)
}

// GroupsOf returns the context's basic groups. There are none unless [With] has added them.
func GroupsOf(ctx context.Context) Groups {
	groups, _ := ctx.Value(key{}).(Groups)
	return groups
}
