package postfilter

import (
	"context"
	"errors"
	"math"
	"slices"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
	"example.com/preemption/internal/redact"
)

// A FilterHandle is the part of the framework's handle that a [Selector] needs.
type FilterHandle interface {
	RunPreFilterExtensionAddPod(context.Context, fwk.CycleState, *v1.Pod, fwk.PodInfo, fwk.NodeInfo) *fwk.Status
	RunPreFilterExtensionRemovePod(context.Context, fwk.CycleState, *v1.Pod, fwk.PodInfo, fwk.NodeInfo) *fwk.Status
	RunFilterPluginsWithNominatedPods(context.Context, fwk.CycleState, *v1.Pod, fwk.NodeInfo) *fwk.Status
}

// A Selector chooses the victims on a node. Make one when your plugin starts, and do not copy or change it
// afterwards. The framework evaluates nodes concurrently, so your functions have to be safe for that.
type Selector struct {
	// Handle is the framework's handle. It is required.
	Handle FilterHandle
	// Release is the Kubernetes minor whose rules for PDBs apply. Zero is the newest that the library knows.
	Release preemption.Release
	// Eligible may spare a pod that its priority does not protect, and with it the pod's atomic group. Nil
	// spares none. If your rule needs the node or the cycle's state, or can fail with an error, filter the victims
	// before Select instead. AnyPriority then needs an Eligible that always agrees.
	Eligible func(preemptor, pod *v1.Pod) bool
	// AnyPriority lets Eligible alone say who may be evicted, except that a system-critical pod still needs a
	// higher preemptor. A plugin that waits for its victims by DefaultPreemption's rule must then call
	// [Selector.MayPreempt]. A nomination holds no room against higher pods, so your quota also has to keep the
	// victims' replacements out.
	AnyPriority bool
	// Fits is a further test, such as a quota. It runs whenever the filters accept the preemptor, on a state and
	// a node from which the victims have been removed. It refuses with the code Unschedulable. Nil accepts all.
	Fits func(ctx context.Context, state fwk.CycleState, preemptor *v1.Pod, node fwk.NodeInfo) *fwk.Status
	// Budgets says whether PDBs may be violated. Zero is kube-scheduler's policy. BudgetsRespected holds for one
	// decision only: a PDB's status lags behind evictions, so the next preemptor may use the same allowance.
	Budgets preemption.BudgetPolicy
	// TestEveryVictim runs the filters once for each victim, as kube-scheduler does. By default that is done only
	// for a preemptor with required pod affinity, and others get the search of [preemption.NodeCase.Monotone].
	//
	// That search loses no feasible node. It can select other victims than kube-scheduler in three rare cases:
	//
	//   - Two pods of the node hold a host port that the preemptor needs.
	//   - The node is over its volume limit already, and one of its pods shares the preemptor's volume.
	//   - A custom filter, or Fits, accepts the preemptor because some pod is on the node.
	TestEveryVictim bool

	pdbs pdbCache
}

// Select does the work of a plugin's SelectVictimsOnNode. It returns the pods to evict, the most important first,
// and how many of them violate a PDB. If the node is infeasible, the status says why. It names no PDB of another
// namespace, because it ends up in the preemptor's condition.
//
// It changes state and node, so they must be copies, as those from the evaluator and from [Narrow] are. A PDB must
// not be modified once it has been given here.
//
// It differs from kube-scheduler in two ways. Of pods with the same priority and start, the one with the lower UID
// is spared first. And a filter's error always fails the node, where kube-scheduler may evict the pod under test.
func (s *Selector) Select(ctx context.Context, state fwk.CycleState, preemptor *v1.Pod, node fwk.NodeInfo,
	victims []Victim, pdbs []*policy.PodDisruptionBudget) ([]*v1.Pod, int, *fwk.Status) {
	if err := s.validate(); err != nil {
		return nil, 0, fwk.AsStatus(err)
	}
	run := &dryRun{selector: s, ctx: ctx, logger: klog.FromContext(ctx), state: state, preemptor: preemptor, node: node}
	c := preemption.NodeCase{
		Preemptor: toPod(preemptor), Node: &preemption.Node{Name: node.Node().Name, Object: node}, DryRun: run,
		Budgets: s.pdbs.convert(pdbs), BudgetPolicy: s.Budgets, Release: s.Release,
		Monotone: !s.TestEveryVictim && !hasRequiredPodAffinity(preemptor),
		// The victims are filtered below, which saves converting the others.
		AnyPriority: true, Eligible: func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return true },
	}
	spared := func(p fwk.PodInfo) bool { return !s.isEligible(preemptor, p.GetPod()) }
	for _, v := range victims {
		if s.outranks(preemptor, v.priority) && !slices.ContainsFunc(v.pods, spared) {
			c.Victims = append(c.Victims, v.convert(c.Node))
		}
	}
	if len(c.Victims) == 0 {
		return nil, 0, fwk.NewStatus(fwk.UnschedulableAndUnresolvable, preemption.ReasonNoVictims)
	}

	selection, err := preemption.SelectVictimsOnNode(c)
	switch {
	case err != nil:
		return nil, 0, fwk.AsStatus(err)
	case !selection.Status.Fits() && run.last.IsSuccess(): // no filter has refused, but a respected PDB
		return nil, 0, fwk.NewStatus(fwk.Unschedulable, redact.Reasons(selection.Status.Reasons, preemptor.Namespace)...)
	case !selection.Status.Fits():
		return nil, 0, run.last
	}
	var pods []*v1.Pod
	for _, v := range selection.Victims {
		for _, p := range v.Pods {
			pods = append(pods, p.Object.(fwk.PodInfo).GetPod())
		}
	}
	return pods, selection.Violations, nil
}

// MayEvict reports whether Select could choose a pod that is in no group. It suits [Search.MayEvict].
func (s *Selector) MayEvict(preemptor, pod *v1.Pod) bool {
	return s.outranks(preemptor, priorityOf(pod)) && s.isEligible(preemptor, pod)
}

// MayPreempt does the work of a plugin's PodEligibleToPreemptOthers, given that method of DefaultPreemption.
// That method waits only for terminating pods of a lower priority. With AnyPriority, MayPreempt makes it wait for
// all victims, or the preemptor would evict further pods at each attempt.
func (s *Selector) MayPreempt(ctx context.Context, preemptor *v1.Pod, nominatedNode *fwk.Status,
	stock func(context.Context, *v1.Pod, *fwk.Status) (bool, string)) (bool, string) {
	if !s.AnyPriority {
		return stock(ctx, preemptor, nominatedNode)
	}
	raised, highest := *preemptor, int32(math.MaxInt32)
	raised.Spec.Priority = &highest
	return stock(ctx, &raised, nominatedNode)
}

func (s *Selector) validate() error {
	switch {
	case s.Handle == nil:
		return errors.New("postfilter: Selector.Handle is nil: set it to the framework's handle")
	case s.AnyPriority && s.Eligible == nil:
		return errors.New("postfilter: Selector.AnyPriority would let any pod evict any other: set Eligible too")
	}
	return nil
}

func (s *Selector) outranks(preemptor *v1.Pod, priority int32) bool {
	const systemCritical = 2_000_000_000
	return priority < priorityOf(preemptor) || s.AnyPriority && priority < systemCritical
}

func (s *Selector) isEligible(preemptor, pod *v1.Pod) bool {
	resizesItself := preemptor.Spec.NodeName != "" && pod.UID == preemptor.UID
	return !resizesItself && (s.Eligible == nil || s.Eligible(preemptor, pod))
}

func hasRequiredPodAffinity(pod *v1.Pod) bool {
	a := pod.Spec.Affinity
	return a != nil && a.PodAffinity != nil && len(a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0
}

// A dryRun runs the framework's filters on a copy of one node. A group's pods on other nodes only change the state.
type dryRun struct {
	selector  *Selector
	ctx       context.Context
	logger    klog.Logger
	state     fwk.CycleState
	preemptor *v1.Pod
	node      fwk.NodeInfo
	last      *fwk.Status // of the last fit test, because the library's Status cannot carry it
}

func (r *dryRun) Add(p *preemption.Pod, on *preemption.Node) error {
	pod, node := p.Object.(fwk.PodInfo), on.Object.(fwk.NodeInfo)
	if node == r.node {
		node.AddPodInfo(pod)
	}
	return r.selector.Handle.RunPreFilterExtensionAddPod(r.ctx, r.state, r.preemptor, pod, node).AsError()
}

func (r *dryRun) Remove(p *preemption.Pod, on *preemption.Node) error {
	pod, node := p.Object.(fwk.PodInfo), on.Object.(fwk.NodeInfo)
	if node == r.node {
		if err := node.RemovePod(r.logger, pod.GetPod()); err != nil {
			return err
		}
	}
	return r.selector.Handle.RunPreFilterExtensionRemovePod(r.ctx, r.state, r.preemptor, pod, node).AsError()
}

func (r *dryRun) Fits() (preemption.Status, error) {
	r.last = r.selector.Handle.RunFilterPluginsWithNominatedPods(r.ctx, r.state, r.preemptor, r.node)
	if r.last.IsSuccess() && r.selector.Fits != nil {
		r.last = r.selector.Fits(r.ctx, r.state, r.preemptor, r.node)
	}
	if r.last.IsRejected() {
		return preemption.Status{Code: preemption.Unschedulable}, nil
	}
	return preemption.Status{}, r.last.AsError()
}
