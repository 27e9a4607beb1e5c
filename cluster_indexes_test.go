package preemption

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/testkit/size"
)

// Each index that updates keep current says the same as that of a cluster which is built anew.
func TestIndexesEqualThoseOfARebuiltCluster(t *testing.T) {
	t.Parallel()
	for name, describe := range map[string]func(*Cluster) []string{
		"ledger": describeLedger, "least pods": describeLeastPods, "ranks of nominees": describeRanks,
		"labels of nominees": describeNomineesByLabel, "closed nodes": describeClosedNodes, "terminating pods": describeLeaving,
		"outlooks": describeOutlooks,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			entries := 0
			for seed := range uint64(size.ByLevel(12, 40, 400)) {
				u := newUpdater(t, seed)
				for step := range 60 {
					if u.update(); u.IntN(2) == 0 { // the marks of several updates add up
						continue
					}
					rebuilt, err := NewCluster(u.cluster.State())
					if err != nil {
						t.Fatal(err)
					}
					got, want := describe(u.cluster), describe(rebuilt)
					if entries += len(want); !slices.Equal(got, want) {
						t.Fatalf("seed %d, step %d:\n got %q\nwant %q", seed, step, got, want)
					}
				}
			}
			if entries < 200 {
				t.Errorf("the index had only %d entries in all", entries)
			}
		})
	}
}

var indexNoon = time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)

// An updater changes a small cluster at random, so that most updates meet a node with nominees and terminating pods.
type updater struct {
	*rand.Rand
	t       *testing.T
	cluster *Cluster
}

func newUpdater(t *testing.T, seed uint64) *updater {
	u := &updater{Rand: rand.New(rand.NewPCG(seed, 246)), t: t}
	state := ClusterState{PodGroups: []*PodGroup{{Name: "job", Priority: 2, DisruptionMode: DisruptAll}}}
	if seed%2 == 0 {
		state.Queues = []*Queue{{Name: "a", Guarantee: Resources{CPU: 10}}, {Name: "b", Guarantee: Resources{CPU: 10}}}
	}
	for i := range 4 {
		state.Nodes = append(state.Nodes, u.node(i))
	}
	var err error
	if u.cluster, err = NewCluster(state); err != nil {
		t.Fatal(err)
	}
	for range 30 {
		u.setPod()
	}
	return u
}

func (u *updater) must(err error) {
	u.t.Helper()
	if err != nil {
		u.t.Fatal(err)
	}
}

func (u *updater) node(i int) *Node {
	n := &Node{Name: fmt.Sprint("n", i), Allocatable: Resources{CPU: 6 + u.Int64N(6), Memory: 20}, Unschedulable: u.IntN(6) == 0}
	n.Labels = map[string]string{"pool": "shared"}
	if u.IntN(4) == 0 {
		n.Taints = []Taint{{Key: fmt.Sprint("pool", u.IntN(2)), Effect: NoSchedule}}
	}
	return n
}

func (u *updater) pod() *Pod {
	p := &Pod{
		Name: fmt.Sprint("p", u.IntN(40)), Priority: u.Int32N(4), Requests: Resources{CPU: 1 + u.Int64N(3)},
		Labels: map[string]string{"app": fmt.Sprint(u.IntN(3))}, Unique: u.IntN(8) == 0, GracePeriod: 30 * time.Second,
	}
	if u.IntN(12) == 0 { // the engine gains and loses this dimension
		p.Requests[Memory] = 1
	}
	if p.Labels["app"] == "2" {
		p.NodeSelector = map[string]string{"pool": "shared"}
	}
	if queues := u.cluster.Queues(); len(queues) > 0 {
		p.Queue = queues[u.IntN(2)].Name
	}
	if u.IntN(8) == 0 && p.Queue != "b" {
		p.Group = "job"
	}
	switch node := u.cluster.nodes[u.IntN(len(u.cluster.nodes))].Name; u.IntN(6) {
	case 0:
	case 1:
		p.NominatedNode = node
	case 2, 3:
		p.Termination = []Termination{TerminatingOther, TerminatingByPreemption}[u.IntN(2)]
		p.TerminatesAt = indexNoon.Add(time.Duration(u.IntN(120)-20) * time.Second)
		fallthrough
	default:
		p.NodeName, p.Start = node, indexNoon.Add(-time.Duration(1+u.IntN(5))*time.Hour)
	}
	return p
}

func (u *updater) setPod() {
	if p := u.pod(); u.cluster.Pod("", p.Name) == nil {
		u.must(u.cluster.AddPod(p))
	} else {
		u.must(u.cluster.UpdatePod(p))
	}
}

func (u *updater) update() {
	c := u.cluster
	switch pods := c.State().Pods; u.IntN(12) {
	case 0:
		if n := u.node(u.IntN(6)); c.Node(n.Name) == nil {
			u.must(c.AddNode(n))
		} else {
			u.must(c.UpdateNode(n))
		}
	case 1:
		if n := c.nodes[u.IntN(len(c.nodes))]; len(c.nodes) > 2 {
			for _, p := range slices.Clone(c.PodsOn(n)) {
				u.must(c.RemovePod(p.Namespace, p.Name))
			}
			u.must(c.RemoveNode(n.Name))
		}
	case 2:
		u.cluster = c.Clone()
	case 3:
		u.must(c.SetPodGroup(&PodGroup{Name: "job", Priority: u.Int32N(5), DisruptionMode: DisruptAll}))
	case 4:
		for d, err := range c.Schedule(context.Background(), indexNoon, nil) {
			if u.must(err); len(d.Stop) > 0 && u.IntN(4) == 0 {
				u.must(d.Undo(d.Stop[0]))
			}
		}
	case 5, 6:
		if len(pods) > 0 {
			u.must(c.RemovePod("", pods[u.IntN(len(pods))].Name))
		}
	case 7: // only the termination changes, so the pod keeps its place in the table
		if members := keep(pods, func(p *Pod) bool { return p.Group != "" && p.NodeName != "" }); len(members) > 0 {
			p := members[u.IntN(len(members))].Clone()
			p.Termination, p.TerminatesAt = NotTerminating, time.Time{}
			if u.IntN(3) == 0 {
				p.Termination, p.TerminatesAt = TerminatingOther, indexNoon
			}
			u.must(c.UpdatePod(p))
		}
	default:
		u.setPod()
	}
}

func describeLedger(c *Cluster) (lines []string) {
	soon := departureKind{from: startOf(indexNoon), to: startOf(indexNoon.Add(time.Minute)), onlyForGood: true}
	for k, kind := range []departureKind{anyDeparture, anyEviction, soon} {
		x := c.comingRoom(kind)
		for node := range x.Nodes.All {
			n := x.nodes[node]
			lines = append(lines, fmt.Sprint(k, node, n.earliest, n.last, n.lowest, n.highest, n.ties == mostTies, x.lastPods[node].Name))
		}
		for priority := range int32(5) {
			for cores := int64(1); cores < 8; cores += 2 {
				q := c.roomQuery(&Pod{Priority: priority}, []demand{{name: CPU, amount: cores}})
				for gone := 1; gone <= columnar.AllDepartures; gone++ {
					if open := slices.Collect(c.openAfter(kind, q, gone).All); len(open) > 0 {
						lines = append(lines, fmt.Sprint(k, priority, cores, gone, open))
					}
				}
			}
		}
	}
	return lines
}

func describeOutlooks(c *Cluster) (lines []string) {
	demands := c.roomQuery(new(Pod), []demand{{name: CPU, amount: 3}}).Demands
	for i, top := range []int64{waitingTop, 2} {
		outlook := c.outlookFor(&Gang{Priority: []int32{9, 3}[i]}, top, startOf(indexNoon.Add(time.Minute)))
		lines = append(lines, fmt.Sprint(top, slices.Collect(outlook.DepartingFrom(0))))
		for node := range outlook.OpenFor(demands).All {
			lines = append(lines, fmt.Sprint(top, node, outlook.AppendOptions(nil, node, demands, 2)))
		}
	}
	return lines
}

func describeLeastPods(c *Cluster) (lines []string) {
	for _, p := range c.leastRunningPods() {
		lines = append(lines, fmt.Sprint(p))
	}
	return lines
}

func describeRanks(c *Cluster) (lines []string) {
	for _, queue := range slices.Sorted(maps.Keys(c.nomineeRanks.counts)) {
		if counts := c.nomineeRanks.counts[queue]; len(counts) > 0 {
			lines = append(lines, fmt.Sprint(queue, counts))
		}
	}
	for _, pending := range c.queues.pending {
		lines = append(lines, fmt.Sprint(len(pending.nominated), pending.ungoverned))
	}
	return lines
}

func describeNomineesByLabel(c *Cluster) (lines []string) {
	for _, r := range []Requirement{{"app", SelectorIn, []string{"0", "1"}}, {"app", SelectorNotIn, []string{"0"}}} {
		for _, id := range c.nomineesSelectedBy([]podTerm{{selector: &Selector{MatchExpressions: []Requirement{r}}}}) {
			lines = append(lines, fmt.Sprint(r.Operator, " ", c.pods.at(id).pod.Name))
		}
	}
	slices.Sort(lines)
	return lines
}

func describeClosedNodes(c *Cluster) (lines []string) {
	for _, p := range []*Pod{{}, {Tolerations: []Toleration{{Key: "pool0", Operator: TolerationExists}}}} {
		for node := range c.refusedTo(p, &sortedDefaults).All {
			lines = append(lines, fmt.Sprint(len(p.Tolerations), " ", c.nodes[node].Name))
		}
	}
	return lines
}

func describeLeaving(c *Cluster) (lines []string) {
	for id := range c.leavingBits.All {
		lines = append(lines, c.pods.at(int32(id)).pod.Name)
	}
	for p := range c.podsStuckAt(indexNoon.Add(stuckAfter)) {
		lines = append(lines, p.Name+" is overdue")
	}
	slices.Sort(lines)
	return lines
}

// Each node is full of one terminating pod. The expected values are model-labelled.
func TestTheLedgerKeepsKindsOfRoomApart(t *testing.T) {
	var state ClusterState
	for i, p := range []*Pod{
		{Termination: TerminatingOther, TerminatesAt: indexNoon.Add(30 * time.Second)},
		{Termination: TerminatingOther, TerminatesAt: indexNoon.Add(time.Hour)},
		{Termination: TerminatingByPreemption, TerminatesAt: indexNoon.Add(30 * time.Second)},
		{Termination: TerminatingOther, TerminatesAt: indexNoon.Add(30 * time.Second), Unique: true},
		{Termination: TerminatingByPreemption, TerminatesAt: indexNoon.Add(30 * time.Second)}, // its room is promised
	} {
		p.Name, p.NodeName, p.Requests = fmt.Sprint("p", i), fmt.Sprint("n", i), Resources{CPU: 1}
		state.Nodes, state.Pods = append(state.Nodes, &Node{Name: p.NodeName, Allocatable: p.Requests}), append(state.Pods, p)
	}
	state.Pods = append(state.Pods, &Pod{Name: "nominee", NominatedNode: "n4", Requests: Resources{CPU: 1}})
	c, err := NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	soon := departureKind{from: startOf(indexNoon), to: startOf(indexNoon.Add(time.Minute)), onlyForGood: true}
	for kind, want := range map[departureKind][]int{anyDeparture: {0, 1, 2, 3}, anyEviction: {2}, soon: {0, 2}} {
		q := c.roomQuery(new(Pod), []demand{{name: CPU, amount: 1}})
		if got := slices.Collect(c.openAfter(kind, q, columnar.AllDepartures).All); !slices.Equal(got, want) {
			t.Errorf("%+v opens the nodes %v, want %v", kind, got, want)
		}
	}
}
