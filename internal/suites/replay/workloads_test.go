package replay

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
)

func (w *world) newApp(r *rand.Rand, kind string, size int, cpu int64) *app {
	a := &app{name: fmt.Sprintf("a%x", r.Uint64()>>24), kind: kind, size: size, cpu: cpu, grace: 30, broken: -1, refusedAt: -1}
	if r.IntN(100) < w.longGrace {
		a.grace = 10 * minute
	}
	w.touch(a)
	return a
}

func (w *world) share(percent int) int64 { return int64(w.nodes) * nodeSize * int64(percent) / 100 }

func (w *world) addService(r *rand.Rand) *app {
	a := w.newApp(r, "ReplicaSet", pick(r, 1, 1, 1, 2, 2, 2, 3, 3, 4, 6, 10, 20), pick[int64](r, 250, 500, 1000, 1000, 2000, 4000))
	if r.IntN(10) == 0 {
		a.kind, a.size, a.grace = "StatefulSet", pick(r, 1, 3, 3, 5), max(a.grace, 2*minute)
	}
	if r.IntN(100) < w.singles {
		a.size = 1
	}
	a.priority, w.services = int32(100*r.IntN(w.priorities)), append(w.services, a)
	own, usual := &preemption.Selector{MatchLabels: map[string]string{"app": a.name}}, a.size
	if r.IntN(100) < w.budgets && a.size > 1 {
		a.minimum = a.size - (a.size+3)/4
		w.check(w.cluster.SetBudget(&preemption.PodDisruptionBudget{Namespace: "ns", Name: a.name, Selector: own, MinAvailable: &preemption.Amount{Value: a.minimum}}))
	}
	if a.size > 1 && r.IntN(10) == 0 {
		a.constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "kubernetes.io/hostname", Selector: own}}}
	}
	switch {
	case a.kind != "ReplicaSet":
		return a
	case r.IntN(100) < w.crashing:
		a.broken = 0
		return a
	case w.rollouts == 0:
		return a
	}
	latest, good := 0, 0
	w.every(24*hour/float64(w.rollouts), r, func() {
		latest++
		a.revision = latest
		w.touch(a)
		if failed := latest; r.IntN(10) == 0 && a.broken < 0 {
			a.broken = failed
			w.after(hour, func() {
				if a.revision == failed {
					a.revision = good
				}
				w.touch(a)
			})
		} else {
			good = latest
		}
	})
	if r.IntN(100) < w.scaling && usual > 1 {
		w.every(hour, r, func() { a.size = max(a.minimum+1, usual/2+r.IntN(usual+1)); w.touch(a) })
	}
	return a
}

// addJobs keeps up a load on average, and starts with that load.
func (w *world) addJobs(r *rand.Rand, load int, kind string, sizes ...int) {
	if load == 0 {
		return
	}
	meanSize := 0.0
	for _, n := range sizes {
		meanSize += float64(n) / float64(len(sizes))
	}
	start := func() {
		a := w.newApp(r, kind, pick(r, sizes...), pick[int64](r, 1000, 2000, 4000, 5000))
		a.cpu = cmp.Or(w.jobSize, a.cpu)
		a.priority, a.left, a.runs = w.jobPriority, a.size, minute+int(r.ExpFloat64()*float64(w.jobHours*hour))
	}
	atOnce := float64(w.share(load)) / float64(cmp.Or(w.jobSize, 3000)) / meanSize
	for range int(atOnce) {
		start()
	}
	w.every(float64(w.jobHours*hour)/atOnce, r, start)
}

// addUrgent brings pods of priority 1000, which stay for 5 to 35 minutes.
func (w *world) addUrgent(r *rand.Rand) {
	if w.cron > 0 {
		a := w.newApp(r, "Job", w.cron, w.urgentSize)
		a.priority, a.urgent = 1000, true
		w.after(5*minute, func() { w.end(a) })
		w.after(15*minute, func() { w.addUrgent(r) })
		return
	}
	meanSize := float64(1+w.burst) / 2 * float64(1000+w.urgentSize) / 2
	w.every(20*minute*meanSize/float64(w.share(w.urgent)), r, func() {
		a := w.newApp(r, "Job", 1+r.IntN(w.burst), 1000*(1+r.Int64N(w.urgentSize/1000)))
		a.priority, a.urgent, a.gang, a.grace = 1000, true, w.gangs, 30
		w.after(5*minute+r.IntN(30*minute), func() { w.end(a) })
		if w.gangs {
			w.check(w.cluster.SetPodGroup(&preemption.PodGroup{Namespace: "ns", Name: a.name, Priority: 1000, DisruptionMode: preemption.DisruptAll}))
		}
		if w.spread {
			own := &preemption.Selector{MatchLabels: map[string]string{"app": "front"}}
			a.name, a.kind = "front", "CloneSet"
			a.constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: own}}}
		}
	})
}

// loseNode taints a node for half an hour. Its pods are not ready, are deleted after five minutes, and hang until it is back.
func (w *world) loseNode(i int) {
	healthy := w.cluster.Nodes()[i]
	if len(healthy.Taints) > 0 {
		return
	}
	lost := *healthy
	lost.Taints = []preemption.Taint{{Key: "node.kubernetes.io/unreachable", Effect: preemption.NoSchedule}}
	w.check(w.cluster.UpdateNode(&lost))
	each := func(f func(*pod)) {
		for _, p := range w.cluster.PodsOn(w.cluster.Nodes()[i]) {
			defer func() {
				if p := p.Object.(*pod); !p.leaving {
					f(p)
				}
			}()
		}
	}
	each(func(p *pod) { w.update(p, func(p *preemption.Pod) { p.NotReady = true }) })
	w.after(5*minute, func() { each(func(p *pod) { w.stop(p, preemption.TerminatingOther, 25*minute) }) })
	w.after(30*minute, func() { w.check(w.cluster.UpdateNode(healthy)) })
}

func (s scene) play(t testing.TB, seed uint64, rules ruleSet, sum counts, waits *[]int) {
	w := &world{scene: s, t: t, seed: seed, counts: sum, waits: waits, timers: map[int][]func(){}, index: map[string]int{}}
	state := preemption.ClusterState{AsKubeScheduler: rules == kubeScheduler}
	if rules == kubeScheduler && s.nodes > 100 { // up to there, the sample has every node
		w.evaluator.Sampling = preemption.DefaultSampling(rand.New(rand.NewPCG(seed, 2)).IntN)
	}
	for i := range s.nodes {
		name := fmt.Sprint("n", i)
		state.Nodes = append(state.Nodes, &preemption.Node{
			Name: name, Labels: map[string]string{"kubernetes.io/hostname": name, "zone": fmt.Sprint("z", i%3)},
			Allocatable: preemption.Resources{preemption.CPU: nodeSize, preemption.PodCount: 110},
		})
		w.index[name], w.free, w.on = i, append(w.free, nodeSize), append(w.on, map[*pod]bool{})
	}
	var err error
	w.cluster, err = preemption.NewCluster(state)
	w.check(err)

	r := rand.New(rand.NewPCG(seed, 1))
	for i := 0; s.agent > 0 && i < s.nodes; i++ {
		a := w.newApp(r, "DaemonSet", 1, s.agent)
		a.node, w.agents = i, append(w.agents, a)
		w.after(warmUp+i*step, func() { // the DaemonSet is rolled out once
			if len(a.pods) > 0 {
				w.stop(a.pods[0], preemption.TerminatingOther, 0)
			}
		})
	}
	for left := w.share(s.services); left > 0; {
		a := w.addService(fork(r))
		left -= a.cpu * int64(a.size)
		a.holdTo = step * r.IntN(warmUp/2/step) // so that the services differ in age
		w.after(a.holdTo+step, func() { w.touch(a) })
	}
	for left := w.share(s.ray); left > 0; {
		a := w.newApp(r, "RayCluster", pick(r, 3, 5, 9), 4000)
		left -= a.cpu * int64(a.size)
	}
	if s.placeholders > 0 {
		w.newApp(r, "ReplicaSet", int(w.share(s.placeholders)/4000), 4000).priority = -10
	}
	batchFrom := 0
	if s.services > 0 {
		batchFrom = warmUp / 2
	}
	later := func(f func(*rand.Rand)) {
		if own := fork(r); batchFrom == 0 {
			f(own)
		} else {
			w.after(batchFrom, func() { f(own) })
		}
	}
	later(func(r *rand.Rand) { w.addJobs(r, s.jobs, "Job", 1) })
	later(func(r *rand.Rand) { w.addJobs(r, s.wide, "Job", 4, 10, 20, 40) })
	later(func(r *rand.Rand) { w.addJobs(r, s.steps, "Workflow", 1, 2, 4) })
	later(w.addUrgent)
	if own := fork(r); s.losesNodes {
		w.every(hour, own, func() { w.loseNode(own.IntN(s.nodes)) })
	}

	for ; w.now < warmUp+s.hours*hour; w.now += step {
		if rules == withTime {
			w.cluster.SetNow(clock(w.now - s.controlPlaneBehind))
		}
		for _, f := range w.timers[w.now] {
			f()
		}
		delete(w.timers, w.now)
		for i := 0; i < len(w.dirty); i++ {
			w.dirty[i].dirty = false
			w.reconcile(w.dirty[i])
		}
		w.dirty = w.dirty[:0]
		w.schedule()
		if w.now%minute == 0 {
			w.sample()
		}
	}
}

func (w *world) sample() {
	for _, a := range w.services {
		if ready := a.count(isReady); a.broken != 0 {
			w.add("missing replica-h", float64(max(a.size-ready, 0))/60)
			if ready == 0 {
				w.add("down h", 1.0/60)
			}
		}
	}
	for _, a := range w.agents {
		w.add("agentless h", float64(1-a.count(isReady))/60)
	}
}
