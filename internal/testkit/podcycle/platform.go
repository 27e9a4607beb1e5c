package podcycle

import (
	"slices"
	"sort"
	"time"

	"example.com/preemption/internal/testkit/groupcycle"
)

// A Watcher is told of each change, except those of nominations, which a scheduler records itself.
type Watcher interface {
	PodChanged(*Pod) // also for a new one
	PodGone(*Pod)
	NodeChanged(*groupcycle.Node) // also for a new one
	NodeGone(*groupcycle.Node)
}

// A Platform stands in for the kubelets and the controllers, both for kube-scheduler and for the library.
type Platform struct {
	*World
	Now time.Duration // since groupcycle.Epoch

	watcher   Watcher
	due       []change // the earliest first
	lastStart time.Duration
}

// NewPlatform takes over a world, and tells the watcher of its nodes and pods.
func NewPlatform(w *World, watcher Watcher) *Platform {
	on := &Platform{World: w, watcher: watcher}
	for _, n := range w.Nodes {
		watcher.NodeChanged(n)
	}
	for _, p := range w.Pods {
		watcher.PodChanged(p)
	}
	for _, c := range w.changes {
		on.after(c.at, c.make)
	}
	return on
}

// Next returns the time of the next change, if there is one.
func (on *Platform) Next() (at time.Duration, found bool) {
	if len(on.due) == 0 {
		return 0, false
	}
	return on.due[0].at, true
}

// Advance makes all changes up to a time.
func (on *Platform) Advance(to time.Duration) {
	for len(on.due) > 0 && on.due[0].at <= to {
		c := on.due[0]
		on.due, on.Now = on.due[1:], c.at
		c.make(on)
	}
	on.Now = to
}

// Apply carries out an attempt, and reports whether that has changed anything.
func (on *Platform) Apply(a Attempt) (changed bool) {
	p := on.Pod(a.Pod)
	switch a.Outcome {
	case Dropped:
		p.dropped = true
		return false
	case Fits:
		on.bind(p, a.Node)
		return true
	}
	changed = p.Nominated != a.Node || len(a.Cleared) > 0
	p.Nominated = a.Node
	for _, name := range a.Cleared {
		on.Pod(name).Nominated = ""
	}
	for _, name := range a.Victims {
		if victim := on.Pod(name); !victim.Deleted {
			on.delete(victim)
			changed = true
		}
	}
	return changed
}

func (on *Platform) after(delay time.Duration, do func(*Platform)) {
	at := on.Now + delay
	i := sort.Search(len(on.due), func(i int) bool { return on.due[i].at > at })
	on.due = slices.Insert(on.due, i, change{at, do})
}

// nextAge returns the age of a pod that starts now. It is in whole seconds as in Kubernetes, but no other pod has it.
func (on *Platform) nextAge() time.Duration {
	on.lastStart = max(on.Now.Truncate(time.Second), on.lastStart+time.Second)
	return -on.lastStart
}

func (on *Platform) join(n *groupcycle.Node) {
	on.Nodes = append(on.Nodes, n)
	on.watcher.NodeChanged(n)
}

func (on *Platform) add(p *Pod) {
	on.Pods = append(on.Pods, p)
	on.watcher.PodChanged(p)
}

func (on *Platform) bind(p *Pod, node string) {
	p.Node, p.Nominated, p.Age = node, "", on.nextAge()
	on.watcher.PodChanged(p)
	on.after(p.startup, func(on *Platform) {
		if !p.Deleted {
			p.Ready = true
			on.watcher.PodChanged(p)
		}
	})
}

func (on *Platform) delete(p *Pod) {
	const controllerDelay = 150 * time.Millisecond
	if p.Node == "" && !p.finalizer {
		on.remove(p)
		return
	}
	p.Deleted = true
	on.watcher.PodChanged(p)
	on.after(p.grace, func(on *Platform) { on.remove(p) })
	if p.Node != "" && p.replaced && p.Group == "" { // a group's new pod would not be scheduled as a single one
		on.after(controllerDelay, func(on *Platform) { on.add(p.named(p.Name + "r")) })
	}
}

func (on *Platform) remove(p *Pod) {
	if i := slices.Index(on.Pods, p); i >= 0 {
		on.Pods, p.Deleted = slices.Delete(on.Pods, i, i+1), true
		on.watcher.PodGone(p)
	}
}
