package preemption

import (
	"errors"
	"fmt"
	"slices"
)

// DryRun returns a fresh dry run of one node for [NodeCase.DryRun] or [FitsWithNominated], and needs no [Cluster]. Pass
// all pods that are bound to the node, also those that terminate or cannot be evicted. The slice is neither changed nor
// kept. Nominees belong in [NodeCase.Nominated] instead.
//
// The function is then the only filter, so it has to check resources too. Each fit test shows it the pods that are left
// and the nominees that keep their room, but no member of a group on another node. It must not change or keep that list.
// If your framework has running totals for a node, [NewDryRun] is faster.
//
// A nil function, preemptor, node or pod is an error of the call that uses the dry run. A selection also fails if pods
// lacks a victim on this node, or has a pod that does not belong there. A clone does not stand for a victim.
func (f FilterFunc) DryRun(preemptor *Pod, node *Node, pods []*Pod) DryRun {
	run := &checkedFuncRun{funcRun: funcRun{preparedFunc{f: f, preemptor: preemptor}, node, slices.Clone(pods)}}
	switch i := slices.Index(pods, nil); {
	case f == nil:
		run.err = errors.New("FilterFunc.DryRun: the function is nil: set it to your filter")
	case preemptor == nil:
		run.err = errors.New("FilterFunc.DryRun: the preemptor is nil: pass the pending pod")
	case node == nil:
		run.err = errors.New("FilterFunc.DryRun: the node is nil: pass the one that the pods are bound to")
	case i >= 0:
		run.err = fmt.Errorf("FilterFunc.DryRun: pods[%d] is nil: leave it out", i)
	}
	return run
}

// A checkedFuncRun is made from a caller's own arguments, which no Cluster has validated.
type checkedFuncRun struct {
	funcRun
	err error // what is wrong with them
}

func (r *checkedFuncRun) Add(p *Pod, on *Node) error {
	if p == nil || on == nil {
		return errors.New("FilterFunc.DryRun: an added pod or its node is nil: pass both")
	}
	return r.funcRun.Add(p, on)
}

func (r *checkedFuncRun) Fits() (Status, error) {
	if r.err != nil {
		return Status{}, r.err
	}
	return r.funcRun.Fits()
}

// validateFor finds the mistakes that would silently change the victims of a case.
func (r *checkedFuncRun) validateFor(c *NodeCase) error {
	if r.err != nil {
		return c.invalid(nil, r.err)
	}
	if !sameNode(c.Node, r.node) || !samePod(c.Preemptor, r.preemptor) {
		return c.invalid(nil, errors.New("the dry run is of another case: pass the same preemptor and node to NodeCase and FilterFunc.DryRun"))
	}
	for i, p := range r.pods {
		if p == r.preemptor || p.NodeName != "" && p.NodeName != r.node.Name || slices.Contains(c.Nominated, p) {
			return c.invalid(p, errors.New("the pod is not bound to this node: do not pass it to FilterFunc.DryRun"))
		}
		if slices.Contains(r.pods[:i], p) {
			return c.invalid(p, errors.New("the pod is in the dry run twice: pass it to FilterFunc.DryRun once"))
		}
	}
	return r.findVictimsOf(c)
}

// findVictimsOf is needed because Remove would not notice every missing victim. With Monotone, most are never removed.
func (r *checkedFuncRun) findVictimsOf(c *NodeCase) error {
	for _, v := range c.Victims {
		if v.isLargeAndProtected(ceiling(c.Preemptor.Priority, c.AnyPriority)) {
			continue
		}
		for i, p := range v.Pods {
			if v.Nodes[i] == nil {
				return c.invalid(p, errors.New("the victim's node is nil: give it the node that the pod runs on"))
			}
			if sameNode(v.Nodes[i], r.node) && !slices.Contains(r.pods, p) {
				return c.invalid(p, errors.New("the victim is missing from the dry run: "+
					"call FilterFunc.DryRun again for each selection, and list this very pod in its pods, not a clone"))
			}
		}
	}
	return nil
}
