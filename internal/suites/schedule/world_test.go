package schedule_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/searches"
)

// A world is a platform that stores its pods, and carries out the decisions. It reads nothing from the scheduler's cluster.
type world struct {
	*testing.T
	seed    uint64
	rng     *rand.Rand
	now     time.Time
	state   preemption.ClusterState // without pods
	stored  map[string]*preemption.Pod
	hanging map[string]bool
	traits
	controllers

	cluster    *preemption.Cluster
	clockError time.Duration // in this cycle
	scheduler
	log          []string // the changes of each cycle
	count        map[string]int
	judge        func(*preemption.Decision) // it may be nil, and sees each decision before that is stored
	afterStoring func(*preemption.Decision) // the same, but afterwards
}

type traits struct {
	teams                []string
	elastic, constrained bool
	hasPDB               bool
	settings             int // see adjust
}

// A scheduler says how a world's scheduler differs from the ordinary one.
type scheduler struct {
	neverSkips, restarts bool
	// undoes takes some starts and evictions back, and changes the cluster in other ways inside the loop.
	undoes bool
	// isLively gives the world its controllers, and more constraints.
	isLively bool
	// isVaried gives a lively world what variety_test.go draws.
	isVaried bool
	// misreadsTime tells some busy cycles a time that is up to an hour off.
	misreadsTime bool
	// queues replaces the drawn ones, and prioritize the drawn priority of each submitted pod. Both may be nil.
	queues     func(*rand.Rand) []*preemption.Queue
	prioritize func(*world, *preemption.Pod)
}

const (
	kindsOfSettings = 8
	department      = "ml" // the name of a queue that has children
)

func newWorld(t *testing.T, seed uint64, s scheduler, count map[string]int) *world {
	w := &world{
		T: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 1)), now: noon, scheduler: s, count: count,
		stored: make(map[string]*preemption.Pod), hanging: make(map[string]bool),
	}
	w.traits = traits{teams: []string{""}, elastic: w.rng.IntN(5) == 0, constrained: w.rng.IntN(3) == 0, hasPDB: w.rng.IntN(2) == 0}
	if w.rng.IntN(2) == 0 {
		w.settings = w.rng.IntN(kindsOfSettings)
	}
	for i := range 6 {
		name := fmt.Sprint("n", i)
		labels := map[string]string{"host": name, "rack": fmt.Sprint(i / 3)}
		w.state.Nodes = append(w.state.Nodes, &preemption.Node{Name: name, Labels: labels, Allocatable: preemption.Resources{gpu: 8, "memory": 16}})
	}
	if w.rng.IntN(2) == 0 {
		w.teams = []string{"ads", "lab"}
		for _, team := range w.teams {
			w.state.Queues = append(w.state.Queues, &preemption.Queue{Name: team, Guarantee: preemption.Resources{gpu: 8 * w.rng.Int64N(4)}})
		}
	}
	if s.isVaried {
		w.varyPlatform()
	}
	if s.queues != nil {
		w.state.Queues, w.teams, w.settings = s.queues(w.rng), nil, 0
		for _, q := range w.state.Queues {
			if q.Name != department {
				w.teams = append(w.teams, q.Name)
			}
		}
	}
	if w.hasPDB {
		web := &preemption.Selector{MatchLabels: map[string]string{"app": "s0"}}
		w.state.DisruptionBudgets = []*preemption.PodDisruptionBudget{{Name: "s0", Selector: web, MinAvailable: &preemption.Amount{Value: 3}}}
	}
	if w.restart(); w.isLively {
		w.enliven()
	}
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatalf("seed %d: %v", w.seed, err)
	}
}

func (w *world) pods() (pods []*preemption.Pod) {
	for _, name := range slices.Sorted(maps.Keys(w.stored)) {
		pods = append(pods, w.stored[name])
	}
	return pods
}

// restart lists the pods by name, which is neither the order of their arrival nor that of their nomination.
func (w *world) restart() {
	state := w.state
	state.Pods = w.pods()
	var err error
	w.cluster, err = preemption.NewCluster(state)
	w.must(err)
	w.count["restarts"]++
}

// adjust has settings whose hooks differ from one pod to the next, so that a refusal often does not hold for an equal pod.
func (w *world) adjust(d *preemption.Decision, e *preemption.Evaluator) {
	first := d.Pods[0]
	isOdd := first.Name[len(first.Name)-1]%2 == 1
	switch w.settings {
	case 1:
		e.WaitFor = nil
	case 2:
		e.Budgets, e.Pack = preemption.BudgetsRespected, gpu
	case 3:
		e.Eligible = func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return p.Name[len(p.Name)-1]%2 == 1 || v.Pods[0].Owner.Kind == "Job"
		}
	case 4:
		if e.AnyPriority = isOdd; isOdd {
			e.Eligible = func(p *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return v.Priority < p.Priority || v.Priority == p.Priority && v.Pods[0].Arrived.After(p.Arrived)
			}
		}
	case 5:
		if isOdd {
			e.WaitFor = func(*preemption.Pod, []*preemption.Pod) bool { return false }
		}
	case 6:
		if isOdd {
			e.Budgets = preemption.BudgetsRespected
		}
		e.Orders = slices.Insert(preemption.DefaultOrders(), 1, preemption.LowestCost)
	case 7:
		e.Eligible = preemption.PriorityGap(2)
	}
	if w.neverSkips {
		e.Statuses = func(*preemption.Node) (preemption.Status, bool) { return preemption.Status{}, false }
	}
}

// submit adds a gang, or some pods of a service that differ a little.
func (w *world) submit(job string) {
	rng := w.rng
	p := preemption.Pod{
		Priority: rng.Int32N(4), Requests: preemption.Resources{gpu: 1 << rng.IntN(4), "memory": 1 + rng.Int64N(8)},
		Queue: w.teams[rng.IntN(len(w.teams))], Arrived: w.now, GracePeriod: time.Duration(20+100*(rng.IntN(6)/5)) * time.Second,
		Owner: preemption.Owner{Kind: "ReplicaSet", Name: fmt.Sprint("s", rng.IntN(3))},
	}
	if rng.IntN(12) == 0 || w.isLively && rng.IntN(8) == 0 {
		p.PreemptionPolicy = preemption.PreemptNever
	}
	if p.Labels = make(map[string]string); w.isVaried {
		w.varyJob(&p)
	}
	isGang, head := rng.IntN(3) == 0, ""
	if isGang {
		p.Group, p.Owner = job, preemption.Owner{Kind: "Job", Name: job}
		g := &preemption.PodGroup{Namespace: p.Namespace, Name: job, DisruptionMode: preemption.DisruptAll, Within: []string{"", "rack"}[rng.IntN(2)]}
		if w.elastic {
			g.MinCount = 2 * rng.IntN(2)
		}
		if w.isVaried {
			head = w.varyGroup(g)
		}
		w.setGroup(g)
	}
	if w.isLively && !isGang && rng.IntN(3) == 0 {
		p.Owner = preemption.Owner{Kind: "Job", Name: job}
	}
	switch {
	case !w.constrained || p.Constraints != nil:
	case w.isLively && rng.IntN(2) == 0:
		p.Constraints = w.drawConstraints()
	case rng.IntN(4) == 0:
		p.NodeSelector = map[string]string{"rack": "0"}
	case rng.IntN(4) == 0 && !isGang:
		avoided := &preemption.Selector{MatchLabels: map[string]string{"app": fmt.Sprint("s", rng.IntN(3)), "index": "1"}}
		p.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "rack", Selector: avoided}}}
	}
	for i := range 2 + rng.IntN(3) {
		member := p.Clone()
		member.Name, member.Labels["app"], member.Labels["index"] = fmt.Sprint(job, "-", i), p.Owner.Name, fmt.Sprint(i)
		if member.UID = member.Name; i == 0 && head != "" {
			member.Group, member.Requests = head, preemption.Resources{"memory": 1}
		}
		if !isGang && rng.IntN(3) == 0 {
			member.Priority, member.Requests["memory"] = rng.Int32N(4), 1+rng.Int64N(8)
		}
		if w.prioritize != nil {
			w.prioritize(w, member)
		}
		w.add(member)
	}
}

func (w *world) add(p *preemption.Pod) {
	w.stored[p.Name], w.hanging[p.Name] = p, w.rng.IntN(30) == 0 || w.nothingEnds
	w.must(w.cluster.AddPod(p))
}

func (w *world) setGroup(g *preemption.PodGroup) {
	w.state.PodGroups = append(w.state.PodGroups, g)
	w.must(w.cluster.SetPodGroup(g))
}

func (w *world) remove(p *preemption.Pod) {
	delete(w.stored, p.Name)
	w.must(w.cluster.RemovePod(p.Namespace, p.Name))
}

// stop deletes a running pod, and returns it as it terminates.
func (w *world) stop(p *preemption.Pod) *preemption.Pod {
	p = deleted(p.Clone(), w.now.Add(p.GracePeriod))
	w.stored[p.Name] = p
	w.must(w.cluster.UpdatePod(p))
	return p
}

// jobOf names a pod's gang, or else the pod.
func jobOf(p *preemption.Pod) string { return cmp.Or(strings.TrimSuffix(p.Group, "-head"), p.Name) }

// advance lets ten seconds pass. In a busy world, jobs are deleted meanwhile.
func (w *world) advance(isBusy bool) {
	w.now = w.now.Add(10 * time.Second)
	isDeleted := make(map[string]bool) // by job
	for _, p := range w.pods() {
		job := jobOf(p)
		if _, known := isDeleted[job]; !known {
			isDeleted[job] = isBusy && w.rng.IntN(25) == 0
		}
		switch {
		case isLeaving(p) && !p.TerminatesAt.After(w.now) && !w.hanging[p.Name], isDeleted[job] && p.NodeName == "":
			w.remove(p)
		case isDeleted[job] && !isLeaving(p):
			w.restartJobOf(w.stop(p))
		}
	}
	if w.clockError = 0; isBusy && w.misreadsTime && w.oneIn(10) {
		w.clockError = pick(w, -time.Hour, -5*time.Minute, 5*time.Minute, time.Hour)
	}
	if isBusy && w.isVaried {
		w.upset()
	}
	w.replaceVictims()
}

func isLeaving(p *preemption.Pod) bool { return p.Termination != preemption.NotTerminating }

func isRunning(p *preemption.Pod) bool { return p.NodeName != "" && !isLeaving(p) }

// cycle reports whether anything has changed.
func (w *world) cycle() bool {
	if w.restarts {
		w.restart()
	}
	var changes []string
	watch := &searches.Watch{Context: w.Context()}
	for d, err := range w.cluster.Schedule(watch, w.now.Add(w.clockError), w.adjust) {
		if w.must(err); w.judge != nil {
			w.judge(d)
		}
		for _, p := range slices.Concat(d.Start, d.Stop, d.Nominated) {
			w.stored[p.Name] = p
			changes = append(changes, fmt.Sprintf("%s:%s/%s/%d", p.Name, p.NodeName, p.NominatedNode, p.Termination))
		}
		w.count["starts"] += len(d.Start)
		w.count["victims"] += len(d.Stop)
		if !watch.HasSearched() {
			w.count["skips"]++
		}
		if w.afterStoring != nil {
			w.afterStoring(d)
		}
		if w.undoes {
			w.interfere(d)
		}
	}
	w.log = append(w.log, fmt.Sprint(changes))
	return len(changes) > 0
}

// interfere is a loop whose requests fail, and that passes on news as they come.
func (w *world) interfere(d *preemption.Decision) {
	switch luck := w.rng.IntN(40); {
	case luck < 4:
		for _, p := range slices.Concat(d.Start, d.Stop) {
			w.must(w.undo(d, p))
		}
		if w.isLively && len(d.Start) > 0 && luck == 0 { // the start has failed because of the node
			w.setSchedulable(d.Start[0].NodeName, false)
		}
	case luck == 4:
		w.setSchedulable(pick(w, w.state.Nodes...).Name, !w.oneIn(3))
	case luck == 5:
		if i := slices.IndexFunc(w.pods(), func(p *preemption.Pod) bool { return p.NodeName != "" && p.Group == "" }); i >= 0 {
			w.remove(w.pods()[i])
		}
	case luck == 6 && len(w.state.Queues) > 0:
		w.regrant("ads", 8*w.rng.Int64N(4))
	}
}

// undo takes back a part of a decision, and stores what the comment of Undo says.
func (w *world) undo(d *preemption.Decision, p *preemption.Pod) error {
	if err := d.Undo(p); err != nil {
		return err
	}
	for _, changed := range append(d.Nominated, w.cluster.Pod(p.Namespace, p.Name)) {
		w.stored[changed.Name] = changed
	}
	return nil
}

// play runs a world that gets fuller and fuller, and calls afterCycle if that is not nil.
func (w *world) play(afterCycle func()) *world {
	for cycle := range cmp.Or(w.busyCycles, 40) {
		w.advance(true)
		if w.crashes && w.rng.IntN(20) == 0 {
			w.restart()
		}
		if w.rng.IntN(3) > 0 {
			w.submit(fmt.Sprint("j", w.rng.IntN(100), "-", cycle))
		}
		if w.cycle(); afterCycle != nil {
			afterCycle()
		}
	}
	return w
}
