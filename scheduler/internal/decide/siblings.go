package decide

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

// siblings are the Deciders of one scheduler's profiles, which share its nominations and victims.
// Nil has none.
type siblings struct {
	mu          sync.Mutex
	deciders    []*Decider
	requests    requests
	chosen      chosenVictims
	recent      recentVictims
	activations activations
	crowd       atomic.Pointer[map[types.UID]*preemptor] // by the UIDs of their pods; see Rationed
}

var schedulers sync.Map // informers.SharedInformerFactory to *siblings

// join adds the Decider to those of its scheduler, for as long as the context lasts.
func (d *Decider) join(ctx context.Context) {
	factory := d.handle.SharedInformerFactory()
	first := &siblings{requests: requests{byVictim: map[types.UID]*request{}}}
	first.crowd.Store(new(map[types.UID]*preemptor))
	s, _ := schedulers.LoadOrStore(factory, first)
	context.AfterFunc(ctx, func() { schedulers.Delete(factory) })
	d.siblings = s.(*siblings)
	d.siblings.mu.Lock()
	defer d.siblings.mu.Unlock()
	d.siblings.deciders = append(d.siblings.deciders, d)
}

// profiles returns the Deciders of all profiles, including this one.
func (d *Decider) profiles() []*Decider {
	if d.siblings == nil {
		return []*Decider{d}
	}
	d.siblings.mu.Lock()
	defer d.siblings.mu.Unlock()
	return d.siblings.deciders
}

func (s *siblings) serve(schedulerName string) bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.deciders, func(d *Decider) bool { return d.handle.ProfileName() == schedulerName })
}

// each visits the preemptors of all profiles, each with its lock held.
func (s *siblings) each(visit func(types.UID, *preemptor)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range s.deciders {
		d.preemptors.sweep(func(uid types.UID, p *preemptor) bool {
			visit(uid, p)
			return true
		})
	}
}

// waiters returns the pods that are nominated only to wait, and have evicted nobody there.
func (s *siblings) waiters() sets.Set[types.UID] {
	waiters := sets.New[types.UID]()
	s.each(func(_ types.UID, p *preemptor) {
		if p.phase == phaseWaiting && !p.hold.begun {
			waiters.Insert(uidsOf(p.pods)...)
		}
	})
	return waiters
}

// heldGroups counts the pod groups that wait for a protection to end.
func (s *siblings) heldGroups() (n int) {
	s.each(func(uid types.UID, p *preemptor) {
		single := len(p.pods) == 1 && p.pods[0].UID == uid
		if p.phase.protected() && !single {
			n++
		}
	})
	return n
}
