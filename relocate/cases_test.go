package relocate_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"testing"

	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/relocate"
)

func readCases(t *testing.T) (cases []*scene) {
	t.Helper()
	file, err := os.Open("testdata/cases.jsonl.gz")
	must(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	must(t, err)
	decoder := json.NewDecoder(text)
	decoder.DisallowUnknownFields()
	for decoder.More() {
		s := new(scene)
		must(t, decoder.Decode(s))
		cases = append(cases, s)
	}
	return cases
}

// legalPlan returns the plan for a question about a scene, after checking it against the rules.
func (s *scene) legalPlan(t *testing.T, q question) *relocate.Plan {
	t.Helper()
	before := q.cluster.State()
	plan := q.plan(t)
	if !reflect.DeepEqual(q.cluster.State(), before) {
		t.Fatal("planning has changed the cluster")
	}
	if plan == nil {
		return nil
	}
	to := destinations(plan)
	if err := s.checkLegal(to); err != nil {
		t.Fatalf("the plan %v is illegal: %v", to, err)
	}
	if again := destinations(s.question(t).plan(t)); !maps.Equal(again, to) {
		t.Fatalf("the plan is %v, and the second time %v", to, again)
	}
	return plan
}

func TestRecordedCases(t *testing.T) {
	var solvable, found, fewest int
	for i, s := range readCases(t) {
		t.Run(s.ID, func(t *testing.T) {
			if s.Solvable {
				solvable++
			}
			q := s.question(t)
			plan := s.legalPlan(t, q)
			if plan == nil {
				return
			}
			if !s.Solvable || len(plan.Moves) < s.Fewest {
				t.Fatalf("a plan of %d moves beats the exhaustive search", len(plan.Moves))
			}
			found++
			if len(plan.Moves) == s.Fewest {
				fewest++
			}
			rollOut(t, q, plan, rand.New(rand.NewPCG(uint64(i), 0)))
		})
	}
	t.Logf("%d solvable, %d found, %d with the fewest moves", solvable, found, fewest)
	if solvable != 372 || found < 356 || fewest < 351 {
		t.Error("want 372 solvable, at least 356 found, and at least 351 with the fewest moves")
	}
}

// TestRandomScenes combines what the recorded cases lack: affinity, spread, required and critical pods, queue
// trees, elastic jobs, and clusters under kube-scheduler's own rules.
func TestRandomScenes(t *testing.T) {
	count, moving := size.Of(400, 5000), 0
	var related, stranded int
	for seed := range count {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 1))
			s := randomScene(random, seed%2 == 0)
			q := s.question(t)
			plan := s.legalPlan(t, q)
			if plan == nil {
				return
			}
			if len(plan.Moves) > 0 {
				moving++
			}
			if seed%2 != 0 {
				rollOut(t, q, plan, random)
				return
			}

			// A plan counts the nominees as running, and affinity and spread can tell the difference.
			r := commit(t, q, plan)
			for _, p := range s.Pods {
				if p.Nominated {
					p.Nominated = false
					must(t, q.cluster.UpdatePod(p.build()))
				}
			}
			related++
			if !r.run(plan, random) {
				stranded++
			}
		})
	}
	t.Logf("%d of %d plans move pods", moving, count)

	// Affinity and spread are checked when a pod is bound, so pods that need each other can block each other.
	t.Logf("%d of %d plans with affinity or spread leave a pod pending", stranded, related)
	if stranded > related/50 {
		t.Error("want at most one in fifty")
	}
	if moving < count/8 {
		t.Error("too few plans move pods for the test to mean much")
	}
}

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// randomScene returns a fragmented cluster and a job. Only related pods have affinity or spread.
func randomScene(random *rand.Rand, related bool) *scene {
	rarely := func() bool { return random.IntN(8) == 0 }
	s := &scene{
		Groups:  []group{{Name: "atomic", Rack: rarely()}, {Name: "elastic", Min: 1 + random.IntN(2), Rack: rarely()}},
		Budgets: map[string]int{"pdb": random.IntN(3)},
		Rack:    rarely(),
	}
	queues := []string{"", ""}
	switch random.IntN(3) {
	case 0:
		queues = []string{"a", "b"}
		s.Queues = []queue{{Name: "all", Limit: oneOf[int64](random, 0, 0, 30)},
			{Name: "a", Parent: "all", Limit: oneOf[int64](random, 0, 16)}, {Name: "b", Parent: "all"}}
	case 1:
		s.Plain, s.Groups[1].Min = true, 0
	}
	newPod := func(name string, gpus int64) pod {
		p := pod{Name: name, GPU: gpus, CPU: 1 + random.Int64N(4), Priority: random.Int32N(3), Apart: rarely()}
		if related {
			p.App, p.Near = oneOf(random, "x", "y", "z"), oneOf(random, "", "", "", "x", "y")
			p.Spread = random.IntN(3) == 0
		}
		return p
	}
	for i := range 4 + random.IntN(4) {
		n := node{Name: fmt.Sprint("n", i), Rack: fmt.Sprint("r", i%3), GPU: 8, CPU: 16}
		s.Nodes = append(s.Nodes, n)
		for range 2 + random.IntN(2) {
			p := newPod(fmt.Sprint("p", len(s.Pods)), 1+random.Int64N(2))
			p.Node, p.Queue, p.Fixed = n.Name, oneOf(random, queues...), rarely()
			switch random.IntN(16) {
			case 0, 1, 2:
				p.Group, p.Queue, p.Required = oneOf(random, "atomic", "elastic", "elastic"), queues[1], rarely()
			case 3, 4:
				p.Budget = "pdb"
			case 5:
				p.Leaving = true
			case 6:
				p.Nominated = true
			case 7:
				p.Only = n.Rack
			case 8:
				p.Priority = oneOf[int32](random, 1e9, 2e9)
			}
			s.Pods = append(s.Pods, p)
		}
	}
	for i := range 1 + random.IntN(3) {
		m := newPod(fmt.Sprint("m", i), 5+random.Int64N(4))
		m.Queue, m.Group = queues[0], "job"
		s.Job = append(s.Job, m)
	}
	s.Min = oneOf(random, 0, 0, 1)
	return s
}
