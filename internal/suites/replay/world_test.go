package replay

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
)

// An app is a workload with its controller.
type app struct {
	name, kind        string
	cpu               int64
	priority          int32
	size, grace       int
	revision, broken  int // the pods of the broken revision never get ready
	minimum           int // of its PDB
	runs, left        int // the seconds for which a pod runs, and the pods that still have to
	evictions, holdTo int
	node              int // of an agent
	constraints       *preemption.Constraints
	pods              []*pod // those that are not terminating
	leaving           int
	urgent, gang      bool
	ended, dirty      bool
	refusedAt         int
}

type pod struct {
	*preemption.Pod
	app                       *app
	revision, node            int
	createdAt, startedAt, due int
	nominated                 string
	head, leaving             bool
}

func (a *app) count(holds func(*pod) bool) (n int) {
	for _, p := range a.pods {
		if holds(p) {
			n++
		}
	}
	return n
}

func isReady(p *pod) bool { return p.node >= 0 && !p.NotReady }

type counts map[string]float64

type world struct {
	scene
	t         testing.TB
	cluster   *preemption.Cluster
	evaluator preemption.Evaluator
	counts    counts
	waits     *[]int
	seed      uint64
	now       int
	timers    map[int][]func()
	serial    int
	free      []int64
	index     map[string]int
	on        []map[*pod]bool
	pending   []*pod
	dirty     []*app
	services  []*app
	agents    []*app
}

func (w *world) check(err error) {
	if err != nil {
		w.t.Helper()
		w.t.Fatal(err)
	}
}

func (w *world) add(name string, n float64) {
	if w.now >= warmUp {
		w.counts[name] += n
	}
}

func (w *world) after(seconds int, f func()) {
	at := w.now + max(step, seconds/step*step)
	w.timers[at] = append(w.timers[at], f)
}

// every calls f at random times, with a mean distance. Each series has its own chance, so that all rules meet the same events.
func (w *world) every(mean float64, r *rand.Rand, f func()) {
	next := float64(w.now) + r.ExpFloat64()*mean
	var tick func()
	tick = func() {
		for ; next <= float64(w.now); next += r.ExpFloat64() * mean {
			f()
		}
		w.after(int(next)-w.now+step, tick)
	}
	tick()
}

func fork(r *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(r.Uint64(), 1)) }

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func clock(seconds int) time.Time { return time.Unix(1.8e9+int64(seconds), 0) }

func (w *world) touch(a *app) {
	if !a.dirty {
		a.dirty, w.dirty = true, append(w.dirty, a)
	}
}

func (w *world) update(p *pod, change func(*preemption.Pod)) {
	changed := *p.Pod
	change(&changed)
	p.Pod = &changed
	w.check(w.cluster.UpdatePod(p.Pod))
}

func (w *world) create(a *app, revision int) {
	w.serial++
	p := &pod{app: a, revision: revision, node: -1, createdAt: w.now}
	p.Pod = &preemption.Pod{
		Namespace: "ns", Name: fmt.Sprint(a.name, "-", w.serial), UID: fmt.Sprint(uint32(w.serial) * 2654435761), Priority: a.priority,
		Requests: preemption.Resources{preemption.CPU: a.cpu}, Labels: map[string]string{"app": a.name}, Constraints: a.constraints,
		Owner: preemption.Owner{Kind: a.kind, Name: a.name}, GracePeriod: time.Duration(a.grace) * time.Second, Object: p,
		Unique: a.kind == "StatefulSet" || a.kind == "Workflow" || a.kind == "RayCluster",
	}
	switch {
	case a.kind == "ReplicaSet":
		p.Labels["pod-template-hash"] = fmt.Sprint("h", revision)
		p.Owner.Name += fmt.Sprint("-h", revision)
	case a.kind == "DaemonSet":
		p.Owner.Name, p.NodeSelector = "agent", map[string]string{"kubernetes.io/hostname": w.cluster.Nodes()[a.node].Name}
	case a.kind == "RayCluster":
		p.head = a.count(func(p *pod) bool { return p.head }) == 0
	case a.gang:
		p.Group = a.name
	}
	if w.withoutOwners {
		p.Owner, p.Unique = preemption.Owner{}, false
	}
	w.check(w.cluster.AddPod(p.Pod))
	a.pods, w.pending = append(a.pods, p), append(w.pending, p)
}

func (w *world) bind(p *pod, n *preemption.Node) {
	a := p.app
	p.node, p.startedAt = w.index[n.Name], w.now
	w.free[p.node] -= a.cpu
	w.on[p.node][p] = true
	start := w.now
	if p.node < w.ahead {
		start += w.aheadBy
	}
	w.update(p, func(p *preemption.Pod) {
		p.NodeName, p.NominatedNode, p.NotReady, p.Start = n.Name, "", true, clock(start)
	})
	if a.urgent && w.now >= warmUp {
		*w.waits = append(*w.waits, w.now-p.createdAt)
	}
	w.after(minute, func() {
		if !p.leaving && p.revision != a.broken {
			w.update(p, func(p *preemption.Pod) { p.NotReady = false })
			w.touch(a)
		}
	})
	if a.runs > 0 {
		w.after(a.runs, func() {
			if !p.leaving {
				a.left--
				w.add("done core-h", float64(a.cpu)/1000*float64(a.runs)/hour)
				w.leave(p)
				w.remove(p)
			}
		})
	}
}

func (w *world) leave(p *pod) {
	p.leaving = true
	p.app.leaving++
	p.app.pods = slices.DeleteFunc(p.app.pods, func(q *pod) bool { return q == p })
	w.touch(p.app)
}

func (w *world) remove(p *pod) {
	w.check(w.cluster.RemovePod(p.Namespace, p.Name))
	p.app.leaving--
	w.touch(p.app)
	if p.node >= 0 {
		w.free[p.node] += p.app.cpu
		delete(w.on[p.node], p)
	}
}

// stop deletes a pod. It takes half of its grace period or more, unless it is slow or hangs.
func (w *world) stop(p *pod, why preemption.Termination, further int) {
	w.leave(p)
	if p.node < 0 {
		if p.app.urgent && w.now-p.createdAt > 15*minute {
			w.add("never started", 1)
		}
		w.remove(p)
		return
	}
	r := rand.New(rand.NewPCG(w.seed, uint64(p.createdAt)<<20+uint64(p.node)<<10+uint64(w.now)))
	takes := p.app.grace/2 + r.IntN(p.app.grace/2+1)
	switch draw := r.IntN(1000); {
	case draw < w.slow:
		takes = p.app.grace + 3*minute + r.IntN(7*minute)
	case draw < w.slow+w.hanging:
		takes = 6 * hour
	}
	due := clock(w.now - w.controlPlaneBehind + p.app.grace)
	w.update(p, func(p *preemption.Pod) { p.Termination, p.TerminatesAt = why, due })
	w.after(takes+further, func() { w.remove(p) })
}

func (w *world) end(a *app) {
	a.ended = true
	for len(a.pods) > 0 {
		w.stop(a.pods[0], preemption.TerminatingOther, 0)
	}
}

func (w *world) workOf(p *pod) float64 {
	if p.node < 0 {
		return 0
	}
	return float64(p.app.cpu) / 1000 * float64(w.now-p.startedAt) / hour
}

func (w *world) evict(p *pod) {
	a, wasReady := p.app, isReady(p)
	if p.leaving { // its Job has failed with an earlier victim of this decision
		return
	}
	w.stop(p, preemption.TerminatingByPreemption, 0)
	if a.priority < 0 && a.kind == "ReplicaSet" {
		w.create(a, p.revision)
		return
	}
	w.add("victims", 1)
	w.add("victim cores", float64(a.cpu)/1000)
	if w.now >= warmUp {
		a.evictions++
	}
	switch a.kind {
	case "ReplicaSet", "StatefulSet":
		if ready := a.count(isReady); wasReady {
			w.add("ready replicas", 1)
			if ready == 0 {
				w.add("outages", 1)
			}
			if ready < a.minimum {
				w.add("PDB violations", 1)
			}
		}
		if a.kind == "ReplicaSet" {
			w.create(a, p.revision)
		}
	case "DaemonSet":
		w.add("agents", 1)
		w.counts["most of one agent"] = max(w.counts["most of one agent"], float64(a.evictions))
	case "RayCluster":
		if p.head {
			w.add("Ray heads", 1)
		}
	case "Job", "Workflow":
		w.add("lost core-h", w.workOf(p))
		w.add("batch victims", 1)
		a.holdTo = w.now + min(6*minute, 10<<max(a.evictions-1, 0))
		w.after(a.holdTo-w.now+step, func() { w.touch(a) })
		if a.kind == "Job" && a.evictions <= backoffLimit {
			return
		}
		switch {
		case a.kind == "Workflow":
			w.add("failed workflows", 1)
		case a.size == 1:
			w.add("failed Jobs", 1)
		default:
			w.add("failed wide Jobs", 1)
		}
		for _, other := range a.pods {
			w.add("lost core-h", w.workOf(other))
		}
		w.end(a)
	}
}

// reconcile is the controller. A rollout may add a quarter of the pods, and may lack a quarter.
func (w *world) reconcile(a *app) {
	wanted := a.size
	switch {
	case a.ended || w.now < a.holdTo:
		return
	case a.runs > 0:
		wanted = min(a.size, a.left)
	case a.kind == "StatefulSet" || a.kind == "DaemonSet":
		wanted -= a.leaving
	}
	isNew := func(p *pod) bool { return p.revision == a.revision }
	rank := func(p *pod) int { return min(p.node, 0) + map[bool]int{true: 1}[isReady(p)] }
	expendable := slices.SortedStableFunc(slices.Values(a.pods), func(p, q *pod) int { return cmp.Or(rank(p)-rank(q), q.createdAt-p.createdAt) })
	for _, p := range expendable {
		unready := a.count(func(p *pod) bool { return isNew(p) && !isReady(p) })
		oldMayGo := len(a.pods)-unready > a.size-a.size/4 && (!isReady(p) || a.count(isReady) > a.size-a.size/4)
		if isNew(p) && a.count(isNew) > a.size || !isNew(p) && oldMayGo {
			w.stop(p, preemption.TerminatingOther, 0)
		}
	}
	for range min(wanted-a.count(isNew), a.size+(a.size+3)/4-len(a.pods)) {
		w.create(a, a.revision)
	}
}
