// Package cycles plays a cluster over many scheduling cycles, in virtual time. A [Site] keeps the real pods, their
// controllers and the API server, and counts what happens. It checks each request with a fit test of its own. The
// scheduler under test sees only the site's Cluster, which hears of changes as it would from informers.
package cycles

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// These times are in seconds, like all others in this package.
const (
	Grace    = 30 // the grace period of a pod
	Interval = 5  // the time between two calls of [Site.Cycle]
	Never    = 1 << 30
)

// At returns the time of a second. Second zero is noon.
func At(second int) time.Time { return time.Date(2026, 1, 1, 12, 0, second, 0, time.UTC) }

// A Site is a cluster with all that happens around its scheduler. The names of its pods are unique across namespaces.
type Site struct {
	fixture.Failer
	*preemption.Cluster
	Settings
	Faults
	Score
	Now int
	// VictimGrace is the grace period of a victim that has none of its own.
	VictimGrace int
	// Backlog is the pod of which copies take all room that is free and not promised, in [Site.Play].
	Backlog *preemption.Pod
	// Pass makes one pass of the scheduler, and returns when it wants the next. By default it follows Settings.
	Pass func() time.Time
	// Arrived, if set, tells the scheduler of each pending pod.
	Arrived func(*preemption.Pod)

	seed     uint64
	pods     map[string]*preemption.Pod
	on       map[string][]string // the names of each node's pods
	pending  []*Arrival
	services []*Service
	agenda   map[int][]func()
	played   int      // the first second whose events are still to come
	unseen   []string // the pods whose changes the Cluster has yet to hear of
	changed  bool     // since the last pass
	progress int      // counts the bindings, evictions and denials
	serial   int
}

// An Arrival is a single pod, or the members of a gang.
type Arrival struct {
	Pods    []*preemption.Pod
	Since   int
	Started int // Never while it is pending
}

// New returns a site with these nodes and pods.
func New(t fixture.Failer, state preemption.ClusterState, settings Settings) *Site {
	s := &Site{
		Failer: t, Settings: settings, VictimGrace: Grace,
		pods: make(map[string]*preemption.Pod), on: make(map[string][]string), agenda: make(map[int][]func()),
	}
	var err error
	s.Cluster, err = preemption.NewCluster(state)
	s.check(err)
	s.Pass = s.decideAll
	for _, p := range state.Pods {
		s.record(p)
	}
	return s
}

func (s *Site) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatalf("second %d: %v", s.Now, err)
	}
}

// After has something happen in so many seconds.
func (s *Site) After(seconds int, event func()) {
	if seconds != Never {
		at := max(s.Now+seconds, s.played)
		s.agenda[at] = append(s.agenda[at], event)
	}
}

// luck depends only on the seed and the words, so that all schedulers meet the same pods with the same luck.
func (s *Site) luck(words ...string) float64 {
	h := fnv.New64a()
	fmt.Fprint(h, words)
	return rand.New(rand.NewPCG(s.seed, h.Sum64())).Float64()
}

func (s *Site) record(p *preemption.Pod) {
	if was := s.pods[p.Name]; p.NodeName != "" && (was == nil || was.NodeName == "") {
		s.on[p.NodeName] = append(s.on[p.NodeName], p.Name)
	}
	s.pods[p.Name] = p
}

// Put adds a pod, or replaces it by a changed copy.
func (s *Site) Put(p *preemption.Pod) {
	s.record(p)
	s.unseen, s.changed = append(s.unseen, p.Name), true
}

// Remove makes a pod vanish.
func (s *Site) Remove(p *preemption.Pod) {
	node := s.pods[p.Name].NodeName
	s.on[node] = slices.DeleteFunc(s.on[node], func(name string) bool { return name == p.Name })
	delete(s.pods, p.Name)
	s.check(s.RemovePod(p.Namespace, p.Name))
	s.changed = true
}

// inform tells the Cluster what has changed.
func (s *Site) inform() {
	for _, name := range s.unseen {
		switch p := s.pods[name]; {
		case p == nil:
		case s.Pod(p.Namespace, name) == nil:
			s.check(s.AddPod(p))
		case p.NodeName != "": // a pending pod has not changed, and keeps its nomination
			s.check(s.UpdatePod(p))
		}
	}
	s.unseen = nil
	for _, v := range s.services {
		s.publishPDB(v)
	}
}

// Submit queues a single pod, or several as a gang.
func (s *Site) Submit(pods ...*preemption.Pod) *Arrival {
	a := &Arrival{Pods: pods, Since: s.Now, Started: Never}
	s.pending = append(s.pending, a)
	for _, p := range pods {
		s.Put(p)
		if s.Arrived != nil {
			s.Arrived(p)
		}
	}
	return a
}

// Pending counts the pods and gangs that have not started.
func (s *Site) Pending() int { return len(s.pending) }

// Stop deletes a bound pod. It is due and really gone after so many seconds.
func (s *Site) Stop(p *preemption.Pod, due, gone int) {
	s.terminate(p, preemption.TerminatingOther, due, gone)
}

func (s *Site) terminate(p *preemption.Pod, why preemption.Termination, due, gone int) {
	leaving := s.pods[p.Name].Clone()
	leaving.Termination, leaving.TerminatesAt = why, At(s.Now+due)
	s.Put(leaving)
	s.After(gone, func() {
		if !s.isDead(leaving.NodeName) {
			s.Remove(leaving)
		}
	})
}

// advance plays the events and the controllers up to now.
func (s *Site) advance() {
	s.inform()
	for ; s.played <= s.Now; s.played++ {
		for i := 0; i < len(s.agenda[s.played]); i++ { // an event may add another
			s.agenda[s.played][i]()
		}
		delete(s.agenda, s.played)
	}
	if s.changed {
		s.inform()
		for _, v := range s.services {
			s.control(v)
		}
	}
	s.inform()
}

// Cycle makes one pass, and lets an Interval go by.
func (s *Site) Cycle() {
	s.advance()
	s.Pass()
	s.inform()
	s.Now += Interval
}

// Settle runs cycles until nothing is pending.
func (s *Site) Settle() {
	s.Helper()
	for limit := s.Now + 20*Grace; len(s.pending) > 0; s.Cycle() {
		if s.Now > limit {
			s.Fatalf("%s does not start", s.pending[0].Pods[0])
		}
	}
}

// Play goes on second by second, up to the given one. The scheduler makes a pass only after a change, or when it has asked
// for one. It fails if the scheduler keeps asking although nothing but nominations change.
func (s *Site) Play(until int) {
	s.Helper()
	const mostIdlePasses = 12 // a waiter that steps aside needs three
	var next time.Time
	isDue := func() bool { return s.changed || !next.IsZero() && !next.After(At(s.Now)) }
	for ; s.Now < until; s.Now++ {
		s.advance()
		if !isDue() {
			continue
		}
		for idle := 0; isDue(); idle++ {
			if idle == mostIdlePasses {
				s.Fatalf("second %d: the nominations do not come to rest", s.Now)
			}
			before := s.progress
			s.changed = false
			next = s.Pass()
			s.advance()
			if s.progress > before {
				idle = 0
			}
		}
		if s.Backlog != nil {
			s.Refill(s.Backlog)
		}
	}
	for _, a := range s.pending {
		s.noteWait(a)
	}
}

// Refill lets copies of a pod take the room that is free and not promised.
func (s *Site) Refill(like *preemption.Pod) {
	s.inform()
	for _, n := range s.Nodes() {
		for !n.Unschedulable && s.hasRoom(like, n, s.NominatedTo(n.Name), nil) {
			s.serial++
			p := like.Clone()
			p.Name, p.NodeName, p.Start = fmt.Sprint(like.Name, "-refill-", s.serial), n.Name, At(s.Now)
			p.UID = p.Name
			s.record(p)
			s.check(s.AddPod(p))
		}
	}
}
