package schedule_test

import (
	"slices"
	"testing"

	"example.com/preemption"
)

// The checker reads only the platform's records, and does its own arithmetic.
func TestRandomWorldsStaySound(t *testing.T) {
	t.Parallel()
	count := make(map[string]int)
	for seed := range seeds {
		w := newWorld(t, seed, scheduler{}, count)
		w.play(func() { w.checkNodes(); w.checkJobs(); w.checkRecords() })
		w.settle()
		w.checkNobodyCouldStart()
	}
	if count["pending at rest"] == 0 {
		t.Errorf("no pod stays pending, so the check is idle: %v", count)
	}
}

// free returns what is left of a node if only the pods that stay are on it.
func (w *world) free(n *preemption.Node, stays func(*preemption.Pod) bool) (gpus, memory int64) {
	gpus, memory = n.Allocatable[gpu], n.Allocatable["memory"]
	for _, p := range w.stored {
		if p.NodeName == n.Name && stays(p) {
			gpus, memory = gpus-p.Requests[gpu], memory-p.Requests["memory"]
		}
	}
	return gpus, memory
}

func always(*preemption.Pod) bool { return true }

func (w *world) checkNodes() {
	for _, n := range w.state.Nodes {
		if gpus, memory := w.free(n, always); gpus < 0 || memory < 0 {
			w.Fatalf("seed %d: %s is overcommitted, with %d GPUs and %d of memory left", w.seed, n.Name, gpus, memory)
		}
	}
}

func (w *world) membersOf(g *preemption.PodGroup) (running, others []*preemption.Pod) {
	for _, p := range w.pods() {
		switch {
		case p.Group != g.Name:
		case p.NodeName != "" && !isLeaving(p):
			running = append(running, p)
		default:
			others = append(others, p)
		}
	}
	return running, others
}

func (w *world) checkJobs() {
	for _, g := range w.state.PodGroups {
		running, others := w.membersOf(g)
		if len(running) > 0 && (len(running) < g.MinCount || g.MinCount == 0 && len(others) > 0) {
			w.Fatalf("seed %d: of the job %s, %v run without %v", w.seed, g.Name, running, others)
		}
		for _, p := range running {
			if g.Within != "" && w.rackOf(p.NodeName) != w.rackOf(running[0].NodeName) {
				w.Fatalf("seed %d: the job %s runs in two racks", w.seed, g.Name)
			}
		}
	}
}

func (w *world) rackOf(node string) string {
	return w.node(node).Labels["rack"]
}

// checkRecords wants the decisions to have reported every change to the cluster.
func (w *world) checkRecords() {
	for _, p := range w.cluster.State().Pods {
		s := w.stored[p.Name]
		if s.NodeName != p.NodeName || s.NominatedNode != p.NominatedNode || s.Termination != p.Termination || s.TerminatesAt != p.TerminatesAt {
			w.Fatalf("seed %d: the cluster has %+v, but the decisions say %+v", w.seed, *p, *s)
		}
	}
}

// settle wants the world to come to rest once nothing arrives any more. The slowest pod is stuck after four minutes.
func (w *world) settle() {
	for cycle, calm := 0, 0; calm < 26; cycle++ {
		if cycle > 400 {
			w.Fatalf("seed %d: the world does not come to rest: %v", w.seed, w.log[len(w.log)-10:])
		}
		w.advance(false)
		if calm++; w.cycle() {
			calm = 0
		}
	}
}

// checkNobodyCouldStart counts the places for each pending pod or gang. In a plain world it also counts those that evictions
// would free. It leaves out the pods for which anti-affinity may be the reason.
func (w *world) checkNobodyCouldStart() {
	isPlain := len(w.state.Queues) == 0 && w.settings <= 1
	for _, p := range w.pods() {
		if p.NodeName != "" {
			continue
		}
		w.count["pending at rest"]++
		if p.NominatedNode != "" {
			w.Errorf("seed %d: %s still waits on %s", w.seed, p.Name, p.NominatedNode)
		}
		if w.constrained && (p.Constraints != nil || p.Labels["index"] == "1") {
			continue
		}
		stays := func(other *preemption.Pod) bool {
			return !isPlain || p.PreemptionPolicy == preemption.PreemptNever || other.Priority >= p.Priority || isLeaving(other)
		}
		needed, racks := w.needs(p)
		for _, rack := range racks {
			if places := w.places(p, rack, stays); places >= needed {
				w.Errorf("seed %d with %+v: %s stays pending, but has %d places of %d", w.seed, w.traits, p.Name, places, needed)
			}
		}
	}
}

// needs returns how many places a pod needs with its gang, in one of some racks. The rack "" stands for all nodes.
func (w *world) needs(p *preemption.Pod) (places int64, racks []string) {
	i := slices.IndexFunc(w.state.PodGroups, func(g *preemption.PodGroup) bool { return g.Name == p.Group })
	if i < 0 {
		return 1, []string{""}
	}
	g := w.state.PodGroups[i]
	running, others := w.membersOf(g)
	pending := slices.DeleteFunc(others, isLeaving)
	places = int64(len(pending))
	if g.MinCount > 0 {
		places = int64(max(g.MinCount-len(running), 1))
	}
	switch {
	case places > int64(len(pending)):
		return places, nil
	case g.Within == "":
		return places, []string{""}
	case len(running) > 0:
		return places, []string{w.rackOf(running[0].NodeName)}
	}
	return places, []string{"0", "1"}
}

func (w *world) places(p *preemption.Pod, rack string, stays func(*preemption.Pod) bool) (places int64) {
	for _, n := range w.state.Nodes {
		isIn := func(rack string) bool { return rack == "" || n.Labels["rack"] == rack }
		if gpus, memory := w.free(n, stays); isIn(rack) && isIn(p.NodeSelector["rack"]) {
			places += min(gpus/p.Requests[gpu], memory/p.Requests["memory"])
		}
	}
	return places
}
