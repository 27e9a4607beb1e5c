package large

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.com/preemption"
)

var improve = flag.Bool("improve", false, "record the costs that are lower than the stored ones, and those of new cases")

const (
	costsFile  = "../../../testdata/large/costs.txt"
	costFormat = "%s placed=%d violations=%d priority=%d outages=%d pods=%d\n"
)

// A cost describes a plan. Its fields are in the order of their importance, and a refusal has only zeros.
type cost struct {
	placed     int
	violations int
	priority   int32 // the highest of a victim
	outages    int   // services that lose all replicas; only SpareLastReplicas promises anything about them
	pods       int   // evicted or moved
}

// compareHarm is positive if a is the worse plan in anything but the number of pods.
func compareHarm(a, b cost) int {
	return cmp.Or(b.placed-a.placed, a.violations-b.violations, cmp.Compare(a.priority, b.priority), a.outages-b.outages)
}

func (c cost) clearlyWorseThan(stored cost) bool {
	return cmp.Or(compareHarm(c, stored), 4*c.pods-5*stored.pods) > 0
}

func (c cost) betterThan(stored cost) bool {
	return cmp.Or(compareHarm(c, stored), c.pods-stored.pods) < 0
}

// costOf counts without the library's help. In a site, a workload's PDB and its owner have the same name.
func costOf(state preemption.ClusterState, r *preemption.GangResult, countOutages bool) cost {
	c := cost{placed: countPlaced(r.Assignments), pods: len(r.Delete)}
	evicted, replicas := make(map[string]int), make(map[preemption.Owner]int)
	for _, p := range r.Delete {
		c.priority = max(c.priority, p.Priority)
		evicted[p.Owner.Name]++
	}
	for _, pdb := range state.DisruptionBudgets {
		c.violations += max(evicted[pdb.Name]-int(pdb.Allowed), 0)
	}
	for _, p := range state.Pods {
		replicas[p.Owner]++
	}
	for owner, all := range replicas {
		if countOutages && owner.Kind == "ReplicaSet" && evicted[owner.Name] == all {
			c.outages++
		}
	}
	return c
}

func countPlaced(assignments []preemption.Assignment) (placed int) {
	for _, a := range assignments {
		if a.Node != nil {
			placed++
		}
	}
	return placed
}

// storedCosts has the cost of each case under the name of its test.
type storedCosts struct {
	mutex  sync.Mutex
	byName map[string]cost
}

// readCosts reads the file. With -improve, it is written again at the end of the test.
func readCosts(t *testing.T) *storedCosts {
	text, err := os.ReadFile(costsFile)
	if err != nil {
		t.Fatal(err)
	}
	stored := &storedCosts{byName: make(map[string]cost)}
	for line := range strings.Lines(string(text)) {
		var name string
		var c cost
		if _, err := fmt.Sscanf(line, costFormat, &name, &c.placed, &c.violations, &c.priority, &c.outages, &c.pods); err != nil {
			t.Fatalf("%s: %q: %v", costsFile, line, err)
		}
		stored.byName[name] = c
	}
	if *improve {
		t.Cleanup(func() { stored.write(t) })
	}
	return stored
}

func (s *storedCosts) write(t *testing.T) {
	var text []byte
	for _, name := range slices.Sorted(maps.Keys(s.byName)) {
		c := s.byName[name]
		text = fmt.Appendf(text, costFormat, name, c.placed, c.violations, c.priority, c.outages, c.pods)
	}
	if err := os.WriteFile(costsFile, text, 0o644); err != nil {
		t.Fatal(err)
	}
}

// check compares the cost of a legal plan with the stored one.
func (s *storedCosts) check(t *testing.T, c cost) {
	t.Helper()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	stored, known := s.byName[t.Name()]
	switch {
	case *improve && (!known || c.betterThan(stored)):
		s.byName[t.Name()] = c
	case !known:
		t.Errorf("%s lacks this case: add it with -improve", costsFile)
	case c.clearlyWorseThan(stored):
		t.Errorf("the plan costs %+v, and an earlier one cost %+v", c, stored)
	}
}

func TestComparisonOfCosts(t *testing.T) {
	stored := cost{placed: 8, violations: 1, priority: 10, outages: 1, pods: 100}
	for name, k := range map[string]struct {
		plan          cost
		worse, better bool
	}{
		"the same":                 {plan: stored},
		"a quarter more pods":      {plan: cost{8, 1, 10, 1, 125}},
		"yet another pod":          {plan: cost{8, 1, 10, 1, 126}, worse: true},
		"a refusal":                {plan: cost{}, worse: true},
		"a member lost":            {plan: cost{7, 0, 0, 0, 1}, worse: true},
		"another violation":        {plan: cost{8, 2, 0, 0, 1}, worse: true},
		"a higher priority":        {plan: cost{8, 1, 20, 0, 1}, worse: true},
		"another outage":           {plan: cost{8, 1, 10, 2, 1}, worse: true},
		"fewer pods":               {plan: cost{8, 1, 10, 1, 99}, better: true},
		"more pods, to keep a PDB": {plan: cost{8, 0, 20, 1, 200}, better: true},
	} {
		if worse, better := k.plan.clearlyWorseThan(stored), k.plan.betterThan(stored); worse != k.worse || better != k.better {
			t.Errorf("%s: worse is %t and better is %t, want %t and %t", name, worse, better, k.worse, k.better)
		}
	}
}
