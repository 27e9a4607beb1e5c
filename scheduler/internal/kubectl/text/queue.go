package text

import (
	"cmp"
	"fmt"
	"strings"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/explain"
)

// states are the states of a pod in words, in the order in which they are counted.
var states = []struct{ state, short string }{
	{explanation.StateFits, "fits"},
	{explanation.StateFitsOnceGone, "fits once others are gone"},
	{explanation.StateUnderWay, "preemption under way"},
	{explanation.StatePreempts, "would preempt"},
	{explanation.StateNoHelp, "no help"},
	{explanation.StateNotTried, "not tried"},
}

func inWords(state string) string {
	for _, s := range states {
		if s.state == state {
			return s.short
		}
	}
	return state
}

// Queue prints a line a pod, and what the pods come to.
func (p *Printer) Queue(list *explain.Listed) error {
	w := p.writer()
	if len(list.Items) > 0 {
		t := newTable("NAMESPACE", "NAME", "PRIORITY", "STATE", "NODE", "VIOLATIONS", "VICTIMS").shrinking(
			shrinking{"VICTIMS", 12}, shrinking{"NAMESPACE", 9}, shrinking{"VIOLATIONS", 4}, shrinking{"NODE", 10}, shrinking{"STATE", 12}, shrinking{"NAME", 16})
		for i := range list.Items {
			e := &list.Items[i]
			var names []string
			for _, v := range e.Victims {
				names = append(names, v.Namespace+"/"+v.Name)
			}
			most := 2
			if p.Wide || p.AllVictims {
				most = len(names)
			}
			t.add(e.Pod.Namespace, e.Pod.Name, e.Pod.Priority, inWords(e.State), cmp.Or(e.Node, "<none>"), e.PDBViolations, cmp.Or(listing(names, most), "<none>"))
		}
		w.table(t)
		w.printf("\n")
	}
	w.paragraph("", Sum(list), bold)
	p.down(w, list.Workloads)
	p.unchanged(w, list.Consequences)
	p.otherVictims(w, list.OtherVictims)
	p.withoutManifest(w, list.Consequences)
	p.problems(w, list.Consequences, len(list.Workloads), func(x explanation.WorkloadOutcome) bool {
		return x.Failed || x.NotCreated > 0 || list.Short[explain.KeyOf(x)] || explain.LosesVictims(x)
	})
	if len(list.LeftOut) > 0 {
		w.section("Not tried")
		t := newTable("NAMESPACE", "NAME", "REASON").shrinking(shrinking{"REASON", 30}, shrinking{"NAMESPACE", 9}, shrinking{"NAME", 16})
		for _, x := range list.LeftOut {
			t.add(x.Namespace, x.Name, x.Reason)
		}
		w.table(t)
	}
	p.warnings(w, list.Warnings)
	return w.err
}

func (p *Printer) otherVictims(w *writer, victims []explanation.Reference) {
	p.nameVictims(w, "Evicted for other pending pods or for replacements", victims)
}

func (p *Printer) withoutManifest(w *writer, c explanation.Consequences) {
	p.nameVictims(w, "Also evicted without the manifest", c.VictimsWithoutManifest)
}

func (p *Printer) nameVictims(w *writer, lead string, victims []explanation.Reference) {
	var names []string
	for _, v := range victims {
		names = append(names, v.Namespace+"/"+v.Name)
	}
	if len(names) > 0 {
		w.paragraph("", lead+": "+listing(names, p.limit(len(names), 5))+".", plain)
	}
}

// Sum counts the pods of a queue by state, and those that its workloads lack besides.
func Sum(list *explain.Listed) string {
	count := map[string]int{}
	for i := range list.Items {
		count[list.Items[i].State]++
	}
	count[explanation.StateNotTried] += len(list.LeftOut)
	var parts []string
	for _, s := range states {
		if n := count[s.state]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s %d", s.short, n))
		}
	}
	total := len(list.Items) + len(list.LeftOut)
	notCreated, notRunning := 0, 0
	for _, x := range list.Workloads {
		if list.Short[explain.KeyOf(x)] {
			notCreated += x.NotCreated
			notRunning += x.Pending + x.Lost
		}
	}
	var sentences []string
	if total > 0 {
		sentences = append(sentences, fmt.Sprintf("%s: %s.", plural(total, "pending pod"), strings.Join(parts, ", ")))
	}
	if notCreated > 0 {
		sentences = append(sentences, plural(notCreated, "pod")+" never created.")
	}
	listed := count[explanation.StateNoHelp] + count[explanation.StateNotTried] - len(list.LeftOut)
	switch others := notRunning - listed; {
	case others > 0 && total == 0:
		sentences = append(sentences, plural(others, "pod")+" not running at the end.")
	case others > 0:
		sentences = append(sentences, plural(others, "other pod")+" not running at the end.")
	}
	switch {
	case len(sentences) > 0:
		return strings.Join(sentences, " ")
	case list.Removed > 0:
		return "No pod stays pending: a rollout or a scale-down removes " + plural(list.Removed, "pending pod") + "."
	case list.Unready > 0:
		return "No pod waits for a node; " + plural(list.Unready, "pod") + " on a node but not ready."
	case list.Known == 0:
		return "No pending pods: the input has no pod that the question is about."
	}
	return "No pending pods."
}
