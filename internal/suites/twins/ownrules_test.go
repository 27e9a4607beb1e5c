package twins

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/naive"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/internal/testkit/world"
)

// A living cluster is crowded, and has replicas, stuck pods, earlier victims and pending replacements. A test changes it by
// random updates, and by committing its own decisions.
type living struct {
	seeded
	*world.World
	cluster *preemption.Cluster
	world.Question
}

// forLivingClusters asks eight questions of each cluster, with updates between them.
func forLivingClusters(t *testing.T, seeds int, adjust func(*world.World, *world.Question), ask func(*living)) {
	for seed := range uint64(seeds) {
		w := world.New(world.Seeded(seed, 41))
		w.Workloads = true
		q := w.Crowded()
		adjust(w, &q)
		x := &living{seeded{t, seed}, w, fixture.NewCluster(t, naive.Accepted(q.State)), q}
		for range 8 {
			ask(x)
			x.moveOn()
		}
	}
}

// moveOn carries out the decision, and gives its victims pending replacements.
func (x *living) moveOn() {
	if r, err := x.Evaluator.Preempt(x.Context(), x.cluster, x.Question.Pod); err == nil && x.cluster.Commit(r) == nil {
		for _, victim := range r.Delete {
			replacement := victim.Clone()
			replacement.Name, replacement.UID, replacement.NodeName = victim.Name+"-again", "", ""
			if err := x.cluster.AddPod(replacement); err != nil && x.cluster.Pod(victim.Namespace, replacement.Name) == nil {
				x.Fatalf("%v", err)
			}
		}
	}
	for range x.Choose(3) {
		x.Change(x.cluster)
	}
	if last := x.Question.Pod; !x.OneIn(4) { // a sibling, or else the same pod again
		p := last.Clone()
		p.Name, p.UID, p.NominatedNode = last.Name+"+", "", ""
		x.Question.Pod = p
	}
}

func (x *living) rebuilt(change func(*preemption.ClusterState)) *preemption.Cluster {
	state := x.cluster.State()
	change(&state)
	return fixture.NewCluster(x.T, state)
}

func (x *living) decision(e *preemption.Evaluator, c *preemption.Cluster) string {
	return world.Decision(e.Preempt(fixture.Strict(x.T), c, x.Question.Pod))
}

func (x *living) plan(e *preemption.Evaluator, c *preemption.Cluster, planner preemption.Planner) string {
	r, err := e.PreemptGroup(fixture.Strict(x.T), c, x.Question.Gang, planner)
	if err != nil {
		return err.Error()
	}
	return r.Explain()
}

func (x *living) wantSame(what, got, want string) {
	x.Helper()
	if got != want {
		x.Fatalf("%s\n%s\npreemptor %+v\n got: %s\nwant: %s", what, world.Describe(x.cluster), *x.Question.Pod, got, want)
	}
}

// All of the library's own rules follow from the cluster's objects, whatever was decided before.
func TestOwnRulesGiveOneAnswer(t *testing.T) {
	t.Parallel()
	reasons := map[string]int{}
	byDefault := func(w *world.World, q *world.Question) {
		q.State.AsKubeScheduler, q.Evaluator.Victims = false, preemption.VictimsReprieve
	}
	forLivingClusters(t, size.Of(600, 8000), byDefault, func(x *living) {
		e, c, p := &x.Evaluator, x.cluster, x.Question.Pod
		r, err := e.Preempt(fixture.Strict(t), c, p)
		want, rebuilt := world.Decision(r, err), x.rebuilt(func(*preemption.ClusterState) {})
		x.wantSame("a clone", x.decision(e, c.Clone()), want)
		x.wantSame("a rebuilt cluster", x.decision(e, rebuilt), want)
		if x.OneIn(16) { // a gang takes far longer
			x.wantSame("the gang in a rebuilt cluster", x.plan(e, rebuilt, nil), x.plan(e, c, nil))
		}
		examination, errExamine := e.Examine(fixture.Strict(t), c, p)
		if err != nil || errExamine != nil {
			x.wantSame("Examine", fmt.Sprint(errExamine), fmt.Sprint(err))
			return
		}
		x.wantSame("Examine", world.Decision(&examination.Result, nil), want)
		x.wantSame("Exact of Examine", fmt.Sprint(examination.Exact), fmt.Sprint(r.Exact))
		if x.Constraints { // with hidden filters that are not monotone, the twin would run out of steps
			checkResult(x.seeded, e, c, p, r)
		} else {
			compareTwins(x.seeded, e, c, p)
		}
		for _, reason := range furtherSearches {
			if strings.Contains(examination.DecidedBy, reason) {
				reasons[reason]++
			}
		}
	})
	t.Log(reasons)
	if len(reasons) < size.ByLevel(2, len(furtherSearches), len(furtherSearches)) {
		t.Errorf("the decisions have only the reasons %v, want all of %q", reasons, furtherSearches)
	}
}

var furtherSearches = []string{"the last replica", "no owner", "the unique pod", "an earlier decision"}

func TestContrastIsTheAnswerOfAClusterWithTheSwitch(t *testing.T) {
	t.Parallel()
	differences := 0
	anyRelease := func(w *world.World, q *world.Question) {
		q.State.Release, q.State.AsKubeScheduler = world.Pick(w, preemption.Releases()...), w.OneIn(4)
	}
	forLivingClusters(t, size.Of(400, 8000), anyRelease, func(x *living) {
		e, plain := x.Evaluator, x.Evaluator
		plain.Victims, plain.Budgets, plain.Orders, plain.AnyPriority = preemption.VictimsReprieve, preemption.BudgetsAsUpstream, nil, false
		want := x.decision(&plain, x.rebuilt(func(s *preemption.ClusterState) { s.AsKubeScheduler = true }))
		before := x.decision(&e, x.cluster)
		e.Contrast = true
		r, err := e.Preempt(t.Context(), x.cluster, x.Question.Pod)
		if err != nil {
			if !strings.HasPrefix(before, "error") {
				x.wantSame("the error of the contrast", world.Decision(nil, err), want)
			}
			return
		}
		x.wantSame("the decision beside its contrast", world.Decision(r, nil), before)
		if r.Contrast != nil {
			x.wantSame("the contrast", world.Decision(r.Contrast.Upstream, nil), want)
			if want != before {
				differences++
			}
		}
	})
	if differences < size.Least(200) {
		t.Errorf("only %d decisions differ from their contrast", differences)
	}
}

// Before 1.38 kube-scheduler ignores an empty selector, and pods without labels. A respected PDB covers them all the same.
func TestRespectedPDBsFailClosedWithTheSwitch(t *testing.T) {
	t.Parallel()
	protected := 0
	before138 := func(w *world.World, q *world.Question) {
		q.State.AsKubeScheduler, q.State.Release = true, world.Pick(w, preemption.Release134, preemption.Release136, preemption.Release137)
		q.Evaluator.Budgets, q.Evaluator.Extenders = preemption.BudgetsRespected, nil
		q.State.DisruptionBudgets = append(q.State.DisruptionBudgets, &preemption.PodDisruptionBudget{
			Namespace: "a", Name: "all", Allowed: int32(w.Choose(4)), Selector: &preemption.Selector{},
		})
	}
	forLivingClusters(t, size.Of(300, 6000), before138, func(x *living) {
		e, c, p := &x.Evaluator, x.cluster, x.Question.Pod
		compareTwins(x.seeded, e, c, p)
		if r, err := e.Preempt(t.Context(), c, p); err == nil {
			x.wantNoOverdraft("Preempt", r.Delete)
			x.wantCharged(r)
		}
		if x.OneIn(3) {
			planner := world.Pick[preemption.Planner](x.World, nil, preemption.BestPlacement{})
			if r, err := e.PreemptGroup(t.Context(), c, x.Question.Gang, planner); err == nil {
				x.wantNoOverdraft("PreemptGroup", r.Delete)
			}
		}
		protected += x.checkNodeCases()
	})
	if protected < size.Least(200) {
		t.Errorf("only %d nodes have protected pods", protected)
	}
}

// charges counts the pods whose eviction the Eviction API would charge to a PDB.
func charges(b *preemption.PodDisruptionBudget, pods []*preemption.Pod) (count int32) {
	for _, p := range pods {
		selects := b.Selector != nil && b.Selector.Validate() == nil && b.Selector.Matches(p.Labels)
		if selects && p.Namespace == b.Namespace && !slices.Contains(b.Disrupted, p.Name) {
			count++
		}
	}
	return count
}

func (x *living) wantNoOverdraft(way string, evicted []*preemption.Pod) {
	for _, b := range x.cluster.DisruptionBudgets() {
		if charges(b, evicted) > max(b.Allowed, 0) {
			x.Fatalf("%s evicts %v, but %v allows %d\n%s", way, evicted, b, b.Allowed, world.Describe(x.cluster))
		}
	}
}

// wantCharged commits a decision to a clone, and to one in which the PDBs allow nothing any more.
func (x *living) wantCharged(r *preemption.Result) {
	after, spent, isCharged := x.cluster.Clone(), x.cluster.Clone(), false
	if len(r.Delete) == 0 || after.Commit(r) != nil {
		return
	}
	for i, b := range x.cluster.DisruptionBudgets() {
		x.wantSame("what "+b.String()+" allows", fmt.Sprint(after.DisruptionBudgets()[i].Allowed), fmt.Sprint(b.Allowed-charges(b, r.Delete)))
		none := *b
		none.Allowed, isCharged = 0, isCharged || charges(b, r.Delete) > 0
		if err := spent.SetBudget(&none); err != nil {
			x.Fatalf("%v", err)
		}
	}
	x.wantSame("whether spent PDBs refuse the commit", fmt.Sprint(spent.Commit(r) != nil), fmt.Sprint(isCharged))
}

// checkNodeCases selects on each node, with the PDBs that Cluster.NodeCase lists and with all. It counts the nodes with protected pods.
func (x *living) checkNodeCases() (protected int) {
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(x.Question.Pod, x.cluster)
	if err != nil {
		return 0
	}
	// A selector that cannot be evaluated is an error in a NodeCase, as it is in a cluster with the default rules.
	all := slices.DeleteFunc(slices.Clone(x.cluster.DisruptionBudgets()), func(b *preemption.PodDisruptionBudget) bool {
		return b.Selector != nil && new(preemption.Cluster).SetBudget(b) != nil
	})
	for _, n := range x.cluster.Nodes() {
		var selections []string
		for _, budgets := range [][]*preemption.PodDisruptionBudget{nil, all} {
			k, err := x.cluster.NodeCase(x.Question.Pod, n, filters)
			if err != nil {
				return 0 // there are tenants
			}
			if k.BudgetPolicy = preemption.BudgetsRespected; budgets != nil {
				k.Budgets = budgets
			}
			s, err := preemption.SelectVictimsOnNode(k)
			if err != nil {
				x.Fatalf("%v", err)
			}
			x.wantNoOverdraft("SelectVictimsOnNode", (&preemption.Candidate{Victims: s.Victims}).Pods())
			selections, protected = append(selections, fmt.Sprint(s.Victims, s.Status)), protected+min(len(s.Protected), 1)
		}
		x.wantSame("the selection on node "+n.Name, selections[0], selections[1])
	}
	return protected
}

// Among single replicas the engine bounds the search by each node's spare ones, and it has to forget those at every update.
func TestSpareReplicasAreFoundAmongSingleOnes(t *testing.T) {
	t.Parallel()
	spared := 0
	for seed := range uint64(size.Of(120, 2400)) {
		w, serial := world.New(world.Seeded(seed, 42)), 0
		owners, priorities, oneSpareIn := world.Pick(w, 3, 30), world.Pick(w, 1, 1, 3), world.Pick(w, 2, 4, 10)
		replica := func(node string) *preemption.Pod {
			serial++
			name := fmt.Sprint("p", serial)
			p := &preemption.Pod{
				Name: name, UID: name, NodeName: node, Owner: preemption.Owner{Kind: "ReplicaSet", Name: name},
				Priority: int32(w.Choose(priorities)), Start: w.Start(), Unique: w.OneIn(12), NotReady: w.OneIn(12),
				Requests: preemption.Resources{preemption.CPU: int64(1 + w.Choose(3)), preemption.Memory: int64(1 + w.Choose(3))},
			}
			if w.OneIn(oneSpareIn) {
				p.Owner.Name = fmt.Sprint("service-", w.Choose(owners))
			}
			return p
		}
		node := func(name string) *preemption.Node {
			room := preemption.Resources{preemption.CPU: int64(10 + w.Choose(3)), preemption.Memory: int64(10 + w.Choose(3)), preemption.PodCount: 110}
			return &preemption.Node{Name: name, Allocatable: room}
		}
		c := fixture.NewCluster(t, preemption.ClusterState{AsKubeScheduler: seed%3 == 0})
		addNode := func(name string) error {
			err := c.AddNode(node(name))
			for range 6 {
				err = errors.Join(err, c.AddPod(replica(name)))
			}
			return err
		}
		var err error
		for i := range world.Pick(w, 5, 20, 70) {
			err = errors.Join(err, addNode(fmt.Sprint("n", i)))
		}

		e := &preemption.Evaluator{SpareLastReplicas: true}
		for step := 0; step < 8 && err == nil; step++ {
			p := &preemption.Pod{Name: "urgent", Priority: 10}
			p.Requests = preemption.Resources{preemption.CPU: int64(4 + w.Choose(6)), preemption.Memory: int64(2 + w.Choose(8))}
			compareTwins(seeded{t, seed}, e, c, p)
			if x, err := e.Examine(t.Context(), c, p); err == nil && strings.HasPrefix(x.DecidedBy, "sparing") {
				spared++
			}
			n := world.Pick(w, c.Nodes()...)
			old := world.Pick(w, c.PodsOn(n)...)
			switch w.Choose(5) {
			case 0:
				e.RecentVictims = append(e.RecentVictims, old) // which still runs
			case 1:
				err = c.UpdateNode(node(n.Name))
			case 2:
				for _, p := range slices.Clone(c.PodsOn(n)) {
					err = errors.Join(err, c.RemovePod("", p.Name))
				}
				err = errors.Join(err, c.RemoveNode(n.Name), addNode(fmt.Sprint("new", step)))
			case 3:
				err = errors.Join(c.RemovePod("", old.Name), c.AddPod(replica(n.Name)))
			case 4: // a single replica gets a sibling, and so becomes spare
				sibling := replica(world.Pick(w, c.Nodes()...).Name)
				sibling.Owner = old.Owner
				err = c.AddPod(sibling)
			}
		}
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	if spared < size.Least(100) {
		t.Errorf("only %d decisions spare a pod", spared)
	}
}
