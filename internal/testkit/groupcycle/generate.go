package groupcycle

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"example.com/preemption"
)

const (
	apps     = 8 // of the running pods, from app0 to app7
	nodeGPUs = 8
	hostPort = 8080
)

// traits are the features that only some worlds have.
type traits struct {
	unequal, ports, selectors, nominations bool // of the members
	repelsJob, repelsApp                   bool
	joinsJob, joinsApp                     bool
	spreadsJob, spreadsApp                 bool
	budgets, atomicGroups                  bool // of the running pods
}

// A generator fills a world. The recorded answers depend on the order of its draws.
type generator struct {
	*rand.Rand
	traits
	world *World
}

// Generate returns the world of a seed. It has 5 to 150 nodes, of which most are full, and 2 to 15 pending members.
func Generate(release preemption.Release, seed uint64) *World {
	w := &World{Release: release, Groups: Groups{}, Budgets: map[string]int32{}}
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 26)), world: w}
	nodes := pick(g, 5, 5, 6, 8, 8, 10, 12, 16, 20, 30, 60, 150)
	pending := 2 + g.IntN(min(nodes, 14))
	g.drawTraits(seed)
	shapes := g.memberShapes()
	g.addPending(pending, shapes, nodes)
	started := g.startedMembers(shapes[0])
	w.MinCount = g.minCount(pending + len(started))
	priorities := g.addApps()
	g.addNodes(nodes, started, priorities)
	if HasQuirks(release) {
		g.addQuirks()
	}
	return w
}

func pick[T any](g *generator, from ...T) T { return from[g.IntN(len(from))] }

func (g *generator) percent(n int) bool { return g.IntN(100) < n }

func nodeName(i int) string { return fmt.Sprintf("n%03d", i) }

func appName(i int) string { return fmt.Sprint("app", i) }

func (g *generator) drawTraits(seed uint64) {
	g.unequal = g.percent(40)
	g.ports = g.percent(12)
	g.selectors = g.percent(20)
	g.repelsJob = g.percent(12)
	g.repelsApp = g.percent(8)
	g.joinsJob = g.percent(6)
	g.spreadsJob = g.percent(12)
	if !g.spreadsJob {
		g.spreadsApp = g.percent(5)
	}
	g.budgets = g.percent(40)
	g.atomicGroups = g.percent(30)
	g.nominations = g.percent(8)
	g.world.NeverPreempts = g.percent(3)
	g.world.OneByOne = g.percent(30)

	// A trait with a stream of its own changes only the worlds that have it.
	g.joinsApp = rand.New(rand.NewPCG(seed, 27)).IntN(100) < 6
}

// memberShapes returns the pods of which the members are copies.
func (g *generator) memberShapes() []Pod {
	if g.unequal {
		return []Pod{g.memberShape(), g.memberShape(), g.memberShape()}
	}
	return []Pod{g.memberShape()}
}

func (g *generator) memberShape() Pod {
	p := Pod{App: Job, Group: Job, Priority: Priority, NeverPreempts: g.world.NeverPreempts,
		GPUs: pick[int64](g, 1, 2, 4, 4, 8, 8)}
	p.MilliCPU = p.GPUs * pick[int64](g, 1000, 2000, 3000)
	p.MiB = p.GPUs * pick[int64](g, 2048, 8192, 12288)
	if g.ports {
		p.HostPort = pick[int32](g, 0, hostPort, hostPort, hostPort)
	}
	if g.selectors {
		selects := pick(g, false, true, true, true)
		if selects {
			p.Pool = g.pool()
		}
	}
	if g.repelsJob {
		p.RepelsOnHost = Job
	} else if g.repelsApp {
		p.RepelsOnHost = appName(0)
	}
	if g.joinsJob {
		p.JoinsInZone = Job
	} else if g.joinsApp && p.GPUs < nodeGPUs {
		p.JoinsInZone = appName(1)
	}
	if g.spreadsJob {
		p.SpreadsWith = []string{Job}
	} else if g.spreadsApp {
		p.SpreadsWith = []string{Job, appName(1)}
	}
	return p
}

func (g *generator) pool() string { return pick(g, "a", "a", "b") }

func (g *generator) addPending(count int, shapes []Pod, nodes int) {
	for i := range count {
		p := pick(g, shapes...)
		p.Name = fmt.Sprintf("m%02d", i)
		if g.nominations {
			isNominated := pick(g, true, false)
			if isNominated {
				p.Nominated = nodeName(g.IntN(nodes))
			}
		}
		g.world.Pending = append(g.world.Pending, p)
	}
}

// startedMembers returns the members that run already, one on each of the first nodes.
func (g *generator) startedMembers(shape Pod) []Pod {
	hasStarted := g.percent(20)
	if !hasStarted {
		return nil
	}
	started := make([]Pod, 1+g.IntN(3))
	for i := range started {
		p := shape
		p.Name, p.Node, p.Pool = fmt.Sprint("b", i), nodeName(i), ""
		p.Age = time.Duration(1+i) * time.Second
		started[i] = p
	}
	return started
}

// minCount makes three of ten groups need all their members, five need fewer, and two have the policy basic.
func (g *generator) minCount(members int) int {
	kind := g.IntN(10)
	switch {
	case kind < 3:
		return members
	case kind < 8:
		return 1 + g.IntN(members-1)
	}
	return 0
}

// addApps adds the PDBs of the running apps, and returns the apps' priorities. Up to four outrank the pending group.
func (g *generator) addApps() (priorities [apps]int32) {
	higher := pick(g, 0, 1, 2, 4)
	for app := range apps {
		priorities[app] = pick[int32](g, 10, 10, 20, 50)
		if app >= apps-higher {
			priorities[app] = 2 * Priority
		}
		if g.budgets && app%2 == 0 {
			g.world.Budgets[appName(app)] = int32(g.IntN(3))
		}
	}
	return priorities
}

// addNodes adds the nodes with their running pods.
func (g *generator) addNodes(count int, started []Pod, priorities [apps]int32) {
	w := g.world
	shuffled := g.Perm(count)
	notFull := shuffled[:g.IntN(min(count, len(w.Pending))+1)]
	sizes := g.Perm(count)
	ages := g.Perm(nodeGPUs*count + 8) // more than there can be pods
	for i := range count {
		n := Node{Name: nodeName(i), Zone: fmt.Sprint("z", i%3), Pool: g.pool()}
		extra := int64(sizes[i]) * 96000 / int64(count)
		n.Resources = Resources{MilliCPU: 32000 + extra, MiB: 131072 + 4*extra + g.Int64N(4096), GPUs: nodeGPUs}
		w.Nodes = append(w.Nodes, n)

		gpusToFill, portIsFree := n.GPUs, true
		if i < len(started) {
			w.Running = append(w.Running, started[i])
			gpusToFill -= started[i].GPUs
			portIsFree = false
		}
		if slices.Contains(notFull, i) {
			gpusToFill -= pick[int64](g, 2, 4, 4, 8, 8)
		}
		for gpusToFill > 0 {
			app := g.IntN(apps)
			p := Pod{Name: fmt.Sprintf("p%04d", len(w.Running)), Node: n.Name, App: appName(app), Priority: priorities[app],
				Age:       time.Duration(100+ages[len(w.Running)]) * time.Second,
				Resources: g.requests(gpusToFill)}
			if g.ports && portIsFree {
				p.HostPort = pick[int32](g, hostPort, 0, 0, 0, 0)
				portIsFree = p.HostPort == 0
			}
			if g.atomicGroups && 2 <= app && app <= 4 {
				p.Group = fmt.Sprintf("g%d-%d", app, g.IntN(1+count/5))
				w.Groups[p.Group] = Group{Priority: p.Priority, Atomic: true}
			}
			w.Running = append(w.Running, p)
			gpusToFill -= p.GPUs
		}
	}
}

// requests returns those of a running pod.
func (g *generator) requests(maxGPUs int64) Resources {
	gpus := min(maxGPUs, pick[int64](g, 1, 2, 2, 4, 4, 8))
	milliCPU := gpus * (500 + g.Int64N(3000))
	miB := gpus * (1024 + g.Int64N(12000))
	return Resources{MilliCPU: milliCPU, MiB: miB, GPUs: gpus}
}
