package combinations

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
	testsize "example.com/preemption/internal/testkit/size"
)

// beyondKubeScheduler yields each setting under which a gang's answer need not be kube-scheduler's.
func beyondKubeScheduler(s state, try func(setting string, e preemption.Evaluator, s state)) {
	s = asKubeScheduler(s)
	own, shared := s, s
	own.AsKubeScheduler, shared.Queues = false, list(queue("unused", nil))
	acceptAll := func(*preemption.Pod, *preemption.Node, []*preemption.Victim) preemption.Status {
		return preemption.Status{}
	}
	try("the default rules", byDefault, own)
	try("tenants", byDefault, shared)
	try("BudgetsRespected", preemption.Evaluator{Budgets: preemption.BudgetsRespected}, s)
	try("Accept", preemption.Evaluator{Accept: acceptAll}, s)
	try("Pack", preemption.Evaluator{Pack: preemption.CPU}, s)
}

func withLauncher(launcher, worker resources, workers int) *preemption.Gang {
	g := gang("job", 100, append(list(pod("launcher", "", "", 100, launcher)), pods(workers, "worker", "", "", 100, worker)...)...)
	g.Required = 1
	return g
}

// Two nodes are empty, and the launcher fits beside the notebook. kube-scheduler gives it an empty node instead.
func TestLauncherLeavesTheEmptyNodesToItsWorkers(t *testing.T) {
	s := state{Nodes: machines("a", "b", "c"), Pods: list(pod("notebook", "", "c", 0, size(1, 8)))}
	g := withLauncher(size(0, 8), size(8, 90), 2)
	wantDeleted(t, askPlanners(t, byDefault, cluster(t, asKubeScheduler(s)), g)[:1], "notebook")
	beyondKubeScheduler(s, func(setting string, e preemption.Evaluator, s state) {
		want(t, setting, askGang(t, e, cluster(t, s), g, nil).Outcome, preemption.OutcomeFits)
	})

	// The manual's other remedy is to list the launcher last.
	g.Required = 0
	slices.Reverse(g.Members)
	want(t, "launcher last", askGang(t, byDefault, cluster(t, asKubeScheduler(s)), g, nil).Outcome, preemption.OutcomeFits)
}

// The launcher and one worker fit as it is. An eviction would place no further worker.
func TestNoEvictionForAMinimumThatFits(t *testing.T) {
	s := state{Nodes: machines("a", "b"), Pods: list(pod("notebook", "", "b", 0, size(4, 8)))}
	g := withLauncher(size(2, 8), size(8, 8), 3)
	g.MinCount = 2
	beyondKubeScheduler(s, func(setting string, e preemption.Evaluator, s state) {
		want(t, setting, askGang(t, e, cluster(t, s), g, nil).Outcome, preemption.OutcomeFits)
	})
}

// The gang has as many workers as fit, which a plain count finds by trying the launcher on every node.
func TestGangThatFitsEvictsNobody(t *testing.T) {
	for seed := range uint64(testsize.Of(60, 1000)) {
		r := rand.New(rand.NewPCG(seed, 81))
		s := state{Nodes: manyMachines(list(8, 16, 32, 300)[r.IntN(4)], 8)}
		var free [][2]int64 // GPUs and cores
		for _, n := range s.Nodes {
			gpus, cores := max(0, r.Int64N(12)-3), int64(0)
			if gpus > 0 {
				cores = 1 + r.Int64N(88)
				s.Pods = append(s.Pods, pod("on-"+n.Name, "", n.Name, 200*r.Int32N(2), size(gpus, cores)))
			}
			free = append(free, [2]int64{8 - gpus, 96 - cores})
		}
		launcherGPUs, workerGPUs := r.Int64N(2), int64(2)<<r.IntN(3)
		workerCores := workerGPUs*12 - 1
		room := func(gpus, cores int64) int { return int(min(gpus/workerGPUs, cores/workerCores)) }
		workers, leastLoss := 0, -1
		for _, f := range free {
			workers += room(f[0], f[1])
			if loss := room(f[0], f[1]) - room(f[0]-launcherGPUs, f[1]-8); f[0] >= launcherGPUs && (leastLoss < 0 || loss < leastLoss) {
				leastLoss = loss
			}
		}
		if workers -= leastLoss; leastLoss < 0 || workers < 1 {
			continue
		}
		g := withLauncher(size(launcherGPUs, 8), size(workerGPUs, workerCores), workers)
		beyondKubeScheduler(s, func(setting string, e preemption.Evaluator, s state) {
			result, err := e.PreemptGroup(t.Context(), cluster(t, s), g, nil)
			if err != nil {
				t.Fatal(err)
			}
			want(t, fmt.Sprintf("seed %d, %d nodes, %s", seed, len(s.Nodes), setting), result.Outcome, preemption.OutcomeFits)
		})
	}
}

// The workers need every usable empty node, so the launcher has to go beside a notebook. The other empty nodes are
// refused by a custom filter, or have been cleared for a nominee.
func TestGangThatFitsKeepsOffRefusedAndNominatedNodes(t *testing.T) {
	for seed := range uint64(testsize.Of(40, 400)) {
		r := rand.New(rand.NewPCG(seed, 88))
		s, workers := state{Nodes: manyMachines(list(8, 16, 32, 100)[r.IntN(4)], 8)}, 0
		var refused []string
		for i, role := range r.Perm(len(s.Nodes)) {
			switch name := s.Nodes[i].Name; {
			case role%8 == 0 && seed%3 != 0:
				refused = append(refused, name)
			case role%8 == 1 && seed%3 != 1:
				nominee := pod("for-"+name, "", "", 50, size(8, 90))
				nominee.NominatedNode = name
				s.Pods = append(s.Pods, nominee)
			case role%8 < 4:
				s.Pods = append(s.Pods, pod("on-"+name, "", name, 0, size(1, 8)))
			default:
				workers++
			}
		}
		e, c := preemption.Evaluator{Filters: append(preemption.DefaultFilters(), refusing(refused...))}, cluster(t, s)
		for _, planner := range bothPlanners {
			result, err := e.PreemptGroup(t.Context(), c, withLauncher(size(0, 8), size(8, 90), workers), planner)
			if err != nil || result.Outcome != preemption.OutcomeFits {
				t.Fatalf("seed %d, %T: the result is %+v and the error %v, want a fit", seed, planner, result, err)
			}
			for _, a := range result.Assignments {
				if len(c.NominatedTo(a.Node.Name)) > 0 {
					t.Errorf("seed %d, %T: %s takes the node %s of a nominee", seed, planner, a.Pod, a.Node)
				}
			}
		}
	}
}
