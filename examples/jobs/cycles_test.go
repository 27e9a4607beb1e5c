package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/size"
)

// TestMain sets defaults, which the command line can override.
func TestMain(m *testing.M) {
	seed, checks := cmp.Or(os.Getenv("RAPID_SEED"), "1"), fmt.Sprint(size.Of(300, 3000))
	if err := errors.Join(flag.Set("rapid.seed", seed), flag.Set("rapid.checks", checks)); err != nil {
		log.Fatal(err)
	}
	m.Run()
}

// Jobs arrive, finish and terminate over several cycles, and each decision is checked.
func TestCycles(t *testing.T) {
	seen := make(map[string]int)
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		for cycle := range 8 {
			for range rapid.IntRange(1, 5).Draw(t, "arrivals") {
				w.jobs = append(w.jobs, w.drawJob(t, int32(cycle)))
			}
			slices.SortStableFunc(w.jobs, func(a, b *job) int { return cmp.Compare(b.priority, a.priority) })
			for _, j := range w.jobs {
				if j.state == pending || j.state == waiting {
					seen[w.scheduleAndCheck(t, j, time.Unix(int64(cycle), 0))]++
				}
			}
			for _, j := range w.jobs {
				luck := rapid.IntRange(0, 9).Draw(t, "luck")
				if j.state == terminating && luck > 3 || j.state == running && luck == 7 {
					j.release()
				}
			}
		}
	})
	for _, kind := range []string{"task", "gang"} {
		for _, outcome := range []string{"evicts", "running", "waiting", "pending"} {
			if seen[kind+" "+outcome] < 20 {
				t.Errorf("too few decisions are %q: %v", kind+" "+outcome, seen)
			}
		}
	}
}

func drawWorld(t *rapid.T) *world {
	w := newWorld(rapid.SampledFrom([]preemption.BudgetPolicy{preemption.BudgetsRespected, preemption.BudgetsExact}).Draw(t, "policy"))
	for rack := range rapid.IntRange(1, 3).Draw(t, "racks") {
		for i := range rapid.IntRange(1, 4).Draw(t, "machines") {
			w.addMachine(rack, fmt.Sprint("m", rack, "-", i), drawResources(t, 4, 8))
		}
	}
	for i := range 2 {
		w.addService(t, fmt.Sprint("service-", i), rapid.IntRange(0, 5).Draw(t, "minimum"))
	}
	return w
}

func drawResources(t *rapid.T, least, most int64) resources {
	return resources{gpus: rapid.Int64Range(least, most).Draw(t, "gpus"), cpus: rapid.Int64Range(least+1, most).Draw(t, "cpus")}
}

// drawJob gives later jobs higher priorities on average, so that many preempt.
func (w *world) drawJob(t *rapid.T, cycle int32) *job {
	needs := slices.Repeat([]resources{drawResources(t, 0, 5)}, rapid.IntRange(1, 4).Draw(t, "tasks"))
	if rapid.IntRange(0, 4).Draw(t, "launcher") == 4 {
		needs = append(needs, drawResources(t, 0, 3))
	}
	j := newJob(fmt.Sprint("job-", len(w.jobs)), cycle-rapid.Int32Range(0, 4).Draw(t, "priority"), needs...)
	if rapid.Bool().Draw(t, "has a PDB") {
		j.service = rapid.SampledFrom(w.services).Draw(t, "service")
	}
	return j
}

// scheduleAndCheck returns the kind of the decision.
func (w *world) scheduleAndCheck(t *rapid.T, j *job, now time.Time) string {
	before := w.snapshot()
	victims, err := w.schedule(j, now)
	if err != nil {
		t.Fatal(err)
	}
	if j.state == running {
		w.starts[j.name] = now
	}
	w.checkRoom(t)
	w.checkOtherJobs(t, before, j, victims)
	// For unequal tasks the example's placement does not promise to find all room.
	if !slices.ContainsFunc(j.tasks, func(x *task) bool { return x.needs != j.tasks[0].needs }) {
		before.checkNothingIsNeedless(t, j, victims)
	}
	inRack := func(d domain) bool {
		return !slices.ContainsFunc(j.machines, func(m *machine) bool { return !slices.Contains(d, m) })
	}
	if !slices.ContainsFunc(w.racks, inRack) {
		t.Fatalf("%s is on %v, want one rack", j.name, j.machines)
	}
	kind := "gang "
	if len(j.tasks) == 1 {
		kind = "task "
		before.checkAgainstPreempt(t, j, victims)
	}
	if len(victims) > 0 {
		return kind + "evicts"
	}
	return kind + string(j.state)
}

// checkOtherJobs wants the decision to harm only jobs that nothing protects.
func (w *world) checkOtherJobs(t *rapid.T, before *world, j *job, victims []*job) {
	for i, other := range w.jobs {
		old := before.jobs[i]
		switch {
		case other == j:
		case slices.Contains(victims, other):
			if old.state != running || other.state != terminating || other.priority >= j.priority || j.state != waiting {
				t.Fatalf("%+v evicts %+v, which was %s", *j, *other, old.state)
			}
			if w.budgetPolicy == preemption.BudgetsRespected && other.service != nil && w.surplus(other.service) < 0 {
				t.Fatalf("evicting %s violates its PDB", other.name)
			}
		case old.state == waiting && other.state == pending && other.priority < j.priority:
			overbooked := func(m *machine) bool {
				left := before.left(m, func(x *job) bool { return x.name != j.name && isOrWillBeRunning(x) && !hasJob(victims, x) })
				taken := usage(j, m)
				return left[gpus] < taken[gpus] || left[cpus] < taken[cpus]
			}
			if !slices.ContainsFunc(old.machines, overbooked) {
				t.Fatalf("%s loses room that %s does not need", other.name, j.name)
			}
		case other.state != old.state || !slices.Equal(other.machines, old.machines):
			t.Fatalf("scheduling %s changes %+v to %+v", j.name, *old, *other)
		}
	}
}

// checkNothingIsNeedless looks at the world before a decision for a job of equal tasks.
func (w *world) checkNothingIsNeedless(t *rapid.T, j *job, victims []*job) {
	for _, d := range w.domains(j) {
		if len(victims) > 0 && w.fitsWithout(j, d, nil) {
			t.Fatalf("%s evicts, but fits on %v", j.name, d)
		}
		for i, v := range victims {
			if slices.Contains(d, j.machines[0]) && w.fitsWithout(j, d, slices.Concat(victims[:i], victims[i+1:])) {
				t.Fatalf("%s could have spared %s", j.name, v.name)
			}
		}
		if j.state == pending && w.fitsWithout(j, d, w.surelyEvictable(j, d)) {
			t.Fatalf("%s stays pending, but could have %v", j.name, d)
		}
		if j.state != running && w.fits(j, d, func(x *job) bool { return blocks(x, j) || x.state == terminating }) {
			t.Fatalf("%s is %s, but could start on %v", j.name, j.state, d)
		}
	}
}

// surelyEvictable lists the domain's lower jobs, except those of a respected PDB that does not allow all of them to go.
func (w *world) surelyEvictable(j *job, d domain) []*job {
	var lower []*job
	tasks := make(map[*service]int)
	for _, x := range w.jobs {
		here := slices.ContainsFunc(d, func(m *machine) bool { return slices.Contains(x.machines, m) })
		if here && x.state == running && x.priority < j.priority {
			lower = append(lower, x)
			tasks[x.service] += len(x.tasks)
		}
	}
	return slices.DeleteFunc(lower, func(x *job) bool {
		return w.budgetPolicy == preemption.BudgetsRespected && x.service != nil && tasks[x.service] > w.surplus(x.service)
	})
}

// checkAgainstPreempt looks at the world before a decision for a single task.
func (w *world) checkAgainstPreempt(t *rapid.T, j *job, victims []*job) {
	e := preemption.Evaluator{Budgets: w.budgetPolicy}
	r, err := e.Preempt(t.Context(), w.cluster(t, j), podOf(j, 0))
	if err != nil {
		t.Fatal(err)
	}
	var got, want []string
	for _, v := range victims {
		for i := range v.tasks {
			got = append(got, podOf(v, i).Name)
		}
	}
	for _, p := range r.Delete {
		want = append(want, p.Name)
	}
	if !slices.Equal(got, want) || (r.Node == nil) != (j.state == pending) || len(got) > 0 && r.Node.Name != j.machines[0].node.Name {
		t.Fatalf("%s evicts %v for %v, but Preempt evicts %v for %v", j.name, got, j.machines, want, r.Node)
	}
}
