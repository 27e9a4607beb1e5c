package promises

import (
	"cmp"
	"slices"
	"time"
)

// A Platform stores the pods of a [World], and shows them to its scheduler.
type Platform interface {
	// Create adds a pending pod, or one that has run on a node for some time.
	Create(b *Batch, name, node string, age time.Duration)
	// Delete begins a pod's grace period.
	Delete(name string)
	Remove(name string)
	// Restart replaces the scheduler by one that knows only what is stored.
	Restart()
}

// A World is the controllers and the kubelets of a scene, for a route that has none of its own. The route moves its time,
// and tells it what the scheduler does.
type World struct {
	Outcome
	platform Platform
	length   time.Duration
	now      time.Duration
	agenda   []event // by time, and then in the order of their planning
	hanging  map[string]bool
	active   map[string]*activePod
	created  map[*Batch]int
}

type event struct {
	at time.Duration
	do func()
}

// An activePod is pending or runs.
type activePod struct {
	batch *Batch
	node  string
}

// NewWorld creates the pods that run at the beginning.
func NewWorld(s *Scene, p Platform) *World {
	w := &World{platform: p, length: s.Length, hanging: map[string]bool{}, active: map[string]*activePod{}, created: map[*Batch]int{}}
	for _, n := range s.Nodes {
		w.hanging[n.Name] = n.Hangs
	}
	for _, b := range s.Batches {
		for _, i := range b.RunsOn {
			w.create(b, s.Nodes[i].Name, Age(i))
		}
		w.planForEach(b, b.Deleted, func(name string) {
			p.Delete(name)
			w.terminate(name)
		})
		w.planForEach(b, b.Finishes, func(name string) {
			delete(w.active, name)
			p.Remove(name)
		})
	}
	for _, b := range s.Batches {
		for range b.Pending {
			w.plan(b.Arrives, func() { w.create(b, "", 0) })
		}
	}
	for _, at := range s.Restarts {
		w.plan(at, p.Restart)
	}
	return w
}

// Now returns the time of the scene.
func (w *World) Now() time.Duration { return w.now }

// Next returns when the world next acts by itself, or the scene's end.
func (w *World) Next() time.Duration {
	if len(w.agenda) == 0 {
		return w.length
	}
	return min(w.agenda[0].at, w.length)
}

// Advance moves to a time, and does all that is due by then.
func (w *World) Advance(to time.Duration) {
	w.now = to
	for len(w.agenda) > 0 && w.agenda[0].at <= to {
		due := w.agenda[0]
		w.agenda = w.agenda[1:]
		due.do()
	}
}

// Bound records that the scheduler has bound a pod.
func (w *World) Bound(name, node string) {
	w.active[name].node = node
	w.Started(w.active[name].batch, w.now)
}

// Evicted records that the scheduler has begun a running pod's grace period, and replaces the pod.
func (w *World) Evicted(name string) {
	w.Victims++
	b := w.active[name].batch
	w.terminate(name)
	w.create(b, "", 0)
}

func (w *World) create(b *Batch, node string, age time.Duration) {
	name := b.PodName(w.created[b])
	w.created[b]++
	w.active[name] = &activePod{b, node}
	w.platform.Create(b, name, node, age)
}

func (w *World) terminate(name string) {
	pod := w.active[name]
	delete(w.active, name)
	if !w.hanging[pod.node] {
		w.plan(w.now+pod.batch.Grace, func() { w.platform.Remove(name) })
	}
}

func (w *World) plan(at time.Duration, do func()) {
	i, _ := slices.BinarySearchFunc(w.agenda, at+1, func(e event, at time.Duration) int { return cmp.Compare(e.at, at) })
	w.agenda = slices.Insert(w.agenda, i, event{at, do})
}

// planForEach acts on the pods of a batch that are active at a time, unless that is zero.
func (w *World) planForEach(b *Batch, at time.Duration, do func(name string)) {
	if at == 0 {
		return
	}
	w.plan(at, func() {
		for i := range w.created[b] {
			if name := b.PodName(i); w.active[name] != nil {
				do(name)
			}
		}
	})
}
