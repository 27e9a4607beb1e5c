package decide

import (
	"context"
	"slices"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	upstream "k8s.io/kubernetes/pkg/scheduler/framework/preemption"

	"example.com/preemption/kube/stable/ledger"
)

// narrowed are the statuses of the filter phase with one node to look at, or with
// none if that is "". Get tells all: the preemptor's eligibility depends on the
// status of its nominated node.
type narrowed struct {
	fwk.NodeToStatusReader
	node string
}

func (n narrowed) NodesForStatusCode(nodes fwk.NodeInfoLister, code fwk.Code) ([]fwk.NodeInfo, error) {
	if n.node == "" || n.Get(n.node).Code() != code {
		return nil, nil
	}
	info, err := nodes.Get(n.node)
	if err != nil {
		return nil, err
	}
	return []fwk.NodeInfo{info}, nil
}

// oneReading lists the preemptor as it was read, so that the library and
// kube-scheduler, which would read it again, decide about the same. In between it
// may change: if its nomination by an earlier cycle arrives, it has to wait for its
// victims there.
type oneReading struct {
	corelisters.PodLister
	pod *v1.Pod
}

func (l oneReading) Pods(string) corelisters.PodNamespaceLister { return podRead{pod: l.pod} }

type podRead struct {
	corelisters.PodNamespaceLister
	pod *v1.Pod
}

func (r podRead) Get(string) (*v1.Pod, error) { return r.pod, nil }

// check is the dry run of the chosen node, and the last step before the evictions.
type check struct {
	upstream.Interface
	d           *Decider
	owner       *preemptor
	guard       *guard // nil without Enforce
	want        *Decision
	step        *step // the part of it to carry out, or nil for all
	agreement   Agreement
	found       string
	reservation *ledger.Reservation
	round       *round // of the admitted victims
}

// SelectVictimsOnNode confirms the library's victims. Without a guard it compares
// kube-scheduler's with them, which may differ among equals: it leaves their order to chance.
func (c *check) SelectVictimsOnNode(ctx context.Context, cycle fwk.CycleState, preemptor *v1.Pod, node fwk.NodeInfo,
	potential []*upstream.DomainVictim, budgets []*policyv1.PodDisruptionBudget) ([]*v1.Pod, int, *fwk.Status) {
	victims, violations, status := c.want.Victims, c.want.Violations, (*fwk.Status)(nil)
	if c.guard == nil {
		if shared := c.sharedVictims(ctx, cycle, preemptor, node, potential, budgets); shared != nil {
			potential = shared
		}
		victims, violations, status = c.Interface.SelectVictimsOnNode(ctx, cycle, preemptor, node, potential, budgets)
	} else {
		status = c.confirm(ctx, cycle, preemptor, node, potential)
	}
	switch refusal := refused(status.AsError()); {
	case refusal != nil && refusal.late: // a PDB has changed, and the dry run had no objection
		c.agreement = Agreed
		return nil, 0, status
	case !status.IsSuccess():
		c.agreement, c.found = Refused, status.Message()
		return nil, 0, status
	case len(victims) != len(c.want.Victims) || violations != c.want.Violations:
		c.agreement = Differs
		for _, v := range victims {
			c.found += v.Namespace + "/" + v.Name + " "
		}
		return nil, 0, fwk.NewStatus(fwk.Unschedulable, "the choice of the node does not hold")
	case c.step != nil:
		victims, violations = c.step.victims, c.guard.budgets.Violations(c.step.victims)
	}
	c.round = c.d.newRound(c.guard, c.owner, victims, c.reservation)
	c.round.node = c.want.Node
	if c.step != nil {
		c.round.planned = c.want.Victims
	}
	c.agreement = Agreed
	return victims, violations, status
}

// sharedVictims returns the victims of earlier decisions if the library has made do with those, or else nil.
// Offered all pods, kube-scheduler might reprieve such a victim and evict a running pod in its place.
func (c *check) sharedVictims(ctx context.Context, cycle fwk.CycleState, preemptor *v1.Pod, node fwk.NodeInfo,
	potential []*upstream.DomainVictim, budgets []*policyv1.PodDisruptionBudget) []*upstream.DomainVictim {
	if !tiesOnly(c.d.options.Sampling) || slices.ContainsFunc(c.want.Victims, isNewVictim) {
		return nil
	}
	earlier := slices.DeleteFunc(slices.Clone(potential), func(v *upstream.DomainVictim) bool {
		return slices.ContainsFunc(v.Pods(), func(p fwk.PodInfo) bool { return isNewVictim(p.GetPod()) })
	})
	// The library may also have chosen them from all pods, and the count of violations depends on that.
	victims, violations, _ := c.Interface.SelectVictimsOnNode(ctx, cycle.Clone(), preemptor, node.Snapshot(), slices.Clone(earlier), budgets)
	if len(victims) != len(c.want.Victims) || violations != c.want.Violations {
		return nil
	}
	return earlier
}

func isNewVictim(pod *v1.Pod) bool { return running(pod) || !ledger.Preempted(pod) }

// confirm admits the library's victims if kube-scheduler could evict exactly these, in whole
// groups, and the profile's filters pass without them.
func (c *check) confirm(ctx context.Context, cycle fwk.CycleState, preemptor *v1.Pod, node fwk.NodeInfo, potential []*upstream.DomainVictim) *fwk.Status {
	chosen := sets.New[types.UID]()
	for _, pod := range c.want.Victims {
		chosen.Insert(pod.UID)
	}
	isChosen := func(p fwk.PodInfo) bool { return chosen.Has(p.GetPod().UID) }
	for _, v := range potential {
		if !slices.ContainsFunc(v.Pods(), isChosen) {
			continue
		}
		allowed := c.d.mayEvict(preemptor, v)
		for _, info := range v.Pods() {
			pod, on := info.GetPod(), v.AffectedNodes()[info.GetPod().Spec.NodeName]
			if !isChosen(info) || !allowed {
				return fwk.NewStatus(fwk.Unschedulable, "pod "+klog.KObj(pod).String()+" may not be evicted, or only with its group")
			}
			chosen.Delete(pod.UID)
			if pod.Spec.NodeName == node.Node().Name {
				if err := node.RemovePod(klog.FromContext(ctx), pod); err != nil {
					return fwk.AsStatus(err)
				}
				on = node
			}
			if status := c.d.handle.RunPreFilterExtensionRemovePod(ctx, cycle, preemptor, info, on); !status.IsSuccess() {
				return status
			}
		}
	}
	if len(chosen) > 0 {
		return fwk.NewStatus(fwk.Unschedulable, "a victim is not on the node")
	}
	if status := c.d.handle.RunFilterPluginsWithNominatedPods(ctx, cycle, preemptor, node); !status.IsSuccess() {
		return status
	}
	victims := c.want.Victims
	if c.step != nil {
		victims = c.step.victims
	}
	var err error
	c.reservation, err = c.guard.admit(victims)
	return fwk.AsStatus(err)
}

// PodEligibleToPreemptOthers counts as a refusal unless the dry run follows.
func (c *check) PodEligibleToPreemptOthers(ctx context.Context, pod *v1.Pod, nominated *fwk.Status) (bool, string) {
	ok, reason := c.Interface.PodEligibleToPreemptOthers(ctx, pod, nominated)
	if c.agreement = Refused; !ok {
		c.found = reason
	}
	return ok, reason
}
