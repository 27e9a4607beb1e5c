package replay

import (
	"cmp"
	"slices"

	"example.com/preemption"
)

func (w *world) evictAll(victims []*preemption.Pod) {
	for _, v := range victims {
		w.evict(v.Object.(*pod))
	}
}

func (w *world) nominate(p *pod, n *preemption.Node) {
	name := ""
	if n != nil {
		name = n.Name
	}
	if p.nominated != "" && p.nominated != name {
		w.add("nominations given up", 1)
	}
	p.nominated = name
}

func (w *world) scheduleGang(a *app) {
	g := &preemption.Gang{Namespace: "ns", Name: a.name, Priority: a.priority}
	for _, p := range a.pods {
		if p.node < 0 {
			g.Members = append(g.Members, w.cluster.Pod("ns", p.Name))
		}
	}
	r, err := w.evaluator.PreemptGroup(w.t.Context(), w.cluster, g, nil)
	w.check(err)
	w.check(w.cluster.CommitGroup(r))
	for _, x := range r.Assignments {
		switch p := x.Pod.Object.(*pod); r.Outcome {
		case preemption.OutcomeFits:
			w.bind(p, x.Node)
		case preemption.OutcomePreempt:
			w.nominate(p, x.Node)
		case preemption.OutcomeUnhelpful:
			w.nominate(p, nil)
			p.due = w.now + minute
		}
	}
	w.evictAll(r.Delete)
}

// schedule asks about the pending pods. One that was refused is asked again when a node has room for it, or after a minute.
func (w *world) schedule() {
	w.pending = slices.DeleteFunc(w.pending, func(p *pod) bool { return p.leaving || p.node >= 0 })
	slices.SortStableFunc(w.pending, func(p, q *pod) int { return cmp.Compare(q.Priority, p.Priority) })
	lowest, most := min(w.jobPriority, 0), slices.Max(w.free)
	if w.placeholders > 0 {
		lowest = -10
	}
	for _, p := range w.pending {
		a := p.app
		hasRoom := most >= a.cpu && (a.kind != "DaemonSet" || w.free[a.node] >= a.cpu)
		if p.leaving || p.node >= 0 || p.nominated == "" && (a.refusedAt == w.now || !hasRoom && (a.priority == lowest || w.now < p.due)) {
			continue
		}
		if a.gang {
			if a.refusedAt != w.now && w.now >= p.due {
				w.scheduleGang(a)
			}
			a.refusedAt = w.now
			continue
		}
		asked := w.cluster.Pod("ns", p.Name)
		r, err := w.evaluator.Preempt(w.t.Context(), w.cluster, asked)
		w.check(err)
		w.check(w.cluster.Commit(r))
		for _, other := range r.ClearNominations {
			w.nominate(other.Object.(*pod), nil)
		}
		switch r.Nomination {
		case preemption.SetNomination:
			w.nominate(p, r.Node)
		case preemption.ClearNomination:
			w.nominate(p, nil)
		}
		switch r.Outcome {
		case preemption.OutcomeFits:
			w.bind(p, w.score(p, asked, r.Node))
			most = slices.Max(w.free)
		case preemption.OutcomeUnhelpful:
			a.refusedAt, p.due = w.now, w.now+minute
		}
		w.evictAll(r.Delete)
	}
}

// score is the same under all rules. A pod takes its nominated node, or else the emptiest that it fits on.
func (w *world) score(p *pod, asked *preemption.Pod, named *preemption.Node) *preemption.Node {
	if w.asNamed || named.Name == p.nominated {
		return named
	}
	best := w.index[named.Name]
	for n, err := range w.evaluator.Fitting(w.t.Context(), w.cluster, asked) {
		w.check(err)
		if i := w.index[n.Name]; cmp.Or(cmp.Compare(w.free[best], w.free[i]), i-best) < 0 {
			best = i
		}
	}
	return w.cluster.Nodes()[best]
}
