// Package promises has the scenes that test the promises of docs/promises.md, as data, and their judge. Each route plays
// all scenes in a test named TestPromises. The bounds of the scenes are model-labelled.
package promises

import (
	"fmt"
	"time"
)

// The labels of nodes and pods.
const (
	HostLabel  = "kubernetes.io/hostname"
	ZoneLabel  = "topology.kubernetes.io/zone"
	OwnerLabel = "owner"
)

const (
	// Namespace is that of all pods.
	Namespace = "shop"
	// NodeMilliCPU is the size of every node.
	NodeMilliCPU = 4000
)

// A Scene is a cluster, what happens to it, and how many pods may be evicted. Its times count from its beginning.
type Scene struct {
	Name    string
	Nodes   []Node
	Batches []*Batch
	// Length is how long the scene is played, in virtual time.
	Length time.Duration
	// At each of Restarts the scheduler loses its memory, and goes on from the stored objects.
	Restarts []time.Duration
	// LeastVictims also shows that a route has met the scene's trouble.
	LeastVictims, MostVictims int
}

// A Node is a machine.
type Node struct {
	Name, Zone string
	Hangs      bool // a deleted pod never ends on it
}

// Labels returns the node's labels in a new map.
func (n Node) Labels() map[string]string {
	return map[string]string{HostLabel: n.Name, ZoneLabel: n.Zone}
}

// A Batch is a number of equal pods that come and go together. Its controller replaces each victim as soon as that is evicted.
type Batch struct {
	Name string
	// Kind and Owner name the controller, which several batches can share. Owner is also the value of [OwnerLabel].
	Kind, Owner string
	// With a Group, the pods start together and are evicted together.
	Group    string
	Priority int32
	MilliCPU int64
	Grace    time.Duration

	Zone     string // the only one that takes the pods, or ""
	HostPort int32  // or zero
	// The pods avoid those of Avoids, and keep a skew of at most one among those of Spreads. Each may be nil.
	Avoids, Spreads *Term

	// RunsOn has the index of a node for each pod that runs at the beginning.
	RunsOn []int
	// Pending pods are created at the time Arrives.
	Pending int
	Arrives time.Duration
	// At the time Deleted the pods begin their grace period, and at the time Finishes they are gone at once. Neither
	// causes replacements. Zero means never. A deletion comes before the arrivals of the same time.
	Deleted, Finishes time.Duration

	// StartsWithin is how long after their arrival all pending pods must have been bound. With zero they need not start.
	StartsWithin time.Duration
	// NeverStarts says that none of them can be bound.
	NeverStarts bool
}

// A Term selects the pods of some owners, in the domains of a node label.
type Term struct {
	Key    string
	Owners []string
}

// Size returns the number of pods without their replacements. For a group that is its minimum.
func (b *Batch) Size() int { return len(b.RunsOn) + b.Pending }

// PodName names the batch's pods in the order of their creation, from zero.
func (b *Batch) PodName(i int) string { return fmt.Sprintf("%s-%03d", b.Name, i) }

// Age returns how long a pod has run on the node with this index when a scene begins. The first nodes have the youngest
// pods, so every route takes its victims there first.
func Age(node int) time.Duration { return time.Hour + time.Duration(node)*time.Minute }
