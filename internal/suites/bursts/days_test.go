package bursts

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/internal/testkit/size"
)

const (
	tickSeconds  = 30
	ticksPerHour = 3600 / tickSeconds
)

// A method is a way to choose victims. It adds to kube-scheduler's rules, unless it has the library's own.
type method struct {
	name                           string
	samples, remembers, sparesLast bool
	ownRules                       bool
}

var (
	bySample   = method{name: "sample", samples: true}
	bySparing  = method{name: "SpareLastReplicas", sparesLast: true}
	bySettings = method{name: "both", remembers: true, sparesLast: true}
	byDefault  = method{name: "default", ownRules: true}
)

// evaluator returns the method's settings, without the recent victims.
func (m method) evaluator(random *rand.Rand) preemption.Evaluator {
	e := preemption.Evaluator{SpareLastReplicas: m.sparesLast}
	if m.samples {
		e.Sampling = preemption.DefaultSampling(random.IntN)
	}
	return e
}

// On more than 100 nodes, 200 services run all the time, and some of them scale up for an hour.
func TestNoServiceGoesDownOverGeneratedDays(t *testing.T) {
	t.Parallel()
	r, days := rand.New(rand.NewPCG(1, 8)), period{nodeSize: 8, hours: 48}
	for i := range 200 {
		service, peak := fmt.Sprint("service-", i), r.Float64()*48*3600
		for range replicaCounts[r.IntN(len(replicaCounts))] {
			days.instances = append(days.instances, instance{service, 1, 0, math.Inf(1)})
		}
		if i%8 == 0 {
			days.instances = append(days.instances, slices.Repeat([]instance{{service, 1, peak, peak + 3600}}, 60)...)
		}
	}
	sample := days.play(t, bySample, 2)
	for _, m := range size.Some([]method{byDefault, bySettings, bySparing}) {
		if got := days.play(t, m, 2); days.nodes() <= 100 || sample.outages == 0 || got.outages > 0 || got.victims > sample.victims {
			t.Errorf("on %d nodes, %s does the damage %+v, and the sample %+v", days.nodes(), m.name, got, sample)
		}
	}
}

// An instance is a pod that a service wants to run for some time.
type instance struct {
	service    string
	units      int64   // of the one resource that counts
	from, till float64 // in seconds
}

// A period is the demand of services over some hours.
type period struct {
	instances []instance
	nodeSize  int64
	hours     int
}

// nodes returns how many nodes hold the demand in four hours of five.
func (p period) nodes() int {
	demand := make([]int64, p.hours)
	for hour := range demand {
		for _, x := range p.instances {
			if now := float64(hour * 3600); x.from <= now && now < x.till {
				demand[hour] += x.units
			}
		}
	}
	slices.Sort(demand)
	return max(1, int(demand[(p.hours-1)*4/5]/p.nodeSize))
}

type damage struct{ outages, victims int }

func (p period) play(t testing.TB, m method, draws uint64) (sum damage) {
	for seed := range draws {
		x := p.newReplay(t, m, seed, &sum)
		for x.tick = range p.hours * ticksPerHour {
			x.advance()
		}
	}
	return sum
}

type service struct {
	priority int32
	age      int64 // in seconds, at the beginning
	running  int
}

// A replay is a scheduler on a cluster that is too small for the peaks. Victims leave at once, and their replacements
// start when there is room. The Object of a pod is its service.
type replay struct {
	t                    testing.TB
	method               method
	random               *rand.Rand
	cluster              *preemption.Cluster
	arrivals, departures map[int][]*preemption.Pod // by tick
	sum                  *damage

	tick      int
	free      map[string]int64 // by node
	pending   []*preemption.Pod
	recent    []*preemption.Pod
	evictedAt []int // the ticks of the recent victims
}

// newReplay gives a random half of the services the higher priority, and each a rollout in the two weeks before.
func (p period) newReplay(t testing.TB, m method, seed uint64, sum *damage) *replay {
	x := &replay{t: t, method: m, random: rand.New(rand.NewPCG(seed, 9)), sum: sum, free: map[string]int64{},
		arrivals: map[int][]*preemption.Pod{}, departures: map[int][]*preemption.Pod{}}
	state := preemption.ClusterState{AsKubeScheduler: !m.ownRules}
	for i := range p.nodes() {
		state.Nodes = append(state.Nodes, newNode(i, p.nodeSize))
		x.free[state.Nodes[i].Name] = p.nodeSize
	}
	x.cluster = fixture.NewCluster(t, state)
	byName := make(map[string]*service)
	for i, one := range p.instances {
		if byName[one.service] == nil {
			byName[one.service] = &service{priority: 1000 * x.random.Int32N(2), age: x.random.Int64N(14 * 24 * 3600)}
		}
		s := byName[one.service]
		pod := &preemption.Pod{Name: fmt.Sprint(i), Owner: preemption.Owner{Kind: "ReplicaSet", Name: one.service},
			Priority: s.priority, Requests: preemption.Resources{preemption.CPU: one.units}, Object: s}
		if from, till := int(max(one.from, 0)/tickSeconds), int(min(one.till/tickSeconds, math.MaxInt32)); from < till {
			x.arrivals[from] = append(x.arrivals[from], pod)
			x.departures[till] = append(x.departures[till], pod)
		}
	}
	first := x.arrivals[0]
	x.random.Shuffle(len(first), func(i, j int) { first[i], first[j] = first[j], first[i] })
	return x
}

func serviceOf(p *preemption.Pod) *service { return p.Object.(*service) }

func (x *replay) advance() {
	for len(x.recent) > 0 && x.tick-x.evictedAt[0] > ticksPerHour {
		x.recent, x.evictedAt = x.recent[1:], x.evictedAt[1:]
	}
	for _, p := range x.departures[x.tick] {
		if running := x.cluster.Pod("", p.Name); running.NodeName != "" {
			x.stop(running)
		} else {
			check(x.t, x.cluster.RemovePod("", p.Name))
			x.pending = slices.DeleteFunc(x.pending, func(other *preemption.Pod) bool { return other.Name == p.Name })
		}
	}
	for _, p := range x.arrivals[x.tick] {
		x.enqueue(p)
	}
	if len(x.departures[x.tick])+len(x.arrivals[x.tick]) > 0 || slices.Contains(x.evictedAt, x.tick-1) {
		x.schedule()
	}
}

func (x *replay) schedule() {
	queue := x.pending
	x.pending = nil
	slices.SortStableFunc(queue, func(a, b *preemption.Pod) int { return cmp.Compare(b.Priority, a.Priority) })
	var waiting []*preemption.Pod
	tooLarge := int64(math.MaxInt64) // no later pod of this size can start either
	for _, p := range queue {
		var node *preemption.Node
		if p.Requests[preemption.CPU] < tooLarge {
			node = x.makeRoom(p)
		}
		if node == nil {
			tooLarge = min(tooLarge, p.Requests[preemption.CPU])
			waiting = append(waiting, p)
			continue
		}
		x.start(p, node)
	}
	x.pending = append(waiting, x.pending...)
}

// makeRoom returns a random node with room, or else the one that a preemption has cleared, or nil.
func (x *replay) makeRoom(p *preemption.Pod) *preemption.Node {
	nodes := x.cluster.Nodes()
	offset, units := x.random.IntN(len(nodes)), p.Requests[preemption.CPU]
	for i := range nodes {
		if n := nodes[(offset+i)%len(nodes)]; x.free[n.Name] >= units {
			return n
		}
	}
	if p.Priority == 0 {
		return nil
	}
	e := x.method.evaluator(x.random)
	if x.method.remembers {
		e.RecentVictims = x.recent
	}
	r, err := e.Preempt(x.t.Context(), x.cluster, p)
	check(x.t, err)
	for _, victim := range r.Delete {
		x.evict(victim)
	}
	return r.Node
}

func (x *replay) evict(victim *preemption.Pod) {
	x.stop(victim)
	x.recent, x.evictedAt = append(x.recent, victim), append(x.evictedAt, x.tick)
	x.sum.victims++
	if serviceOf(victim).running == 0 {
		x.sum.outages++
	}
	replacement := victim.Clone()
	replacement.NodeName = ""
	x.enqueue(replacement)
}

// enqueue also shows the pod to the cluster, which by default counts the pods that each service lacks.
func (x *replay) enqueue(p *preemption.Pod) {
	x.pending = append(x.pending, p)
	check(x.t, x.cluster.AddPod(p))
}

func (x *replay) start(pending *preemption.Pod, on *preemption.Node) {
	p, second := pending.Clone(), int64(1e9+x.tick*tickSeconds)
	if x.tick == 0 {
		second -= serviceOf(p).age + x.random.Int64N(60)
	}
	p.NodeName, p.UID, p.Start = on.Name, fmt.Sprint(p.Name, "-", x.tick), time.Unix(second, 0)
	check(x.t, x.cluster.RemovePod("", p.Name))
	check(x.t, x.cluster.AddPod(p))
	x.free[on.Name] -= p.Requests[preemption.CPU]
	serviceOf(p).running++
}

func (x *replay) stop(p *preemption.Pod) {
	check(x.t, x.cluster.RemovePod("", p.Name))
	x.free[p.NodeName] += p.Requests[preemption.CPU]
	serviceOf(p).running--
}
