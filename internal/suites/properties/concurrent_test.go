package properties

import (
	"sync"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/draw"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Queries of one cluster, by one evaluator, do not disturb each other.
func TestConcurrentQueriesProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := draw.Case(t)
		e, _ := drawEvaluator(t, s)
		c := newCluster(t, s.ClusterState)
		preemptors := []*preemption.Pod{s.Preemptor, draw.Preemptor(t), draw.Preemptor(t)}
		failed := func(err error) verdict {
			if !isProvoked(e, err) {
				t.Error(err)
			}
			return verdict{Reason: err.Error()}
		}
		query := func(i int) verdict {
			p := preemptors[i%len(preemptors)]
			if i%2 == 0 {
				r, err := e.Preempt(t.Context(), c, p)
				if err != nil {
					return failed(err)
				}
				return verdictOfResult(r)
			}
			x, err := e.Examine(t.Context(), c, p)
			if err != nil {
				return failed(err)
			}
			return verdictOf(x)
		}
		alone, together := make([]verdict, 6), make([]verdict, 6)
		for i := range alone {
			alone[i] = query(i)
		}
		var wg sync.WaitGroup
		for i := range together {
			wg.Go(func() {
				together[i] = query(i)
			})
		}
		wg.Wait()
		if diff := cmp.Diff(alone, together); diff != "" {
			t.Fatalf("queries at the same time (-alone +together):\n%s", diff)
		}
	})
}
