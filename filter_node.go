package preemption

import (
	"slices"
	"strconv"
)

// To add a built-in filter, follow these steps. Suppose that a new field Pod.OS is to keep a pod on the nodes of that
// system.
//
//  1. Add the field, and write the filter with nodeRule. A filter that reads other pods is more work: search for
//     isTopologyFilter and follow filter_spread.go.
//  2. Add the filter to DefaultFilters, its comment and the output of its example. Keep kube-scheduler's order; a
//     rule that it lacks goes after NodeSelector.
//  3. Run go test ./internal/suites/api -run TestEveryPodFieldIsConsidered. It names the four functions that list a
//     pod's fields by hand, and says which need yours. OS belongs in equalOnOneNode and sameConstraints, and in the test's
//     leftOut for interchangeable and Pod.Clone.
//  4. Convert the field in kube/stable/pod.go. kubectl keeps only the filters that a profile of kube-scheduler names,
//     so add any other in scheduler/profile.go.
//  5. In internal/testkit, let world and draw generate the field and the nodes' label, and define the rule in naive.
//     New draws shift all seeded cases, so a test that says "want more" needs more cases. If kube-scheduler has the
//     filter, also give the field to its judges: git grep Tolerations internal/testkit conformance shows where.
//  6. Describe it in docs/filters.md and the changelog. Update ExampleDefaultFilters, and run .ci/run default library.

// Filters that look at the node alone: no eviction changes their answer. The exception in this file
// is NodePorts, since an eviction can free a port.

// NodeFilter returns a filter of that name that is a function of the preemptor
// and the node alone: whatever pods are on the node, its answer is the same. The
// function must be safe for concurrent use.
//
// It is the cheapest kind of filter: [Evaluator.Preempt] asks it first, and only
// about nodes that could have the requested resources. Where many preemptors ask for the
// same, [NodeFilterBy] is cheaper still. A custom filter that has more to prepare
// declares the same by a method; see [NodeOnlyFilter].
//
// Use it as append(DefaultFilters(), filter). By itself it would replace the built-in filters.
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
			answer: func(key any, node *Node) Status {
				k, _ := key.(K) // where K is an interface, nil is none
				return answer(k, node)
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
// reason to refuse. It may read only the fields of a pod that equalOnOneNode compares.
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
	asked  func(preemptor *Pod) any
	answer func(asked any, node *Node) Status
}

func (f nodeFilter) Name() string { return f.name }

func (f nodeFilter) Prepare(preemptor *Pod, view View) (Prepared, error) {
	if f.detailed != nil && rulesOf(view).detailedReasons {
		f.answer = f.detailed
	}
	return preparedNodeFilter{f, preemptor}, nil
}

type preparedNodeFilter struct {
	nodeFilter
	preemptor *Pod
}

func (preparedNodeFilter) Monotone() bool { return true }

func (p preparedNodeFilter) NodeStatus(node *Node) (Status, error) {
	return withCode(p.answer(p.preemptor, node), nil)
}

func (p preparedNodeFilter) Begin(node *Node) (DryRun, error) {
	status, err := p.NodeStatus(node)
	if err != nil {
		return nil, err
	}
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

// NodeSelector returns the filter that rejects nodes which do not match the pod's node selector
// and required node affinity. It is kube-scheduler's NodeAffinity, and has that name.
//
// If every term of the affinity names its node in MatchFields, kube-scheduler excludes the other
// nodes before it runs any filter. [All] and the [Evaluator] report them in the same way, wherever
// this filter stands in the list.
func NodeSelector() Filter {
	f := nodeRule(nodeAffinityName, reasonUnselected, unselected)
	f.preFilter = namedNodes
	return f
}

const (
	nodeAffinityName    = "NodeAffinity"
	reasonNamesConflict = "pod affinity terms conflict"
)

func unselected(preemptor *Pod, node *Node) bool {
	if len(preemptor.NodeSelector) > 0 {
		if want := (Selector{MatchLabels: preemptor.NodeSelector}); !want.matches(node.Labels) {
			return true
		}
	}
	terms := preemptor.constraints().NodeAffinity
	for i := range terms {
		if terms[i].matches(node) {
			return false
		}
	}
	return len(terms) > 0
}

func (t *NodeSelectorTerm) matches(node *Node) bool {
	for _, r := range t.MatchFields {
		if slices.Contains(r.Values, node.Name) != (r.Operator == SelectorIn) {
			return false
		}
	}
	for i := range t.MatchExpressions {
		if !t.MatchExpressions[i].matchesNode(node.Labels) {
			return false
		}
	}
	return len(t.MatchFields)+len(t.MatchExpressions) > 0
}

func (r *Requirement) matchesNode(labels map[string]string) bool {
	if r.Operator != SelectorGt && r.Operator != SelectorLt {
		s := Selector{MatchExpressions: []Requirement{*r}}
		return s.matches(labels) && r.wellFormed()
	}
	have, err := strconv.ParseInt(labels[r.Key], 10, 64)
	if err != nil || len(r.Values) != 1 || !r.wellFormed() {
		return false
	}
	bound, err := strconv.ParseInt(r.Values[0], 10, 64)
	return err == nil && have != bound && (have > bound) == (r.Operator == SelectorGt)
}

// wellFormed reports whether all values could be those of a label, which "-1" cannot.
func (r *Requirement) wellFormed() bool {
	return !slices.ContainsFunc(r.Values, func(v string) bool { return !isLabelValue(v) })
}

// namedNodes returns the rule that excludes the nodes which no term names, or nil if some term
// names none.
func namedNodes(preemptor *Pod, view View) Prepared {
	terms := preemptor.constraints().NodeAffinity
	if len(terms) == 0 {
		return nil
	}
	var names []string
	for _, t := range terms {
		var wanted []string
		for _, r := range t.MatchFields {
			if r.Operator == SelectorIn {
				wanted = append(wanted, r.Values...)
			}
		}
		switch wanted = slices.Compact(wanted); len(wanted) {
		case 0:
			return nil
		case 1:
			names = append(names, wanted[0])
		}
	}
	reason := reasonNamesConflict
	if len(names) > 0 {
		// The nominated node goes through the filters in any case.
		reason, names = "node(s) didn't satisfy plugin(s) [NodeAffinity]", append(names, nominationIn(view, preemptor))
	}
	unnamed := func(_ *Pod, node *Node) bool { return !slices.Contains(names, node.Name) }
	return preparedNodeFilter{nodeRule(nodeAffinityName, reason, unnamed), preemptor}
}

// nominationIn returns the name of the pod's nominated node: what a cluster knows of it, or else
// what the pod says.
func nominationIn(view View, p *Pod) string {
	if c, ok := view.(interface{ nominationOf(*Pod) string }); ok {
		return c.nominationOf(p)
	}
	return p.NominatedNode
}

// NodePorts returns the filter that refuses nodes where a pod already claims a
// host port that the preemptor wants: the same port and protocol, on the same
// address or with either on every address. Evictions can resolve it.
func NodePorts() Filter { return nodePorts{} }

type nodePorts struct{}

// Name returns kube-scheduler's name of the filter.
func (nodePorts) Name() string { return "NodePorts" }

func (f nodePorts) Prepare(preemptor *Pod, view View) (Prepared, error) {
	want := wantedPorts(preemptor)
	if len(want) == 0 {
		return nil, nil
	}
	return &preparedPorts{want, view}, nil
}

// wantedPorts returns the host ports that the pod claims; port 0 claims nothing.
func wantedPorts(p *Pod) []HostPort {
	var want []HostPort
	for _, port := range p.HostPorts {
		if port.Port > 0 {
			want = append(want, port)
		}
	}
	return want
}

type preparedPorts struct {
	want []HostPort
	view View
}

func (*preparedPorts) Monotone() bool { return true }

func (f *preparedPorts) Begin(node *Node) (DryRun, error) {
	pods := f.view.PodsOn(node)
	r := &portsRun{want: f.want, node: node, here: present(pods)}
	for _, p := range pods {
		r.claim(p)
	}
	return r, nil
}

// portsRun keeps the pods whose claims clash with the wanted ports.
type portsRun struct {
	want    []HostPort
	node    *Node
	holders []*Pod
	blamed  *Pod // for the last rejection
	here    presence
}

func (r *portsRun) claim(p *Pod) {
	if clashes(r.want, p.HostPorts) > 0 {
		r.holders = append(r.holders, p)
	}
}

func (r *portsRun) Add(p *Pod, on *Node) error {
	if sameNode(on, r.node) {
		r.here.come(p)
		r.claim(p)
	}
	return nil
}

func (r *portsRun) Remove(p *Pod, on *Node) error {
	if sameNode(on, r.node) {
		if _, there := r.here.leave(p); !there {
			return errNotOnNode
		}
		if i := slices.Index(r.holders, p); i >= 0 {
			r.holders = slices.Delete(r.holders, i, i+1)
		}
	}
	return nil
}

func (r *portsRun) Fits() (Status, error) {
	if len(r.holders) > 0 {
		r.blamed = r.holders[0]
		return Status{Unschedulable, nodePorts{}.Name(), portsTaken}, nil
	}
	return Status{}, nil
}

// portsTaken is the reason to refuse, made once.
var portsTaken = []string{"node(s) didn't have free ports for the requested pod ports"}

func (r *portsRun) Cause() Cause {
	if r.blamed == nil {
		return Cause{}
	}
	i := slices.IndexFunc(r.blamed.HostPorts, func(h HostPort) bool { return clashes(r.want, []HostPort{h}) > 0 })
	return Cause{Kind: CauseHostPort, Pod: r.blamed, Port: r.blamed.HostPorts[i]}
}

// clashes counts the claims that collide with a wanted port.
func clashes(want, claims []HostPort) int {
	n := 0
	for _, c := range claims {
		for _, w := range want {
			if w.clashesWith(c) {
				n++
			}
		}
	}
	return n
}

func (h HostPort) clashesWith(o HostPort) bool {
	return h.Port > 0 && h.Port == o.Port && h.protocol() == o.protocol() &&
		(h.everyAddress() || o.everyAddress() || h.IP == o.IP)
}

func (h HostPort) protocol() string {
	if h.Protocol == "" {
		return "TCP"
	}
	return h.Protocol
}

func (h HostPort) everyAddress() bool { return h.IP == "" || h.IP == "0.0.0.0" }
