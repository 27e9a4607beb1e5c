package defaults

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
)

// The cheapest room for two members is that of a single replica. To spare it, the gang has to evict all replicas of web but
// one. Replicas have come and gone before, and the oldest may be recent victims, which no longer count as running.
func TestAGangLeavesAWorkloadItsOldestReadyReplica(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 3))
		c := build(t, preemption.ClusterState{Nodes: list(node("n", 2, "")), Pods: list(pod("single", "n", 1, 2, 0, of("single")))})
		plan(t, c, pod("probe", "", 100, 1, 0)) // from here on, the cluster keeps its workloads up to date
		var web []*preemption.Pod
		for i := range 24 {
			name := fmt.Sprint("web-", i)
			p := pod(name, name, 1, 1, r.IntN(12), of("web"))
			p.NotReady, web = r.IntN(4) == 0, append(web, p)
			check(t, c.AddNode(node(name, 1, "")))
			check(t, c.AddPod(p))
		}
		slices.SortFunc(web, func(a, b *preemption.Pod) int {
			readiness := map[bool]int{false: 0, true: 1}
			return cmp.Or(readiness[a.NotReady]-readiness[b.NotReady], a.Start.Compare(b.Start), cmp.Compare(a.Name, b.Name))
		})
		for range r.IntN(16) {
			i := r.IntN(1 + r.IntN(len(web))) // mostly one of the oldest
			check(t, c.RemovePod("ns", web[i].Name))
			check(t, c.RemoveNode(web[i].NodeName))
			web = slices.Delete(web, i, i+1)
		}

		e, gang := preemption.Evaluator{RecentVictims: web[:r.IntN(4)]}, &preemption.Gang{Namespace: "ns", Name: "job"}
		for i := range len(web) - 1 {
			gang.Members = append(gang.Members, pod(fmt.Sprint("worker-", i), "", 100, 1, 0))
		}
		result, err := e.PreemptGroup(t.Context(), c, gang, nil)
		check(t, err)
		oldest := web[len(e.RecentVictims)]
		if slices.Contains(result.Delete, oldest) || slices.Contains(names(result.Delete), "single") || result.Outcome != preemption.OutcomePreempt {
			t.Errorf("seed %d: the gang evicts %v, want it to spare single and %s", seed, names(result.Delete), oldest.Name)
		}
	}
}

// Node a is the cheaper one, but web would lose both replicas. The outage of cart on node b is the lesser harm only if web's
// counts at priority 5. Of two replicas that started together, the first by name counts as the older.
func TestAnOutageHasThePriorityOfTheOldestReplica(t *testing.T) {
	for _, row := range []struct {
		high, low *preemption.Pod
		want      []string
	}{
		{pod("web-2", "a", 5, 1, 9), pod("web-1", "a", 0, 1, 1), list("api-1", "cart")},
		{pod("web-1", "a", 5, 1, 1), pod("web-2", "a", 0, 1, 9), list("web-1", "web-2")},
		{pod("web-1", "a", 5, 1, 1), pod("web-2", "a", 0, 1, 1), list("api-1", "cart")},
		{pod("web-2", "a", 5, 1, 1), pod("web-1", "a", 0, 1, 1), list("web-1", "web-2")},
	} {
		of("web")(row.high)
		of("web")(row.low)
		c := build(t, preemption.ClusterState{
			Nodes: list(node("a", 2, ""), node("b", 2, ""), node("c", 1, "")),
			Pods: list(row.high, row.low,
				pod("cart", "b", 3, 1, 1, of("cart")), pod("api-1", "b", 5, 1, 1, of("api")), pod("api-2", "c", 5, 1, 1, of("api"))),
		})
		want(t, decide(t, c, pod("urgent", "", 100, 2, 0)).Delete, row.want...)
	}
}
