package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/cycles"
	"example.com/preemption/internal/testkit/size"
)

// A world is an invented cluster with services under PDBs, and four bursts of pods. In every other one, some victims hang.
// It judges the scheduler without the library's functions.
func TestWorlds(t *testing.T) {
	for name, trouble := range map[string]trouble{
		"bursts": {}, "rollouts": {rollouts: true}, "failing requests": {failures: true}, "both": {rollouts: true, failures: true},
	} {
		t.Run(name, func(t *testing.T) {
			seeds, evictions := cycles.Seeds(size.Of(60, 1000)), 0
			for _, seed := range seeds {
				w := newWorld(t, seed, trouble)
				w.playUntilRest()
				w.checkPendingPods()
				evictions += w.evictions
			}
			t.Logf("%d clusters, %d evictions", len(seeds), evictions)
			if evictions < len(seeds) {
				t.Error("that is too few evictions to show anything")
			}
		})
	}
}

type trouble struct {
	rollouts bool // pods are deleted, and replaced at once
	failures bool // a quarter of the requests time out
}

const busySeconds = 120 // in which the bursts and rollouts come

type world struct {
	trouble
	t       *testing.T
	seed    uint64
	random  *rand.Rand
	nodes   []*preemption.Node
	pods    []*realPod
	pdbs    []pdb
	minimum map[string]int // of each app's PDB

	now, lastChange, created, evictions int
}

// A realPod is the truth about a pod. The scheduler gets a new copy for each pass.
type realPod struct {
	preemption.Pod
	deletedAt, endsAt int  // endsAt is zero until it is deleted
	evictionFailed    bool // in this pass
}

func newWorld(t *testing.T, seed uint64, trouble trouble) *world {
	r := rand.New(rand.NewPCG(seed, 1))
	w := &world{trouble: trouble, t: t, seed: seed, random: r, minimum: map[string]int{}}
	for i := range 3 + r.IntN(6) {
		has := preemption.Resources{"cpu": 8 + r.Int64N(5), "memory": 8 + r.Int64N(9)}
		w.nodes = append(w.nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: has})
	}
	for i := range len(w.nodes) * 2 / 3 {
		app, replicas := fmt.Sprint("service", i), 3+r.IntN(3)
		w.minimum[app] = replicas - 1 - r.IntN(2)
		w.pdbs = append(w.pdbs, protecting("", app, int32(w.minimum[app])))
		template := w.template(app, r.Int32N(2))
		for range replicas {
			w.create(template)
		}
	}
	for range w.nodes {
		w.create(w.template("batch", 0))
	}
	return w
}

func (w *world) template(app string, priority int32) preemption.Pod {
	return preemption.Pod{
		Priority: priority, Labels: map[string]string{"app": app, "licensed": fmt.Sprint(w.random.IntN(6) == 0)},
		Requests: preemption.Resources{"cpu": 1 + w.random.Int64N(5), "memory": 1 + w.random.Int64N(4)},
	}
}

func (w *world) create(like preemption.Pod) *realPod {
	w.created++
	w.lastChange = w.now
	name := fmt.Sprint(like.Labels["app"], "-", w.created)
	p := &realPod{Name: name, UID: name, Priority: like.Priority, Labels: like.Labels, Requests: like.Requests}
	w.pods = append(w.pods, p)
	return p
}

func (w *world) delete(p *realPod) { p.deletedAt, p.endsAt = w.now, w.now+1+w.random.IntN(30) }

func (w *world) fail(what string, who fmt.Stringer) {
	w.t.Fatalf("world %d, second %d: %s: %s", w.seed, w.now, who, what)
}

func (w *world) playUntilRest() {
	s := &scheduler{filter: licensedFilter, bind: w.bind, evict: w.evict}
	bursts := w.random.Perm(busySeconds)[:4]
	for ; w.now <= busySeconds || w.now-w.lastChange < 200; w.now++ { // that is long enough to give up a hanging victim
		if w.now > 5000 {
			w.t.Fatalf("world %d does not come to rest", w.seed)
		}
		if slices.Contains(bursts, w.now-1) {
			for range 1 + w.random.IntN(len(w.nodes)) {
				w.create(w.template("batch", w.random.Int32N(3)))
			}
		}
		if w.rollouts && w.now < busySeconds && w.random.IntN(8) == 0 {
			w.replace(w.pods[w.random.IntN(len(w.pods))])
		}
		w.removeEndedPods()
		if w.now-w.lastChange <= 1 || w.now%20 == 0 {
			w.runPass(s)
			w.checkNodes()
		}
	}
}

func (w *world) replace(old *realPod) {
	if old.endsAt == 0 {
		old.Termination, old.TerminatesAt = preemption.TerminatingOther, at(w.now+30)
		w.delete(old)
		w.create(old.Pod)
	}
}

// removeEndedPods brings each victim back under its old name, as a StatefulSet does.
func (w *world) removeEndedPods() {
	for _, old := range only(w.pods, func(p *realPod) bool { return p.endsAt > 0 && p.endsAt <= w.now }) {
		w.pods = only(w.pods, func(p *realPod) bool { return p != old })
		w.lastChange = w.now
		if old.Termination == preemption.TerminatingByPreemption {
			w.create(old.Pod).Name = old.Name
		}
	}
}

func (w *world) runPass(s *scheduler) {
	var copies []*preemption.Pod
	for _, p := range w.pods {
		shown := p.Pod
		copies = append(copies, &shown)
		p.evictionFailed = false
	}
	err := s.schedule(at(w.now), w.nodes, copies, w.pdbs)
	if err != nil && !w.failures {
		w.t.Fatalf("world %d: %v", w.seed, err)
	}
	for i, p := range w.pods {
		p.NominatedNode, p.Termination, p.TerminatesAt = copies[i].NominatedNode, copies[i].Termination, copies[i].TerminatesAt
	}
}

// receive returns the pod that a request is about, and whether the request times out.
func (w *world) receive(shown *preemption.Pod) (p *realPod, timesOut bool) {
	w.lastChange = w.now
	p = only(w.pods, func(p *realPod) bool { return p.UID == shown.UID })[0]
	if p.endsAt != 0 {
		w.fail("it is bound or evicted after its deletion", p)
	}
	return p, w.failures && w.random.IntN(4) == 0
}

func (w *world) bind(shown *preemption.Pod, node string) error {
	p, timesOut := w.receive(shown)
	if timesOut {
		return os.ErrDeadlineExceeded
	}
	if p.NodeName != "" {
		w.fail("it is bound twice", p)
	}
	p.NodeName, p.Start = node, at(w.now)
	return nil
}

func (w *world) evict(shown *preemption.Pod) error {
	p, timesOut := w.receive(shown)
	p.evictionFailed = timesOut
	if timesOut {
		return os.ErrDeadlineExceeded
	}
	if !w.pdbsAllow(p) {
		w.fail("its eviction violates a PDB", p)
	}
	w.evictions++
	w.delete(p)
	if w.seed%2 == 1 && w.random.IntN(8) == 0 {
		p.endsAt = cycles.Never
	}
	return nil
}

func (w *world) pdbsAllow(victims ...*realPod) bool {
	left := map[string]int{}
	for _, p := range w.pods {
		if p.NodeName != "" && p.endsAt == 0 && !slices.Contains(victims, p) {
			left[p.Labels["app"]]++
		}
	}
	return !slices.ContainsFunc(victims, func(p *realPod) bool { return left[p.Labels["app"]] < w.minimum[p.Labels["app"]] })
}

func (w *world) checkNodes() {
	const givenUp = 150 // seconds after a deletion: the grace period, and two minutes
	for _, n := range w.nodes {
		if !w.holds(n, func(p *realPod) bool { return p.NodeName == n.Name }) {
			w.fail("it is overcommitted", n)
		}
		willBeThere := func(p *realPod) bool {
			stays := !p.evictionFailed && (p.endsAt == 0 || w.now-p.deletedAt > givenUp)
			return p.NodeName == n.Name && stays || p.NominatedNode == n.Name && p.endsAt == 0
		}
		if !w.holds(n, willBeThere) {
			w.fail("it lacks the room that is promised", n)
		}
	}
}

// checkPendingPods tries every set of victims on every node, for the pods that are pending in the end.
func (w *world) checkPendingPods() {
	for _, pending := range only(w.pods, func(p *realPod) bool { return p.NodeName == "" }) {
		if pending.NominatedNode != "" {
			w.fail("its nomination is stale", pending)
		}
		for _, n := range w.nodes {
			lower := only(w.pods, func(p *realPod) bool { return p.NodeName == n.Name && p.Priority < pending.Priority && p.endsAt == 0 })
			for set := range 1 << len(lower) {
				victims := only(lower, func(p *realPod) bool { return set>>slices.Index(lower, p)&1 == 1 })
				afterwards := func(p *realPod) bool { return p == pending || p.NodeName == n.Name && !slices.Contains(victims, p) }
				if w.holds(n, afterwards) && w.pdbsAllow(victims...) {
					w.fail("it starves although it could start on "+n.Name, pending)
				}
			}
		}
	}
}

func (w *world) holds(n *preemption.Node, isThere func(*realPod) bool) bool {
	var pods []*preemption.Pod
	for _, p := range only(w.pods, isThere) {
		pods = append(pods, &p.Pod)
	}
	return isLegal(n, pods)
}

// isLegal checks two resources, and that at most one of the pods is licensed.
func isLegal(n *preemption.Node, pods []*preemption.Pod) bool {
	var cpu, memory, licences int64
	for _, p := range pods {
		cpu += p.Requests["cpu"]
		memory += p.Requests["memory"]
		if p.Labels["licensed"] == "true" {
			licences++
		}
	}
	return cpu <= n.Allocatable["cpu"] && memory <= n.Allocatable["memory"] && licences <= 1
}

func licensedFilter(pod *preemption.Pod, n *preemption.Node, others []*preemption.Pod) (status preemption.Status) {
	if !isLegal(n, append([]*preemption.Pod{pod}, others...)) {
		status.Code = preemption.Unschedulable
	}
	return status
}
