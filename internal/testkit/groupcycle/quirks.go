package groupcycle

import (
	"fmt"
	"math/rand/v2"
	"time"

	"example.com/preemption"
)

// HasQuirks reports whether a release's worlds are less tidy, so that they tell it from 1.37. The worlds of 1.37 itself
// cannot have equal or missing starts, because that release leaves the order of such pods to chance.
func HasQuirks(release preemption.Release) bool { return preemption.Release137.Before(release) }

// AddQuirks lets some running pods start in the same second, lack a start or labels, or be in groups that are not atomic.
// Most worlds get only some of these. The new groups are added to the others.
func AddQuirks(r *rand.Rand, running []*Pod, groups Groups) {
	g := &generator{Rand: r}
	equalStarts, missingStarts, missingLabels, plainGroups := g.percent(40), g.percent(30), g.percent(30), g.percent(40)
	for _, p := range running {
		if p.Group != "" {
			continue // kube-scheduler lists an atomic group's pods in any order, so their ties would be left to chance
		}
		if plainGroups {
			p.Group = pick(g, "", "", "plain-"+p.App)
		}
		if p.Group != "" {
			groups[p.Group] = Group{Priority: p.Priority}
		}
		if equalStarts {
			p.Age = pick(g, time.Hour, 2*time.Hour)
		}
		if missingStarts {
			p.Unstarted = g.percent(30)
		}
		if missingLabels {
			p.App = pick(g, "", p.App, p.App, p.App)
		}
	}
}

// addQuirks also puts the world in the middle of other preemptions and rollouts.
func (g *generator) addQuirks() {
	w := g.world
	var others []*Pod
	for i := range w.Running {
		if w.Running[i].Group != Job {
			others = append(others, &w.Running[i])
		}
	}
	AddQuirks(g.Rand, others, w.Groups)
	if g.percent(25) {
		w.Budgets = map[string]int32{AnyApp: int32(g.IntN(8))}
	}

	terminatingShare := pick(g, 0, 0, 0, 5, 20, 50)
	for _, p := range others {
		if g.percent(terminatingShare) {
			p.Termination = pick(g, preemption.TerminatingOther, preemption.TerminatingByPreemption)
		}
	}
	for i := range pick(g, 0, 1, 2, 4, 6) {
		w.Nominees = append(w.Nominees, Pod{
			Name: fmt.Sprint("x", i), App: pick(g, "other", "other", appName(0)), Priority: pick[int32](g, 5, 60, 60, Priority, 2*Priority),
			Resources: g.requests(nodeGPUs), Nominated: g.anyNode(), NeverPreempts: true, Pool: "none",
		})
	}
	if g.percent(25) { // an earlier leader has nominated members
		for i := range w.Pending {
			w.Pending[i].Nominated = pick(g, "", g.anyNode(), g.anyNode())
		}
	}
}

func (g *generator) anyNode() string { return pick(g, g.world.Nodes...).Name }
