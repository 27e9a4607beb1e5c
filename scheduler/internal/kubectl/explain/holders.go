package explain

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/dra"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/simulate"
)

// holder names a pod that keeps the preemptor off a node, and the rule by which preemption cannot
// evict it for that, or returns "".
func holder(s *situation.Situation, pod *preemption.Pod, n *preemption.NodeReport) string {
	for _, c := range []preemption.Cause{n.Cause, n.FilterCause} {
		if c.Pod != nil && c.Pod.NodeName == "" && c.TopologyKey != "" && s.CountsNominees(pod) {
			return fmt.Sprintf("nominated pods such as %s count as if they had started, and rule out %s=%s", c.Pod, c.TopologyKey, c.Domain)
		}
		if c.Pod != nil && c.Pod.NodeName != "" && c.Pod.NodeName != n.Node.Name {
			return fmt.Sprintf("by anti-affinity, pod %s on node %s blocks all of %s=%s, and preemption evicts pods "+
				"only from the node that the preemptor would get", c.Pod, c.Pod.NodeName, c.TopologyKey, c.Domain)
		}
	}
	var holders []string
	for _, p := range s.Cluster.PodsOn(n.Node) {
		if len(kube.PodOf(p).Spec.ResourceClaims) > 0 {
			holders = append(holders, p.String())
		}
	}
	if len(holders) == 0 || !strings.Contains(n.Status.Message(), "cannot allocate all claims") {
		return ""
	}
	rule := "preemption never evicts a pod for a claimed device unless the profile has " + dra.PluginName
	if s.Plugins.PostFiltersWith(dra.PluginName) {
		rule = "this answer does not predict whether the scheduler evicts for them"
	}
	return fmt.Sprintf("devices of node %s are held by %s, and %s", n.Node.Name, someOf(holders), rule)
}

const jobsStay = "the answer assumes that Jobs start together and never finish: " +
	"a pod that waits for their capacity or quota may run once they do"

// mayFinish reports whether a pod is meant to end.
func mayFinish(p *preemption.Pod) bool {
	policy := kube.PodOf(p).Spec.RestartPolicy
	return strings.HasSuffix(p.Owner.Kind, "Job") || policy != "" && policy != v1.RestartPolicyAlways
}

// noteJobsOnNodes names the assumption if the pod could get a node once Jobs finish.
func noteJobsOnNodes(s *situation.Situation, x *preemption.Examination) error {
	never := x.Preemptor.PreemptionPolicy == preemption.PreemptNever
	node, err := feasibleWithout(s, x, func(n *preemption.Node) []*preemption.Pod {
		if !slices.ContainsFunc(s.Cluster.PodsOn(n), mayFinish) {
			return nil
		}
		stays := func(p *preemption.Pod) bool { return !mayFinish(p) && (never || p.Priority >= x.Preemptor.Priority) }
		return slices.DeleteFunc(slices.Clone(s.Cluster.PodsOn(n)), stays)
	})
	if node != "" {
		s.Note(jobsStay)
	}
	return err
}

// noteJobsInQuotas names the assumption if a quota refuses pods in a namespace where Jobs run.
func noteJobsInQuotas(s *situation.Situation, r *simulate.Report, c explanation.Consequences) {
	full := map[string]bool{}
	for _, w := range c.Workloads {
		full[w.Namespace] = full[w.Namespace] || strings.Contains(w.Reason, "exceeds ResourceQuota")
	}
	holds := func(p *preemption.Pod) bool { return full[p.Namespace] && mayFinish(p) }
	if slices.ContainsFunc(r.Cluster().State().Pods, holds) {
		s.Note(jobsStay)
	}
}
