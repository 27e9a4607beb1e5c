package situation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"example.com/preemption"
)

// An Answer is what is shown of a decision at once. Its steps are told one by one;
// see Decision.
type Answer struct {
	Outcome  string   `json:"outcome"`
	Headline string   `json:"headline"`
	Event    string   `json:"event,omitempty"` // under the situation's policy
	Node     string   `json:"node,omitempty"`
	Victims  []string `json:"victims,omitempty"`
	// Violations counts the evictions that violate a PDB. A candidate has the count of the rules, which may be higher.
	Violations int `json:"violations"`
	// Waiting counts the other pending pods: one is decided at a time.
	Waiting    int         `json:"waiting,omitempty"`
	Stretches  []Stretch   `json:"stretches"`
	Candidates []Candidate `json:"candidates,omitempty"`
	DecidedBy  string      `json:"decidedBy,omitempty"`
	// Assignments of a gang: member to node.
	Assignments map[string]string `json:"assignments,omitempty"`
	Exact       bool              `json:"exact,omitempty"`
	// IdleBudgets say by name why a PDB protects nobody.
	IdleBudgets map[string]string `json:"idleBudgets,omitempty"`
}

// A Stretch is the part of a decision's steps that is about one node, the last one
// the choice between the nodes.
type Stretch struct {
	Node  string `json:"node,omitempty"`
	Steps int    `json:"steps"`
	Text  string `json:"text"` // what comes out
}

// A Candidate is a row of the table of nodes that can be cleared.
type Candidate struct {
	Node       string   `json:"node"`
	Chosen     bool     `json:"chosen"`
	Violations int      `json:"violations"`
	Top        int32    `json:"top"`
	Sum        int64    `json:"sum"` // without the offset that kube-scheduler adds
	Pods       int      `json:"pods"`
	Start      string   `json:"start"`
	Victims    []string `json:"victims"`
}

// A Decision is an answer together with what its steps are told from. A cluster of
// 50 nodes has thousands of steps, and a reader looks at a few: each is told when
// it is asked for.
type Decision struct {
	Answer
	cluster   *preemption.Cluster
	preemptor *preemption.Pod
	moments   []moment
	explain   func() string
	why       string   // the node was chosen
	evicted   []string // the victims that are not terminating yet
}

// Explain returns the library's own explanation.
func (d *Decision) Explain() string { return d.explain() }

// Decide asks the library.
func (s *Situation) Decide(ctx context.Context) (*Decision, error) {
	c, e, pending, err := s.build()
	if err != nil {
		return nil, err
	}
	if len(pending) == 0 {
		return nil, errNothingPending
	}
	d := &Decision{cluster: c}
	d.IdleBudgets = s.idleBudgets(c.Release())
	if s.Gang != nil {
		g, planner := s.gang(pending)
		err = d.decideGang(ctx, e, g, planner)
	} else {
		d.Waiting = len(pending) - 1
		err = d.decidePod(ctx, e, pending[0])
	}
	if err != nil {
		return nil, err
	}
	d.moments = append(d.moments, moment{kind: "choose"})
	d.Stretches = append(d.Stretches, Stretch{Steps: 1, Text: "The choice"})
	return d, nil
}

// underOtherRules returns the situation for the answer that is not the chosen one, without any settings.
func (s *Situation) underOtherRules() *Situation {
	other := s.withoutSettings()
	if other.Rules = Library; s.Rules == Library {
		other.Rules = ""
	}
	return other
}

func (s *Situation) withoutSettings() *Situation {
	plain := *s
	plain.Victims, plain.Budget = "", ""
	if s.Gang != nil {
		plain.Gang = &Gang{Name: s.Gang.Name, Priority: s.Gang.Priority, Min: s.Gang.Min}
	}
	return &plain
}

// errNoGangs stands for [preemption.ErrGangRelease], whose advice is for programmers.
var errNoGangs = errors.New("kube-scheduler preempts for gangs only from 1.37 on")

var errNothingPending = errors.New("nothing is pending: add a pod to find room for")

// gang returns the pending pods as a gang, and who places it.
func (s *Situation) gang(members []*preemption.Pod) (*preemption.Gang, preemption.Planner) {
	g := &preemption.Gang{
		Namespace: namespace, Name: s.Gang.Name, Priority: s.Gang.Priority, MinCount: s.Gang.Min, Members: members,
	}
	switch {
	case s.Gang.Best:
		return g, preemption.BestPlacement{}
	case s.Rules == Library:
		return g, nil
	}
	return g, preemption.GivenPlacement{}
}

func (d *Decision) decideGang(ctx context.Context, e *preemption.Evaluator, g *preemption.Gang, planner preemption.Planner) error {
	r, err := e.PreemptGroup(ctx, d.cluster, g, planner)
	if errors.Is(err, preemption.ErrGangRelease) {
		d.explain = errNoGangs.Error
		d.Outcome, d.Headline = preemption.OutcomeIneligible.String(), "The gang gets no place: "+errNoGangs.Error()+"."
		return nil
	}
	if err != nil {
		return err
	}
	d.explain, d.Outcome, d.Event, d.Exact = r.Explain, r.Outcome.String(), r.Message(), r.Exact
	d.Assignments = map[string]string{}
	for _, x := range r.Assignments {
		if x.Node != nil {
			d.Assignments[x.Pod.Name] = x.Node.Name
		}
	}
	d.Victims = namesOf(r.Victims)
	d.Node = strings.Join(slices.Compact(slices.Sorted(maps.Values(d.Assignments))), ", ")
	switch r.Outcome {
	case preemption.OutcomeFits:
		d.Headline = fmt.Sprintf("%d of %d members fit on %s; nothing has to go.", len(d.Assignments), len(g.Members), d.Node)
	case preemption.OutcomePreempt:
		d.Headline = fmt.Sprintf("%d of %d members get %s; %s", len(d.Assignments), len(g.Members), d.Node,
			d.evict("gang", r.Delete, r.Terminating, r.Violations))
	default:
		d.Headline = "The gang gets no place: " + r.Reason
	}
	return nil
}

// decidePod makes the answer for one pod, and the list of its steps.
func (d *Decision) decidePod(ctx context.Context, e *preemption.Evaluator, p *preemption.Pod) error {
	x, err := e.Examine(ctx, d.cluster, p)
	if err != nil {
		return err
	}
	d.preemptor, d.explain = x.Preemptor, x.Explain
	d.Outcome, d.Event, d.DecidedBy = x.Outcome.String(), x.Message(), x.DecidedBy
	for i := range x.Nodes {
		before := len(d.moments)
		text := d.list(&x.Nodes[i])
		d.Stretches = append(d.Stretches, Stretch{Node: x.Nodes[i].Node.Name, Steps: len(d.moments) - before, Text: text})
	}
	for _, k := range x.Candidates {
		d.Candidates = append(d.Candidates, row(k, x.Node))
	}
	d.conclude(x)
	return nil
}

func row(k *preemption.Candidate, best *preemption.Node) Candidate {
	row := Candidate{Node: k.Node.Name, Chosen: k.Node == best, Violations: k.Violations, Victims: podNames(k.Pods()), Pods: len(k.Pods())}
	highest := int32(-1 << 31)
	for i, p := range k.Pods() {
		if i == 0 {
			row.Top = p.Priority
		}
		row.Sum += int64(p.Priority)
		highest = max(highest, p.Priority)
	}
	var earliest time.Time
	for _, p := range k.Pods() {
		if p.Priority == highest && !p.Start.IsZero() && (earliest.IsZero() || p.Start.Before(earliest)) {
			earliest = p.Start
		}
	}
	row.Start = startText(earliest)
	return row
}

// startText shows the seconds that a user has typed, and the date of a pod from a real cluster.
func startText(start time.Time) string {
	switch since := start.Sub(epoch); {
	case start.IsZero():
		return "-"
	case since >= 0 && since < 24*time.Hour:
		return fmt.Sprint(int64(since.Seconds()))
	}
	return start.Format(time.DateTime)
}

func (d *Decision) conclude(x *preemption.Examination) {
	name := d.preemptor.Name
	if x.Node != nil {
		d.Node = x.Node.Name
	}
	switch x.Outcome {
	case preemption.OutcomeFits:
		d.Headline = fmt.Sprintf("%s fits on %s; nothing has to go.", name, x.Node.Name)
	case preemption.OutcomePreempt:
		d.Victims = namesOf(x.Victims)
		if len(x.Candidates) > 1 {
			by := cmp.Or(x.DecidedBy, "the order of the nodes")
			d.why = fmt.Sprintf(" Of %d nodes that can be cleared it was chosen for %s.", len(x.Candidates), by)
		} else if x.DecidedBy != "" {
			d.why = " That was chosen for " + x.DecidedBy + "."
		}
		d.Headline = fmt.Sprintf("%s gets %s; %s", name, x.Node.Name, d.evict("pod", x.Delete, x.Terminating, x.Violations))
	case preemption.OutcomeIneligible, preemption.OutcomeWaiting:
		d.Headline = fmt.Sprintf("%s may not preempt now: %s", name, x.Reason)
	default:
		d.Headline = fmt.Sprintf("Preemption does not help %s: it stays pending.", name)
	}
}

// evict records the evictions for a pod or gang, and returns the end of the headline. The rules have counted so many violations.
func (d *Decision) evict(who string, evicted, terminating []*preemption.Pod, counted int) string {
	d.evicted, d.Violations = podNames(evicted), d.violations(evicted)
	text := "nothing more has to go."
	if len(evicted) > 0 {
		text = fmt.Sprintf("%s to go: %s.", have(len(evicted)), strings.Join(d.evicted, ", "))
	}
	if d.Violations > 0 {
		text += " That violates a PDB."
	}
	if len(terminating) > 0 {
		text += fmt.Sprintf(" The %s waits for %s to terminate.", who, strings.Join(podNames(terminating), ", "))
	}
	if counted > d.Violations {
		d.why += fmt.Sprintf(" The rules count %s, because they also charge a PDB for pods that stay or are terminating.", plural(counted, "budget violation"))
	}
	return text
}

// violations counts the evictions that a PDB does not allow.
func (d *Decision) violations(evicted []*preemption.Pod) int {
	violating := map[*preemption.Pod]bool{}
	for _, b := range d.cluster.DisruptionBudgets() {
		left := b.Allowed
		for _, p := range evicted {
			if d.IdleBudgets[b.Name] == "" && b.Selector.Matches(p.Labels) && !slices.Contains(b.Disrupted, p.Name) {
				if left--; left < 0 {
					violating[p] = true
				}
			}
		}
	}
	return len(violating)
}

// namesOf returns the names of the victims' pods.
func namesOf(victims []*preemption.Victim) []string {
	var names []string
	for _, v := range victims {
		names = append(names, podNames(v.Pods)...)
	}
	return names
}

func podNames(pods []*preemption.Pod) []string {
	names := make([]string, len(pods))
	for i, p := range pods {
		names[i] = p.Name
	}
	return names
}

// budgetNames returns "the PDB web", or "the PDBs web, db".
func budgetNames(budgets []*preemption.PodDisruptionBudget) string {
	names := make([]string, len(budgets))
	for i, b := range budgets {
		names[i] = b.Name
	}
	if len(names) == 1 {
		return "the PDB " + names[0]
	}
	return "the PDBs " + strings.Join(names, ", ")
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

func have(n int) string {
	if n == 1 {
		return "1 pod has"
	}
	return fmt.Sprintf("%d pods have", n)
}

func parseOwner(s string) preemption.Owner {
	kind, name, _ := strings.Cut(s, "/")
	return preemption.Owner{Kind: kind, Name: name}
}
