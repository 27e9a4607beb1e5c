package preemption

import (
	"cmp"
	"slices"

	"example.com/preemption/internal/best"
	"example.com/preemption/internal/claimed"
	"example.com/preemption/internal/quota"
	"example.com/preemption/internal/score"
)

// A pod of one GPU can evict a notebook of one, or a job of eight. This file says how many devices each victim holds, so that the
// notebook goes. revision_devices.go has the rule.

const (
	// oneDevice is what a whole device counts as, so that a quarter of a GPU counts too.
	oneDevice = 8
	// A node that has more than mostWholeDevices of a resource counts it in other units, such as MiB or handles. All that it has of
	// that resource then counts as devicesOfNode.
	mostWholeDevices = 16
	devicesOfNode    = 8
)

// devicesHeld returns what a pod holds on its node, in eighths of a device and rounded down. Only the resource of which it holds the
// most counts, because one GPU is often requested under several names. Beside a whole device, other units are its memory or handles.
func devicesHeld(p *Pod, n *Node) int64 {
	var whole, shares int64
	count := func(amount, all int64) {
		if all == claimed.Unlimited || all < amount {
			all = amount
		}
		if all > mostWholeDevices {
			const ofNode = devicesOfNode * oneDevice
			shares = max(shares, ofNode-score.Share(ofNode, all-amount, all))
		} else {
			whole = max(whole, amount*oneDevice)
		}
	}
	for name, amount := range p.Requests {
		if amount > 0 && quota.IsDevice(name) {
			count(amount, n.Allocatable[name])
		}
	}
	_, byClaims := claimed.Split(p.Object)
	for _, d := range byClaims {
		count(d.Held, d.OfNode)
	}
	return cmp.Or(whole, shares)
}

func devicesOf(victims ...*Victim) (held int64) {
	for _, v := range victims {
		for i, p := range v.Pods {
			held += devicesHeld(p, v.Nodes[i])
		}
	}
	return held
}

// fewestDevices has no exported name. It is among the orders only during the search of revision_devices.go.
var fewestDevices = Order{"fewest devices", compareDevices}

func compareDevices(a, b *Candidate) int {
	return score.ByDevices(&score.Score{Devices: devicesOf(a.Victims...)}, &score.Score{Devices: devicesOf(b.Victims...)})
}

// scoreFor is score with the devices, if the criteria have them. They take longer to add up than all the rest.
func (c *Candidate) scoreFor(criteria []best.Criterion) score.Score {
	s := c.score()
	if slices.Contains(criteria, best.Devices) {
		s.Devices = devicesOf(c.Victims...)
	}
	return s
}
