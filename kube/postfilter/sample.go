package postfilter

import (
	"math/rand/v2"
	"slices"

	v1 "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
)

// A sample divides the nodes by what is known of them before any dry run.
type sample struct {
	full     []*fullNode    // these lack resources that evictions can free
	hopeless []*fullNode    // these lack more than that
	others   []fwk.NodeInfo // another filter has refused these, so only a dry run tells
	behind   []fwk.NodeInfo // the sample was complete before these
}

// takeSample goes through the nodes as the evaluator would, until it has enough that may be candidates.
func (n *Narrowed[Lister]) takeSample(nodes []fwk.NodeInfo, outlines outliner) (s sample) {
	nodes, count := n.search.fromOffset(nodes)
	for i, info := range nodes {
		if len(s.full)+len(s.others) == count {
			s.behind = nodes[i:]
			break
		}
		lacking := lackingIn(n.Get(info.Node().Name))
		if len(lacking) == 0 {
			s.others = append(s.others, info)
			continue
		}
		node := &fullNode{info: info, lacking: lacking}
		node.refusal = outlines.shortage(node)
		if node.isRefused() {
			s.hopeless = append(s.hopeless, node)
		} else {
			s.full = append(s.full, node)
		}
	}
	return s
}

// hasInfeasible reports whether a dry run refuses one of the sample's full nodes. NodeResourcesFit runs before most
// filters, so a full node in the wrong zone looks like a candidate. The search has tried only the cheapest nodes,
// which say little about the others. So this also tries the first few, which the sample's offset makes random.
func (n *Narrowed[Lister]) hasInfeasible(nodes []*fullNode, pdbs []*policy.PodDisruptionBudget) bool {
	refuses := func(node *fullNode) bool {
		_, _, status := n.dryRun(node, pdbs)
		return status.IsRejected()
	}
	probes := nodes[:min(len(nodes), probesFor(n.preemptor))]
	return slices.ContainsFunc(nodes, (*fullNode).isRefused) || slices.ContainsFunc(probes, refuses)
}

// probesFor returns how many nodes hasInfeasible tries. If half of the nodes are infeasible, three probes miss that
// once in 8 decisions, and ten once in 1,024. A claim often rules out so many, which is worth the time.
func probesFor(pod *v1.Pod) int {
	isClaim := func(v v1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil }
	if len(pod.Spec.ResourceClaims) > 0 || slices.ContainsFunc(pod.Spec.Volumes, isClaim) {
		return 10
	}
	return 3
}

// fromOffset returns the nodes in the order of the sample, and the number of its candidates.
func (s Search) fromOffset(nodes []fwk.NodeInfo) ([]fwk.NodeInfo, int) {
	if len(nodes) == 0 {
		return nil, 0
	}
	if s.Sample == nil {
		s.Sample = defaultSample
	}
	offset, count := s.Sample(int32(len(nodes)))
	first := (int(offset)%len(nodes) + len(nodes)) % len(nodes)
	return slices.Concat(nodes[first:], nodes[:first]), max(1, int(count))
}

func defaultSample(nodes int32) (offset, count int32) {
	return rand.Int32N(nodes), int32(preemption.DefaultSampling(nil).Count(int(nodes)))
}
