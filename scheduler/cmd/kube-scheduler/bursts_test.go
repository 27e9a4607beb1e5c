package main

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/controlplane"
	"example.com/preemption/kube"
)

// TestRandomBursts runs the same seeded bursts under the stock scheduler and under this one, with
// a real disruption controller. In a fifth the scheduler is killed at a deletion, and in another
// fifth half the deletions fail. Victims are not replaced. Under this scheduler, a preemptor may stay
// pending only if no set of victims keeps every PDB. It runs when BURSTS is set:
//
//	BURSTS=50 go test ./cmd/kube-scheduler -run TestRandomBursts -v -parallel 3 -timeout 1h
func TestRandomBursts(t *testing.T) {
	if os.Getenv("BURSTS") == "" {
		t.Skip("a long campaign: set BURSTS, such as to 50")
	}
	bursts, err := strconv.Atoi(os.Getenv("BURSTS"))
	if err != nil {
		t.Fatalf("BURSTS: %v", err)
	}
	ours := sample(t, respected...)
	for name, config := range map[string]string{
		"stock":     ours[:strings.Index(ours, "  plugins:")],
		"Respected": ours,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t)
			c.StartControllers(t, "disruption")
			binary := ""
			if name == "stock" {
				binary = c.Binary("kube-scheduler")
			}
			var sum outcome
			for seed := range bursts {
				t.Run(strconv.Itoa(seed), func(t *testing.T) {
					b := newBurst(seed)
					o := b.run(c.in(t), name != "stock", func() *controlplane.Process {
						return c.start(binary, config+"podMaxBackoffSeconds: 1\n", "--leader-elect=false")
					})
					if name != "stock" && (o.broken > 0 || o.stuck > 0 || o.needless > 0) {
						t.Errorf("%+v", o)
					}
					sum.add(o)
				})
			}
			t.Logf("%s on %s: %+v", name, c.Version, sum)
		})
	}
}

type outcome struct {
	pdbs, broken, evicted int
	// needless are the pending preemptors that could run without breaking a PDB.
	preemptors, pending, needless int
	// stuck are the pending preemptors for which even the greedy choice has victims.
	stuck                  int
	kills, failedDeletions int
}

func (o *outcome) add(x outcome) {
	*o = outcome{o.pdbs + x.pdbs, o.broken + x.broken, o.evicted + x.evicted, o.preemptors + x.preemptors, o.pending + x.pending,
		o.needless + x.needless, o.stuck + x.stuck, o.kills + x.kills, o.failedDeletions + x.failedDeletions}
}

const nodeCPU = 8

// A burst has pods without owners, so that a PDB never recovers and the end state shows whether
// it was ever broken.
type burst struct {
	seed       int
	random     *rand.Rand
	nodes      []string
	pods       []podSpec
	preemptors []podSpec
	pdbs       []burstPDB
}

type burstPDB struct {
	key, value            string
	healthy, minAvailable int
}

func newBurst(seed int) *burst {
	r := rand.New(rand.NewPCG(uint64(seed), 35))
	b := &burst{seed: seed, random: r}
	for i := range 6 + r.IntN(7) {
		node := fmt.Sprint("n", i)
		b.nodes = append(b.nodes, node)
		for free := nodeCPU; free > 0; {
			cpu := min(free, 1+r.IntN(3))
			free -= cpu
			b.pods = append(b.pods, podSpec{name: fmt.Sprint("pod-", len(b.pods)), node: node, priority: 10 * (1 + r.IntN(3)), cpu: cpu,
				labels:  map[string]string{"app": fmt.Sprint("a", r.IntN(6)), "tier": fmt.Sprint("t", r.IntN(4))},
				started: time.Unix(1e9+r.Int64N(1e8), 0)})
		}
	}
	// A pod can be under the PDB of its app and that of its tier.
	for _, label := range []string{"app=a0", "app=a1", "app=a2", "app=a3", "tier=t0", "tier=t1"} {
		var pdb burstPDB
		pdb.key, pdb.value, _ = strings.Cut(label, "=")
		for _, p := range b.pods {
			if p.labels[pdb.key] == pdb.value {
				pdb.healthy++
			}
		}
		if pdb.minAvailable = pdb.healthy - r.IntN(5); pdb.minAvailable > 0 {
			b.pdbs = append(b.pdbs, pdb)
		}
	}
	for i := range 3 + r.IntN(18) {
		b.preemptors = append(b.preemptors, podSpec{name: fmt.Sprint("urgent-", i), priority: 100 * (1 + r.IntN(2)), cpu: 1 + r.IntN(4)})
	}
	return b
}

func (b *burst) run(c *cluster, keepsPDBs bool, start func() *controlplane.Process) outcome {
	for _, node := range b.nodes {
		c.node(node, nodeCPU)
	}
	for _, p := range slices.Concat(b.pods, b.preemptors) {
		c.pod(p)
	}
	for _, pdb := range b.pdbs {
		c.pdb(pdb.value, map[string]string{pdb.key: pdb.value}, pdb.healthy, pdb.minAvailable)
	}

	var (
		scheduler atomic.Pointer[controlplane.Process]
		mu        sync.Mutex
		deletions int
		o         = outcome{pdbs: len(b.pdbs), preemptors: len(b.preemptors)}
	)
	killAt := 1 + b.random.IntN(3)
	c.onDelete.Store(new(func(w http.ResponseWriter, _ string, forward func(http.ResponseWriter)) {
		mu.Lock()
		deletions++
		kill, fail := b.seed%5 == 0 && deletions == killAt, b.seed%5 == 1 && b.random.IntN(2) == 0
		carriedOut := b.random.IntN(3) == 0 // although the scheduler does not learn of it
		if kill {
			o.kills++
		} else if fail {
			o.failedDeletions++
		}
		mu.Unlock()
		if !kill && !fail {
			forward(w)
			return
		}
		if carriedOut {
			forward(httptest.NewRecorder())
		}
		if kill {
			scheduler.Load().Stop()
		}
		http.Error(w, "injected", http.StatusInternalServerError)
	}))
	scheduler.Store(start())

	// The burst is over when no pending pod could run and nothing has changed for a moment, or
	// when nothing has changed for longer than an eviction of unknown outcome counts.
	var pods []v1.Pod
	state, changed, restarted := "", time.Now(), false
	controlplane.Await(c.t, 4*time.Minute, "the burst to end", func() bool {
		if scheduler.Load().Exited() {
			if restarted || b.seed%5 != 0 {
				c.t.Fatal("the scheduler has exited")
			}
			scheduler.Store(start())
			restarted = true
		}
		pods = c.pods()
		now, tried := "", false
		for _, pod := range pods {
			now += pod.ResourceVersion + " "
			tried = tried || strings.HasPrefix(pod.Name, "urgent") && len(pod.Status.Conditions) > 0
			if pod.DeletionTimestamp != nil && rand.IntN(3) == 0 {
				c.finish(pod)
			}
		}
		if now != state || !tried || slices.ContainsFunc(pods, func(p v1.Pod) bool { return p.DeletionTimestamp != nil }) {
			state, changed = now, time.Now()
		}
		quiet := time.Since(changed)
		return quiet > 20*time.Second || quiet > 1500*time.Millisecond && b.couldRun(pods, keepsPDBs) == 0
	})
	scheduler.Load().Stop()

	mu.Lock()
	defer mu.Unlock()
	pods = c.pods()
	o.evicted, o.needless = len(b.pods)+len(b.preemptors), b.couldRun(pods, true)
	o.stuck = b.greedyCouldRun(c.t, pods)
	for _, pod := range pods {
		if pod.DeletionTimestamp == nil {
			o.evicted--
		}
		if pod.Spec.NodeName == "" {
			o.pending++
		}
	}
	for _, pdb := range b.pdbs {
		if pdb.count(pods) < pdb.minAvailable {
			o.broken++
		}
	}
	return o
}

func (pdb burstPDB) count(pods []v1.Pod) (n int) {
	for _, pod := range pods {
		if running(pod) && pod.Labels[pdb.key] == pdb.value {
			n++
		}
	}
	return n
}

// couldRun counts the pending pods for which some set of victims makes room, by trying all sets.
func (b *burst) couldRun(pods []v1.Pod, keepPDBs bool) (n int) {
	cpu := func(pod v1.Pod) int64 { return pod.Spec.Containers[0].Resources.Requests.Cpu().Value() }
	fitsOn := func(pending v1.Pod, node string) bool {
		here := slices.DeleteFunc(slices.Clone(pods), func(p v1.Pod) bool { return p.Spec.NodeName != node || !running(p) })
		for set := range 1 << len(here) {
			var victims []v1.Pod
			used, allowed := cpu(pending), true
			for i, pod := range here {
				if set>>i&1 == 0 {
					used += cpu(pod)
					continue
				}
				victims, allowed = append(victims, pod), allowed && *pod.Spec.Priority < *pending.Spec.Priority
			}
			breaks := func(pdb burstPDB) bool {
				return pdb.count(victims) > 0 && pdb.count(pods)-pdb.count(victims) < pdb.minAvailable
			}
			if allowed && used <= nodeCPU && !(keepPDBs && slices.ContainsFunc(b.pdbs, breaks)) {
				return true
			}
		}
		return false
	}
	for _, pod := range pods {
		if pod.Spec.NodeName == "" && slices.ContainsFunc(b.nodes, func(node string) bool { return fitsOn(pod, node) }) {
			n++
		}
	}
	return n
}

// greedyCouldRun counts the pending pods for which the library's greedy choice makes room. It tells
// a set of victims that the greedy choice misses from a pod that the plugin has forgotten.
func (b *burst) greedyCouldRun(t testing.TB, pods []v1.Pod) (n int) {
	var state preemption.ClusterState
	for _, node := range b.nodes {
		size := preemption.Resources{preemption.CPU: 1000 * nodeCPU, preemption.PodCount: 110}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Allocatable: size})
	}
	for _, pdb := range b.pdbs {
		state.DisruptionBudgets = append(state.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: namespace, Name: pdb.value, Allowed: int32(pdb.count(pods) - pdb.minAvailable),
			Selector: &preemption.Selector{MatchLabels: map[string]string{pdb.key: pdb.value}}})
	}
	var pending []*preemption.Pod
	for _, pod := range pods {
		converted, err := kube.Pod(&pod, nil)
		if err != nil {
			t.Fatal(err)
		}
		if running(pod) {
			state.Pods = append(state.Pods, converted)
		} else if pod.Spec.NodeName == "" {
			pending = append(pending, converted)
		}
	}
	state.AsKubeScheduler = true // for the greedy choice
	cluster, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	evaluator := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	for _, pod := range pending {
		result, err := evaluator.Preempt(t.Context(), cluster, pod)
		if err != nil {
			t.Fatal(err)
		}
		if result.Node != nil {
			n++
		}
	}
	return n
}
