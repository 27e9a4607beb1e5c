package api_test

import (
	"errors"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// Each rule that differs between releases has a probe that sees it through the API, and holds in
// exactly the releases that the table in the comment of Release names.
func TestEachRuleOfEachRelease(t *testing.T) {
	for _, rule := range []struct {
		name, from, to string
		holds          func(*probe) bool
	}{
		{"a pod is charged to every PDB", "1.32", "1.36", (*probe).chargesEveryPDB},
		{"an empty PDB selector matches", "1.38", "1.38", (*probe).emptySelectorMatches},
		{"groups are atomic", "1.37", "1.38", (*probe).groupsAreAtomic},
		{"members have the group's priority", "1.37", "1.37", (*probe).membersRankAsGroup},
		{"needing no victim is an error", "1.32", "1.37", (*probe).emptySelectionIsError},
		{"the event names the node", "1.37", "1.38", (*probe).announcesVictims},
		{"the event mentions claims", "1.34", "1.36", (*probe).mentionsClaims},
		{"a node that is too small is tried", "1.32", "1.33", (*probe).triesSmallNodes},
		{"the reason names the taint", "1.32", "1.33", (*probe).namesTaints},
		{"a terminating victim is marked", "1.32", "1.34", (*probe).marksTerminatingVictims},
		{"an empty spread selector counts", "1.38", "1.38", (*probe).emptySpreadSelectorCounts},
		{"gangs preempt", "1.37", "1.38", (*probe).decidesGangs},
		{"a gang that may not preempt waits", "1.38", "1.38", (*probe).gangWaitsFirst},
		{"a gang without victims is unresolvable", "1.37", "1.37", (*probe).gangGivesUp},
		{"a gang prefers cheap nodes", "1.38", "1.38", (*probe).gangRanksNodes},
		{"a gang lists violating victims first", "1.38", "1.38", (*probe).gangListsViolatingFirst},
		{"a gang clears nominations", "1.38", "1.38", (*probe).gangClearsNominations},
	} {
		for _, release := range preemption.Releases() {
			want := rule.from <= release.String() && release.String() <= rule.to
			if got := rule.holds(newProbe(t, release)); got != want {
				t.Errorf("%s: %s: %t, want %t", release, rule.name, got, want)
			}
		}
	}
}

// A probe is a node of two cpus that the pods low and high fill, and a preemptor that wants both.
type probe struct {
	t                    *testing.T
	state                preemption.ClusterState
	node                 *preemption.Node
	low, high, preemptor *preemption.Pod
	evaluator            preemption.Evaluator
}

func newProbe(t *testing.T, release preemption.Release) *probe {
	pod := func(name, node string, priority int32, cpu int64) *preemption.Pod {
		return &preemption.Pod{Name: name, UID: name, NodeName: node, Priority: priority,
			Labels: map[string]string{"app": name}, Requests: preemption.Resources{preemption.CPU: cpu}}
	}
	p := &probe{t: t, low: pod("low", "a", 1, 1), high: pod("high", "a", 2, 1), preemptor: pod("new", "", 9, 2)}
	p.state = preemption.ClusterState{Release: release, AsKubeScheduler: true, Pods: []*preemption.Pod{p.low, p.high}}
	p.node = p.addNode("a", 2)
	return p
}

func (p *probe) addNode(name string, cpu int64) *preemption.Node {
	n := &preemption.Node{Name: name, Labels: map[string]string{"zone": name},
		Allocatable: preemption.Resources{preemption.CPU: cpu, preemption.PodCount: 9}}
	p.state.Nodes = append(p.state.Nodes, n)
	return n
}

func (p *probe) addPDB(allowed int32, apps ...string) {
	b := &preemption.PodDisruptionBudget{Name: "of-" + strings.Join(apps, "-"), Allowed: allowed, Selector: &preemption.Selector{}}
	if len(apps) > 0 {
		b.Selector.MatchExpressions = []preemption.Requirement{{Key: "app", Operator: preemption.SelectorIn, Values: apps}}
	}
	p.state.DisruptionBudgets = append(p.state.DisruptionBudgets, b)
}

func (p *probe) examine() *preemption.Examination {
	x, err := p.evaluator.Examine(p.t.Context(), fixture.NewCluster(p.t, p.state), p.preemptor)
	if err != nil {
		p.t.Fatal(err)
	}
	return x
}

// gang decides for the preemptor as a gang. It returns nil where the release has none.
func (p *probe) gang() *preemption.GangResult {
	g := &preemption.Gang{Priority: p.preemptor.Priority, Members: []*preemption.Pod{p.preemptor}}
	r, err := p.evaluator.PreemptGroup(p.t.Context(), fixture.NewCluster(p.t, p.state), g, nil)
	if err != nil && !errors.Is(err, preemption.ErrGangRelease) {
		p.t.Fatal(err)
	}
	return r
}

func (p *probe) chargesEveryPDB() bool {
	p.addPDB(0, "high")
	p.addPDB(1, "high", "low")
	return p.examine().Violations == 2
}

func (p *probe) emptySelectorMatches() bool {
	p.addPDB(0)
	return p.examine().Violations > 0
}

func (p *probe) groupsAreAtomic() bool {
	p.low.Group, p.high.Group = "g", "g"
	p.state.PodGroups = []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll}}
	return len(p.examine().Victims) == 1
}

func (p *probe) membersRankAsGroup() bool {
	p.low.Group = "g"
	p.state.PodGroups = []*preemption.PodGroup{{Name: "g", Priority: 5}}
	return p.state.Release.PodVictim(p.low, p.node, preemption.NewGroups(p.state.PodGroups, nil)).Kind == preemption.KindPodGroup
}

func (p *probe) emptySelectionIsError() bool {
	p.preemptor.Requests = nil
	p.evaluator.Statuses = func(*preemption.Node) (preemption.Status, bool) {
		return preemption.Status{Code: preemption.Unschedulable}, true
	}
	_, err := p.evaluator.Examine(p.t.Context(), fixture.NewCluster(p.t, p.state), p.preemptor)
	return errors.Is(err, preemption.ErrNoVictim)
}

func (p *probe) announcesVictims() bool { return p.examine().PreemptionMessage() != "" }

func (p *probe) mentionsClaims() bool {
	p.preemptor.Priority = 0
	return strings.Contains(p.examine().Message(), "no new claims to deallocate, ")
}

func (p *probe) triesSmallNodes() bool {
	p.preemptor.Requests[preemption.CPU] = 3
	return p.examine().Nodes[0].Examined
}

func (p *probe) namesTaints() bool {
	p.node.Taints = []preemption.Taint{{Key: "dedicated", Effect: preemption.NoSchedule}}
	return strings.Contains(p.examine().Message(), "dedicated")
}

func (p *probe) marksTerminatingVictims() bool {
	p.low.Termination = preemption.TerminatingOther
	c := fixture.NewCluster(p.t, p.state)
	if err := c.Commit(&p.examine().Result); err != nil {
		p.t.Fatal(err)
	}
	return c.Pod("", "low").Termination == preemption.TerminatingByPreemption
}

func (p *probe) emptySpreadSelectorCounts() bool {
	p.addNode("b", 2)
	p.preemptor.Requests = nil
	p.preemptor.Constraints = &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{
		{MaxSkew: 1, TopologyKey: "zone", Selector: &preemption.Selector{}}}}
	return p.examine().Node.Name == "b"
}

func (p *probe) decidesGangs() bool { return p.gang() != nil }

func (p *probe) gangWaitsFirst() bool {
	p.low.Termination = preemption.TerminatingByPreemption
	p.preemptor.NominatedNode, p.preemptor.PreemptionPolicy = "a", preemption.PreemptNever
	r := p.gang()
	return r != nil && r.Outcome == preemption.OutcomeWaiting
}

func (p *probe) gangGivesUp() bool {
	p.preemptor.Priority = 0
	r := p.gang()
	return r != nil && r.Code == preemption.Unresolvable
}

func (p *probe) gangRanksNodes() bool {
	p.addNode("b", 2)
	p.high.NodeName, p.low.NodeName = "a", "b"
	r := p.gang()
	return r != nil && r.Assignments[0].Node.Name == "b"
}

func (p *probe) gangListsViolatingFirst() bool {
	p.addPDB(0, "low")
	r := p.gang()
	return r != nil && r.Victims[0].Pods[0] == p.low
}

func (p *probe) gangClearsNominations() bool {
	p.state.Pods = append(p.state.Pods, &preemption.Pod{Name: "nominated", NominatedNode: "a"})
	r := p.gang()
	return r != nil && len(r.ClearNominations) == 1
}
