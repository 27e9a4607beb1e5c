package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
)

const (
	// All priorities are raised by so much, because only then may a victim's replacement preempt in turn.
	lowestTier   = preemptorPriority
	urgentTier   = lowestTier + 1000
	ordinaryCPU  = 8000
	ordinaryTime = 12 * time.Minute
)

// An ordinaryCluster is drawn from a seed. Its nodes are nearly full, and four bursts of urgent pods arrive in four minutes.
type ordinaryCluster struct {
	random  *rand.Rand
	nodes   int
	tiers   int     // the number of priorities among the old pods
	singles float64 // the share of the services that have one pod
	guarded float64 // the share of the larger services that have a PDB
	jobs    float64 // the share of the workloads that are Jobs
	agents  bool    // a DaemonSet has the lowest priority
	trouble string
	initial map[*workload]int
	needed  map[*workload]int // minAvailable
}

func pickFrom[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func newOrdinaryCluster(seed uint64) *ordinaryCluster {
	r := rand.New(rand.NewPCG(seed, 30))
	return &ordinaryCluster{random: r, nodes: []int{9, 15, 24, 36, 15, 60, 24, 135}[seed%8], tiers: pickFrom(r, 1, 2, 3),
		singles: pickFrom(r, 0.2, 0.5, 0.8), guarded: pickFrom(r, 0.3, 0.7, 1), jobs: pickFrom(r, 0, 0.1, 0.3), agents: r.IntN(2) == 0,
		trouble: []string{"none", "none", "none", "failing", "none", "none", "hanging"}[seed%7],
		initial: map[*workload]int{}, needed: map[*workload]int{}}
}

func (m *ordinaryCluster) populate(p *play) {
	r := m.random
	free := make([]int64, m.nodes)
	for i := range m.nodes {
		name := fmt.Sprint("node", i)
		p.addNode(&node{name: name, milliCPU: ordinaryCPU, labels: map[string]string{v1.LabelHostname: name, "pool": fmt.Sprint(i % 3)},
			hangs: m.trouble == "hanging" && i%12 == 5})
		free[i] = ordinaryCPU
	}
	if m.agents {
		agent := service("agent", lowestTier, 250, 10)
		agent.kind = "DaemonSet"
		agent.spec = func(spec *v1.PodSpec) { // for the first node that lacks one
			served := map[string]bool{}
			for _, pod := range p.podsOf(agent, func(pod *v1.Pod) bool { return pod.DeletionTimestamp == nil }) {
				served[pod.Spec.NodeSelector[v1.LabelHostname]] = true
			}
			i := slices.IndexFunc(p.nodes, func(n *node) bool { return !served[n.name] })
			spec.NodeSelector = map[string]string{v1.LabelHostname: p.nodes[max(0, i)].name}
		}
		for i, n := range p.nodes {
			p.addOldPod(agent, n, 40*24*time.Hour-time.Duration(r.IntN(3e6))*time.Second)
			free[i] -= agent.milliCPU
		}
	}
	for i, misses := 0, 0; misses < 8; i++ {
		w := service(fmt.Sprint("app", i), lowestTier+100*int32(r.IntN(m.tiers)), pickFrom[int64](r, 500, 500, 1000, 1000, 1000, 2000, 3000),
			pickFrom[int64](r, 5, 30, 30))
		replicas, oldest := pickFrom(r, 2, 2, 3, 3, 4, 6, 10, 16), 30*24*3600
		switch {
		case r.Float64() < m.jobs:
			w.kind, replicas, oldest = "Job", pickFrom(r, 1, 1, 2, 8), 4*3600
		case r.Float64() < m.singles:
			replicas = 1
		case r.IntN(8) == 0:
			w.kind, replicas = "StatefulSet", 3
		}
		age := 120 + r.IntN(oldest) // the pods of one rollout are about equally old
		for range replicas {
			order := r.Perm(m.nodes)
			k := slices.IndexFunc(order, func(k int) bool { return free[k] >= w.milliCPU })
			if k < 0 {
				misses++
				break
			}
			free[order[k]] -= w.milliCPU
			p.addOldPod(w, p.nodes[order[k]], time.Duration(age+r.IntN(120))*time.Second)
		}
		m.initial[w] = w.created
		if hasPDB := r.Float64() < m.guarded; hasPDB && w.kind != "Job" && w.created > 1 {
			m.needed[w] = w.created - max(1, w.created/4)
			p.addPDB(w, m.needed[w])
		}
	}
}

// burst adds urgent pods. Those of a Job end a minute or two after their binding, and those of a spread service stay.
func (m *ordinaryCluster) burst(p *play, i int) {
	r := m.random
	w := service(fmt.Sprint("urgent", i), urgentTier, pickFrom[int64](r, 1000, 2000, 2000, 3000, 4000, 6000), 5)
	pods := min(12, max(1, int(float64(m.nodes*ordinaryCPU)*(0.02+0.06*r.Float64()))/int(w.milliCPU)))
	gap, runs := pickFrom(r, 0, 0, 2.0), 60+60*r.Float64()
	if r.IntN(4) == 0 {
		spread(w)
	} else {
		w.kind = "Job"
	}
	for k := range pods {
		p.in(gap*float64(k)+0.001*float64(k), func() {
			name := p.addPod(w)
			var look func()
			look = func() {
				if pod := p.pods[name]; pod != nil && !pending(pod) {
					p.in(runs, func() { p.removePod(name) })
				} else if pod != nil && time.Since(p.began) < ordinaryTime {
					p.in(1, look)
				}
			}
			if w.kind == "Job" {
				look()
			}
		})
	}
}
