package podcycle

import (
	"slices"
	"time"

	"example.com/preemption/internal/testkit/groupcycle"
)

// A disturbance chooses its target only when it happens, so that it can aim at a nominee and its node.
type disturbance struct {
	choice int
	lasts  time.Duration
}

func (d disturbance) oneOf(pods []*Pod) *Pod {
	if len(pods) == 0 {
		return nil
	}
	return pods[d.choice%len(pods)]
}

func (d disturbance) nominee(on *Platform) *Pod {
	return d.oneOf(on.podsThat(func(p *Pod) bool { return !p.Deleted && on.NodeIndex(p.Nominated) >= 0 }))
}

func (d disturbance) node(on *Platform) *groupcycle.Node {
	if p := d.nominee(on); p != nil {
		return on.Nodes[on.NodeIndex(p.Nominated)]
	}
	return on.Nodes[d.choice%len(on.Nodes)]
}

func (d disturbance) endRunningPod(on *Platform, end func(*Platform, *Pod)) {
	if p := d.oneOf(on.podsThat(func(p *Pod) bool { return p.Node != "" && !p.Deleted && p.Group == "" })); p != nil {
		end(on, p)
	}
}

func (d disturbance) cancelNominee(on *Platform) {
	if p := d.nominee(on); p != nil {
		on.delete(p)
	}
}

// endGrace lets a node's terminating pods stop early.
func (d disturbance) endGrace(on *Platform) {
	for _, p := range on.podsOn(d.node(on)) {
		if p.Deleted {
			on.remove(p)
		}
	}
}

// intrude lets another scheduler take free room, whoever is nominated there.
func (d disturbance) intrude(on *Platform, p *Pod) {
	if n := d.node(on); on.hasRoom(p, n) {
		p.Node, p.Age, p.Ready = n.Name, on.nextAge(), true
		on.add(p)
	}
}

func (d disturbance) cordon(on *Platform) {
	d.forAWhile(on, func(n *groupcycle.Node) { n.Cordoned = !n.Cordoned })
}

func (d disturbance) taint(on *Platform) {
	d.forAWhile(on, func(n *groupcycle.Node) { n.Tainted = !n.Tainted })
}

func (d disturbance) forAWhile(on *Platform, toggle func(*groupcycle.Node)) {
	n := d.node(on)
	update := func(on *Platform) {
		toggle(n)
		if slices.Contains(on.Nodes, n) {
			on.watcher.NodeChanged(n)
		}
	}
	update(on)
	on.after(d.lasts, update)
}

// loseNode removes a node, which comes back later without its pods. Two nodes always stay.
func (d disturbance) loseNode(on *Platform) {
	if len(on.Nodes) < 3 {
		return
	}
	n := d.node(on)
	for _, p := range on.podsOn(n) {
		on.remove(p)
	}
	on.Nodes = slices.DeleteFunc(on.Nodes, func(other *groupcycle.Node) bool { return other == n })
	on.watcher.NodeGone(n)
	on.after(d.lasts, func(on *Platform) { on.join(n) })
}
