package text

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/explain"
	"example.com/preemption/scheduler/internal/kubectl/terminal"
	"example.com/preemption/simulate"
)

// limit returns how many of n rows to print where only a few fit on a screen.
func (p *Printer) limit(n, few int) int {
	if p.Wide || p.Steps {
		return n
	}
	return min(n, few)
}

// shortTimeLine is the most events that are printed without --steps.
const shortTimeLine = 15

// Simulation prints the outcome by workload, and then the details that are asked for.
func (p *Printer) Simulation(ctx context.Context, x *explain.Played) error {
	w := p.writer()
	w.paragraph("", totals(x.Consequences), bold)
	w.paragraph("", "Simulation: "+x.Report.Ending()+".", plain)
	p.workloads(w, x.Workloads)
	p.problems(w, x.Consequences, func(x explanation.WorkloadOutcome) bool { return x.Reason != "" })
	var victims, untried []string
	for _, e := range x.Report.Events {
		if e.Kind == simulate.Evicted {
			victims = append(victims, e.Pod.String())
		}
	}
	for _, pod := range x.LeftOut {
		untried = append(untried, fmt.Sprintf("pod %s/%s is left out: %s", pod.Namespace, pod.Name, pod.Reason))
	}
	p.list(w, "Not tried", untried)
	var details strings.Builder
	if n := len(x.Events); n > shortTimeLine && !p.Steps {
		w.printf("\n")
		w.paragraph("", fmt.Sprintf("Victims of preemption: %s. --steps prints the time line (%d events).", cmp.Or(listing(victims, 4), "none"), n), plain)
	} else if n > 0 {
		w.section("Time line")
		w.err = errors.Join(w.err, x.Report.WriteTimeLine(&details))
	}
	if p.Steps {
		details.WriteString("\n")
		w.err = errors.Join(w.err, x.Report.WriteSummary(ctx, &details))
	}
	w.fit(details.String())
	if p.Wide && len(victims) > 0 {
		w.section("Evictions")
		w.table(evictions(x.Report))
	}
	p.warnings(w, x.Warnings)
	return w.err
}

func totals(c explanation.Consequences) string {
	var sum explanation.WorkloadOutcome
	failed := 0
	for _, x := range c.Workloads {
		sum.Started += x.Started
		sum.Evicted += x.Evicted
		sum.Moved += x.Moved
		sum.Pending += x.Pending
		sum.Lost += x.Lost
		sum.NotCreated += x.NotCreated
		if x.Failed {
			failed++
		}
	}
	text := fmt.Sprintf("%s started, %d evicted, %d moved, %d left pending", plural(sum.Started, "pod"), sum.Evicted, sum.Moved, sum.Pending)
	mention := func(n int, format string) {
		if n > 0 {
			text += fmt.Sprintf(format, n)
		}
	}
	mention(sum.Lost, ", %d lost")
	mention(sum.NotCreated, ", %d not created")
	mention(len(c.BlockedEvictions), ", %d blocking the drain")
	mention(failed, "; %d "+noun(failed, "Job")+" failed")
	return fmt.Sprintf("%s; %s broken.", text, plural(len(c.BrokenBudgets), "PDB"))
}

func (p *Printer) workloads(w *writer, all []explanation.WorkloadOutcome) {
	if len(all) == 0 {
		return
	}
	t := newTable("NAMESPACE", "WORKLOAD", "STARTED", "EVICTED", "MOVED", "PENDING", "LOST", "REMOVED").shrinking(
		shrinking{"REMOVED", 7}, shrinking{"NAMESPACE", 9}, shrinking{"STARTED", 7}, shrinking{"MOVED", 5}, shrinking{"LOST", 4}, shrinking{"WORKLOAD", 18})
	shown := p.limit(len(all), 10)
	for _, x := range all[:shown] {
		t.add(x.Namespace, x.Kind+"/"+x.Name, x.Started, x.Evicted, x.Moved, x.Pending, x.Lost, x.Removed)
	}
	w.printf("\n")
	if w.table(t); shown < len(all) {
		w.printf("(%d more: -o wide)\n", len(all)-shown)
	}
}

// problems prints the broken PDBs, a blocked drain, and why some workloads lack pods.
func (p *Printer) problems(w *writer, c explanation.Consequences, wanted func(explanation.WorkloadOutcome) bool) {
	var broken, blocked, short []string
	for _, b := range c.BrokenBudgets {
		var remarks []string
		if b.Lasts {
			remarks = append(remarks, "does not recover")
		} else if b.Shortfall > 0 {
			remarks = append(remarks, "recovers")
		}
		if b.Race {
			remarks = append(remarks, "a race")
		}
		broken = append(broken, strings.TrimSuffix(fmt.Sprintf("%s/%s (%s)", b.Namespace, b.Name, strings.Join(remarks, "; ")), " ()"))
	}
	if len(broken) > 0 {
		w.section(plural(len(broken), "PDB") + " broken")
		w.fit("  " + terminal.Line(strings.Join(broken, ", ")))
	}
	for _, b := range c.BlockedEvictions {
		blocked = append(blocked, fmt.Sprintf("%s/%s on %s, by %s %s", b.Pod.Namespace, b.Pod.Name, b.Node, noun(len(b.Budgets), "PDB"), strings.Join(b.Budgets, " and ")))
	}
	p.list(w, "The drain is blocked", blocked)
	for _, x := range c.Workloads {
		if !wanted(x) {
			continue
		}
		line := fmt.Sprintf("%s %s/%s: %s", x.Kind, x.Namespace, x.Name, x.Reason)
		if x.NotCreated > 0 {
			line += fmt.Sprintf(" (%s never created)", plural(x.NotCreated, "pod"))
		}
		short = append(short, line)
	}
	p.list(w, "Workloads that lack pods", short)
}

func (p *Printer) list(w *writer, title string, lines []string) {
	if len(lines) == 0 {
		return
	}
	w.section(title)
	shown := p.limit(len(lines), 4)
	for _, line := range lines[:shown] {
		w.fit("  - " + terminal.Line(line))
	}
	if shown < len(lines) {
		w.printf("  (%d more: -o wide)\n", len(lines)-shown)
	}
}

func evictions(r *simulate.Report) *table {
	t := newTable("AT", "POD", "PRIORITY", "OWNER", "NODE", "GRACE", "FOR", "ITS PRIORITY")
	for _, e := range r.Events {
		if e.Kind == simulate.Evicted {
			t.add(e.At, e.Pod, e.Pod.Priority, cmp.Or(e.Pod.Owner.String(), "<none>"), e.Node, e.Grace, e.By, e.By.Priority)
		}
	}
	return t
}
