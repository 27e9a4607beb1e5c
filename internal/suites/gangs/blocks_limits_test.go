package gangs

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/attempts"
	"example.com/preemption/internal/testkit/fixture"
)

// These gangs look like those of blocks_test.go, but blocks alone would give them a poor plan. The bounds are the plans that
// are found without blocks.

// A damage is compared field by field. Outages count only with SpareLastReplicas.
type damage struct{ priority, outages, victims int }

func (d damage) exceeds(o damage) bool {
	return slices.Compare([]int{d.priority, d.outages, d.victims}, []int{o.priority, o.outages, o.victims}) > 0
}

// damage asks BestPlacement.
func (x *smallCase) damage(t *testing.T, ctx context.Context) (d damage) {
	t.Helper()
	x.state.AsKubeScheduler = true // so that only the case's own settings spare replicas
	r, err := x.evaluator.PreemptGroup(ctx, x.cluster(t), x.gang, preemption.BestPlacement{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Outcome != preemption.OutcomePreempt {
		t.Fatalf("want a plan, got:\n%s", r.Explain())
	}
	replicas := make(map[preemption.Owner]int)
	for _, p := range x.state.Pods {
		replicas[p.Owner]++
	}
	for _, p := range r.Delete {
		d.priority = max(d.priority, int(p.Priority))
		d.victims++
		replicas[p.Owner]--
		if replicas[p.Owner] == 0 && x.evaluator.SpareLastReplicas {
			d.outages++
		}
	}
	return d
}

var plansThatBlocksCouldSpoil = []struct {
	name  string
	build func(*rand.Rand) *smallCase
	seed  uint64
	most  damage
	needs string // the plan is worse without this attempt
}{
	{"a large master", largeMaster, 26780040, damage{priority: 25, victims: 3}, "roles apart"},
	{"a large master", largeMaster, 26780041, damage{priority: 13, victims: 3}, "roles apart"},
	{"a repelled helper", repelledHelper, 0, damage{victims: 1}, "roles apart"},
	{"one victim of each workload", oneOfEachWorkload, 26780011, damage{victims: 6}, ""},
	{"a wrapped filter", wrappedResources, 26780000, damage{priority: 10, victims: 11}, "roles apart"},
	{"a wrapped filter", wrappedResources, 26780002, damage{priority: 10, victims: 10}, "roles apart"},
	{"many workers", manyWorkers, 26780002, damage{priority: 10, victims: 204}, ""},
	{"many workers", manyWorkers, 26780026, damage{priority: 10, victims: 256}, ""},
	{"slices with leaders", slicesAmongPriorities, 63, damage{priority: 10, victims: 34}, "role by role"},
	{"last replicas", lastReplicas, 26780002, damage{priority: 10, outages: 2, victims: 12}, ""},
	{"NUMA cells", numaCells, 26780000, damage{victims: 15}, "Preempt for each member"},
	{"NUMA cells", numaCells, 26780001, damage{victims: 15}, "Preempt for each member"},
}

func TestPlansThatBlocksDoNotSpoil(t *testing.T) {
	for _, k := range plansThatBlocksCouldSpoil {
		t.Run(fmt.Sprint(k.name, " ", k.seed), func(t *testing.T) {
			x := k.build(rand.New(rand.NewPCG(k.seed, 2)))
			if got := x.damage(t, fixture.Strict(t)); got.exceeds(k.most) {
				t.Errorf("got %+v, want at most %+v", got, k.most)
			}
		})
	}
}

func TestAttemptsThatBlocksDoNotReplace(t *testing.T) {
	for _, k := range plansThatBlocksCouldSpoil {
		if k.needs == "" {
			continue
		}
		x := k.build(rand.New(rand.NewPCG(k.seed, 2)))
		if !x.damage(t, fixture.Hooked(t, &attempts.Hook{Skip: k.needs})).exceeds(k.most) {
			t.Errorf("%s, seed %d: the plan is as good without the attempt %q", k.name, k.seed, k.needs)
		}
	}
}

// mixedReplicas fills nodes with replicas of 1 to 4 GPUs, of which one in eight is its workload's only one. Each node has two
// NUMA cells of 4 GPUs, and a pod's Object is its cell.
func mixedReplicas(r *rand.Rand, nodes, nodesPerRack int, priorities ...int32) *smallCase {
	s := siteWithoutNodes()
	for i := range nodes {
		n := s.addNode("gpu", i/nodesPerRack)
		for cell := range 2 {
			for left := int64(4); left > 0; {
				gpus, p := 1+r.Int64N(left), s.fill(n, 1)[0]
				p.Priority, p.Requests, p.Object = oneOf(r, priorities...), preemption.Resources{"gpu": gpus}, cell
				p.Start = time.Unix(r.Int64N(1e9), 0)
				p.Owner = preemption.Owner{Kind: "ReplicaSet", Name: fmt.Sprint("service-", r.IntN(nodes))}
				if oneIn(r, 8) {
					p.Owner.Name = p.Name
				}
				left -= gpus
			}
		}
	}
	return &smallCase{state: *s.state}
}

// The workers' cheapest rack has the only node for the master. The seed shifts the priorities.
func largeMaster(r *rand.Rand) *smallCase {
	s, low := siteWithoutNodes(), r.Int32N(40)
	s.state.Release = preemption.Release138
	s.fill(s.addNode("gpu", 0), 1)[0].Priority = low + 1
	for i, priority := range []int32{low + 1, low + 1, low, low + 50} {
		pods := s.fill(s.addNode("gpu", 1+i/2), 2)
		pods[0].Priority, pods[1].Priority = 200, priority
	}
	return &smallCase{state: *s.state, gang: gangOf(role("master", 1, 8, 1), inOneRack(role("worker", 2, 4, 1)))}
}

// The worker's block takes the empty node. That leaves the helper a node in a rack where it has to evict the pod that it avoids.
func repelledHelper(*rand.Rand) *smallCase {
	s := siteWithoutNodes()
	s.state.Release = preemption.Release138
	s.addNode("gpu", 0)
	cordoned := s.addNode("gpu", 1)
	cordoned.Unschedulable = true
	s.fill(cordoned, 1)[0].Labels = map[string]string{"app": "noisy"}
	pods := s.fill(s.addNode("gpu", 1), 2)
	pods[1].Priority, pods[1].Requests["gpu"] = 0, 1

	worker, helper := inOneRack(role("worker", 1, 4, 1)), role("helper", 1, 3, 1)
	worker[0].Constraints.PodAntiAffinity = []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: labelled("job", "train")}}
	helper[0].Constraints = &preemption.Constraints{
		PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: labelled("app", "noisy")}},
	}
	return &smallCase{state: *s.state, gang: gangOf(worker, helper)}
}

// Accept allows one victim of each workload.
func oneOfEachWorkload(r *rand.Rand) *smallCase {
	x := mixedReplicas(r, 12, 3, 0, 10, 20)
	x.gang = gangOf(role("helper", 2, 4, 1), inOneRack(role("worker", 3, 3, 1)))
	x.evaluator.Accept = func(_ *preemption.Pod, _ *preemption.Node, victims []*preemption.Victim) preemption.Status {
		owners := make(map[preemption.Owner]bool)
		for _, v := range victims {
			owners[v.Pods[0].Owner] = true
		}
		return refusedIf(len(owners) < len(victims))
	}
	return x
}

// A scheduler has wrapped the filter for resources, so the search over sets cannot be used.
func wrappedResources(r *rand.Rand) *smallCase {
	x := mixedReplicas(r, 1200, 8, 0, 10, 20, 50)
	x.gang = gangOf(role("master", 1, 2, 1), inOneRack(role("worker", 8, 4, 1)))
	x.evaluator.Filters = preemption.DefaultFilters()
	i := slices.IndexFunc(x.evaluator.Filters, func(f preemption.Filter) bool { return f.Name() == preemption.NodeResources().Name() })
	x.evaluator.Filters[i] = struct{ preemption.Filter }{x.evaluator.Filters[i]}
	return x
}

// The workers need a long search among the scattered jobs.
func manyWorkers(r *rand.Rand) *smallCase {
	s := jobsInRuns(r, 1024, 128)
	s.addNode("cpu", 0)
	return &smallCase{state: *s.state, gang: gangOf(role("launcher", 1, 0, 8), inOneRack(role("worker", 96, 8, 80)))}
}

// No block looks ahead, so among jobs of several priorities another choice of racks can be cheaper.
func slicesAmongPriorities(r *rand.Rand) *smallCase {
	s := jobsInRuns(r, 96, 16)
	priorities := make(map[string]int32)
	for _, job := range s.state.PodGroups {
		job.Priority = oneOf[int32](r, 10, 20, 50)
		priorities[job.Name] = job.Priority
	}
	for _, p := range s.state.Pods {
		p.Priority = priorities[p.Group]
	}
	return &smallCase{state: *s.state, gang: gangOf(sliceWithLeader(0), sliceWithLeader(1), sliceWithLeader(2))}
}

// jobsInRuns fills the nodes with atomic jobs, which consist of short runs of nodes all over the racks.
func jobsInRuns(r *rand.Rand, nodes, nodesPerRack int) gpuSite {
	s := siteWithoutNodes()
	for i := range nodes {
		s.addNode("gpu", i/nodesPerRack)
	}
	runs := cutUp(s.state.Nodes, func() int { return 1 << r.IntN(4) })
	r.Shuffle(len(runs), func(a, b int) { runs[a], runs[b] = runs[b], runs[a] })
	for _, nodes := range cutUp(slices.Concat(runs...), func() int { return 2 << r.IntN(5) }) {
		s.runJob(nodes)
	}
	return s
}

func cutUp(nodes []*preemption.Node, nextSize func() int) (pieces [][]*preemption.Node) {
	for len(nodes) > 0 {
		size := min(nextSize(), len(nodes))
		pieces, nodes = append(pieces, nodes[:size]), nodes[size:]
	}
	return pieces
}

// A slightly cheaper plan evicts more last replicas.
func lastReplicas(r *rand.Rand) *smallCase {
	x := mixedReplicas(r, 40, 8, 10, 10, 20)
	x.gang = gangOf(inOneRack(role("learner", 3, 8, 2)), inOneRack(role("actor", 4, 4, 1)))
	x.evaluator.SpareLastReplicas = true
	return x
}

// Each member needs its GPUs in one NUMA cell. Only the filter knows the GPUs, as with resource claims.
func numaCells(r *rand.Rand) *smallCase {
	x := mixedReplicas(r, 700, 16, 0, 10, 20, 50)
	x.gang = gangOf(role("launcher", 1, 0, 1), role("worker", 15, 4, 1))
	x.gang.Members[0].NodeSelector["pool"] = "gpu"
	claims := make(map[string]int64)
	for _, p := range slices.Concat(x.state.Pods, x.gang.Members) {
		claims[p.Name], p.Requests = p.Requests["gpu"], preemption.Resources{"cpu": 1}
	}
	x.addFilter(preemption.PodsFilter("Cells", true, func(member *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) preemption.Status {
		var used [2]int64
		var pending []*preemption.Pod
		for _, p := range pods {
			if cell, runs := p.Object.(int); runs {
				used[cell] += claims[p.Name]
			} else {
				pending = append(pending, p)
			}
		}
		for _, p := range append(pending, member) {
			cell := slices.IndexFunc(used[:], func(gpus int64) bool { return gpus+claims[p.Name] <= 4 })
			if cell < 0 {
				return refusedIf(true)
			}
			used[cell] += claims[p.Name]
		}
		return refusedIf(false)
	}))
	return x
}
