package relocate_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// This file defines a legal plan by the numbers of a scene. It uses nothing of the library.

// An outcome is the pods that hold room once a plan is done.
type outcome struct {
	*scene
	pods   []pod
	placed map[string]string // the members and the moved pods, with their nodes
	nodes  map[string]node
	apps   map[string][]pod // the same pods by app, so that large clusters are quick to check
}

func (s *scene) outcome(placed map[string]string) outcome {
	o := outcome{scene: s, placed: placed, nodes: make(map[string]node), apps: make(map[string][]pod)}
	for _, n := range s.Nodes {
		o.nodes[n.Name] = n
	}
	for _, p := range slices.Concat(s.Pods, s.Job) {
		p.Node = cmp.Or(placed[p.Name], p.Node)
		if gone := p.Leaving && !p.Fixed; p.Node != "" && !gone {
			o.pods = append(o.pods, p)
			o.apps[p.App] = append(o.apps[p.App], p)
		}
	}
	return o
}

// checkLegal returns the rules that a plan breaks.
func (s *scene) checkLegal(placed map[string]string) error {
	before, after := s.outcome(nil), s.outcome(placed)
	errs := []error{after.checkJob(), after.checkStops()}
	for _, p := range after.pods {
		if placed[p.Name] != "" {
			errs = append(errs, after.checkPlace(p))
		} else if !p.Leaving && (after.skew(p) > max(before.skew(p), 1) || after.lonely(p) && !before.lonely(p)) {
			errs = append(errs, fmt.Errorf("%s stays, and its spread or affinity is worse than before", p.Name))
		}
	}
	return errors.Join(errs...)
}

func (o outcome) rack(p pod) string { return o.nodes[p.Node].Rack }

func (o outcome) sum(amount func(pod) int64, counts func(pod) bool) (sum int64) {
	for _, p := range o.pods {
		if counts(p) {
			sum += amount(p)
		}
	}
	return sum
}

func (o outcome) count(counts func(pod) bool) int {
	return int(o.sum(func(pod) int64 { return 1 }, counts))
}

func (o outcome) checkJob() error {
	racks, placed := make(map[string]bool), 0
	for _, m := range o.Job {
		if n := o.placed[m.Name]; n != "" {
			racks[o.nodes[n].Rack] = true
			placed++
		}
	}
	if placed < cmp.Or(o.Min, len(o.Job)) || o.Rack && len(racks) > 1 {
		return fmt.Errorf("%d members are placed, in %d racks", placed, len(racks))
	}
	return nil
}

// checkStops checks that the moved pods may be stopped.
func (o outcome) checkStops() error {
	allowed := maps.Clone(o.Budgets)
	for _, p := range o.Pods {
		if o.placed[p.Name] == "" {
			continue
		}
		unpinned, ownGroup := p.Pinned && o.placed[p.Name] != p.Node, p.Group != "" && p.Group == o.Job[0].Group
		if p.Fixed || p.Leaving || p.Nominated || p.Priority >= 2e9 || unpinned || ownGroup {
			return fmt.Errorf("%s must not move", p.Name)
		}
		if p.Budget != "" {
			allowed[p.Budget]--
			if allowed[p.Budget] < 0 {
				return fmt.Errorf("PDB %s is violated", p.Budget)
			}
		}
		g := o.group(p.Group)
		keepRunning := o.count(func(q pod) bool {
			return q.Group == g.Name && o.placed[q.Name] == "" && !q.Leaving && !q.Nominated
		})
		if g.Name != "" && keepRunning > 0 && (g.Min == 0 || keepRunning < g.Min || p.Required) {
			return fmt.Errorf("%s moves while %d pods of its group run on", p.Name, keepRunning)
		}
	}
	return nil
}

// checkPlace checks a member or a moved pod on its new node.
func (o outcome) checkPlace(p pod) error {
	n := o.nodes[p.Node]
	gpus, cpus := func(q pod) int64 { return q.GPU }, func(q pod) int64 { return q.CPU }
	beside := func(q pod) bool { return q.Node == p.Node }
	astray := func(q pod) bool { return q.Group == p.Group && !q.Leaving && o.rack(q) != n.Rack }
	overLimit := func(limited queue) bool {
		below := func(q pod) bool { return !q.Leaving && o.isBelow(q.Queue, limited.Name) }
		return limited.Limit > 0 && below(p) && o.sum(gpus, below) > limited.Limit
	}
	for rule, broken := range map[string]bool{
		"GPUs":          p.GPU > 0 && o.sum(gpus, beside) > n.GPU,
		"CPUs":          p.CPU > 0 && o.sum(cpus, beside) > n.CPU,
		"node selector": p.Only != "" && p.Only != n.Rack,
		"node affinity": p.Model != "" && p.Model != n.Model,
		"anti-affinity": p.Apart && o.count(func(q pod) bool { return q.Apart && beside(q) }) > 1,
		"affinity":      o.lonely(p),
		"spread":        o.skew(p) > 1,
		"group's rack":  o.group(p.Group).Rack && o.count(astray) > 0,
		"limit":         p.GPU > 0 && slices.ContainsFunc(o.Queues, overLimit),
	} {
		if broken {
			return fmt.Errorf("%s on %s breaks the rule for %s", p.Name, p.Node, rule)
		}
	}
	return nil
}

func (s *scene) isBelow(leaf, name string) bool {
	isChild := func(q queue) bool { return q.Name == leaf && q.Parent == name }
	return leaf == name || slices.ContainsFunc(s.Queues, isChild)
}

// lonely reports whether a pod's affinity is unmet. The only pod of an app may be near that app anywhere.
func (o outcome) lonely(p pod) bool {
	if p.Near == "" {
		return false
	}
	partner := func(q pod) bool { return q.App == p.Near && q.Name != p.Name }
	near := o.count(func(q pod) bool { return partner(q) && o.rack(q) == o.rack(p) })
	return near == 0 && (p.App != p.Near || o.count(partner) > 0)
}

// skew returns by how many pods of its app a pod's rack is above the emptiest one, had the pod come last.
func (o outcome) skew(p pod) int {
	if !p.Spread {
		return 0
	}
	others := make(map[string]int)
	for _, n := range o.Nodes {
		others[n.Rack] = 0
	}
	for _, q := range o.apps[p.App] {
		if q.Name != p.Name && !q.Leaving {
			others[o.rack(q)]++
		}
	}
	return others[o.rack(p)] + 1 - slices.Min(slices.Collect(maps.Values(others)))
}
