package situation

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.com/preemption"
)

// Import reads what kubectl get nodes,pods,pdb,priorityclasses -A -o json prints, or what [Situation.Objects] has written.
// The situation's notes name what the page has no place for, and what may change a decision. Objects of other namespaces than
// the first one's get theirs before their name.
func Import(text []byte) (*Situation, error) {
	items, err := parseObjects(text)
	if err != nil {
		return nil, err
	}
	s := &Situation{Rules: Library}
	in := importer{situation: s, classes: classesAmong(items)}
	in.release = in.releaseOf(items)
	s.Release = in.release.String()
	in.readSettings(items)
	for i := range items {
		if m := &items[i].Metadata; items[i].Kind == "Pod" || items[i].Kind == "PodDisruptionBudget" {
			m.Namespace = cmp.Or(m.Namespace, namespace)
		}
	}
	in.confineBudgets(items, in.release)
	for i := range items {
		in.add(&items[i])
	}
	// Of equal pods, the scheduling queue takes the oldest first.
	slices.SortStableFunc(s.Pending, func(a, b Pod) int { return strings.Compare(in.created[a.Name], in.created[b.Name]) })
	in.noteToleratedCordon(items)
	if len(s.Nodes) == 0 {
		in.errs = append(in.errs, errors.New("there are no nodes in it: kubectl get nodes,pods,pdb,priorityclasses -A -o json"))
	}
	_, _, _, refused := s.build() // A cluster that the library refuses must not replace the page's.
	if err := cmp.Or(errors.Join(in.errs...), refused); err != nil {
		return nil, err
	}
	slices.SortFunc(s.Notes, compareNotes)
	s.Notes = slices.Compact(s.Notes)
	return s, nil
}

type importer struct {
	situation *Situation
	release   preemption.Release
	classes   map[string]*object // the default class also has the empty name
	groupOf   map[string]string
	created   map[string]string // the creationTimestamp of each pending pod
	namespace string
	errs      []error
}

func classesAmong(items []object) map[string]*object {
	classes := make(map[string]*object)
	for priority, name := range systemClasses {
		classes[name] = &object{Value: &priority}
	}
	for i := range items {
		class := &items[i]
		if class.Kind != "PriorityClass" {
			continue
		}
		classes[class.Metadata.Name] = class
		if class.GlobalDefault && (classes[""] == nil || orZero(class.Value) < orZero(classes[""].Value)) {
			classes[""] = class
		}
	}
	return classes
}

func isSettings(o object) bool { return o.Kind == "ConfigMap" && o.Metadata.Name == settingsName }

func (in *importer) readSettings(items []object) {
	i := slices.IndexFunc(items, isSettings)
	if i < 0 {
		return
	}
	var read settings
	err := parse([]byte(items[i].Data["settings"]), &read)
	if err == nil {
		in.release, err = preemption.ParseRelease(read.Release)
	}
	if err != nil {
		in.fail(&items[i], err)
	}
	*in.situation = Situation{
		Title: read.Title, Release: read.Release, Rules: read.Rules, Victims: read.Victims, Budget: read.Budget,
		Groups: read.Groups, Gang: read.Gang, Notes: read.Notes,
	}
	in.groupOf = read.GroupOf
}

func (in *importer) note(format string, args ...any) {
	in.situation.Notes = append(in.situation.Notes, fmt.Sprintf(format, args...))
}

const kindLeftOut = " objects are left out"

// compareNotes puts the notes on ignored kinds last, because the others may change the decision.
func compareNotes(a, b string) int {
	return cmp.Or(cmp.Compare(strings.Count(a, kindLeftOut), strings.Count(b, kindLeftOut)), cmp.Compare(a, b))
}

func (in *importer) noteMayDiffer(what string) {
	in.note("%s left out, so the decision may differ from the cluster's", what)
}

func (in *importer) fail(o *object, err error) {
	in.errs = append(in.errs, fmt.Errorf("%s: %w", o, err))
}

// releaseOf returns the release of the newest kubelet, or the nearest one whose rules are known.
func (in *importer) releaseOf(items []object) preemption.Release {
	newest := 0
	for i := range items {
		newest = max(newest, minorOf(items[i].Status.NodeInfo.KubeletVersion))
	}
	if newest == 0 {
		return preemption.ReleaseNewest
	}
	nearest := preemption.Releases()[0]
	for _, r := range preemption.Releases() {
		if minorOf(r.String()) <= newest {
			nearest = r
		}
	}
	if minorOf(nearest.String()) != newest {
		in.note("the rules of Kubernetes 1.%d are not known, so those of %s are used", newest, nearest)
	}
	return nearest
}

// minorOf returns 34 for "v1.34.3", and zero for a text that is no version.
func minorOf(version string) (minor int) {
	if _, err := fmt.Sscanf(strings.TrimPrefix(version, "v"), "1.%d", &minor); err != nil {
		return 0
	}
	return minor
}

func (in *importer) add(o *object) {
	switch o.Kind {
	case "Node":
		in.node(o)
	case "Pod":
		in.pod(o)
	case "PodDisruptionBudget":
		in.budget(o)
	case "PriorityClass":
	default:
		if !isSettings(*o) {
			in.note("%s", o.Kind+kindLeftOut)
		}
	}
}

func (in *importer) node(o *object) {
	if o.Status.Allocatable == nil { // the API server fills it in like this
		o.Status.Allocatable = o.Status.Capacity
	}
	r, other, err := o.Status.Allocatable.read()
	if err != nil {
		in.fail(o, err)
		return
	}
	for _, name := range other {
		if name != "ephemeral-storage" && !strings.HasPrefix(name, "hugepages-") {
			in.note("resource %s is left out", name)
		}
	}
	in.noteLeftOut(&o.Spec)
	if _, stated := o.Status.Allocatable["pods"]; stated && r.pods == 0 {
		in.note("node %s takes no pod, but the page lets it take %d", o.Metadata.Name, defaultPods)
	}
	in.situation.Nodes = append(in.situation.Nodes, Node{
		Name: o.Metadata.Name, CPU: r.cpu, Memory: r.mebibytes(), GPU: r.gpu, Pods: r.pods,
		Cordoned: o.Spec.Unschedulable, Labels: o.Metadata.Labels,
	})
}

func (in *importer) pod(o *object) {
	if o.Status.Phase == "Succeeded" || o.Status.Phase == "Failed" {
		return // it takes no room any more
	}
	if why := o.whyNotQueued(); why != "" {
		in.note("the pending pod %s is left out, because %s", in.name(o), why)
		return
	}
	r, other, err := o.Spec.requests(in.release)
	if err != nil {
		in.fail(o, err)
		return
	}
	for _, name := range other {
		in.note("resource %s is left out", name)
	}
	in.noteLeftOut(&o.Spec)
	in.noteResize(o)
	p := Pod{
		Name: in.name(o), Node: o.Spec.NodeName, CPU: r.cpu, Memory: r.mebibytes(), GPU: r.gpu,
		Labels: o.Metadata.Labels, NodeSelector: o.Spec.NodeSelector,
		Nominated: o.Status.NominatedNodeName, NotReady: o.Spec.NodeName != "" && !o.isReady(), Unique: o.isUnique(),
		Group: in.groupOf[o.Metadata.Name],
	}
	p.Priority, p.Never = in.priorityOf(o)
	if g := o.Spec.TerminationGracePeriodSeconds; g != nil {
		if p.Grace = max(*g, 0); p.Grace > mostExact {
			in.fail(o, fmt.Errorf("terminationGracePeriodSeconds: %w", tooMuch(*g)))
		}
	}
	if g := o.Spec.SchedulingGroup; g != nil {
		p.Group = in.inNamespaceOf(o, g.PodGroupName)
		in.noteUnknownGroup(p.Group)
	}
	if o.Status.StartTime != "" {
		at, err := time.Parse(time.RFC3339, o.Status.StartTime)
		if err != nil {
			in.fail(o, fmt.Errorf("status.startTime: %w", err))
			return
		}
		p.Start = int64(at.Sub(epoch) / time.Second)
	}
	if o.Metadata.DeletionTimestamp != "" {
		p.Terminating = slices.Contains(o.Status.Conditions, preempted)
		p.Deleted = !p.Terminating
	}
	if owner := o.controller(); owner.Controller {
		p.Owner = owner.Kind + "/" + in.inNamespaceOf(o, owner.Name)
	}
	if p.Node != "" {
		in.situation.Pods = append(in.situation.Pods, p)
		return
	}
	if name := o.Spec.SchedulerName; name != "" && name != "default-scheduler" {
		in.note("the pending pod %s is for the scheduler %s, whose rules the page does not know", p.Name, name)
	}
	if in.created == nil {
		in.created = make(map[string]string)
	}
	in.situation.Pending, in.created[p.Name] = append(in.situation.Pending, p), o.Metadata.CreationTimestamp
}

// whyNotQueued says why no scheduler would try a pending pod. It is empty for other pods.
func (o *object) whyNotQueued() string {
	switch {
	case o.Spec.NodeName != "":
	case len(o.Spec.SchedulingGates) > 0:
		return "a scheduling gate holds it back"
	case o.Metadata.DeletionTimestamp != "":
		return "it is being deleted"
	}
	return ""
}

// priorityOf does what the API server's admission would, for a pod that has not passed it.
func (in *importer) priorityOf(o *object) (priority int32, neverPreempts bool) {
	policy, class := o.Spec.PreemptionPolicy, in.classes[o.Spec.PriorityClassName]
	switch {
	case o.Spec.Priority != nil:
		priority = *o.Spec.Priority
	case class != nil:
		priority, policy = orZero(class.Value), cmp.Or(policy, class.PreemptionPolicy)
	case o.Spec.PriorityClassName != "":
		in.note("the priority class %s is not among the objects, so its pods have priority 0", o.Spec.PriorityClassName)
	}
	return priority, policy == "Never"
}

func (in *importer) budget(o *object) {
	b := Budget{Name: in.name(o), Allowed: orZero(o.Status.DisruptionsAllowed), Min: amount(o.Spec.MinAvailable), Max: amount(o.Spec.MaxUnavailable)}
	switch _, _, err := b.limits(); {
	case err != nil:
		in.fail(o, err)
	case b.Min != "" && b.Max != "":
		in.fail(o, errors.New("it has both minAvailable and maxUnavailable: remove one"))
	case b.Allowed < 0:
		in.fail(o, fmt.Errorf("status.disruptionsAllowed is %d, but cannot be negative", b.Allowed))
	}
	if o.Spec.Selector == nil || len(o.Spec.Selector.MatchExpressions) > 0 {
		in.note("budget %s is left out: the page knows selectors of labels alone", b.Name)
		return
	}
	b.Labels = o.Spec.Selector.MatchLabels
	for _, name := range slices.Sorted(maps.Keys(o.Status.DisruptedPods)) {
		b.Disrupted = append(b.Disrupted, in.inNamespaceOf(o, name))
	}
	in.situation.Budgets = append(in.situation.Budgets, b)
}

func (in *importer) name(o *object) string { return in.inNamespaceOf(o, o.Metadata.Name) }

// inNamespaceOf keeps the names of several namespaces apart.
func (in *importer) inNamespaceOf(o *object, name string) string {
	in.namespace = cmp.Or(in.namespace, o.Metadata.Namespace)
	if o.Metadata.Namespace == in.namespace {
		return name
	}
	return o.Metadata.Namespace + "." + name
}

func orZero(n *int32) int32 {
	if n == nil {
		return 0
	}
	return *n
}

// amount returns a limit of a PDB as text, whatever its type, so that a wrong one is refused and not dropped.
func amount(v any) string {
	switch v := v.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return fmt.Sprint(v)
}
