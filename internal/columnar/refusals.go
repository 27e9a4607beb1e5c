package columnar

import (
	"context"
	"maps"
	"slices"
	"sync"
)

// Refusals are the nodes that refuse those who ask for something, kept for the next who ask
// for the same. Queries may ask at the same time; updates are alone.
type Refusals struct {
	lock sync.Mutex // over kept
	kept map[Question]refused
	// changed lists the nodes that came or changed since there was nothing to keep up to date.
	changed []int32
}

// A Question is what is asked for, and which filter knows the answer. Both are compared as
// keys of a map are.
type Question struct{ Filter, Asked any }

type refused struct {
	nodes    NodeSet // not modified any more
	followed int     // how many of the changes it knows of
}

// mostQuestions is how many are kept. One more, and all are forgotten: where there are so
// many, few ask for the same.
const mostQuestions = 1000

// Of returns which of so many nodes refuse. It must not be modified. Refuses is asked about
// all nodes the first time, and later about those that came or changed. If the context
// ends before that is done it returns nil. After an error nothing is kept.
func (r *Refusals) Of(ctx context.Context, q Question, nodes int, refuses func(node int) (bool, error)) (NodeSet, error) {
	r.lock.Lock()
	known, ok := r.kept[q]
	r.lock.Unlock()
	if ok && known.followed == len(r.changed) {
		return known.nodes, nil
	}

	// Nobody waits meanwhile: who asks for the same finds the same.
	known.nodes = slices.Clone(known.nodes)
	var err error
	ask := func(node int) {
		var refused bool
		refused, err = refuses(node)
		known.nodes.Set(node, refused)
	}
	if !ok {
		for i := 0; i < nodes && ctx.Err() == nil && err == nil; i++ {
			ask(i)
		}
	} else {
		for k := known.followed; k < len(r.changed) && ctx.Err() == nil && err == nil; k++ {
			ask(int(r.changed[k]))
		}
	}
	if ctx.Err() != nil || err != nil {
		return nil, err
	}
	known.followed = len(r.changed)

	r.lock.Lock()
	defer r.lock.Unlock()
	if r.kept == nil || len(r.kept) >= mostQuestions {
		r.kept = make(map[Question]refused)
	}
	r.kept[q] = known
	return known.nodes, nil
}

// Follow takes note that a node, of so many, came or changed. After as many changes as there
// are nodes all is asked anew.
func (r *Refusals) Follow(node, nodes int) {
	if len(r.changed) >= nodes {
		r.Forget()
	}
	if r.kept != nil {
		r.changed = append(r.changed, int32(node))
	}
}

// Forget drops everything, as when nodes take the places of others.
func (r *Refusals) Forget() { r.kept, r.changed = nil, nil }

// CloneTo gives a copy of the nodes what is known of them.
func (r *Refusals) CloneTo(other *Refusals) {
	r.lock.Lock()
	defer r.lock.Unlock()
	other.kept, other.changed = maps.Clone(r.kept), slices.Clone(r.changed)
}
