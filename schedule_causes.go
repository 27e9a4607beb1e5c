package preemption

// A RefusalCause says why [Cluster.Schedule] has refused a pod or gang. It is empty if they are not refused. The values do
// not change, so they can be the labels of a metric. Later releases may add causes.
type RefusalCause string

// The causes of a refusal.
const (
	// RefusalNeverFits says that the pods would not fit even if all nodes were empty and schedulable. So a platform may
	// reject them, unless it expects other nodes, labels or taints. It is given only where that is proved, so pods with
	// another cause may never fit either.
	RefusalNeverFits RefusalCause = "never-fits"
	// RefusalUnschedulableNodes says that the schedulable nodes would not be enough even if they were empty.
	RefusalUnschedulableNodes RefusalCause = "unschedulable-nodes"
	// RefusalOverLimit says that the pods would exceed the limit of their queue, or of one above it.
	RefusalOverLimit RefusalCause = "over-limit"
	// RefusalOverGuarantee says that the pods find no room, and cannot reclaim any because their guarantee does not cover them.
	RefusalOverGuarantee RefusalCause = "over-guarantee"
	// RefusalMustWait says that the pods have to wait for others that they may not evict.
	RefusalMustWait RefusalCause = "must-wait"
	// RefusalStuckVictims says that the pods evict nobody more, because too many of their victims are stuck.
	RefusalStuckVictims RefusalCause = "stuck-victims"
	// RefusalOther is any other cause, such as [Pod.Unjudged] or a group with fewer pods than its MinCount.
	RefusalOther RefusalCause = "other"
)

// An explanation is the Cause and the Refusal of a [Decision]. The zero value explains nothing.
type explanation struct {
	cause RefusalCause
	text  string
}

func neverFits(lack string) explanation {
	return explanation{RefusalNeverFits, "it would not fit even on empty nodes: " + lack}
}

// with adds a remark, unless that is empty.
func (x explanation) with(remark string) explanation {
	if remark != "" {
		x.text += "; " + remark
	}
	return x
}
