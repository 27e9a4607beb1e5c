package cycles

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// This file is the API server. It fails the test for an illegal request, and keeps the score.

// Faults are what goes wrong at a site. The shares are between zero and one.
type Faults struct {
	Hanging         float64 // the share of deleted pods that never end
	FailedEvictions float64
	FailedBindings  float64
	Unmarked        float64 // the share of victims that are reported as merely deleted, as after the Eviction API
	RefusedNodes    float64 // the share of nodes that an extender refuses for each service
	// EvictionsDownUntil is the second up to which all evictions fail.
	EvictionsDownUntil int

	dead []string // nodes
}

// A Score counts what has happened at a site.
type Score struct {
	Victims, Starts int
	Outages         int // evictions of a service's last ready pod
	BrokenPDBs      int // evictions that a PDB did not allow
	// These are about the pods and gangs of at least the priority Watched. One that never starts waits to the end.
	Arrivals, Waited, LongestWait int
	Late                          int // waits of over five minutes
}

// Watched is the lowest priority whose waits count. Lower pods may have nobody to evict.
const Watched = 100

// Add sums up the scores of several sites.
func (s *Score) Add(other Score) {
	*s = Score{
		s.Victims + other.Victims, s.Starts + other.Starts, s.Outages + other.Outages, s.BrokenPDBs + other.BrokenPDBs,
		s.Arrivals + other.Arrivals, s.Waited + other.Waited, max(s.LongestWait, other.LongestWait), s.Late + other.Late,
	}
}

func (s Score) String() string {
	return fmt.Sprintf("%d victims, %d outages, %d broken PDBs; %d waits of %d s on average, the longest %d s, %d late",
		s.Victims, s.Outages, s.BrokenPDBs, s.Arrivals, s.Waited/max(s.Arrivals, 1), s.LongestWait, s.Late)
}

var (
	// ErrDenied refuses the eviction of one pod for good.
	ErrDenied  = errors.New("a webhook denies the request")
	errTimeout = errors.New("the request has timed out")
)

// Bind starts a pending pod.
func (s *Site) Bind(p *preemption.Pod, node string) error {
	if real := s.pods[p.Name]; real == nil || real.NodeName != "" || !s.takes(p, s.Node(node)) {
		s.Fatalf("second %d: %s may not be bound to %s", s.Now, p, node)
	}
	if s.luck("bind", p.Name, fmt.Sprint(s.Now)) < s.FailedBindings {
		return errTimeout
	}
	s.run(p, node)
	s.Starts++
	s.progress++
	if a := s.dequeue(p); a != nil {
		a.Started = s.Now
	}
	return nil
}

// dequeue ends the wait of a pod and its gang. It returns nil if an earlier member has done so.
func (s *Site) dequeue(p *preemption.Pod) *Arrival {
	i := slices.IndexFunc(s.pending, func(a *Arrival) bool {
		return slices.ContainsFunc(a.Pods, func(m *preemption.Pod) bool { return m.Name == p.Name })
	})
	if i < 0 {
		return nil
	}
	a := s.pending[i]
	s.pending = slices.Delete(s.pending, i, i+1)
	s.noteWait(a)
	return a
}

func (s *Site) noteWait(a *Arrival) {
	if a.Pods[0].Priority < Watched {
		return
	}
	wait := s.Now - a.Since
	s.Arrivals, s.Waited, s.LongestWait = s.Arrivals+1, s.Waited+wait, max(s.LongestWait, wait)
	if wait > 300 {
		s.Late++
	}
}

// Evict deletes a running pod. A higher pod has to be nominated to its node.
func (s *Site) Evict(p *preemption.Pod) error {
	isHigher := func(nominee *preemption.Pod) bool { return nominee.Priority > p.Priority }
	if real := s.pods[p.Name]; real == nil || !isRunning(real) || !slices.ContainsFunc(s.NominatedTo(real.NodeName), isHigher) {
		s.Fatalf("second %d: %s is no legal victim", s.Now, p)
	}
	v := s.serviceOf(p)
	if v != nil && v.Denied {
		s.progress++
		return ErrDenied
	}
	if s.Now < s.EvictionsDownUntil || s.luck("evict", p.Name, fmt.Sprint(s.Now)) < s.FailedEvictions {
		return errTimeout
	}
	if v != nil && isReady(s.pods[p.Name]) {
		s.noteLoss(v)
	}
	s.Victims++
	s.progress++
	why := preemption.TerminatingByPreemption
	if s.luck("mark", p.Name) < s.Unmarked {
		why = preemption.TerminatingOther
	}
	s.delete(p, why)
	return nil
}

func (s *Site) noteLoss(v *Service) {
	ready := s.count(v, isReady)
	if ready == 1 {
		s.Outages++
	}
	if v.MinAvailable > 0 && ready <= v.MinAvailable {
		s.BrokenPDBs++
	}
}

// delete gives a bound pod its grace period. One that has a period of its own may end sooner, or hang.
func (s *Site) delete(p *preemption.Pod, why preemption.Termination) {
	due, gone := s.VictimGrace, s.VictimGrace
	if p.GracePeriod > 0 {
		due = int(p.GracePeriod / time.Second)
		gone = min(due, 5+int(1.5*float64(due)*s.luck("ends", p.Name))) // about half of them take all their time
	}
	if s.luck("hangs", p.Name) < s.Hanging {
		gone = Never
	}
	s.terminate(p, why, due, gone)
}

// Kill lets a node die. As in Kubernetes, it is closed after 40 seconds, its pods are deleted five minutes later, and
// none of them ever ends.
func (s *Site) Kill(node string) {
	s.dead = append(s.dead, node)
	s.After(40, func() {
		closed := *s.Node(node)
		closed.Unschedulable = true
		s.check(s.UpdateNode(&closed))
		for _, name := range s.on[node] {
			silent := s.pods[name].Clone()
			silent.NotReady = true
			s.Put(silent)
		}
	})
	s.After(340, func() {
		for _, name := range s.on[node] {
			if p := s.pods[name]; isRunning(p) {
				s.delete(p, preemption.TerminatingOther)
			}
		}
	})
}

func (s *Site) isDead(node string) bool { return slices.Contains(s.dead, node) }

func isLive(p *preemption.Pod) bool    { return p.Termination == preemption.NotTerminating }
func isRunning(p *preemption.Pod) bool { return isLive(p) && p.NodeName != "" }
func isReady(p *preemption.Pod) bool   { return isRunning(p) && !p.NotReady }
