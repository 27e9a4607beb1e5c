package podcycle

import (
	"fmt"
	"math/rand/v2"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/groupcycle"
)

// runningApps run at the beginning. The other apps arrive later, and mostly have higher priorities.
const runningApps = 8

// traits are the features that only some worlds have.
type traits struct {
	ports, repels, spreads, joins, pools, pins, gpus bool // of the apps
	replacements, hints                              bool
	taints, fewSlots                                 bool // of the nodes
	budgets, atomicGroups                            bool
	rollouts, trouble                                bool
}

// A generator fills a world. The recording depends on the order of its draws.
type generator struct {
	*rand.Rand
	traits
	world *World
	nodes int
	apps  []*Pod // a template of each
}

// Generate returns the world of a seed. It has 3 to 30 nodes, of which no two have the same size.
func Generate(release preemption.Release, seed uint64) *World {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 27)), world: &World{Release: release, Groups: groupcycle.Groups{}}}
	g.nodes = pick(g, 3, 3, 4, 5, 6, 6, 8, 8, 10, 12, 16, 20, 30)
	g.traits = traits{
		ports: g.percent(25), repels: g.percent(30), spreads: g.percent(25), joins: g.percent(15), pools: g.percent(20),
		pins: g.percent(15), gpus: g.percent(15), replacements: g.percent(70), hints: g.percent(15), taints: g.percent(30),
		fewSlots: g.percent(10), budgets: g.percent(50), atomicGroups: g.percent(15), rollouts: g.percent(40), trouble: g.percent(50),
	}
	g.world.Plain = !g.ports && !g.repels && !g.spreads && !g.joins && !g.fewSlots
	g.apps = make([]*Pod, runningApps+3+g.IntN(4))
	for i := range g.apps {
		g.apps[i] = g.newApp(i)
	}
	g.fillNodes()
	g.addBudgets()
	g.addArrivals()
	g.addDisturbances()
	if groupcycle.HasQuirks(release) {
		g.addQuirks()
	}
	return g.world
}

func pick[T any](g *generator, from ...T) T { return from[g.IntN(len(from))] }

func (g *generator) percent(n int) bool { return g.IntN(100) < n }

// upTo returns a whole number of milliseconds, which is what the recording keeps.
func (g *generator) upTo(d time.Duration) time.Duration {
	return time.Duration(1+g.Int64N(d.Milliseconds())) * time.Millisecond
}

func nodeName(i int) string { return fmt.Sprintf("n%02d", i) }

func appName(i int) string { return fmt.Sprint("a", i) }

func (g *generator) newApp(i int) *Pod {
	arrives, anyApp := i >= runningApps, appName(g.IntN(len(g.apps)))
	p := &groupcycle.Pod{App: appName(i), NeverPreempts: g.percent(10), Tolerates: g.percent(40)}
	p.Priority, p.MilliCPU = pick[int32](g, -10, 0, 0, 10, 10, 50, 200, 1000), pick[int64](g, 500, 1000, 1000, 2000, 2000, 4000)
	if arrives {
		p.Priority, p.MilliCPU = pick[int32](g, 20, 100, 100, 300, 500, 500, 2000), 1000*pick[int64](g, 1, 1, 2, 2, 3, 4, 6)
	}
	p.MiB = p.MilliCPU * pick[int64](g, 1, 2, 2, 3, 4)
	if g.gpus && g.percent(40) {
		p.GPUs = pick[int64](g, 1, 1, 2, 4)
	}
	if g.ports && g.percent(30) {
		p.HostPort = pick[int32](g, 80, 80, 443)
	}
	if g.repels && g.percent(30) {
		p.RepelsOnHost = pick(g, p.App, p.App, anyApp)
	}
	if g.repels && arrives && g.percent(10) {
		p.RepelsInZone = pick(g, p.App, p.App, anyApp)
	}
	if g.spreads && g.percent(40) {
		p.SpreadsWith, p.SpreadsOverHosts = []string{p.App}, g.percent(33)
	}
	if g.joins && g.percent(30) {
		p.JoinsInZone = pick(g, p.App, anyApp, anyApp)
	}
	if g.pools && g.percent(30) {
		p.Pool = pick(g, "x", "y")
	}
	if g.pins && arrives && g.percent(35) {
		p.PinnedTo = nodeName(g.IntN(g.nodes))
	}
	return &Pod{Pod: p, replaced: g.replacements && g.percent(80), startup: 2*time.Second + g.upTo(20*time.Second)}
}

func (g *generator) newPod(name string, app *Pod) *Pod {
	p := app.named(name)
	p.grace = pick[time.Duration](g, 1, 5, 10, 30, 30, 60, 120)*time.Second + g.upTo(time.Second)
	return p
}

func (g *generator) newNode(i int) *groupcycle.Node {
	n := &groupcycle.Node{Name: nodeName(i), Zone: fmt.Sprint("z", i%3), Pool: pick(g, "x", "x", "y"), Slots: groupcycle.MaxPods}
	n.MilliCPU = pick[int64](g, 8000, 8000, 12_000, 16_000) + int64(i)
	n.MiB, n.Tainted = 3*n.MilliCPU+g.Int64N(500), g.taints && g.percent(25)
	if g.gpus {
		n.GPUs = pick[int64](g, 0, 2, 4, 8)
	}
	if g.fewSlots {
		n.Slots = 4 + g.Int64N(4)
	}
	return n
}

func (g *generator) fillNodes() {
	const tries = 30 // on each node, which is enough to fill it
	w, ages := g.world, g.Perm(tries*g.nodes)
	for i := range g.nodes {
		n := g.newNode(i)
		w.Nodes = append(w.Nodes, n)
		for range tries {
			app := g.IntN(runningApps)
			p := g.newPod(fmt.Sprint("p", len(w.Pods)), g.apps[app])
			if !w.hasRoom(p, n) {
				continue
			}
			p.Node, p.Ready, p.Age = n.Name, true, time.Duration(100+ages[len(w.Pods)])*time.Second
			if g.atomicGroups && app < 3 {
				p.Group = fmt.Sprintf("g%d-%d", app, g.IntN(1+g.nodes/2))
				w.Groups[p.Group] = groupcycle.Group{Priority: p.Priority, Atomic: true}
			}
			w.Pods = append(w.Pods, p)
		}
	}
}

func (g *generator) addBudgets() {
	for i := 0; g.budgets && i < runningApps; i += 2 {
		b := Budget{Apps: []string{appName(i), appName(i + 1)}[:pick(g, 1, 1, 2)]}
		b.MinAvailable = max(0, g.world.Allowed(b)-pick[int32](g, 0, 1, 1, 1, 2, 3))
		g.world.Budgets = append(g.world.Budgets, b)
	}
}

func (g *generator) at(when time.Duration, do func(*Platform)) {
	g.world.changes = append(g.world.changes, change{when, do})
}

func (g *generator) addArrivals() {
	for _, app := range g.apps[runningApps:] {
		when, gap := time.Second+g.upTo(time.Minute), pick[time.Duration](g, 5, 200, 5000, 20_000)*time.Millisecond
		for range 1 + g.IntN(min(g.nodes, 5)) {
			p := g.newPod(fmt.Sprint("u", len(g.world.changes)), app)
			p.finalizer = g.percent(30)
			if g.hints && g.percent(25) { // an earlier leader has nominated it, perhaps to a node that is gone
				p.Nominated = nodeName(g.IntN(g.nodes + 1))
			}
			g.at(when, func(on *Platform) { on.add(p) })
			when += g.upTo(gap)
		}
	}
}

func (g *generator) addDisturbances() {
	for i := 0; g.rollouts && i < 3+g.nodes/3; i++ {
		d, end := disturbance{choice: g.IntN(1 << 20)}, pick(g, (*Platform).delete, (*Platform).delete, (*Platform).remove)
		g.at(g.upTo(90*time.Second), func(on *Platform) { d.endRunningPod(on, end) })
	}
	for i := 0; g.trouble && i < 4; i++ {
		d := disturbance{choice: g.IntN(1 << 20), lasts: g.upTo(2 * time.Minute)}
		n, p := g.newNode(g.nodes+i), g.newPod(fmt.Sprint("f", i), pick(g, g.apps...))
		join := func(on *Platform) { on.join(n) }
		intrude := func(on *Platform) { d.intrude(on, p) }
		g.at(5*time.Second+g.upTo(80*time.Second), pick(g, d.cordon, d.taint, d.loseNode, d.cancelNominee, d.endGrace, join, intrude, intrude))
	}
}

// addQuirks changes the running pods, and may give the only PDB or the spreads an empty selector.
func (g *generator) addQuirks() {
	w := g.world
	var running []*groupcycle.Pod
	for _, p := range w.Pods {
		running = append(running, p.Pod)
	}
	groupcycle.AddQuirks(g.Rand, running, w.Groups)
	if g.percent(35) {
		b := Budget{Apps: []string{groupcycle.AnyApp}}
		b.MinAvailable = max(0, w.Allowed(b)-pick[int32](g, 1, 2, 3, 5))
		w.Budgets = []Budget{b}
	}
	emptySpreads := g.percent(50)
	for _, app := range g.apps {
		if emptySpreads && app.SpreadsWith != nil {
			app.SpreadsWith[0] = groupcycle.AnyApp // the app's pods share this list
		}
	}
}
