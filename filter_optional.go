package preemption

// A MonotoneFilter is a [Prepared] that can promise that adding pods to a node never turns a refusal into a
// fit. A filter that counts resources can. One that needs a certain pod nearby cannot.
//
// Without the promise decisions are slower, but still right. A false promise may give other victims. Assert the
// interface, because a misspelt method is ignored:
//
//	var _ preemption.MonotoneFilter = myPrepared{}
type MonotoneFilter interface {
	Prepared
	// Monotone reports whether the promise holds for this preemptor.
	Monotone() bool
}

// A NodeOnlyFilter is a [Prepared] whose answer depends on the preemptor and the node alone, whatever pods are
// there. [Evaluator.Preempt] asks it before anything else, and begins no dry run for it. [NodeFilter] makes
// such a filter of a function.
type NodeOnlyFilter interface {
	Prepared
	// NodeStatus returns the answer that every dry run of the node would give.
	NodeStatus(node *Node) (Status, error)
}

// A ShortfallReporter is a [DryRun] that can say, for explanations, which amounts were missing.
type ShortfallReporter interface {
	DryRun
	// Shortfalls details the refusal that Fits returned last.
	Shortfalls() []Shortfall
}

// A CauseReporter is a [DryRun] that can name, for explanations, the pod, port or domain that was in the way.
type CauseReporter interface {
	DryRun
	// Cause details the refusal that Fits returned last.
	Cause() Cause
}

var (
	_ MonotoneFilter    = (*preparedResources)(nil)
	_ NodeOnlyFilter    = preparedNodeFilter{}
	_ ShortfallReporter = (*resourcesRun)(nil)
	_ CauseReporter     = (*portsRun)(nil)
)
