package postfilter

import (
	"slices"

	fwk "k8s.io/kube-scheduler/framework"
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

// fromOffset returns the nodes in the order of the sample, and the number of its candidates.
func (s Search) fromOffset(nodes []fwk.NodeInfo) ([]fwk.NodeInfo, int) {
	if s.Sample == nil || len(nodes) == 0 {
		return nodes, len(nodes)
	}
	offset, count := s.Sample(int32(len(nodes)))
	first := (int(offset)%len(nodes) + len(nodes)) % len(nodes)
	return slices.Concat(nodes[first:], nodes[:first]), max(1, int(count))
}
