package decide

import (
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/internal/library"
	"example.com/preemption/scheduler/internal/statustext"
)

// kube-scheduler lets a victim's replacement start where the preemptor's anti-affinity or spread has to evict it again. So
// Filter keeps a pod out of the domains that the library closes to it, and so do the dry runs of its preemption.
//
// The library is asked once in a cycle, for all members of a pod group together. That happens at the first call of Filter,
// when no member is assumed yet. Later the state would take an assumed member for bound, and never notice that it has gone,
// because the snapshot's generations do not change.

// A closure has the domains that are closed to the pods of one cycle. It is never modified.
type closure struct {
	cycle   any // from identityOf; nil during an attempt, whose dry runs make cycles of their own
	domains map[types.UID]closedDomains
	by      sets.Set[types.UID] // the nominees that may have closed them
	isFinal bool                // binding the first pod would close nothing more to its replicas
}

type closedDomains interface {
	Has(nodeLabels map[string]string) bool
}

func (c *closure) closes(pod *v1.Pod, node fwk.NodeInfo) bool {
	domains := c.domains[pod.UID]
	return domains != nil && domains.Has(node.Node().Labels)
}

func (c *closure) holdsIn(cycle any) bool { return c != nil && (c.cycle == nil || c.cycle == cycle) }

// identityOf returns a value that a cycle shares with its clones, and with the cycles of its group's other members. The state
// itself cannot keep the closure: a node that has nominees is filtered on a clone, so each would ask the library again.
func identityOf(cycle fwk.CycleState) any {
	if group := cycle.GetPodGroupSchedulingCycle(); group != nil {
		for group.GetParentPlacementCycleState() != nil { // each child of a composite group has a state of its own
			group = group.GetParentPlacementCycleState().GetPodGroupSchedulingCycle()
		}
		return group
	}
	if shared, err := cycle.Read(framework.PodsToActivateKey); err == nil {
		return shared
	}
	return cycle
}

// repels reports whether nominees close any domains. That takes Filter to keep pods out, and PostFilter to wake them.
func (d *Decider) repels() bool {
	return d.siblings != nil && !d.policy.Shadow && !d.registration().lacksAPoint
}

// closureIn returns the closure of a pod's cycle. The nodes are filtered concurrently, and the first call finds it.
func (d *Decider) closureIn(cycle fwk.CycleState, pod *v1.Pod) *closure {
	id := identityOf(cycle)
	if c := d.closure.Load(); c.holdsIn(id) {
		return c
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if c := d.closure.Load(); c.holdsIn(id) {
		return c
	}
	c := closure{}
	if !d.present.isEmpty() {
		c = d.findOrReuse(d.scheduledWith(pod))
	}
	c.cycle = id
	d.closure.Store(&c)
	return &c
}

// findClosure asks the library. The caller has the lock. After an error the pods are scheduled as by kube-scheduler.
func (d *Decider) findClosure(pods []*v1.Pod) closure {
	if !d.repels() || len(pods) == 0 || pods[0].Spec.NodeName != "" { // a pod that is resized stays where it is
		return closure{}
	}
	c := closure{by: d.present.thatMayRepel(pods)}
	if len(c.by) == 0 {
		return closure{isFinal: true}
	}
	if objects := &d.state.objects; objects.corrected == nil { // the cluster that is built now will serve the attempts too
		objects.corrected = d.evictions.ledger.Budgets()
	}
	var err error
	if c.domains, err = d.state.closedTo(pods); err != nil {
		d.logger.V(2).Info("The library cannot tell which nominees repel a pod", "pod", klog.KObj(pods[0]), "err", err)
	}
	if len(c.domains) == 0 {
		return closure{}
	}
	c.isFinal = d.state.closesAll(c, pods[0])
	return c
}

// closedTo leaves out the pods to which no domain is closed.
func (s *state) closedTo(objects []*v1.Pod) (_ map[types.UID]closedDomains, err error) {
	pods := make([]*preemption.Pod, len(objects))
	for i, object := range objects {
		if pods[i], err = s.convert(object); err != nil {
			return nil, err
		}
	}
	if err := s.follow(objects[0].UID); err != nil {
		return nil, err
	}
	all, err := library.Rules.ClosedDomains(s.cluster, pods)
	byPod := map[types.UID]closedDomains{}
	for i, domains := range all {
		if len(domains) > 0 {
			byPod[objects[i].UID] = domains
		}
	}
	return byPod, err
}

// scheduledWith returns a pod, and then the other pending pods under its topmost group.
func (d *Decider) scheduledWith(pod *v1.Pod) []*v1.Pod {
	pods, group := []*v1.Pod{pod}, pod.Spec.SchedulingGroup
	if !d.features.EnableGenericWorkload || group == nil || group.PodGroupName == nil {
		return pods
	}
	key := fwk.PodGroupKey(pod.Namespace, *group.PodGroupName)
	if root, found, err := d.handle.PodGroupManager().GetRootKeyForGroup(key); found && err == nil {
		key = root
	}
	return append(pods, slices.DeleteFunc(d.pendingUnder(key), func(other *v1.Pod) bool { return other.UID == pod.UID })...)
}

// pendingUnder returns no pods for a group that has been deleted.
func (d *Decider) pendingUnder(group fwk.EntityKey) (pods []*v1.Pod) {
	snapshot := d.handle.SnapshotSharedLister()
	if group.Type == fwk.PodGroupKeyType {
		if state, err := snapshot.PodGroupStates().Get(group.Namespace, group.Name); err == nil {
			pods = slices.Collect(maps.Values(state.UnscheduledPods()))
		}
	} else if state, err := snapshot.CompositePodGroupStates().Get(group.Namespace, group.Name); err == nil {
		for _, child := range state.GetChildren() {
			pods = append(pods, d.pendingUnder(child)...)
		}
	}
	return pods
}

// keepOut has a closure hold for all dry runs of an attempt, and has the preemptor woken when one of its nominations ends. The
// caller has the lock, and calls end before it lets that go.
func (d *Decider) keepOut(p *preemptor, c closure) (end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.repelledBy, c.cycle = c.by, nil
	d.closure.Store(&c)
	return func() { d.closure.Store(nil) }
}

func repelled() *fwk.Status {
	return fwk.NewStatus(fwk.UnschedulableAndUnresolvable, statustext.RepelledByNominee)
}

// ruleOutClosedNodes tells the library where no eviction helps. Filter has not seen a node that an earlier filter has refused.
func (a *attempt) ruleOutClosedNodes() {
	statuses, writable := a.statuses.(*framework.NodeToStatus)
	c := a.closure.Load()
	if !writable || len(c.domains) == 0 {
		return
	}
	// After an error there are no nodes, and the dry run still refuses a closed one.
	nodes, _ := statuses.NodesForStatusCode(a.handle.SnapshotSharedLister().NodeInfos(), fwk.Unschedulable)
	for _, node := range nodes {
		if c.closes(a.pod, node) {
			statuses.Set(node.Node().Name, repelled().WithPlugin(a.evaluator.PluginName))
		}
	}
}
