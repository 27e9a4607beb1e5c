package api_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"github.com/google/go-cmp/cmp"
)

// pairOnTwoNodes has an atomic group on the nodes a and b, a single pod on a, and a nominee there. Of its three
// PDBs, one covers no pod of node a.
func pairOnTwoNodes() (preemption.ClusterState, *preemption.Pod) {
	size := preemption.Resources{preemption.CPU: 4, preemption.PodCount: 10}
	pod := func(name, app, node string, priority int32, cpu int64) *preemption.Pod {
		return &preemption.Pod{Name: name, UID: name, Labels: map[string]string{"app": app}, NodeName: node,
			Priority: priority, Requests: preemption.Resources{preemption.CPU: cpu}}
	}
	s := preemption.ClusterState{
		Release:   preemption.Release138,
		Nodes:     []*preemption.Node{{Name: "a", Allocatable: size}, {Name: "b", Allocatable: size}},
		PodGroups: []*preemption.PodGroup{{Name: "pair", DisruptionMode: preemption.DisruptAll}},
		Pods: []*preemption.Pod{
			pod("pair-0", "pair", "a", 1, 2), pod("pair-1", "pair", "b", 1, 2), pod("web", "web", "a", 2, 2),
			pod("db", "db", "b", 20, 2), pod("nominee", "", "", 10, 1),
		},
	}
	s.Pods[0].Group, s.Pods[1].Group, s.Pods[4].NominatedNode = "pair", "pair", "a"
	for _, app := range []string{"web", "db", "pair"} {
		selector := &preemption.Selector{MatchLabels: map[string]string{"app": app}}
		s.DisruptionBudgets = append(s.DisruptionBudgets, &preemption.PodDisruptionBudget{Name: app, Selector: selector})
	}
	return s, pod("urgent", "", "", 10, 1)
}

func caseOfNodeA(t *testing.T, c *preemption.Cluster, p *preemption.Pod) preemption.NodeCase {
	t.Helper()
	filters, err := preemption.All(preemption.DefaultFilters()...).Prepare(p, c)
	if err != nil {
		t.Fatal(err)
	}
	nodeCase, err := c.NodeCase(p, c.Node("a"), filters)
	if err != nil {
		t.Fatal(err)
	}
	return nodeCase
}

func describeCase(c preemption.NodeCase) string {
	var pods [][]*preemption.Pod
	for _, v := range c.Victims {
		pods = append(pods, v.Pods)
	}
	return fmt.Sprint(c.Node.Name, pods, c.Victims[0].Nodes[1].Name, c.Victims[0].Priority, c.Nominated, c.Budgets, c.Release, c.Monotone)
}

func TestNodeCaseBelongsToTheCaller(t *testing.T) {
	s, urgent := pairOnTwoNodes()
	c := fixture.NewCluster(t, s)
	const want = "a[[/pair-0 /pair-1] [/web]]b1 [/nominee] [/web /pair] 1.38 true"
	first := caseOfNodeA(t, c, urgent)
	if got := describeCase(first); got != want {
		t.Fatalf("the case is %s, want %s", got, want)
	}
	for _, v := range first.Victims {
		v.Priority = 99
		clear(v.Pods)
		clear(v.Nodes)
	}
	clear(first.Victims)
	clear(first.Nominated)
	clear(first.Budgets)
	if got := describeCase(caseOfNodeA(t, c, urgent)); got != want {
		t.Errorf("after the first case was changed, the next is %s, want %s", got, want)
	}
}

func TestNodeCaseWithoutFiltersAcceptsTheNode(t *testing.T) {
	s, urgent := pairOnTwoNodes()
	c := fixture.NewCluster(t, s)
	nodeCase, err := c.NodeCase(urgent, c.Node("a"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := preemption.SelectVictimsOnNode(nodeCase); err != nil || !got.Status.Fits() || len(got.Victims) > 0 {
		t.Errorf("the selection is %+v with error %v, want a fit without victims", got, err)
	}
}

func wantErrorWith(t *testing.T, err error, words ...string) {
	t.Helper()
	for _, word := range words {
		if err == nil || !strings.Contains(err.Error(), word) {
			t.Errorf("the error is %v, want one with %q", err, word)
		}
	}
}

func TestNodeCaseRefusesWhatItCannotAnswer(t *testing.T) {
	s, urgent := pairOnTwoNodes()
	c := fixture.NewCluster(t, s)
	_, err := c.NodeCase(nil, c.Node("a"), nil)
	wantErrorWith(t, err, "preemptor is nil")
	_, err = c.NodeCase(urgent, c.Node("missing"), nil)
	wantErrorWith(t, err, "node is nil")
	_, err = c.NodeCase(urgent, &preemption.Node{Name: "missing"}, nil)
	wantErrorWith(t, err, "node missing is unknown")
	_, err = new(preemption.Cluster).NodeCase(urgent, c.Node("a"), nil)
	wantErrorWith(t, err, "node a is unknown")
	_, err = c.NodeCase(s.Pods[2], c.Node("b"), nil)
	wantErrorWith(t, err, "bound to node a")

	s.Queues = []*preemption.Queue{{Name: "team"}}
	_, err = fixture.NewCluster(t, s).NodeCase(urgent, c.Node("a"), nil)
	wantErrorWith(t, err, "tenants", "Preempt")
	s.Queues, s.PodGroups[0].MinCount = nil, 1
	_, err = fixture.NewCluster(t, s).NodeCase(urgent, c.Node("a"), nil)
	wantErrorWith(t, err, "/pair is elastic", "Preempt", "MinCount to 0")
}

func TestFaultyCaseIsAnErrorThatNamesTheFault(t *testing.T) {
	s, urgent := pairOnTwoNodes()
	cluster := fixture.NewCluster(t, s)
	keep := func(*preemption.Pod, *preemption.Node) error { return nil }
	fits := func() (preemption.Status, error) { return preemption.Status{}, nil }
	for want, spoil := range map[string]func(c *preemption.NodeCase){
		"NodeCase.Preemptor is nil":           func(c *preemption.NodeCase) { c.Preemptor = nil },
		"NodeCase.DryRun is nil":              func(c *preemption.NodeCase) { c.DryRun = nil },
		"NodeCase.Node is nil":                func(c *preemption.NodeCase) { c.Node = nil },
		"NodeCase.Nominated[0] is nil":        func(c *preemption.NodeCase) { c.Nominated[0] = nil },
		"NodeCase.Budgets[1] is nil":          func(c *preemption.NodeCase) { c.Budgets[1] = nil },
		"NodeCase.Budgets[0] is nil":          func(c *preemption.NodeCase) { c.Budgets[0] = nil },
		"AnyPriority without Eligible":        func(c *preemption.NodeCase) { c.AnyPriority = true },
		"NodeCase.Victims[1] is nil":          func(c *preemption.NodeCase) { c.Victims[1] = nil },
		"NodeCase.Victims[0].Pods[1] is nil":  func(c *preemption.NodeCase) { c.Victims[0].Pods[1] = nil },
		"NodeCase.Victims[0].Nodes[1] is nil": func(c *preemption.NodeCase) { c.Victims[0].Nodes[1] = nil },
		"function add is nil":                 func(c *preemption.NodeCase) { c.DryRun = preemption.NewDryRun(nil, keep, fits) },
		"function remove is nil":              func(c *preemption.NodeCase) { c.DryRun = preemption.NewDryRun(keep, nil, fits) },
		"function fits is nil":                func(c *preemption.NodeCase) { c.DryRun = preemption.NewDryRun(keep, keep, nil) },
		"the pod is a clone":                  func(c *preemption.NodeCase) { c.Victims[1].Pods[0] = c.Victims[1].Pods[0].Clone() },
		"the dry run was used before": func(c *preemption.NodeCase) {
			if _, err := preemption.SelectVictimsOnNode(*c); err != nil {
				t.Fatal(err)
			}
		},
	} {
		for _, selectOn := range []func(preemption.NodeCase) (preemption.Selection, error){
			preemption.SelectVictimsOnNode,
			func(c preemption.NodeCase) (preemption.Selection, error) {
				return preemption.SelectBestVictimsOnNode(c)
			},
		} {
			c := caseOfNodeA(t, cluster, urgent)
			spoil(&c)
			_, err := selectOn(c)
			wantErrorWith(t, err, want)
			if step := new(preemption.StepError); !errors.As(err, &step) {
				t.Errorf("%v is no StepError", err)
			}
		}
	}

	c := caseOfNodeA(t, cluster, urgent)
	_, err := preemption.FitsWithNominated(urgent, c.Node, nil, nil)
	wantErrorWith(t, err, "dry run is nil")
	_, err = preemption.FitsWithNominated(urgent, c.Node, c.DryRun, []*preemption.Pod{nil})
	wantErrorWith(t, err, "nominated[0] is nil")
	_, err = preemption.FitsWithNominated(nil, c.Node, c.DryRun, c.Nominated)
	wantErrorWith(t, err, "preemptor is nil")
}

// The reprieve reads Node only to add the nominees, so programs that leave it out keep their answers.
func TestCaseWithoutNomineesNeedsNoNode(t *testing.T) {
	s, urgent := pairOnTwoNodes()
	c := caseOfNodeA(t, fixture.NewCluster(t, s), urgent)
	c.Node, c.Nominated = nil, nil
	got, err := preemption.SelectVictimsOnNode(c)
	if err != nil || fmt.Sprint(got.Victims) != "[PodGroup /pair]" {
		t.Errorf("the victims are %v with error %v, want the pair", got.Victims, err)
	}
}

func TestPDBThatIsListedTwiceIsChargedOnce(t *testing.T) {
	s, _ := pairOnTwoNodes()
	web := &preemption.PodDisruptionBudget{Allowed: 1, Selector: s.DisruptionBudgets[0].Selector}
	victims := []*preemption.Victim{preemption.NewPodVictim(s.Pods[2], s.Nodes[0])}
	if got := preemption.CountViolations(victims, []*preemption.PodDisruptionBudget{web, web}); got != 0 {
		t.Errorf("%d violations, want none", got)
	}
}

func TestEmptyVictimsCanBeCompared(t *testing.T) {
	empty, single := &preemption.Victim{}, preemption.NewPodVictim(&preemption.Pod{}, nil)
	more := preemption.MoreImportantVictim
	if more(empty, &preemption.Victim{}) || more(empty, single) || !more(single, empty) {
		t.Error("empty victims should be tied, and less important than a pod")
	}
	if got := empty.String(); got != "a victim without pods" {
		t.Errorf("an empty victim prints as %q", got)
	}
}

// A view that embeds a cluster may hide pods, so the cluster's index must not answer for it.
type withoutNodeB struct{ *preemption.Cluster }

func (v withoutNodeB) PodsOn(n *preemption.Node) []*preemption.Pod {
	return slices.DeleteFunc(slices.Clone(v.Cluster.PodsOn(n)), func(p *preemption.Pod) bool { return p.NodeName == "b" })
}

func TestVictimsOfAViewThatEmbedsACluster(t *testing.T) {
	s, _ := pairOnTwoNodes()
	c := fixture.NewCluster(t, s)
	got := preemption.Victims(c.Node("a"), withoutNodeB{c}, c.Groups())[0].Pods
	if diff := cmp.Diff(s.Pods[:1], got); diff != "" {
		t.Errorf("the group's pods differ (-want +got):\n%s", diff)
	}
}

// The nominee's own priority is below the preemptor's, so only its group lets it keep its place.
func TestNodeCaseGivesANomineeThePriorityOfItsGroup(t *testing.T) {
	for groupPriority, want := range map[int32]string{0: "[/web]", 10: "[PodGroup /pair /web]"} {
		s, urgent := pairOnTwoNodes()
		s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: "next", Priority: groupPriority})
		s.Pods[0].Priority, s.Pods[1].Priority, s.PodGroups[0].Priority = 3, 3, 3
		s.Pods[4].Priority, s.Pods[4].Group, urgent.Requests[preemption.CPU] = 0, "next", 2
		selected, err := preemption.SelectVictimsOnNode(caseOfNodeA(t, fixture.NewCluster(t, s), urgent))
		if got := fmt.Sprint(selected.Victims); got != want || err != nil {
			t.Errorf("with a group priority of %d the victims are %s, and the error %v; want %s", groupPriority, got, err, want)
		}
	}
}

// spannedCluster has one atomic group of priority 20 with a pod on every node, under a PDB that allows nothing.
// Each node also has a pod of priority 1, and is full.
func spannedCluster(t testing.TB, nodes int) *preemption.Cluster {
	labels, one := map[string]string{"app": "all"}, preemption.Resources{preemption.CPU: 1}
	s := preemption.ClusterState{
		PodGroups:         []*preemption.PodGroup{{Name: "all", DisruptionMode: preemption.DisruptAll}},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{{Name: "all", Selector: &preemption.Selector{MatchLabels: labels}}},
	}
	for i := range nodes {
		node := string(rune('a' + i))
		s.Nodes = append(s.Nodes, &preemption.Node{Name: node, Allocatable: preemption.Resources{preemption.CPU: 2, preemption.PodCount: 9}})
		s.Pods = append(s.Pods,
			&preemption.Pod{Name: fmt.Sprint("all-", i), NodeName: node, Priority: 20, Requests: one, Group: "all", Labels: labels},
			&preemption.Pod{Name: fmt.Sprint("low-", i), NodeName: node, Priority: 1, Requests: one})
	}
	return fixture.NewCluster(t, s)
}

func TestAnyPriorityReachesALargeProtectedGroup(t *testing.T) {
	urgent := &preemption.Pod{Name: "urgent", Priority: 10, Requests: preemption.Resources{preemption.CPU: 2}}
	c := spannedCluster(t, 500)
	for policy, want := range map[preemption.BudgetPolicy]string{
		preemption.BudgetsAsUpstream: "Success: 501 pods, 500 violations",
		preemption.BudgetsRespected:  "Unschedulable: 0 pods, 0 violations",
	} {
		nodeCase := caseOfNodeA(t, c, urgent)
		nodeCase.AnyPriority, nodeCase.BudgetPolicy = true, policy
		nodeCase.Eligible = func(*preemption.Pod, *preemption.Victim, *preemption.Node) bool { return true }
		s, err := preemption.SelectVictimsOnNode(nodeCase)
		pods := (&preemption.Candidate{Victims: s.Victims}).Pods()
		if got := fmt.Sprintf("%s: %d pods, %d violations", s.Status.Code, len(pods), s.Violations); got != want || err != nil {
			t.Errorf("with policy %v: %s and error %v, want %s", policy, got, err, want)
		}
	}
}

func TestCaseOwnsALargeGroupAndHasOnlyItsPDBs(t *testing.T) {
	urgent := &preemption.Pod{Name: "urgent", Priority: 10, Requests: preemption.Resources{preemption.CPU: 1}}
	c := spannedCluster(t, 500)
	want := c.DisruptionBudgets()
	unrelated := &preemption.Selector{MatchLabels: map[string]string{"app": "unrelated"}}
	if err := c.SetBudget(&preemption.PodDisruptionBudget{Name: "unrelated", Selector: unrelated}); err != nil {
		t.Fatal(err)
	}
	for _, v := range caseOfNodeA(t, c, urgent).Victims {
		clear(v.Pods[1:])
		clear(v.Nodes[1:])
	}
	next := caseOfNodeA(t, c, urgent)
	if !slices.Equal(next.Budgets, want) {
		t.Errorf("the PDBs are %v, want %v", next.Budgets, want)
	}
	for _, v := range next.Victims {
		if slices.Contains(v.Pods, nil) || slices.Contains(v.Nodes, nil) {
			t.Errorf("writing to an earlier case has changed %v", v)
		}
	}
}

// Such a caller brings a dry run of its own, about which the cluster knows nothing.
func TestCaseWithoutFiltersIsNotMonotone(t *testing.T) {
	c := spannedCluster(t, 2)
	if got, err := c.NodeCase(&preemption.Pod{Name: "urgent"}, c.Nodes()[0], nil); got.Monotone || err != nil {
		t.Errorf("Monotone is %t, with error %v", got.Monotone, err)
	}
}
