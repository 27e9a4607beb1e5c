package explain

import (
	"cmp"
	"fmt"
	"slices"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/kubectl/workload"
	"example.com/preemption/simulate"
)

// A rollout is a workload with the pods of an earlier template that it still has. It may be zero.
type rollout struct {
	workload *simulate.Workload
	old      []*preemption.Pod
}

// rolloutOf finds the old pods of a workload, which may be nil, in a later state of the cluster.
func rolloutOf(s *situation.Situation, later *preemption.Cluster, w *simulate.Workload) rollout {
	if w == nil {
		return rollout{}
	}
	r := rollout{workload: w}
	for _, m := range w.Members {
		p := later.Pod(w.Namespace, m.Name)
		// A StatefulSet's new pod has the name of the old one, but not its object.
		if m.Outdated && p != nil && p.Termination == preemption.NotTerminating && kube.PodOf(p) == kube.PodOf(s.Cluster.Pod(w.Namespace, m.Name)) {
			r.old = append(r.old, p)
		}
	}
	return r
}

func (r rollout) isOld(pod *preemption.Pod) bool {
	return slices.ContainsFunc(r.old, func(p *preemption.Pod) bool { return p.Name == pod.Name })
}

// deleteByHand says that a pod which is not ready will never get the new template, or returns "".
func (r rollout) deleteByHand(pod *preemption.Pod) string {
	if !r.isOld(pod) || len(r.workload.Slots) == 0 {
		return ""
	}
	w, why := r.workload, ""
	switch {
	case w.Owner.Kind == "StatefulSet" && slices.Index(w.Slots, pod.Name) < w.Update.Partition:
		return fmt.Sprintf("pod %s keeps the old template, because it is below the partition or about to be removed", pod.Name)
	case w.Update.Paused:
		why = "the strategy OnDelete replaces no pod"
	case w.Ordered:
		why = "an OrderedReady StatefulSet does not replace a pod that is not ready"
	default:
		return ""
	}
	return fmt.Sprintf("pod %s has the old template, and %s: delete it by hand (kubectl delete pod %[1]s -n %[3]s)", pod.Name, why, pod.Namespace)
}

// noteRefusedUpdates warns if admission refuses the new pod of a workload that never gets to create
// it, because an old pod stays pending in its place.
func noteRefusedUpdates(s *situation.Situation, plan *workload.Plan, r *simulate.Report) error {
	for _, a := range plan.Applied {
		roll := rolloutOf(s, r.Cluster(), a.Workload)
		i := slices.IndexFunc(roll.old, func(p *preemption.Pod) bool { return p.NodeName == "" })
		if i < 0 || !a.Ordered && !a.Update.Paused {
			continue
		}
		ledger, err := s.NewLedger()
		if err != nil {
			return err
		}
		if err := ledger.Remove(roll.old[i]); err != nil {
			return err
		}
		_, refusal, err := ledger.Create(a.Sample)
		if err != nil {
			return err
		}
		if refusal = cmp.Or(plan.Refusal(a.Sample), refusal); refusal != "" {
			s.Note("even if pod %s is deleted, a pod of the new template would be refused: %s", roll.old[i], refusal)
		}
	}
	return nil
}

// surges reports whether the rollout keeps old pods running until this new one is ready.
func (r rollout) surges(pod *preemption.Pod) bool {
	return len(r.old) > 0 && !r.isOld(pod) && r.workload.Owner.Kind != "StatefulSet" && r.workload.Update.MaxSurge > 0 && !r.workload.Update.Paused
}

// wayOut names the setting with which old pods go first.
func (r rollout) wayOut() string {
	if r.workload.Owner.Kind == "DaemonSet" {
		return "set maxSurge: 0 and maxUnavailable: 1"
	}
	return "use the strategy Recreate, or a higher maxUnavailable"
}

// keeps says that the old pods, one of which holds a disk, wait for a new one on the node. It may return "".
func (r rollout) keeps(s *situation.Situation, pod *preemption.Pod, node string) string {
	if !r.surges(pod) || s.IsUnreachable(node) { // no strategy helps there
		return ""
	}
	return fmt.Sprintf("the rollout keeps the old pod %s until a new one is ready: use the strategy Recreate", r.old[0].Name)
}

// blocks names the old pods that stay for a pod which has no node, and says whether they are what
// is in its way. It may return "".
func (r rollout) blocks(s *situation.Situation, x *preemption.Examination) (string, error) {
	if !r.surges(x.Preemptor) {
		return "", nil
	}
	onNode := map[string][]*preemption.Pod{}
	for _, p := range r.old {
		onNode[p.NodeName] = append(onNode[p.NodeName], p)
	}
	node, err := feasibleWithout(s, x, func(n *preemption.Node) []*preemption.Pod { return onNode[n.Name] })
	if node == "" || err != nil {
		return "the rollout stalls and keeps " + oldPods(r.old), err
	}
	return fmt.Sprintf("it would fit on node %s without %s, which the rollout keeps until a new one "+
		"is ready: %s", node, oldPods(onNode[node]), r.wayOut()), nil
}

func oldPods(pods []*preemption.Pod) string {
	if len(pods) == 1 {
		return "the old pod " + pods[0].Name
	}
	return "the old pods " + someOf(podNames(pods))
}

// feasibleWithout returns the first reachable node that some of its pods keep from being feasible, or "".
func feasibleWithout(s *situation.Situation, x *preemption.Examination,
	some func(*preemption.Node) []*preemption.Pod) (string, error) {
	prepared, err := preemption.All(s.Evaluator.Filters...).Prepare(x.Preemptor, s.Cluster)
	if err != nil || prepared == nil {
		return "", err
	}
	for i := range x.Nodes {
		n := &x.Nodes[i]
		pods := some(n.Node)
		if len(pods) == 0 || n.Filter.Code != preemption.Unschedulable || situation.Unreachable(n.Node) {
			continue
		}
		run, err := prepared.Begin(n.Node)
		for j := 0; err == nil && j < len(pods); j++ {
			err = run.Remove(pods[j], n.Node)
		}
		if err != nil {
			return "", err
		}
		if status, err := run.Fits(); err != nil || status.Fits() {
			return n.Node.Name, err
		}
	}
	return "", nil
}

func podNames(pods []*preemption.Pod) (names []string) {
	for _, p := range pods {
		names = append(names, p.Name)
	}
	return names
}
