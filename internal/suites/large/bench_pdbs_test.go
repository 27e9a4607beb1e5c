package large

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// helmReleases has 5,000 full nodes of 30 pods in five namespaces. Each 20 pods are a release of one chart, with a PDB.
func helmReleases() (s preemption.ClusterState) {
	for i := range 5000 {
		s.Nodes = append(s.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{preemption.PodCount: 30}})
	}
	for release := range 7500 {
		namespace, name := fmt.Sprint("team-", release%5), fmt.Sprint("release-", release)
		labels := map[string]string{"component": "server", "instance": name, "name": "redis"}
		s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: namespace, Name: name, Selector: &preemption.Selector{MatchLabels: labels}, Allowed: 1,
		})
		for i := range 20 {
			node := s.Nodes[len(s.Pods)%len(s.Nodes)]
			s.Pods = append(s.Pods, &preemption.Pod{Namespace: namespace, Name: fmt.Sprint(name, "-", i), Labels: labels, NodeName: node.Name})
		}
	}
	return s
}

// compareTimes reports the time of some work, and how many times as long it takes as the plain work.
func compareTimes(b *testing.B, work, plain func()) {
	var took [2]time.Duration
	for b.Loop() {
		for i, f := range []func(){work, plain} {
			start := time.Now()
			f()
			took[i] += time.Since(start)
		}
	}
	b.ReportMetric(float64(took[0])/float64(b.N), "ns/op")
	b.ReportMetric(float64(took[0])/float64(took[1]), "times-plain")
}

func BenchmarkUpkeep(b *testing.B) {
	state := helmReleases()
	plain := state
	plain.DisruptionBudgets = nil
	b.Run("NewCluster with 7,500 PDBs of one chart", func(b *testing.B) {
		compareTimes(b, func() { fixture.NewCluster(b, state) }, func() { fixture.NewCluster(b, plain) })
	})
	b.Run("a commit under a PDB that lists 2,000 pods", func(b *testing.B) {
		deciding := func(listed int) func() {
			pdb := &preemption.PodDisruptionBudget{Namespace: "team-0", Name: "all", Allowed: 30000}
			pdb.Selector = &preemption.Selector{MatchLabels: map[string]string{"name": "redis"}}
			for i := range listed {
				pdb.Disrupted = append(pdb.Disrupted, fmt.Sprint("release-", 5*(i/20+1000), "-", i%20))
			}
			s, serial := plain, 0
			s.DisruptionBudgets = []*preemption.PodDisruptionBudget{pdb}
			c := fixture.NewCluster(b, s)
			e := preemption.Evaluator{Eligible: func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return v.Pods[0].Namespace == pdb.Namespace
			}}
			return func() {
				serial++
				r, err := e.Preempt(b.Context(), c, &preemption.Pod{Name: fmt.Sprint("urgent-", serial), Priority: 1})
				if err != nil {
					b.Fatal(err)
				}
				if err := c.Commit(r); err != nil {
					b.Fatal(err)
				}
			}
		}
		compareTimes(b, deciding(2000), deciding(0))
	})
	b.Run("RemoveNode of the first node", func(b *testing.B) {
		s := plain
		s.Nodes = append([]*preemption.Node{{Name: "empty"}}, s.Nodes...)
		for b.Loop() {
			b.StopTimer()
			c := fixture.NewCluster(b, s)
			b.StartTimer()
			if err := c.RemoveNode("empty"); err != nil {
				b.Fatal(err)
			}
		}
	})
}
