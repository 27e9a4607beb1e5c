package preemption

import (
	"fmt"
	"slices"

	"example.com/preemption/internal/columnar"
	"example.com/preemption/internal/quota"
)

// A job of 8 GPUs waits beside 14 idle ones, because no node has more than 7. This file finds such figures by counting. A device
// is idle for a job if no pod uses it, no nominee holds it, and the job may use its node.

// scatteredDevices describes the first device of which the idle amount is enough for a gang, but is in the wrong places. It
// returns "" if there is none, or if too little of any device is idle.
func (s *sizeCheck) scatteredDevices(g *Gang) (remark string) {
	for _, device := range requestedDevices(g.Members) {
		request := func(p *Pod) int64 { return p.Requests[device] }
		wanted := g.least(request)
		if wanted == 0 {
			continue
		}
		idle, nodes := s.cluster.idleAmounts(device), s.nodesOpenTo(g, device)
		sum := idle.Sum(nodes)
		if sum < wanted {
			return ""
		}
		if remark != "" {
			continue
		}
		if lack := s.cluster.lackOfPlaces(idle, nodes, g.leastAmounts(request), g.Within); lack != "" {
			remark = fmt.Sprintf("enough %s is idle, but scattered: %d in all, %s", device, sum, lack)
		}
	}
	return remark
}

// requestedDevices returns the devices that some pods request, by name.
func requestedDevices(pods []*Pod) (devices []string) {
	for _, p := range pods {
		for name := range p.Requests {
			if quota.IsDevice(name) && !slices.Contains(devices, name) {
				devices = append(devices, name)
			}
		}
	}
	slices.Sort(devices)
	return devices
}

// nodesOpenTo returns the nodes that some member with a device may use. It returns none if that is not known.
func (s *sizeCheck) nodesOpenTo(g *Gang, device string) (nodes columnar.NodeSet) {
	var last *nodePool
	for _, p := range g.Members {
		if p.Requests[device] == 0 || last != nil && allowTheSameNodes(last.pod, p) {
			continue
		}
		last = s.poolFor(p, false)
		own, isKnown := s.nodesOf(last, g.Within)
		if !isKnown {
			return nil
		}
		nodes.Add(own)
	}
	return nodes
}

// nodesOf returns the nodes of a pool that have a label, or all of them for "". If each pod had a pool of its own, that would
// make a cycle quadratic. So it reports false once the cycle has read each node as often as there may be pools.
func (s *sizeCheck) nodesOf(x *nodePool, label string) (columnar.NodeSet, bool) {
	if nodes, isKnown := x.byLabel[label]; isKnown || s.reads >= mostPools*len(s.cluster.nodes) {
		return nodes, isKnown
	}
	nodes := columnar.AllNodes(len(s.cluster.nodes))
	nodes.Subtract(x.unselected)
	for i := range nodes.All {
		n := s.cluster.nodes[i]
		_, isLabelled := n.Labels[label]
		nodes.Set(i, (isLabelled || label == "") && x.statusOf(n).Fits())
		s.reads++
	}
	if x.byLabel == nil {
		x.byLabel = make(map[string]columnar.NodeSet)
	}
	x.byLabel[label] = nodes
	return nodes, true
}

// lackOfPlaces says why the idle amounts of some nodes cannot serve these requests, or returns "". It counts the places for each
// size of request, which the larger requests need too. So it may miss that several sizes do not fit together.
func (c *Cluster) lackOfPlaces(idle columnar.SlicedColumn, nodes columnar.NodeSet, requests []int64, within string) string {
	slices.Sort(requests)
	if most, largest := idle.Max(nodes), requests[len(requests)-1]; most < largest {
		return fmt.Sprintf("at most %d on one node, and a pod needs %d", most, largest)
	}
	for i, size := range requests {
		if size == 0 || i > 0 && size == requests[i-1] {
			continue
		}
		needed := len(requests) - i
		if places := c.mostPlaces(idle, nodes, size, needed, within); places < needed {
			return fmt.Sprintf("with room for %s of %d%s, and it needs %d", plural(places, "pod"), size, inOne(within), needed)
		}
	}
	return ""
}

// mostPlaces counts the pods of one size that the best domain takes, until there are enough.
func (c *Cluster) mostPlaces(idle columnar.SlicedColumn, nodes columnar.NodeSet, size int64, needed int, within string) (most int) {
	domainOf, places := func(int) int32 { return 0 }, []int{0}
	if within != "" {
		d := clusterTopology{c}.domains(within)
		domainOf, places = func(node int) int32 { return d.ofNode[node] }, make([]int, len(d.numbers))
	}
	for node := range idle.AtLeast(nodes, size).All {
		d := domainOf(node)
		places[d] += int(min(idle.At(node)/size, int64(needed)))
		if most = max(most, places[d]); most >= needed {
			break
		}
	}
	return most
}
