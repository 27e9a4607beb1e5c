package groupcycle

import (
	"time"

	"example.com/preemption"
)

// These are the same in all worlds.
const (
	Namespace = "ns"
	Job       = "job" // the name of the pending group, and the app of its members
	Priority  = 100   // of that group and its members
	GPU       = "example.com/gpu"
	MaxPods   = 110 // on a node
)

// These are the keys of labels.
const (
	AppLabel  = "app"
	HostLabel = "host"
	ZoneLabel = "zone"
	PoolLabel = "pool"
)

// AnyApp stands for an empty selector.
const AnyApp = "*"

// Taint is the key of the only taint, whose effect is NoSchedule.
const Taint = "special"

// Epoch is the time at which a world begins. A test in virtual time begins then too.
var Epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// A World is a cluster with one pending pod group.
type World struct {
	Release preemption.Release
	Nodes   []Node
	Running []Pod // which may include members of the group
	Pending []Pod // the other members
	// Nominees are single pods. They fit nowhere and may not preempt, so only the group can clear their nominations.
	Nominees []Pod

	MinCount      int  // of the whole group, with its running members; zero stands for the policy basic
	NeverPreempts bool // the members have the preemption policy Never
	OneByOne      bool // victims terminate one at a time, and the group is tried after each

	Groups  Groups
	Budgets map[string]int32 // the disruptions that the PDB of each app allows
}

// Groups are those of the running pods, by name.
type Groups map[string]Group

// A Group has the priority of its pods.
type Group struct {
	Priority int32
	Atomic   bool // it can only be disrupted as a whole
}

// Resources are what a node has, or what a pod requests.
type Resources struct{ MilliCPU, MiB, GPUs int64 }

// A Node is ready. Package podcycle has the same nodes and pods.
type Node struct {
	Name, Zone, Pool string
	Resources
	Slots             int64 // for pods; zero stands for MaxPods
	Tainted, Cordoned bool
}

// Labels returns the labels that the pods' constraints refer to.
func (n Node) Labels() map[string]string {
	return map[string]string{HostLabel: n.Name, ZoneLabel: n.Zone, PoolLabel: n.Pool}
}

// A Pod has only required constraints. A zero field stands for none.
type Pod struct {
	Name, App, Group string
	Priority         int32
	Resources

	Node        string
	Age         time.Duration // of a running pod at the Epoch, so it is negative for one that starts later
	Unstarted   bool          // it is bound, but has no start time
	Termination preemption.Termination
	Nominated   string

	NeverPreempts, Tolerates bool

	HostPort         int32
	Pool             string   // that its node selector names
	PinnedTo         string   // the only node that its node affinity allows
	RepelsOnHost     string   // the app that its anti-affinity selects
	RepelsInZone     string   // likewise
	JoinsInZone      string   // the app that its affinity selects
	SpreadsWith      []string // the apps that its spread selects, with a maximum skew of one
	SpreadsOverHosts bool     // and not over zones
}

// Labels returns nil for a pod without an app.
func (p Pod) Labels() map[string]string {
	if p.App == "" {
		return nil
	}
	return map[string]string{AppLabel: p.App}
}

// SpreadKey returns the label by which the pod spreads.
func (p Pod) SpreadKey() string {
	if p.SpreadsOverHosts {
		return HostLabel
	}
	return ZoneLabel
}
