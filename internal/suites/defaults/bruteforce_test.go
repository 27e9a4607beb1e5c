package defaults

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/seed"
	"example.com/preemption/internal/testkit/size"
)

// firstSeed is zero unless RAPID_SEED asks for other cases. The quick level keeps its own, because shares of so few cases scatter.
func firstSeed() uint64 {
	if size.Quick() {
		return 0
	}
	return (seed.Value() - 1) * 20_000
}

func TestSeed(t *testing.T) { seed.Check(t) }

// atMost fails for each count that exceeds its share of kube-scheduler's.
func atMost(t *testing.T, ours, kube map[string]int, shares map[string]float64) {
	t.Helper()
	for what, share := range shares {
		t.Logf("%s: %d against %d", what, ours[what], kube[what])
		if float64(ours[what]) > share*float64(kube[what]) {
			t.Errorf("%s: want at most %v of kube-scheduler's", what, share)
		}
	}
}

func TestAgainstBruteForce(t *testing.T) {
	vetoesNothing := func(*preemption.Pod, *preemption.Node, []*preemption.Victim) (ok preemption.Status) { return ok }
	kube := faults(t, preemption.Evaluator{}, true, false)
	for _, way := range []struct {
		name      string
		evaluator preemption.Evaluator
		queue     bool
		tooHigh   float64
	}{
		{"the zero value", preemption.Evaluator{}, false, 0.02},
		{"with a hook", preemption.Evaluator{Accept: vetoesNothing}, false, 0.02},
		{"PDBs respected", preemption.Evaluator{Budgets: preemption.BudgetsRespected}, false, 0.02},
		{"with an idle queue", preemption.Evaluator{}, true, 0.5},
	} {
		t.Run(way.name, func(t *testing.T) {
			atMost(t, faults(t, way.evaluator, false, way.queue), kube, map[string]float64{
				"needless violations": 0, "evictions in vain": 0, "needlessly pending": 0,
				"needlessly high priorities": way.tooHigh, "outages avoidable at no price": 0.15,
			})
		})
	}
}

// faults counts what a brute force does better in up to 20,000 small clusters.
func faults(t *testing.T, e preemption.Evaluator, imitates, queue bool) map[string]int {
	counts := map[string]int{}
	count := func(what string, holds bool) {
		if holds {
			counts[what]++
		}
	}
	for i := range uint64(size.Of(20_000, 20_000)) {
		s := drawSmall(firstSeed() + i)
		s.state.AsKubeScheduler, s.waitsFreely = imitates, queue
		if queue {
			s.state.Queues = []*preemption.Queue{{Name: "idle"}}
		}
		c, err := preemption.NewCluster(s.state)
		check(t, err)
		r, err := e.Preempt(t.Context(), c, s.pod)
		check(t, err)
		plans := s.plans()
		some := func(better func(harm) bool) bool { return slices.ContainsFunc(plans, better) }
		gone := slices.Concat(r.Delete, r.Terminating)
		h := s.harmOf(gone)
		switch {
		case r.Outcome != preemption.OutcomePreempt:
			count("needlessly pending", some(func(o harm) bool { return o.violations == 0 || e.Budgets != preemption.BudgetsRespected }))
		case !s.fits(r.Node, gone):
			count("evictions in vain", true)
		default:
			// Under two PDBs, the number of violations depends on the order of counting. Whether there is any does not.
			count("needless violations", h.violations > 0 && some(func(o harm) bool { return o.violations == 0 }))
			count("needlessly high priorities", some(func(o harm) bool { return o.violations == h.violations && o.top < h.top }))
			count("outages avoidable at no price", some(func(o harm) bool {
				return o.violations <= h.violations && o.top <= h.top && o.outages < h.outages && o.deleted <= h.deleted
			}))
		}
	}
	return counts
}

// A small case has two to four full nodes of up to eight pods, in two zones. Services have pods of mixed sizes.
type small struct {
	state       preemption.ClusterState
	pod         *preemption.Pod
	waitsFreely bool // as among tenants
}

func drawSmall(number uint64) small {
	r := rand.New(rand.NewPCG(number, 77))
	s := small{state: preemption.ClusterState{Release: preemption.Releases()[r.IntN(7)]}}
	apps := 2 + r.IntN(8)
	for i := range 2 + r.IntN(3) {
		n := &preemption.Node{Name: fmt.Sprint("n", i), Labels: map[string]string{"zone": fmt.Sprint(i % 2), "host": fmt.Sprint(i)},
			Allocatable: preemption.Resources{"cpu": 0, "pods": 110}}
		for range 2 + r.IntN(7) {
			app, name := r.IntN(apps), fmt.Sprint("p", len(s.state.Pods))
			p := &preemption.Pod{Namespace: fmt.Sprint("ns", app%2), Name: name, UID: name, NodeName: n.Name,
				Priority: []int32{0, 0, 10, 20, 200}[(app*7+int(number))%5], Requests: preemption.Resources{"cpu": 1 + r.Int64N(4)},
				Labels: map[string]string{"app": fmt.Sprint(app)}, Owner: preemption.Owner{Kind: "ReplicaSet", Name: fmt.Sprint(app)},
				Start: noon.Add(-time.Duration(r.IntN(1e6)) * time.Second)}
			if r.IntN(15) == 0 {
				p.Termination = preemption.TerminatingOther
			}
			n.Allocatable["cpu"] += p.Requests["cpu"]
			s.state.Pods = append(s.state.Pods, p)
		}
		s.state.Nodes = append(s.state.Nodes, n)
	}
	for app := range apps {
		if r.IntN(2) == 0 {
			b := &preemption.PodDisruptionBudget{Namespace: fmt.Sprint("ns", app%2), Name: fmt.Sprint(app), Allowed: r.Int32N(3),
				Selector: &preemption.Selector{MatchLabels: map[string]string{"app": fmt.Sprint(app)}}}
			if r.IntN(12) == 0 {
				b.Selector = &preemption.Selector{}
			}
			for _, p := range s.state.Pods {
				if p.Termination != preemption.NotTerminating {
					b.Disrupted = append(b.Disrupted, p.Name)
				}
			}
			s.state.DisruptionBudgets = append(s.state.DisruptionBudgets, b)
		}
	}
	s.pod = &preemption.Pod{Namespace: "ns0", Name: "urgent", Priority: 100, Requests: preemption.Resources{"cpu": 1 + r.Int64N(8)},
		Labels: map[string]string{"app": "0"}}
	switch selector := (&preemption.Selector{MatchLabels: s.pod.Labels}); r.IntN(5) {
	case 0:
		s.pod.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, Selector: selector}}}
	case 1:
		selector = &preemption.Selector{MatchLabels: map[string]string{"app": "2"}}
		s.pod.Constraints = &preemption.Constraints{PodAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: selector}}}
	}
	return s
}

// fits states the filters again, for the cluster without these pods.
func (s small) fits(n *preemption.Node, gone []*preemption.Pod) bool {
	free, perZone, attracted := n.Allocatable["cpu"], map[string]int{}, false
	for _, p := range s.state.Pods {
		if slices.Contains(gone, p) {
			continue
		}
		if p.NodeName == n.Name {
			free -= p.Requests["cpu"]
			attracted = attracted || p.Labels["app"] == "2"
		}
		if p.Labels["app"] == "0" && p.Termination == preemption.NotTerminating {
			perZone[fmt.Sprint(int(p.NodeName[1]-'0')%2)]++
		}
	}
	k := s.pod.Constraints
	skewed := k != nil && k.TopologySpread != nil && perZone[n.Labels["zone"]]+1-min(perZone["0"], perZone["1"]) > 1
	return free >= s.pod.Requests["cpu"] && !skewed && (k == nil || k.PodAffinity == nil || attracted)
}

type harm struct{ violations, top, outages, deleted int }

// harmOf reads PDBs as the eviction API does, which is the same in every release.
func (s small) harmOf(gone []*preemption.Pod) harm {
	h, charged, left := harm{top: math.MinInt32}, map[string]int32{}, map[string]int{}
	for _, p := range s.state.Pods {
		if p.Termination == preemption.NotTerminating {
			left[p.Owner.Name]++
		}
	}
	for _, p := range gone {
		if !s.waitsFreely || p.Termination == preemption.NotTerminating {
			h.top = max(h.top, int(p.Priority))
		}
		if p.Termination != preemption.NotTerminating {
			continue
		}
		h.deleted++
		if left[p.Owner.Name]--; left[p.Owner.Name] == 0 {
			h.outages++
		}
		violates := false
		for _, b := range s.state.DisruptionBudgets {
			if b.Namespace == p.Namespace && b.Selector.Matches(p.Labels) {
				charged[b.Name]++
				violates = violates || charged[b.Name] > b.Allowed
			}
		}
		if violates {
			h.violations++
		}
	}
	return h
}

// plans tries every set of lower pods on every node. It returns the harm of those that make room.
func (s small) plans() (all []harm) {
	for _, n := range s.state.Nodes {
		lower := slices.DeleteFunc(slices.Clone(s.state.Pods), func(p *preemption.Pod) bool { return p.NodeName != n.Name || p.Priority >= 100 })
		for set := 1; set < 1<<len(lower); set++ {
			var gone []*preemption.Pod
			for i, p := range lower {
				if set>>i&1 == 1 {
					gone = append(gone, p)
				}
			}
			if s.fits(n, gone) {
				all = append(all, s.harmOf(gone))
			}
		}
	}
	return all
}
