package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"example.com/preemption"
)

// columns is the width of a small terminal.
const columns = 80

// report is all that the example prints. The nodes are equal, so it explains only one of them.
func report(q question, x, ours *preemption.Examination) string {
	paragraphs := []string{situation(q)}
	switch x.Outcome {
	case preemption.OutcomeFits:
		paragraphs = append(paragraphs, wrap("Nobody is evicted: the pod fits on "+x.Node.Name+" as it is."))
	case preemption.OutcomeIneligible:
		paragraphs = append(paragraphs, wrap("Nobody is evicted, because the pod may not preempt."))
	case preemption.OutcomePreempt:
		paragraphs = append(paragraphs, preemptionOn(x, ours)...)
	default:
		paragraphs = append(paragraphs, wrap("Nobody is evicted, because no eviction makes room. "+refusal(x.Nodes[0])))
	}
	if message := x.Message(); message != "" {
		paragraphs = append(paragraphs, wrap(fmt.Sprintf("kube-scheduler %s says: %s", x.Release, message)))
	}
	if q.first {
		paragraphs = append(paragraphs, "Next, try -cpu 0.5, or -priority 10000 -budget; -h lists all flags.\n")
	}
	return strings.Join(paragraphs, "\n")
}

func situation(q question) string {
	text := "Five equal nodes of 4 CPUs are full. Each runs 2 web pods (priority 1000, 750m) " +
		"and 5 batch pods (priority 100, 500m). The youngest batch pod, report, is the only one of its service. "
	if q.budget {
		text += "A PDB allows one batch pod to be evicted. "
	}
	text += fmt.Sprintf("One more web pod is pending. It has priority %d and asks for %dm.", q.priority, q.cpu)
	if q.never {
		text += " Its preemptionPolicy is Never."
	}
	return wrap(text)
}

// refusal says why no eviction makes room on a node.
func refusal(r preemption.NodeReport) string {
	switch {
	case len(r.Shortfalls) > 0:
		short := r.Shortfalls[0]
		return fmt.Sprintf("Without its %d pods of lower priority, a node has only %dm free of the %dm that the pod needs.",
			len(r.Removed), short.Allocatable-short.Used, short.Requested)
	case r.Examined:
		return "No pod has a lower priority."
	}
	return "The pod asks for more than a whole node has."
}

// preemptionOn says whom each evicts, and why kube-scheduler takes these pods and this node.
func preemptionOn(x, ours *preemption.Examination) []string {
	r := x.Nodes[slices.IndexFunc(x.Nodes, func(r preemption.NodeReport) bool { return r.Node == x.Node })]
	own := "The library evicts " + victims(ours) + "."
	if victims(ours) == victims(x) {
		own = "The library evicts the same."
	} else if evictsReport(x) && !evictsReport(ours) {
		own = "The library spares report, and evicts " + victims(ours) + "."
	}
	return []string{
		wrap("kube-scheduler evicts "+victims(x)+".") + wrap(own),
		wrap(fmt.Sprintf("kube-scheduler removes all %d lower pods, and puts back those that still fit:", len(r.Removed))) + turns(r.Steps) +
			wrap(fmt.Sprintf("The nodes are tied until this criterion: %s.", cmp.Or(x.DecidedBy, "their order"))),
	}
}

func evictsReport(x *preemption.Examination) bool {
	return slices.ContainsFunc(x.Delete, func(p *preemption.Pod) bool { return p.Name == "report" })
}

func victims(x *preemption.Examination) string {
	var names []string
	for _, p := range x.Delete {
		names = append(names, p.Name)
	}
	return strings.Join(names, ", ") + " from " + x.Node.Name
}

// turns is a table of the attempts to put pods back.
func turns(steps []preemption.Step) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, step := range steps {
		fmt.Fprintf(w, "  %s\tpriority %d\t%s\n", step.Victim.Pods[0].Name, step.Victim.Priority, fate(step))
	}
	w.Flush() // a strings.Builder does not fail
	return b.String()
}

func fate(step preemption.Step) string {
	guarded := len(step.Budgets) > 0
	if step.Spared() && guarded {
		return "stays: tried early, as evicting it violates the PDB"
	}
	if step.Spared() {
		return "stays"
	}
	short := step.Shortfalls[0]
	text := fmt.Sprintf("evicted: only %dm would be free", short.Allocatable-short.Used)
	if guarded {
		text += "; violates the PDB"
	}
	return text
}

// wrap breaks a text into lines that fit the terminal.
func wrap(text string) string {
	var b strings.Builder
	column := 0
	for word := range strings.FieldsSeq(text) {
		switch {
		case column == 0:
		case column+1+len(word) > columns:
			b.WriteByte('\n')
			column = 0
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += len(word)
	}
	b.WriteByte('\n')
	return b.String()
}
