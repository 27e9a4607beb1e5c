package preemption

import (
	"cmp"
	"slices"
	"sync"
)

// conflicts counts, by domain of one topology key, the pods that the preemptor may not join.
type conflicts struct {
	*domains
	byDomain sparse[domainConflicts]
	census   *census // if it is not nil, it takes the place of byDomain
	total    int
	// victims lists, by node, those of lower priority and those in groups. It is empty if there are none.
	// Only victimsOn may read a list.
	victims sparse[[]*Pod]
	grouped bool // some are in a group
	// pods lists them by domain and name. Only explanations need it.
	pods func() [][]*Pod
}

type domainConflicts struct {
	pods int32
	// only is 1 + the only node that has such pods outside groups. It is 0 if no node has any, and severalNodes if several have.
	only int32
	// notLower says that one of the pods outside groups has at least the preemptor's priority.
	notLower bool
}

const severalNodes = -1

func (c *conflicts) at(domain int32) int { return int(c.in(domain).pods) }

func (c *conflicts) in(domain int32) domainConflicts {
	if domain == noDomain {
		return domainConflicts{}
	}
	if c.census != nil { // no eviction helps in a domain with such pods, so their nodes do not matter
		pods := c.census.counts.get(domain)
		return domainConflicts{pods: pods, notLower: pods > 0}
	}
	return c.byDomain.get(domain)
}

// newConflicts reads the pods only if their census is nil.
func newConflicts(d *domains, preemptor *Pod, pods boundPods, k *census) *conflicts {
	c := &conflicts{domains: d, census: k}
	if k != nil {
		c.total = k.total
	} else {
		c.read(preemptor, pods)
	}
	c.pods = sync.OnceValue(func() [][]*Pod {
		lists := make([][]*Pod, len(d.numbers))
		pods(func(p *Pod, node int) {
			if domain := d.ofNode[node]; domain != noDomain {
				lists[domain] = append(lists[domain], p)
			}
		})
		for _, list := range lists {
			slices.SortFunc(list, func(a, b *Pod) int {
				return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
			})
		}
		return lists
	})
	return c
}

func (c *conflicts) read(preemptor *Pod, pods boundPods) {
	d := c.domains
	var slab []*Pod // most nodes list one pod
	pods(func(p *Pod, node int) {
		domain := d.ofNode[node]
		if domain == noDomain {
			return
		}
		there := c.byDomain.entry(domain, len(d.numbers))
		there.pods++
		c.total++
		switch only := &there.only; {
		case p.Group != "": // it may be evicted from another node, and at its group's priority
			c.grouped = true
		case *only == 0 || *only == int32(node+1):
			*only = int32(node + 1)
		default:
			*only = severalNodes
		}
		if p.Group == "" && p.Priority >= preemptor.Priority {
			there.notLower = true
			return
		}
		// The other lists are never read, and would take most of a decision's time.
		switch list := c.victims.entry(int32(node), len(d.ofNode)); {
		case c.outOfReach(node):
		case len(*list) == 0:
			slab = append(slab, p)
			*list = slices.Clip(slab[len(slab)-1:])
		default:
			*list = append(*list, p)
		}
	})
}

// outOfReach reports whether a conflicting pod on another node keeps the preemptor off this one, whatever
// is evicted here.
func (c *conflicts) outOfReach(node int) bool {
	only := c.in(c.ofNode[node]).only
	return only != 0 && only != int32(node+1)
}

// victimsOn returns the listed pods of a node. It returns none where a conflict is out of reach, because
// the order of maps has decided which pods were listed there.
func (c *conflicts) victimsOn(node int) []*Pod {
	if c.outOfReach(node) {
		return nil
	}
	return c.victims.get(int32(node))
}
