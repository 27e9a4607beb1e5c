package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"example.com/preemption"
)

// This file has what a pass knows of the cluster. Each pass reads it afresh from the pods, so nothing can go stale.

// A pass is one walk over the pending pods.
type pass struct {
	*scheduler
	now    time.Time
	nodes  []*node
	byName map[string]*node
	pdbs   []*preemption.PodDisruptionBudget
	frozen map[string]bool // the namespaces in which nobody is evicted, because a PDB is invalid
}

// A node is what a pass knows about one node.
type node struct {
	*preemption.Node
	pods      []*preemption.Pod // all that are bound, until they are gone
	nominated []*preemption.Pod // the earliest first
}

// A pdb asks that at least minAvailable of the selected pods of its namespace stay ready.
type pdb struct {
	namespace, name string
	selector        preemption.Selector
	minAvailable    int32
}

func (s *scheduler) newPass(now time.Time, nodes []*preemption.Node, pods []*preemption.Pod) *pass {
	fresh := &pass{scheduler: s, now: now, byName: make(map[string]*node), frozen: make(map[string]bool)}
	for _, n := range nodes {
		fresh.byName[n.Name] = &node{Node: n}
		fresh.nodes = append(fresh.nodes, fresh.byName[n.Name])
	}
	for _, p := range pods {
		switch n := fresh.byName[cmp.Or(p.NodeName, p.NominatedNode)]; {
		case n != nil && p.NodeName != "":
			n.pods = append(n.pods, p)
		case n != nil && isLive(p):
			n.nominated = append(n.nominated, p)
		}
	}
	return fresh
}

// nominate moves a pod's nomination to a node. An empty name clears it.
func (s *pass) nominate(pod *preemption.Pod, to string) {
	if pod.NominatedNode == to {
		return // it keeps its place among the nominees
	}
	if n := s.byName[pod.NominatedNode]; n != nil {
		n.nominated = only(n.nominated, func(p *preemption.Pod) bool { return p != pod })
	}
	pod.NominatedNode = to
	if n := s.byName[to]; n != nil {
		n.nominated = append(n.nominated, pod)
	}
}

// countPDBs works out what each PDB allows now. The library ignores one whose selector is invalid, and nobody knows
// which pods it was meant to protect. So nobody is evicted in its namespace.
func (s *pass) countPDBs(pdbs []pdb, pods []*preemption.Pod) (failures error) {
	// Matching hundreds of PDBs against all pods would take seconds, so each reads only the pods with its rarest label.
	type label struct{ namespace, key, value string }
	labelled := make(map[label][]*preemption.Pod)
	for _, p := range pods {
		for key, value := range p.Labels {
			l := label{p.Namespace, key, value}
			labelled[l] = append(labelled[l], p)
		}
	}
	for _, b := range pdbs {
		if err := b.validate(); err != nil {
			s.frozen[b.namespace] = true
			failures = errors.Join(failures, fmt.Errorf("no pod of namespace %q is evicted until you correct its PDB %q: %w", b.namespace, b.name, err))
			continue
		}
		fewest := pods
		for key, value := range b.selector.MatchLabels {
			if found := labelled[label{b.namespace, key, value}]; len(found) < len(fewest) {
				fewest = found
			}
		}
		s.pdbs = append(s.pdbs, b.count(fewest))
	}
	return failures
}

// validate asks for a label, because before 1.38 an empty selector protects nobody.
func (b pdb) validate() error {
	if len(b.selector.MatchLabels) == 0 {
		return errors.New("its selector needs at least one label in MatchLabels")
	}
	return b.selector.Validate()
}

// count lists terminating pods as disrupted, so that a further preemptor can share their room without a second charge.
func (b pdb) count(pods []*preemption.Pod) *preemption.PodDisruptionBudget {
	counted := &preemption.PodDisruptionBudget{Namespace: b.namespace, Name: b.name, Selector: &b.selector}
	var ready int32
	for _, p := range pods {
		if p.NodeName == "" || !covers(counted, p) {
			continue
		}
		if !isLive(p) {
			counted.Disrupted = append(counted.Disrupted, p.Name)
		} else if !p.NotReady {
			ready++
		}
	}
	counted.Allowed = max(ready-b.minAvailable, 0)
	return counted
}

// charge counts evictions against their PDBs for the rest of the pass, as the Eviction API does.
func (s *pass) charge(victims []*preemption.Pod) {
	for _, p := range only(victims, isLive) {
		for _, b := range s.pdbs {
			if covers(b, p) && !slices.Contains(b.Disrupted, p.Name) {
				b.Allowed = max(b.Allowed-1, 0)
				b.Disrupted = append(b.Disrupted, p.Name)
			}
		}
	}
}

func covers(b *preemption.PodDisruptionBudget, p *preemption.Pod) bool {
	return b.Namespace == p.Namespace && b.Selector.Matches(p.Labels)
}
