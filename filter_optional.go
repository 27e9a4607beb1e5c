package preemption

import "fmt"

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

// A Cause says which pod, port or domain made a filter reject a node. The zero value says nothing.
// Amounts of resources are a [Shortfall] instead.
type Cause struct {
	Kind CauseKind
	// Pod holds the host port, or is the other party of an anti-affinity. For a skew or an affinity it is nil, unless
	// only the nominees of [Evaluator.CountNominees] rule the node out. It is then one of those.
	Pod  *Pod
	Port HostPort
	// TopologyKey is the node label in question, and Domain the node's value of it.
	TopologyKey, Domain string
	// Skew is what the domain would have with the preemptor, MaxSkew what is allowed.
	Skew, MaxSkew int
}

// A CauseKind says which fields of a [Cause] are set.
type CauseKind uint8

// The values of [CauseKind].
const (
	CauseNone                 CauseKind = iota
	CauseHostPort                       // Pod holds Port
	CauseAffinity                       // the domain has no pod that the preemptor's affinity requires
	CauseAntiAffinity                   // the preemptor's anti-affinity matches Pod, in the domain
	CauseExistingAntiAffinity           // the anti-affinity of Pod, in the domain, matches the preemptor
	CauseSkew                           // the domain's Skew would exceed MaxSkew
	CauseMissingLabel                   // the node lacks TopologyKey
)

// String describes the cause in a few words, which may change. It is empty for the zero value.
func (c Cause) String() string {
	domain := c.TopologyKey + "=" + c.Domain
	counting := ""
	if c.Pod != nil {
		counting = ", counting nominated pods such as " + c.Pod.String()
	}
	switch c.Kind {
	case CauseHostPort:
		return fmt.Sprintf("%s holds host port %d/%s", c.Pod, c.Port.Port, c.Port.protocol())
	case CauseAffinity:
		return "no pod in " + domain + " matches the pod's affinity" + counting
	case CauseAntiAffinity:
		return fmt.Sprintf("the pod's anti-affinity matches %s in %s", c.Pod, domain)
	case CauseExistingAntiAffinity:
		if c.Pod != nil && len(c.Pod.constraints().PodAntiAffinity) == 0 {
			return fmt.Sprintf("the topology spread of the nominated pod %s leaves no place in %s", c.Pod, domain)
		}
		return fmt.Sprintf("the anti-affinity of %s in %s matches the pod", c.Pod, domain)
	case CauseSkew:
		return fmt.Sprintf("%s would have a skew of %d, above maxSkew %d%s", domain, c.Skew, c.MaxSkew, counting)
	case CauseMissingLabel:
		return "the node has no label " + c.TopologyKey
	}
	return ""
}

// causeOf returns the cause of the status that the dry run gave last.
func causeOf(status Status, d DryRun) Cause {
	if c, ok := d.(CauseReporter); ok && !status.Fits() {
		return c.Cause()
	}
	return Cause{}
}
