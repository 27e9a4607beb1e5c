package preemption

// Filters that look at the node alone: no eviction changes their answer.

// NodeFilter returns a filter of that name that is a function of the preemptor
// and the node alone: whatever pods are on the node, its answer is the same. The
// function must be safe for concurrent use.
//
// It is the cheapest kind of filter: [Evaluator.Preempt] asks it first, and only
// about nodes that could have the requested resources. Where many preemptors ask for the
// same, [NodeFilterBy] is cheaper still. A custom filter that has more to prepare
// declares the same by a method; see [Prepared].
func NodeFilter(name string, answer func(preemptor *Pod, node *Node) Status) Filter {
	return nodeFilter{name: name, answer: answer}
}

// NodeFilterBy is [NodeFilter] in two steps, for rules by which many preemptors ask for
// the same: a model of GPU, a rack, a kind of disk. Asked returns what a preemptor asks
// for, and answer says whether a node has it. The answer may depend on these two alone:
// anything else that it reads, such as how many licenses are left, may change while the
// old answer is kept.
//
// [Evaluator.Preempt] asks all nodes of a cluster when something is asked for the first
// time, and later those that came or changed; after a node was removed, all again. So
// make the filter once, not for each decision, and use [NodeFilter] where nearly every
// preemptor asks for something else.
//
// What is asked for is a key of a map: an interface that holds a slice, a map or a
// function panics. Both functions must be safe for concurrent use.
func NodeFilterBy[K comparable](name string, asked func(preemptor *Pod) K, answer func(asked K, node *Node) Status) Filter {
	return nodeFilter{
		name:   name,
		answer: func(preemptor *Pod, node *Node) Status { return answer(asked(preemptor), node) },
		kept: &keptAnswers{
			asked: func(preemptor *Pod) any { return asked(preemptor) },
			refuses: func(key any, node *Node) bool {
				k, _ := key.(K) // where K is an interface, nil is none
				return !answer(k, node).Fits()
			},
		},
	}
}

// NodeUnschedulable returns the filter that refuses cordoned nodes, unless the
// pod tolerates the taint node.kubernetes.io/unschedulable:NoSchedule.
func NodeUnschedulable() Filter {
	return nodeRule("NodeUnschedulable", "node(s) were unschedulable", cordoned)
}

// TaintToleration returns the filter that refuses nodes with a NoSchedule or
// NoExecute taint that the pod does not tolerate. Up to 1.33 its reason names the taint.
func TaintToleration() Filter {
	f := nodeRule("TaintToleration", "node(s) had untolerated taint(s)", untolerated)
	f.detailed = namingTaint
	return f
}

// unschedulableTaint is what a cordoned node would be tainted with.
var unschedulableTaint = Taint{Key: "node.kubernetes.io/unschedulable", Effect: NoSchedule}

func cordoned(preemptor *Pod, node *Node) bool {
	return node.Unschedulable && !tolerated(preemptor.Tolerations, unschedulableTaint)
}

func untolerated(preemptor *Pod, node *Node) bool { return firstUntolerated(preemptor, node) != nil }

func firstUntolerated(preemptor *Pod, node *Node) *Taint {
	for i, t := range node.Taints {
		if (t.Effect == NoSchedule || t.Effect == NoExecute) && !tolerated(preemptor.Tolerations, t) {
			return &node.Taints[i]
		}
	}
	return nil
}

// namingTaint is the answer of releases whose reason names the taint.
func namingTaint(preemptor *Pod, node *Node) Status {
	t := firstUntolerated(preemptor, node)
	if t == nil {
		return Status{}
	}
	return Status{Unresolvable, "TaintToleration", []string{"node(s) had untolerated taint {" + t.Key + ": " + t.Value + "}"}}
}

// nodeRule returns a built-in filter of kube-scheduler's name that gives one
// reason to refuse.
func nodeRule(name, reason string, refuses func(preemptor *Pod, node *Node) bool) nodeFilter {
	refusal := Status{Unresolvable, name, []string{reason}}
	return nodeFilter{name: name, builtin: true, answer: func(preemptor *Pod, node *Node) Status {
		if refuses(preemptor, node) {
			return refusal
		}
		return Status{}
	}}
}

type nodeFilter struct {
	name    string
	builtin bool
	answer  func(preemptor *Pod, node *Node) Status
	kept    *keptAnswers // nil: they are not
	// detailed replaces answer in releases with detailed reasons, unless it is nil.
	detailed func(preemptor *Pod, node *Node) Status
	// preFilter returns a rule that runs before all other filters, or nil. It rejects no node
	// that answer accepts.
	preFilter func(preemptor *Pod, view View) Prepared
}

// keptAnswers are the steps of NodeFilterBy. Their address stands for the filter.
type keptAnswers struct {
	asked   func(preemptor *Pod) any
	refuses func(asked any, node *Node) bool
}

func (f nodeFilter) Name() string { return f.name }

func (f nodeFilter) Prepare(preemptor *Pod, view View) (Prepared, error) {
	if f.detailed != nil && rulesOf(view).detailedReasons {
		f.answer = f.detailed
	}
	return preparedNodeFilter{f, preemptor}, nil
}

// nodeStatuser is what a Prepared that looks at the node alone implements.
type nodeStatuser interface {
	NodeStatus(node *Node) (Status, error)
}

type preparedNodeFilter struct {
	nodeFilter
	preemptor *Pod
}

func (preparedNodeFilter) Monotone() bool { return true }

func (p preparedNodeFilter) NodeStatus(node *Node) (Status, error) {
	return p.answer(p.preemptor, node), nil
}

func (p preparedNodeFilter) Begin(node *Node) (DryRun, error) {
	status := p.answer(p.preemptor, node)
	if status.Fits() {
		return fitsEverywhere{}, nil // which takes no memory
	}
	return fixedStatus(status), nil
}

// fixedStatus is the dry run of a filter that looks at the node alone.
type fixedStatus Status

func (fixedStatus) Add(*Pod, *Node) error    { return nil }
func (fixedStatus) Remove(*Pod, *Node) error { return nil }
func (s fixedStatus) Fits() (Status, error)  { return Status(s), nil }

// fitsEverywhere is the dry run of a filter that is not concerned, or lets the preemptor
// pass whatever pods are there.
type fitsEverywhere struct{}

func (fitsEverywhere) Begin(*Node) (DryRun, error) { return fitsEverywhere{}, nil }
func (fitsEverywhere) Monotone() bool              { return true }
func (fitsEverywhere) Add(*Pod, *Node) error       { return nil }
func (fitsEverywhere) Remove(*Pod, *Node) error    { return nil }
func (fitsEverywhere) Fits() (Status, error)       { return Status{}, nil }
