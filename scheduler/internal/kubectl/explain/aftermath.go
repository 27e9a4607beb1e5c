package explain

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"example.com/preemption"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/predict"
	"example.com/preemption/scheduler/internal/kubectl/situation"
	"example.com/preemption/simulate"
)

// aftermath plays out what was decided for a pod or a gang, all other pending pods
// but nominated ones aside, and says where the victims go. What budgets allow stays
// as it was for the decision.
func aftermath(ctx context.Context, s *situation.Situation, subject *preemption.Pod, g *Gang, victims []explanation.Victim) ([]string, error) {
	const unknown = "where the victims would go is not known: the simulation "
	m, err := predict.Aftermath(s, func(p *preemption.Pod) bool {
		if g != nil {
			return p.Namespace == g.Namespace && p.Group == g.Name
		}
		return keyOf(p) == keyOf(subject)
	})
	if err != nil {
		return nil, err
	}
	if subject != nil {
		if have := s.Cluster.Pod(subject.Namespace, subject.Name); have != nil && have.NodeName != "" {
			return nil, nil // one more of that name cannot be created
		}
		if err := m.Enter(subject); err != nil {
			return nil, err
		}
	}
	r, err := m.Run(ctx)
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case err != nil:
		return []string{unknown + "fails: " + err.Error()}, nil
	}
	i := slices.IndexFunc(r.Preemptions, func(p simulate.Preemption) bool {
		if g != nil {
			return p.Gang != nil && p.Gang.Namespace == g.Namespace && p.Gang.Name == g.Name
		}
		return p.By.Namespace == subject.Namespace && p.By.Name == subject.Name
	})
	var played *simulate.Preemption
	if i >= 0 {
		played = joinShares(r.Preemptions[i:], len(victims))
	}
	if played == nil || !sameVictims(played, victims) {
		return []string{unknown + "comes to another decision"}, nil
	}
	why, err := causes(ctx, s, m.Ledger, r)
	lines := []string{whereTo(r, played)}
	for _, v := range played.Victims {
		if cause := why[keyOf(v)]; cause != "" && len(lines) <= few {
			lines = append(lines, fmt.Sprintf("the replacement of %s stays pending: %s", v, cause))
		}
	}
	return lines, err
}

// sameVictims reports whether the preemption is what was explained.
func sameVictims(p *simulate.Preemption, victims []explanation.Victim) bool {
	played := append(references(p.Victims), references(p.Waiting)...)
	for _, v := range victims {
		if !slices.Contains(played, explanation.Reference{Namespace: v.Namespace, Name: v.Name}) {
			return false
		}
	}
	return len(victims) == len(played)
}

// whereTo says in a line where the victims are in the end.
func whereTo(r *simulate.Report, p *simulate.Preemption) string {
	var found, stranded, lost []string
	for _, v := range p.Victims {
		i := slices.IndexFunc(r.Pods, func(x simulate.PodReport) bool { return x.Pod.Namespace == v.Namespace && x.Pod.Name == v.Name })
		switch {
		case i < 0:
		case situation.Static(v):
			found = append(found, fmt.Sprintf("%s keeps running on %s", v, v.NodeName))
		case r.Pods[i].State == simulate.Running:
			found = append(found, fmt.Sprintf("%s to %s", v, r.Pods[i].Node))
		case r.Pods[i].State == simulate.Lost:
			lost = append(lost, strings.TrimSuffix(fmt.Sprintf("%s (%s)", v, r.Pods[i].Reason), " ()"))
		default:
			stranded = append(stranded, v.String())
		}
	}
	var parts []string
	if len(found) > 0 {
		parts = append(parts, someOf(found))
	}
	if len(stranded) > 0 {
		parts = append(parts, "nowhere: "+someOf(stranded))
	}
	if len(lost) > 0 {
		parts = append(parts, "gone for good: "+someOf(lost))
	}
	if p.Caused > 0 {
		parts = append(parts, fmt.Sprintf("evictions that they cause in turn: %d", p.Caused))
	}
	if r.End == simulate.Repeats {
		parts = append(parts, "it never settles")
	}
	for _, w := range r.Workloads {
		if w.Failed {
			parts = append(parts, fmt.Sprintf("Job %s/%s fails", w.Workload.Namespace, w.Workload.Owner.Name))
		}
	}
	var broken []string
	for _, b := range r.Broken {
		broken = append(broken, b.Budget.String())
	}
	if len(broken) > 0 {
		parts = append(parts, "PDBs broken: "+strings.Join(broken, ", "))
	}
	return "where the victims would go: " + strings.Join(parts, "; ")
}

const few = 3

// someOf names the first few.
func someOf(names []string) string {
	if len(names) <= few {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:few], ", "), len(names)-few)
}
