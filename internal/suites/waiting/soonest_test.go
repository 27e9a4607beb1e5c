package waiting

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/world"
)

// The search reads only some nodes, by bounds on when their pods are due. The definition here reads them all.
func TestAPodWaitsOnTheNodeThatIsFreeFirst(t *testing.T) {
	seen := make(map[string]int)
	rapid.Check(t, func(t *rapid.T) {
		w := world.New(world.Seeded(rapid.Uint64().Draw(t, "seed"), rapid.Uint64().Draw(t, "stream")))
		p, cpus, latest := web("new", ""), 1+w.Choose(2), after(60)
		p.Requests[preemption.CPU] = 1000 * int64(cpus)
		if w.OneIn(3) { // it awaits no pod that takes longer than its victim would
			p.Priority, latest = 2_000_000_000, after(30)
		}
		if w.OneIn(3) {
			p.Constraints = &preemption.Constraints{NodeAffinity: []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{
				{Key: "host", Operator: preemption.SelectorExists},
			}}}}
		}
		isTask := w.OneIn(2) // only replicas are spread
		if isTask {
			p.Owner.Kind = "Job"
		}
		state := preemption.ClusterState{Now: noon, Nodes: nodes(world.Pick(w, 4, 4, 8, 70), 3), Pods: []*preemption.Pod{batch("batch", "n0")}}
		state.Pods[0].Requests[preemption.CPU], state.Pods[0].GracePeriod = 3000, 30*time.Second

		type wait struct {
			node     string
			due      time.Time
			replicas int
		}
		var waits []wait
		for _, n := range state.Nodes[1:] {
			var usable []*preemption.Pod
			for i := range 3 {
				old := ending(pod("old", fmt.Sprint("old-", n.Name, "-", i), p.Priority, n.Name), world.Pick(w, -11, 10, 10, 20, 20, 30, 45, 60, 61))
				isItsOwn := isTask && p.Priority == 1000 && w.OneIn(6) // a restarted task awaits that beyond the minute too
				if isItsOwn {
					old.Owner = p.Owner
				}
				if w.OneIn(4) {
					old.NodeSelector = map[string]string{"zone": n.Labels["zone"]}
				} else if !old.TerminatesAt.Before(after(-10)) && (isItsOwn || !old.TerminatesAt.After(latest)) {
					usable = append(usable, old)
				}
				state.Pods = append(state.Pods, old)
			}
			x := wait{node: n.Name, due: lastDue(usable)}
			if w.OneIn(2) { // a nominee that takes no room
				nominee := nominated(pod(world.Pick(w, "web", "web", "api"), "nominee-"+n.Name, 1000, ""), n.Name)
				nominee.Namespace, nominee.Owner.Kind, nominee.Requests = world.Pick(w, "shop", "shop", "other"), p.Owner.Kind, nil
				if state.Pods = append(state.Pods, nominee); nominee.Owner == p.Owner && nominee.Namespace == p.Namespace && !isTask {
					x.replicas++
				}
			}
			if len(usable) >= cpus {
				waits = append(waits, x)
			}
		}
		want := "n0"
		if len(waits) > 0 {
			want = slices.MinFunc(waits, func(a, b wait) int { return cmp.Or(a.due.Compare(b.due), a.replicas-b.replicas) }).node
		}
		seen[fmt.Sprint("waits: ", len(waits) > 0)]++

		state.Pods = append(state.Pods, p)
		c := must(preemption.NewCluster(state))
		same(t, must(patientAt(0).Preempt(t.Context(), c, p)).Node.Name, want)
		for _, err := range c.Schedule(t.Context(), noon, nil) {
			check(t, err)
		}
		if !slices.ContainsFunc(c.NominatedTo(want), func(nominee *preemption.Pod) bool { return nominee.Name == p.Name }) {
			t.Fatalf("Schedule has not nominated the pod to %s", want)
		}
	})
	wantSeen(t, seen, "waits: true", "waits: false")
}

// licences is a filter that lets two replicas of web run in the whole cluster, including those that terminate.
type licences struct{ used int }

func (licences) Name() string { return "Licences" }

func (licences) Prepare(_ *preemption.Pod, view preemption.View) (preemption.Prepared, error) {
	var l licences
	for _, n := range view.Nodes() {
		l.used += len(filter(view.PodsOn(n), isWeb))
	}
	return l, nil
}

func isWeb(p *preemption.Pod) bool { return p.Labels["app"] == "web" }

func (l licences) Begin(*preemption.Node) (preemption.DryRun, error) {
	count := func(by int) func(*preemption.Pod, *preemption.Node) error {
		return func(p *preemption.Pod, _ *preemption.Node) error {
			if isWeb(p) {
				l.used += by
			}
			return nil
		}
	}
	return preemption.NewDryRun(count(+1), count(-1), func() (status preemption.Status, _ error) {
		if l.used >= 2 {
			status.Code = preemption.Unschedulable
		}
		return status, nil
	}), nil
}

// The gang has room on n0, but needs the licence of either old replica on n1.
func TestAGangAwaitsTheSoonerOfTwoPodsElsewhere(t *testing.T) {
	for want, ends := range map[string][2]int{"awaits [shop/a]": {10, 50}, "awaits [shop/b]": {50, 10}} {
		e, p := patientAt(0), web("new", "")
		e.Filters, p.NodeSelector = append(preemption.DefaultFilters(), licences{}), map[string]string{"host": "n0"}
		c := clusterOf(nodes(2, 2), ending(web("a", "n1"), ends[0]), ending(web("b", "n1"), ends[1]))
		r := must(e.PreemptGroup(t.Context(), c, gangOf(p), nil))
		same(t, verdict(r.Outcome, r.Delete, r.Waiting), want)
	}
}
