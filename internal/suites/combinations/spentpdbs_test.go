package combinations

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

var atBest = preemption.Evaluator{Victims: preemption.VictimsBest}

// besideSpentPDBs fills nodes with 30 pods each, of 1,000 apps. One app in so many has a PDB that allows nothing. The
// preemptor needs more than half of a node.
func besideSpentPDBs(t testing.TB, nodes, oneIn int, queues bool) (*preemption.Cluster, *preemption.Pod) {
	const apps = 1000
	r := rand.New(rand.NewPCG(1, 2))
	var s state
	var owner, borrower string
	if queues {
		owner, borrower = "ads", "lab"
		s.Queues = list(queue(owner, justGPUs(1000)), queue(borrower, nil))
	}
	for app := 0; app < apps; app += oneIn {
		s.DisruptionBudgets = append(s.DisruptionBudgets, appPDB(app, 0))
	}
	for i := range nodes {
		name, used := fmt.Sprint("n", i), int64(0)
		for range 30 {
			app := r.IntN(apps)
			p := pod(fmt.Sprint("p", len(s.Pods)), borrower, name, int32(app/7%10), gpus(int64(1+app/11%4)))
			p.Namespace, p.Labels = "apps", map[string]string{"app": fmt.Sprint(app)}
			s.Pods, used = append(s.Pods, p), used+p.Requests[gpu]
		}
		s.Nodes = append(s.Nodes, node(name, gpus(used)))
	}
	return fixture.NewCluster(t, s), pod("urgent", owner, "", 100, gpus(44))
}

// Allocations stand for the steps of the search.
func TestBestVictimsBesideSpentPDBsTakeFewSteps(t *testing.T) {
	c, p := besideSpentPDBs(t, 40, 3, true)
	allocations := func(e preemption.Evaluator) float64 {
		return testing.AllocsPerRun(1, func() {
			if _, err := e.Preempt(t.Context(), c, p); err != nil {
				t.Fatal(err)
			}
		})
	}
	if best, reprieve := allocations(atBest), allocations(byDefault); best > 100*reprieve {
		t.Errorf("the best victims take %.0f allocations, and the reprieve %.0f", best, reprieve)
	}
}

// The context ends when the search reaches its third node, which has to be the last.
func TestDeadlineHoldsWhereNoPDBAllowsAnything(t *testing.T) {
	for _, queues := range list(false, true) {
		c, p := besideSpentPDBs(t, 200, 1, queues)
		ctx, end := context.WithCancelCause(t.Context())
		searched := map[*preemption.Node]bool{}
		e := atBest
		e.Accept = func(_ *preemption.Pod, n *preemption.Node, _ []*preemption.Victim) preemption.Status {
			searched[n] = true
			if len(searched) == 3 {
				end(context.DeadlineExceeded)
			}
			return preemption.Status{}
		}
		_, err := e.Preempt(ctx, c, p)
		end(nil)
		if !errors.Is(err, context.DeadlineExceeded) || len(searched) != 3 {
			t.Errorf("with queues %t: the error is %v after %d nodes", queues, err, len(searched))
		}
	}
}

func BenchmarkSpentPDBs(b *testing.B) {
	b.Run("a third, with queues", func(b *testing.B) {
		c, p := besideSpentPDBs(b, 5000, 3, true)
		compare(b, "x-reprieve", deciding(b, atBest, c, p), deciding(b, byDefault, c, p))
	})
	b.Run("all, without queues", func(b *testing.B) {
		c, p := besideSpentPDBs(b, 5000, 1, false)
		compare(b, "x-reprieve", deciding(b, atBest, c, p), deciding(b, byDefault, c, p))
	})
}
