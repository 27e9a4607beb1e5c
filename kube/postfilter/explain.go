package postfilter

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	fwk "k8s.io/kube-scheduler/framework"

	"example.com/preemption"
)

// Explain completes the evaluator's status if no eviction helps. The evaluator says "Preemption is not helpful for
// scheduling" of each node that it has not seen. Explain gives the hidden nodes their real reasons, as in
// "0/500 nodes are available: 500 Insufficient cpu." It returns any other status as it is.
func (n *Narrowed[Lister]) Explain(status *fwk.Status) *fwk.Status {
	const separator = " nodes are available: "
	head, list, _ := strings.Cut(status.Message(), separator)
	if status.Code() != fwk.Unschedulable || !strings.Contains(list, preemption.ReasonNotHelpful) {
		return status
	}
	changes := make(map[string]int)
	for _, node := range n.searched {
		if len(node.refusal) > 0 {
			changes[preemption.ReasonNotHelpful]--
		}
		for _, reason := range node.refusal {
			changes[reason]++
		}
	}
	// A custom reason may contain commas, so the entries keep their order.
	entries := strings.Split(strings.TrimSuffix(list, "."), ", ")
	for _, reason := range slices.Sorted(maps.Keys(changes)) {
		entries = addToCount(entries, reason, changes[reason])
	}
	return fwk.NewStatus(fwk.Unschedulable, head+separator+strings.Join(entries, ", ")+".")
}

// addToCount changes the count of a reason among entries such as "2 Insufficient cpu".
func addToCount(entries []string, reason string, change int) []string {
	for i, entry := range entries {
		number, rest, _ := strings.Cut(entry, " ")
		count, err := strconv.Atoi(number)
		if err != nil || rest != reason {
			continue
		}
		if count+change == 0 {
			return slices.Delete(entries, i, i+1)
		}
		entries[i] = fmt.Sprint(count+change, " ", reason)
		return entries
	}
	return append(entries, fmt.Sprint(change, " ", reason))
}
