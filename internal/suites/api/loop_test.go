package api_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// The loop in this file does only what the package comment says under "An Evaluator". No eviction fails here.

func TestALoopThatFollowsThePackageComment(t *testing.T) {
	for _, services := range []int{1, 3, 60} {
		if faults := playRounds(t, services, noMistake); len(faults) > 0 {
			t.Errorf("with %d services: %s", services, strings.Join(faults, "\n"))
		}
	}
}

func TestALoopNeedsEachRuleOfThePackageComment(t *testing.T) {
	for mistake, want := range map[mistake]string{
		skipsCommit:       "is chosen twice",
		recordsNoBinding:  "is overbooked",
		ignoresDeletions:  "violates its PDB",
		removesNoEndedPod: "round 0: urgent-0-1 is still pending",
	} {
		if faults := strings.Join(playRounds(t, 1, mistake), "\n"); !strings.Contains(faults, want) {
			t.Errorf("a loop that %s has the faults %q, want %q", mistake, faults, want)
		}
	}
}

func TestALoopHoldsTheRoomAfterAFailedBinding(t *testing.T) {
	for m, want := range map[mistake]int{noMistake: 0, holdsNoRoom: 1} {
		l := newLoop(t, 1)
		l.mistake = m
		l.create(oneCPU("db", 100))
		urgent := l.create(oneCPU("urgent", 100))
		urgent.failsToBind = true
		l.create(oneCPU("batch", 10))
		l.run(time.Minute)
		l.wantStarted(urgent, want)
	}
}

// The urgent pod evicts a batch pod, because the PDB of the lower service web allows nothing. While that victim
// terminates, the PDB is deleted and the scheduler restarts. A replica of web would now be the cheaper victim.
func TestALoopKeepsWaitingAfterARestart(t *testing.T) {
	for m, want := range map[mistake]int{noMistake: 1, restoresNoNomination: 2, restoresVictimAsDeleted: 2} {
		l := newLoop(t, 2)
		l.mistake = m
		l.createService("web", 2)
		l.create(oneCPU("batch-0", 20))
		l.create(oneCPU("batch-1", 20))
		l.run(loopPause)
		urgent := l.create(oneCPU("urgent", 100))
		l.run(loopPause)
		l.must(l.cluster.RemoveBudget("", "web"))
		l.restart()
		l.run(time.Minute)
		l.wantStarted(urgent, want)
	}
}

type mistake string

const (
	noMistake         mistake = ""
	skipsCommit       mistake = "skips Commit"
	recordsNoBinding  mistake = "records no binding"
	ignoresDeletions  mistake = "does not report that a pod is being deleted"
	removesNoEndedPod mistake = "removes no pod that has ended"

	holdsNoRoom             mistake = "holds no room after a failed binding"
	restoresNoNomination    mistake = "restores no nomination"
	restoresVictimAsDeleted mistake = "restores a victim as merely deleted"
)

const (
	podsPerNode  = 2
	replicaCount = 3
	minAvailable = 2
	loopGrace    = 30 * time.Second
	loopPause    = 5 * time.Second
)

// A loop is a scheduler together with its platform, whose own records find the faults.
type loop struct {
	t       *testing.T
	mistake mistake
	rng     *rand.Rand
	now     time.Time
	cluster *preemption.Cluster
	evicted []*preemption.Pod
	tasks   []*loopTask // the oldest first
	created int
	faults  []string
}

// A loopTask is the platform's record of a pod.
type loopTask struct {
	pod        *preemption.Pod // as it was created
	node       string
	isStopping bool
	endsAt     time.Time

	failsToBind bool // at the next attempt only
}

func newLoop(t *testing.T, nodes int) *loop {
	state := preemption.ClusterState{}
	for i := range nodes {
		room := preemption.Resources{preemption.CPU: podsPerNode, preemption.PodCount: 110}
		state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: room})
	}
	return &loop{t: t, rng: rand.New(rand.NewPCG(1, 1)), now: time.Unix(1e9, 0), cluster: fixture.NewCluster(t, state)}
}

// playRounds returns the faults of eight rounds. The services fill all but one place each, and their PDBs allow one
// eviction each. In a round, twice as many urgent pods arrive as there are free places. So half of them have to evict,
// which is possible only if the services have recovered from the round before. In every third round each
// service has just lost a replica to its owner, so nobody may be evicted. In the last three rounds a binding
// fails, and the scheduler restarts while pods wait.
func playRounds(t *testing.T, services int, m mistake) []string {
	l := newLoop(t, services*(replicaCount+1)/podsPerNode)
	for i := range services {
		l.createService(fmt.Sprint("web", i), replicaCount)
	}
	l.run(loopPause)
	l.mistake = m
	wantVictims := 0
	for round := range 8 {
		if round%3 == 2 {
			for i := range services {
				l.deleteOldest(fmt.Sprint("web", i))
			}
		} else {
			wantVictims += services
		}
		var urgent []*loopTask
		for i := range 2 * services {
			urgent = append(urgent, l.create(oneCPU(fmt.Sprint("urgent-", round, "-", i), 100)))
		}
		isTroubled := round >= 5
		urgent[0].failsToBind = isTroubled
		l.run(loopPause)
		if isTroubled {
			l.restart()
		}
		l.run(loopGrace + loopPause)
		for _, task := range urgent {
			if task.node == "" {
				l.fault("round %d: %s is still pending", round, task.pod.Name)
			}
			task.endsAt = l.now
		}
		if len(l.evicted) != wantVictims {
			l.fault("round %d: there have been %d victims, want %d", round, len(l.evicted), wantVictims)
		}
		l.run(time.Minute)
	}
	return l.faults
}

func (l *loop) fault(format string, args ...any) {
	l.faults = append(l.faults, fmt.Sprintf(format, args...))
}

func (l *loop) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *loop) wantStarted(task *loopTask, victims int) {
	l.t.Helper()
	if task.node == "" || len(l.evicted) != victims {
		l.t.Errorf("mistake %q: %s is on node %q and the victims are %v, want a node and %d", l.mistake, task.pod.Name, task.node, l.evicted, victims)
	}
	if l.mistake == noMistake && len(l.faults) > 0 {
		l.t.Error(strings.Join(l.faults, "\n"))
	}
}

// restart builds a new cluster. A pod keeps only its binding, and what the package comment says to store.
func (l *loop) restart() {
	nominations := map[string]string{}
	for _, n := range l.cluster.Nodes() {
		for _, nominee := range l.cluster.NominatedTo(n.Name) {
			nominations[nominee.Name] = n.Name
		}
	}
	state := preemption.ClusterState{Release: l.cluster.Release(), Nodes: l.cluster.Nodes(), DisruptionBudgets: l.cluster.DisruptionBudgets()}
	for _, task := range l.tasks {
		p, stored := task.pod.Clone(), l.cluster.Pod("", task.pod.Name)
		p.NodeName, p.Start = stored.NodeName, stored.Start
		p.Termination, p.TerminatesAt = stored.Termination, stored.TerminatesAt
		if l.mistake == restoresVictimAsDeleted && task.isStopping {
			p.Termination = preemption.TerminatingOther
		}
		if l.mistake != restoresNoNomination {
			p.NominatedNode = nominations[p.Name]
		}
		state.Pods = append(state.Pods, p)
	}
	l.cluster = fixture.NewCluster(l.t, state)
}

func (l *loop) create(p *preemption.Pod) *loopTask {
	task := &loopTask{pod: p}
	l.tasks = append(l.tasks, task)
	l.must(l.cluster.AddPod(p))
	return task
}

func (l *loop) createReplica(service string) {
	l.created++
	p := oneCPU(fmt.Sprint(service, "-", l.created), 10)
	p.Owner, p.Labels = preemption.Owner{Kind: "ReplicaSet", Name: service}, map[string]string{"app": service}
	l.create(p)
}

func (l *loop) run(duration time.Duration) {
	for end := l.now.Add(duration); l.now.Before(end); l.now = l.now.Add(loopPause) {
		for _, task := range slices.Clone(l.tasks) {
			if !task.endsAt.IsZero() && !task.endsAt.After(l.now) {
				l.end(task)
			}
		}
		pending := slices.DeleteFunc(slices.Clone(l.tasks), func(task *loopTask) bool { return task.node != "" })
		slices.SortStableFunc(pending, func(a, b *loopTask) int { return int(b.pod.Priority - a.pod.Priority) })
		for _, task := range pending {
			l.decide(task)
		}
	}
}

func (l *loop) end(task *loopTask) {
	l.tasks = slices.DeleteFunc(l.tasks, func(other *loopTask) bool { return other == task })
	if l.mistake != removesNoEndedPod {
		l.must(l.cluster.RemovePod("", task.pod.Name))
	}
}

func (l *loop) decide(task *loopTask) {
	evaluator := preemption.Evaluator{Budgets: preemption.BudgetsRespected}
	result, err := evaluator.Preempt(l.t.Context(), l.cluster, l.cluster.Pod("", task.pod.Name))
	l.must(err)
	if l.mistake != skipsCommit {
		l.must(l.cluster.Commit(result))
	}
	if result.Outcome == preemption.OutcomeFits {
		l.bind(task, result.Node.Name)
	}
	for _, victim := range result.Delete {
		l.evict(victim)
		dated := victim.Clone()
		dated.TerminatesAt = l.now.Add(loopGrace)
		l.must(l.cluster.UpdatePod(dated))
	}
}

func (l *loop) bind(task *loopTask, node string) {
	if task.failsToBind {
		task.failsToBind = false
		if l.mistake != holdsNoRoom {
			l.must(l.cluster.Nominate(l.cluster.Pod("", task.pod.Name), node))
		}
		return
	}
	task.node = node
	if l.count(func(other *loopTask) bool { return other.node == node }) > podsPerNode {
		l.fault("%s is overbooked", node)
	}
	if l.mistake != recordsNoBinding {
		bound := task.pod.Clone()
		bound.NodeName, bound.Start = node, l.now
		l.must(l.cluster.UpdatePod(bound))
	}
}

// evict lets a victim stop within its grace period. A replica's replacement is created at once.
func (l *loop) evict(victim *preemption.Pod) {
	i := slices.IndexFunc(l.tasks, func(task *loopTask) bool { return task.pod.Name == victim.Name })
	if i < 0 || l.tasks[i].isStopping {
		l.fault("%s is chosen twice", victim.Name)
		return
	}
	task, service := l.tasks[i], victim.Owner.Name
	task.isStopping, task.endsAt = true, l.now.Add(loopGrace-time.Duration(l.rng.IntN(20))*time.Second)
	l.evicted = append(l.evicted, victim)
	if service == "" {
		return
	}
	if l.healthy(service) < minAvailable {
		l.fault("evicting %s violates its PDB", victim.Name)
	}
	l.createReplica(service)
}

func (l *loop) deleteOldest(service string) {
	task := l.tasks[slices.IndexFunc(l.tasks, func(task *loopTask) bool { return task.pod.Owner.Name == service })]
	task.isStopping, task.endsAt = true, l.now.Add(loopGrace)
	deleted := l.cluster.Pod("", task.pod.Name).Clone()
	deleted.Termination, deleted.TerminatesAt = preemption.TerminatingOther, task.endsAt
	if l.mistake != ignoresDeletions {
		l.must(l.cluster.UpdatePod(deleted))
	}
	l.createReplica(service)
}

func (l *loop) createService(name string, replicas int) {
	l.must(l.cluster.SetBudget(&preemption.PodDisruptionBudget{
		Name: name, Selector: &preemption.Selector{MatchLabels: map[string]string{"app": name}}, MinAvailable: &preemption.Amount{Value: minAvailable},
	}))
	for range replicas {
		l.createReplica(name)
	}
}

func (l *loop) healthy(service string) int {
	return l.count(func(task *loopTask) bool {
		return task.pod.Owner.Name == service && task.node != "" && !task.isStopping
	})
}

func (l *loop) count(matches func(*loopTask) bool) (n int) {
	for _, task := range l.tasks {
		if matches(task) {
			n++
		}
	}
	return n
}
