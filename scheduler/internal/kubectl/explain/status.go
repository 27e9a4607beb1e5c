package explain

import (
	"fmt"
	"strings"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/scheduler/internal/statustext"
)

// The scheduler plugin says in a pod's status why it evicts nobody for it. An answer may not know that reason, because
// the command lacks the plugin's arguments or what the plugin remembers. So it quotes the status.

// quoteStatus returns the warning for a pod that the plugin makes wait or holds back, or "".
func quoteStatus(s *situation.Situation, pod *preemption.Pod) string {
	message := situation.UnschedulableMessage(pod)
	switch kind := statustext.KindOf(message); {
	case kind == statustext.KindNone || s.NotTried(pod) != "":
		return ""
	case kind == statustext.KindHeldBack:
		return fmt.Sprintf("its scheduler holds it back, and says %q; --scheduler-config applies that scheduler's policy, but not its back-off", message)
	case kind == statustext.KindDelayed:
		return fmt.Sprintf("its scheduler gives an autoscaler time to add a node, and says %q", message)
	case s.Config.Profile == nil:
		return fmt.Sprintf("its scheduler makes it wait, and says %q; --scheduler-config applies that scheduler's policy", message)
	}
	return fmt.Sprintf("its scheduler makes it wait, and says %q", message)
}

// yieldsToNominee reports whether the status says that the pod waits although a lower nominee's room would take it.
func yieldsToNominee(pod *preemption.Pod) bool {
	message := situation.UnschedulableMessage(pod)
	return statustext.KindOf(message) == statustext.KindTerminating && strings.Contains(message, statustext.KeptForNominee)
}

// noteStatuses quotes the statuses of the wanted pods of the input, for an answer about several pods.
func noteStatuses(s *situation.Situation, wanted func(*preemption.Pod) bool) {
	for _, p := range s.State.Pods {
		if quote := quoteStatus(s, p); quote != "" && wanted(p) {
			s.Note("pod %s: %s", p, quote)
		}
	}
}
