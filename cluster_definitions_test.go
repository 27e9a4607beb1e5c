package preemption

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"example.com/preemption/internal/testkit/size"
)

// A rebuilt cluster has the same index, and so the same mistakes. These checks read only the pods and the nodes.
func TestIndexesAreAsDefined(t *testing.T) {
	t.Parallel()
	for name, check := range map[string]func(*Cluster) error{
		"least pods": checkLeastPods, "ledger": checkLedger, "terminating pods": checkTerminating,
		"labels of nominees": checkNomineesByLabel, "closed nodes": checkClosedNodes, "outlook": checkOutlook,
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(size.ByLevel(12, 40, 400)) {
				u := newUpdater(t, seed)
				for step := range 60 {
					u.update()
					if err := check(u.cluster); err != nil {
						t.Fatalf("seed %d, step %d: %v", seed, step, err)
					}
				}
			}
		})
	}
}

func isTerminating(p *Pod) bool { return p.Termination != NotTerminating }

func sortedNames(pods []*Pod) (names []string) {
	for _, p := range pods {
		names = append(names, p.Name)
	}
	slices.Sort(names)
	return names
}

func checkLeastPods(c *Cluster) error {
	for i, n := range c.Nodes() {
		want := noRunningPod
		if running := slices.DeleteFunc(slices.Clone(c.PodsOn(n)), isTerminating); len(running) > 0 {
			p := slices.MinFunc(running, func(a, b *Pod) int { return cmp.Or(cmp.Compare(a.Priority, b.Priority), b.Start.Compare(a.Start)) })
			want = leastPod{int64(p.Priority), startOf(p.Start)}
		}
		if got := c.leastRunningPods()[i]; got != want {
			return fmt.Errorf("the least pod of %s is %v, want %v", n.Name, got, want)
		}
	}
	return nil
}

func checkTerminating(c *Cluster) error {
	for _, n := range c.Nodes() {
		if got, want := sortedNames(c.terminatingOn(n)), sortedNames(keep(c.PodsOn(n), isTerminating)); !slices.Equal(got, want) {
			return fmt.Errorf("on %s %v are terminating, want %v", n.Name, got, want)
		}
	}
	return nil
}

// A deleted pod of a group may run at its group's priority, so the ledger has to allow for any.
func checkLedger(c *Cluster) error {
	from, to := indexNoon, indexNoon.Add(time.Minute)
	x := c.comingRoom(departureKind{from: startOf(from), to: startOf(to)})
	for i, n := range c.Nodes() {
		pods := keep(c.PodsOn(n), func(p *Pod) bool {
			return isTerminating(p) && !p.TerminatesAt.Before(from) && !p.TerminatesAt.After(to)
		})
		if x.Nodes.Has(i) != (len(pods) > 0) {
			return fmt.Errorf("%s is listed: %t, and has the departures %v", n.Name, x.Nodes.Has(i), pods)
		}
		if len(pods) == 0 {
			continue
		}
		got, last := x.nodes[i], x.lastPods[i]
		for _, p := range pods {
			due, isDeleted := startOf(p.TerminatesAt), p.Termination == TerminatingOther
			if due < got.earliest || due > got.last || isDeleted && (p.Priority < got.lowest || p.Priority > got.highest) ||
				isDeleted && p.Group != "" && (got.lowest > math.MinInt32 || got.highest < math.MaxInt32) {
				return fmt.Errorf("%+v of %s does not allow for %+v", got, n.Name, p)
			}
		}
		if startOf(last.TerminatesAt) != got.last || !slices.Contains(pods, last) ||
			got.ties != mostTies && (last.Unique || !maps.Equal(x.tied[got.ties].NodeSelector, last.NodeSelector)) {
			return fmt.Errorf("%+v of %s does not describe its last pod %+v", got, n.Name, last)
		}
	}
	return nil
}

// The outlook lists each node of an atomic group that has a terminating pod. Among tenants such a pod has left its group.
func checkOutlook(c *Cluster) error {
	isEnding := len(c.Queues()) == 0 && slices.ContainsFunc(c.State().Pods, func(p *Pod) bool { return p.Group != "" && isTerminating(p) })
	var want []int
	for i, n := range c.Nodes() {
		if slices.ContainsFunc(c.PodsOn(n), func(p *Pod) bool { return isTerminating(p) || p.Group != "" && isEnding }) {
			want = append(want, i)
		}
	}
	if got := slices.Collect(c.outlookFor(&Gang{Priority: 9}, waitingTop, never).DepartingFrom(0)); !slices.Equal(got, want) {
		return fmt.Errorf("the nodes with departures are %v, want %v", got, want)
	}
	return nil
}

// The first term needs a requirement that the index does not answer, and both terms select the app 1.
func checkNomineesByLabel(c *Cluster) error {
	var got []*Pod
	for _, id := range c.nomineesSelectedBy([]podTerm{
		{selector: &Selector{MatchExpressions: []Requirement{{"app", SelectorIn, []string{"0", "1"}}, {"app", SelectorNotIn, []string{"0"}}}}},
		{selector: &Selector{MatchExpressions: []Requirement{{"app", SelectorNotIn, []string{"0"}}}}},
	}) {
		got = append(got, c.pods.at(id).pod)
	}
	want := keep(c.State().Pods, func(p *Pod) bool { return p.NodeName == "" && p.NominatedNode != "" && p.Labels["app"] != "0" })
	if !slices.Equal(sortedNames(got), sortedNames(want)) {
		return fmt.Errorf("the selected nominees are %v, want %v", got, want)
	}
	return nil
}

func checkClosedNodes(c *Cluster) error {
	refused := c.refusedTo(&Pod{Tolerations: []Toleration{{Key: "pool0", Operator: TolerationExists}}}, &sortedDefaults)
	for i, n := range c.Nodes() {
		if want := n.Unschedulable || len(n.Taints) > 0 && n.Taints[0].Key != "pool0"; refused.Has(i) != want {
			return fmt.Errorf("%+v is refused: %t", n, refused.Has(i))
		}
	}
	return nil
}

func TestASparseArrayYieldsWhatWasSet(t *testing.T) {
	var s sparse[int]
	want, got := map[int32]int{3: 1, 8: 2, 29: 3, 99: 4}, make(map[int32]int)
	for _, i := range []int32{29, 3, 99, 8} {
		*s.entry(i, 100) = want[i]
	}
	for i, value := range s.all {
		if value != 0 {
			got[i] = value
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// A caller changes a label in place, and then passes the pod to UpdatePod. Three nodes have one pod each.
func TestTheIndexOfLabelsFollowsAChangeInPlace(t *testing.T) {
	for name, change := range map[string]func(labels map[string]string){
		"a new label":   func(labels map[string]string) { labels["app"] = "web" },
		"another value": func(labels map[string]string) { labels["app"] = "db" },
		"no label":      func(labels map[string]string) { delete(labels, "app") },
	} {
		for changed := range 3 {
			var state ClusterState
			for i, labels := range []map[string]string{{"app": "web"}, {"app": "db"}, {}} {
				n := &Node{Name: fmt.Sprint("n", i)}
				state.Nodes, state.Pods = append(state.Nodes, n), append(state.Pods, &Pod{Name: fmt.Sprint("p", i), NodeName: n.Name, Labels: labels})
			}
			c, err := NewCluster(state)
			if err != nil {
				t.Fatal(err)
			}
			selected := func() (got []*Pod) {
				web := &Selector{MatchExpressions: []Requirement{{"app", SelectorIn, []string{"web"}}}}
				lists, _ := c.lookUp(&c.topology.labels, c.boundIDs, nil, web)
				for _, id := range slices.Concat(lists...) {
					got = append(got, c.pods.at(id).pod)
				}
				return got
			}
			selected() // this builds the index
			change(state.Pods[changed].Labels)
			if err := c.UpdatePod(state.Pods[changed]); err != nil {
				t.Fatal(err)
			}
			want := keep(state.Pods, func(p *Pod) bool { return p.Labels["app"] == "web" })
			if got := selected(); !slices.Equal(sortedNames(got), sortedNames(want)) {
				t.Errorf("after %s for p%d it selects %v, want %v", name, changed, got, want)
			}
		}
	}
}

// An atomic group has a pod on each of two nodes. Only the first pod changes, but the outlook has to read both nodes again.
func TestAnOutlookFollowsATerminationOnAnotherNode(t *testing.T) {
	state := ClusterState{PodGroups: []*PodGroup{{Name: "job", DisruptionMode: DisruptAll}}}
	for _, name := range []string{"a", "b"} {
		state.Nodes, state.Pods = append(state.Nodes, &Node{Name: name}), append(state.Pods, &Pod{Name: name, NodeName: name, Group: "job"})
	}
	c, err := NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	for _, termination := range []Termination{NotTerminating, TerminatingOther, NotTerminating} {
		if err := c.UpdatePod(&Pod{Name: "a", NodeName: "a", Group: "job", Termination: termination}); err != nil {
			t.Fatal(err)
		}
		if err := checkOutlook(c); err != nil {
			t.Errorf("with the termination %v: %v", termination, err)
		}
	}
}
