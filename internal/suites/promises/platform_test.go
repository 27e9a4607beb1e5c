package promises_test

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/promises"
)

// A route is a scheduler without Kubernetes.
type route struct {
	name        string
	cycle       func(*platform)
	setsArrived bool // only Schedule asks that of its caller
	rebuilds    bool // it makes a new cluster for each cycle
}

// A platform stores pods, and keeps its scheduler's cluster up to date.
type platform struct {
	route
	t       *testing.T
	world   *promises.World
	cluster *preemption.Cluster
	empty   preemption.ClusterState
	names   []string // in the order of their creation, with those that are gone
	stored  map[string]*preemption.Pod
	now     time.Time
	changed bool // in this cycle
}

// play has a cycle after each change, and otherwise every 15 seconds.
func (r route) play(t *testing.T, s *promises.Scene) promises.Outcome {
	p := &platform{route: r, t: t, empty: s.EmptyCluster(), stored: map[string]*preemption.Pod{}, now: promises.Beginning}
	p.Restart()
	p.world = promises.NewWorld(s, p)
	for at := time.Duration(0); at < s.Length; {
		p.now = promises.Beginning.Add(at)
		p.world.Advance(at)
		if r.rebuilds {
			p.Restart()
		}
		p.changed = false
		r.cycle(p)
		if p.changed {
			at += time.Second
		} else {
			at = min(at+15*time.Second, p.world.Next())
		}
	}
	return p.world.Outcome
}

func (p *platform) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *platform) Create(b *promises.Batch, name, node string, age time.Duration) {
	pod := b.Pod(name)
	if node != "" {
		pod.NodeName, pod.Start = node, p.now.Add(-age)
	} else if p.setsArrived {
		pod.Arrived = p.now
	}
	p.names = append(p.names, name)
	p.store(pod)
	p.must(p.cluster.AddPod(pod))
}

func (p *platform) Delete(name string) {
	pod := p.copyOf(name)
	pod.Termination, pod.TerminatesAt = preemption.TerminatingOther, p.now.Add(pod.GracePeriod)
	p.update(pod)
}

func (p *platform) Remove(name string) {
	delete(p.stored, name)
	p.must(p.cluster.RemovePod(promises.Namespace, name))
}

func (p *platform) Restart() {
	state := p.empty
	state.Pods = p.pods()
	var err error
	p.cluster, err = preemption.NewCluster(state)
	p.must(err)
}

// pods returns the stored pods, the oldest first.
func (p *platform) pods() []*preemption.Pod {
	pods := make([]*preemption.Pod, len(p.names))
	for i, name := range p.names {
		pods[i] = p.stored[name]
	}
	return slices.DeleteFunc(pods, func(pod *preemption.Pod) bool { return pod == nil })
}

// copyOf returns a copy of the cluster's version of a pod.
func (p *platform) copyOf(name string) *preemption.Pod {
	return new(*p.cluster.Pod(promises.Namespace, name))
}

func (p *platform) store(pods ...*preemption.Pod) {
	for _, pod := range pods {
		p.stored[pod.Name], p.changed = pod, true
	}
}

func (p *platform) update(pod *preemption.Pod) {
	p.store(pod)
	p.must(p.cluster.UpdatePod(pod))
}
