package situation

import (
	"fmt"
	"go/format"
	"slices"
	"strings"

	"example.com/preemption"
)

// Program writes the situation as a Go program that builds, runs, and prints the
// explanation.
func (s *Situation) Program() (string, error) {
	release, err := preemption.ParseRelease(s.Release)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	put := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	put("package main\n")
	put("import (\n%q\n%q\n%q", "context", "fmt", "log")
	if slices.ContainsFunc(s.allPods(), func(p Pod) bool { return p.Start != 0 || p.Grace != 0 }) {
		put("%q", "time")
	}
	put("\n%q\n)\n", "example.com/preemption")
	if s.Title != "" {
		put("// %s", strings.ReplaceAll(s.Title, "\n", " "))
	}
	put("func main() {")
	put("cluster, err := preemption.NewCluster(preemption.ClusterState{\nRelease: preemption.Release%s,", strings.ReplaceAll(release.String(), ".", ""))
	if s.Rules != Library {
		put("AsKubeScheduler: true,")
	}
	put("Nodes: []*preemption.Node{")
	for _, n := range s.Nodes {
		put("{Name: %q, Labels: %#v, Unschedulable: %t, Allocatable: preemption.Resources{%s preemption.PodCount: %d}},",
			n.Name, n.Labels, n.Cordoned, goAmounts(n.CPU, n.Memory, n.GPU), n.seats())
	}
	put("},\nPods: []*preemption.Pod{")
	for _, p := range s.allPods() {
		put("%s,", p.literal())
	}
	put("},")
	if len(s.Groups) > 0 {
		put("PodGroups: []*preemption.PodGroup{")
		for _, g := range s.Groups {
			mode := "DisruptSingle"
			if g.Atomic {
				mode = "DisruptAll"
			}
			put("{Namespace: %q, Name: %q, Priority: %d, DisruptionMode: preemption.%s},", namespace, g.Name, g.Priority, mode)
		}
		put("},")
	}
	if len(s.Budgets) > 0 {
		put("DisruptionBudgets: []*preemption.PodDisruptionBudget{")
		for _, d := range s.Budgets {
			put("{Namespace: %q, Name: %q, Selector: &preemption.Selector{MatchLabels: %#v}, Allowed: %d, Disrupted: %#v},",
				namespace, d.Name, d.Labels, d.Allowed, d.Disrupted)
		}
		put("},")
	}
	put("})\nif err != nil {\nlog.Fatal(err)\n}\n")
	put("var pending []*preemption.Pod\nfor _, name := range []string{")
	for _, p := range s.queue() {
		put("%q,", p.Name)
	}
	put("} {\npending = append(pending, cluster.Pod(%q, name))\n}", namespace)
	put("evaluator := preemption.Evaluator{")
	if s.Victims == "best" {
		put("Victims: preemption.VictimsBest,")
	}
	switch s.Budget {
	case "exact":
		put("Budgets: preemption.BudgetsExact,")
	case "respected":
		put("Budgets: preemption.BudgetsRespected,")
	}
	put("}")
	const explain = "if err != nil {\nlog.Fatal(err)\n}\nfmt.Print(answer.Explain())"
	if s.Gang != nil {
		planner := "nil"
		if _, chosen := s.gang(nil); chosen != nil {
			planner = fmt.Sprintf("%T{}", chosen)
		}
		put("gang := &preemption.Gang{Namespace: %q, Name: %q, Priority: %d, MinCount: %d, Members: pending}",
			namespace, s.Gang.Name, s.Gang.Priority, s.Gang.Min)
		put("answer, err := evaluator.PreemptGroup(context.Background(), cluster, gang, %s)\n%s", planner, explain)
	} else {
		put("for _, pod := range pending {\nanswer, err := evaluator.Examine(context.Background(), cluster, pod)\n%s\n}", explain)
	}
	put("}")
	text, err := format.Source([]byte(b.String()))
	return string(text), err
}

// literal is the pod without its type. Fields that are zero are left out.
func (p *Pod) literal() string {
	var b strings.Builder
	fmt.Fprintf(&b, "{Namespace: %q, Name: %q, UID: %q, Priority: %d", namespace, p.Name, p.Name, p.Priority)
	put := func(set bool, format string, args ...any) {
		if set {
			fmt.Fprintf(&b, ", "+format, args...)
		}
	}
	requests := strings.TrimSuffix(goAmounts(p.CPU, p.Memory, p.GPU), ",")
	put(requests != "", "Requests: preemption.Resources{%s}", requests)
	put(p.Node != "", "NodeName: %q", p.Node)
	put(p.Nominated != "", "NominatedNode: %q", p.Nominated)
	put(len(p.Labels) > 0, "Labels: %#v", p.Labels)
	put(len(p.NodeSelector) > 0, "NodeSelector: %#v", p.NodeSelector)
	put(p.Group != "", "Group: %q", p.Group)
	put(p.Never, "PreemptionPolicy: preemption.PreemptNever")
	put(p.Terminating, "Termination: preemption.TerminatingByPreemption")
	put(p.Deleted, "Termination: preemption.TerminatingOther")
	put(p.NotReady, "NotReady: true")
	put(p.Unique, "Unique: true")
	put(p.Start != 0, "Start: time.Unix(%d, 0)", p.Start)
	put(p.Grace != 0, "GracePeriod: %d * time.Second", p.Grace)
	owner := parseOwner(p.Owner)
	put(p.Owner != "", "Owner: preemption.Owner{Kind: %q, Name: %q}", owner.Kind, owner.Name)
	b.WriteString("}")
	return b.String()
}

func goAmounts(cpu int64, memory float64, gpu int64) string {
	var b strings.Builder
	if cpu != 0 {
		fmt.Fprintf(&b, "preemption.CPU: %d,", cpu)
	}
	if memory != 0 {
		fmt.Fprintf(&b, "preemption.Memory: %s,", strings.Replace(memoryQuantity(memory), "Mi", " << 20", 1))
	}
	if gpu != 0 {
		fmt.Fprintf(&b, "%q: %d,", GPU, gpu)
	}
	return b.String()
}
