package podcycle

import (
	"slices"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/groupcycle"
)

// A World is a full cluster, with what will happen to it.
type World struct {
	Release preemption.Release
	Nodes   []*groupcycle.Node // in the order in which they came
	Pods    []*Pod             // the oldest first
	Groups  groupcycle.Groups
	Budgets []Budget // no pod has two, because kube-scheduler would charge them in any order

	// Plain says that on a node which admits a pod, only cpu, memory and GPUs decide whether it fits.
	Plain bool

	changes []change
}

// A Pod is pending if it has no node.
type Pod struct {
	*groupcycle.Pod
	Ready, Deleted bool

	grace, startup time.Duration
	replaced       bool // its owner creates another once it is deleted
	finalizer      bool // it stays for its grace period even if it is pending
	dropped        bool // it is pending and deleted, and kube-scheduler has taken it out of its queue
}

// A Budget is a PDB, which is named after its first app.
type Budget struct {
	Apps         []string
	MinAvailable int32
}

// A change happens without the scheduler.
type change struct {
	at   time.Duration
	make func(*Platform)
}

// Allowed counts a PDB as the disruption controller does.
func (w *World) Allowed(b Budget) int32 {
	isHealthy := func(p *Pod) bool { return p.Ready && !p.Deleted && b.Covers(p) }
	return max(0, int32(len(w.podsThat(isHealthy)))-b.MinAvailable)
}

// Covers reports whether a PDB selects a pod.
func (b Budget) Covers(p *Pod) bool { return b.coversApp(p.App) }

func (b Budget) coversApp(app string) bool {
	return b.Apps[0] == groupcycle.AnyApp || slices.Contains(b.Apps, app)
}

// Pod returns nil for a pod that is gone.
func (w *World) Pod(name string) *Pod {
	if i := slices.IndexFunc(w.Pods, func(p *Pod) bool { return p.Name == name }); i >= 0 {
		return w.Pods[i]
	}
	return nil
}

// NodeIndex returns a node's place in Nodes, or -1.
func (w *World) NodeIndex(name string) int {
	return slices.IndexFunc(w.Nodes, func(n *groupcycle.Node) bool { return n.Name == name })
}

func (w *World) podsThat(test func(*Pod) bool) []*Pod {
	return slices.DeleteFunc(slices.Clone(w.Pods), func(p *Pod) bool { return !test(p) })
}

func (w *World) podsOn(n *groupcycle.Node) []*Pod {
	return w.podsThat(func(p *Pod) bool { return p.Node == n.Name })
}

// hasRoom checks the rules that concern the pods of one node.
func (w *World) hasRoom(p *Pod, n *groupcycle.Node) bool {
	used, others := p.Resources, w.podsOn(n)
	for _, o := range others {
		used.MilliCPU, used.MiB, used.GPUs = used.MilliCPU+o.MilliCPU, used.MiB+o.MiB, used.GPUs+o.GPUs
		if p.HostPort != 0 && p.HostPort == o.HostPort || p.repels(o) || o.repels(p) {
			return false
		}
	}
	return used.MilliCPU <= n.MilliCPU && used.MiB <= n.MiB && used.GPUs <= n.GPUs && int64(len(others)) < n.Slots
}

func (p *Pod) repels(other *Pod) bool { return p.RepelsOnHost != "" && p.RepelsOnHost == other.App }

// named returns a pod with the same template.
func (p *Pod) named(name string) *Pod {
	spec := *p.Pod
	spec.Name, spec.Node, spec.Nominated, spec.Unstarted = name, "", "", false
	return &Pod{Pod: &spec, grace: p.grace, startup: p.startup, replaced: p.replaced}
}
