package preemptiontest_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"example.com/preemption/preemptiontest"
)

// A teamPlan is a cluster with queues, and a plan that puts a pod of ads at priority 100 on n0.
type teamPlan struct {
	queues []*preemption.Queue
	// A pod is written as its name, queue, priority, GPUs and node. It is only nominated if a question mark follows the node.
	// Each pod requests a CPU too, and each node is full.
	pods           []string
	gpus           int64
	evicts, clears string
	change         func(*preemption.ClusterState, *preemption.Evaluator)
	exact          bool
	want           string
}

func guaranteed(name, parent string, gpus int64) *preemption.Queue {
	return &preemption.Queue{Name: name, Parent: parent, Guarantee: preemption.Resources{"gpu": gpus}}
}

func adsAndWeb(ads, web int64) []*preemption.Queue {
	return []*preemption.Queue{guaranteed("ads", "", ads), guaranteed("web", "", web)}
}

// inML puts ads and research below the parent ml. Web is outside it, and is guaranteed nothing.
func inML(ml, ads, research int64) []*preemption.Queue {
	return []*preemption.Queue{guaranteed("ml", "", ml), guaranteed("ads", "ml", ads), guaranteed("research", "ml", research), {Name: "web"}}
}

func (x teamPlan) check(t *testing.T) {
	p := &preemption.Pod{Name: "new", Queue: "ads", Priority: 100, Requests: preemption.Resources{"gpu": x.gpus, preemption.CPU: 1}}
	state := preemption.ClusterState{Queues: x.queues}
	for i := range 3 {
		state.Nodes = append(state.Nodes, &preemption.Node{Name: fmt.Sprint("n", i), Allocatable: preemption.Resources{}})
	}
	r := &preemption.Result{Outcome: preemption.OutcomeFits, Node: state.Nodes[0], Exact: x.exact}
	for _, text := range x.pods {
		other, gpus, node := &preemption.Pod{}, int64(0), 0
		if _, err := fmt.Sscanf(text, "%s %s %d %d n%d", &other.Name, &other.Queue, &other.Priority, &gpus, &node); err != nil {
			t.Fatal(err)
		}
		n := state.Nodes[node]
		other.Requests, other.NodeName = preemption.Resources{"gpu": gpus, preemption.CPU: 1}, n.Name
		if strings.HasSuffix(text, "?") {
			other.NodeName, other.NominatedNode = "", n.Name
		}
		n.Allocatable["gpu"] += gpus
		n.Allocatable[preemption.CPU]++
		state.Pods = append(state.Pods, other)
		if slices.Contains(strings.Fields(x.evicts), other.Name) {
			r.Outcome, r.Victims = preemption.OutcomePreempt, append(r.Victims, preemption.NewPodVictim(other, n))
		}
		if other.Name == x.clears {
			r.ClearNominations = []*preemption.Pod{other}
		}
	}
	r.Node.Allocatable["gpu"] = cmp.Or(r.Node.Allocatable["gpu"], x.gpus)
	s := preemptiontest.Settings{Most: len(x.pods)}
	if x.change != nil {
		x.change(&state, &s.Evaluator)
	}
	wantVerdict(t, preemptiontest.CheckResult(fixture.NewCluster(t, state), nil, p, r, s), x.want)
}

func TestCheckResultKnowsTheClaimRule(t *testing.T) {
	const claim, borrower = "rule: claim", "borrower web 0 4 n0"
	sparingSmall := func(_ *preemption.ClusterState, e *preemption.Evaluator) {
		e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
			return v.Pods[0].Name != "small"
		}
	}
	for name, x := range map[string]teamPlan{
		"a lower teammate":     {pods: []string{borrower, "small ads 99 1 n1"}},
		"a protected teammate": {pods: []string{borrower, "small ads 99 1 n1"}, change: sparingSmall, want: claim},
		"a lower nominee":      {pods: []string{borrower, "small ads 99 1 n1?"}},
		"an equal nominee":     {pods: []string{borrower, "small ads 100 1 n1?"}, want: claim},
		"an own victim earns no claim against an equal pod": {
			pods: []string{"borrower web 100 3 n0", "small ads 0 1 n0"}, evicts: "borrower small", want: claim,
		},
		"a victim without a GPU":                          {pods: []string{"borrower web 0 0 n0"}},
		"a victim without a GPU, beside a lower teammate": {pods: []string{"borrower web 0 0 n0", "small ads 0 1 n1"}, want: claim},
		"a sibling's lower nominee that holds": {
			queues: inML(4, 0, 4), pods: []string{borrower, "sibling research 0 4 n1?"}, want: claim,
		},
		"a sibling's nominee that yields": {
			queues: inML(4, 4, 2), pods: []string{borrower, "sibling research 0 4 n1?"}, clears: "sibling",
		},
	} {
		if x.queues == nil {
			x.queues = adsAndWeb(4, 0)
		}
		x.gpus, x.evicts = 4, cmp.Or(x.evicts, "borrower")
		t.Run(name, x.check)
	}
	t.Run("a preemptor without a GPU", teamPlan{queues: adsAndWeb(4, 0), pods: []string{borrower}, evicts: "borrower", want: claim}.check)
}

// The plan takes the room of a nominee of web. Both teams are guaranteed 4 GPUs.
func TestCheckResultKnowsWhichNomineesOfOtherTeamsYield(t *testing.T) {
	const holds = "rule: room"
	for name, x := range map[string]teamPlan{
		"a borrower":                       {gpus: 4, pods: []string{"nominee web 100 4 n0?", "peer web 100 1 n1"}},
		"a guaranteed equal":               {gpus: 4, pods: []string{"nominee web 100 4 n0?", "small web 0 1 n1"}, want: holds},
		"a guaranteed lower pod":           {gpus: 4, pods: []string{"nominee web 99 4 n0?", "small web 0 1 n1"}},
		"a lower pod, both without a GPU":  {pods: []string{"nominee web 99 0 n0?"}},
		"an equal pod, both without a GPU": {pods: []string{"nominee web 100 0 n0?"}, want: holds},
		"only the nominee has a GPU":       {pods: []string{"nominee web 0 4 n0?"}, want: holds},
		"only the preemptor has a GPU":     {gpus: 8, pods: []string{"nominee web 0 0 n0?"}, want: holds},
	} {
		x.queues, x.clears = adsAndWeb(4, 4), "nominee"
		t.Run(name, x.check)
	}
}

// The plan evicts the pod on n0 and is called exact. A last resort loses to any other victim, and otherwise the lower priority goes.
func TestCheckResultKnowsTheLastResorts(t *testing.T) {
	const better = "by evicting [/other] is better"
	ownFirst, borrowerFirst := []string{"victim ads 0 4 n0", "other web 50 4 n1"}, []string{"victim web 50 4 n0", "other ads 0 4 n1"}
	anyClaim := func(_ *preemption.ClusterState, e *preemption.Evaluator) {
		e.AnyClaim, e.Eligible = true, preemption.EligibleIfAll()
	}
	// Lab is guaranteed GPUs but no CPUs, so its pod borrows a CPU.
	withLab := func(gpus int64) []*preemption.Queue {
		queues := append(adsAndWeb(4, 0), guaranteed("lab", "", gpus))
		queues[0].Guarantee[preemption.CPU], queues[2].Guarantee[preemption.CPU] = 1, 0
		return queues
	}
	labFirst := []string{"victim lab 0 4 n0", "other web 50 4 n1"}
	for name, x := range map[string]teamPlan{
		"a teammate before a borrower":          {queues: adsAndWeb(8, 0), gpus: 4, pods: ownFirst, want: better},
		"a borrower before a teammate":          {queues: adsAndWeb(8, 0), gpus: 4, pods: borrowerFirst},
		"a claim only without the teammate":     {queues: adsAndWeb(4, 0), gpus: 4, pods: borrowerFirst, want: better},
		"the teammate instead of such a claim":  {queues: adsAndWeb(4, 0), gpus: 4, pods: ownFirst},
		"AnyClaim":                              {queues: adsAndWeb(4, 0), gpus: 4, pods: ownFirst, change: anyClaim, want: better},
		"a teammate where no GPU is at stake":   {queues: adsAndWeb(4, 0), pods: []string{"victim ads 0 0 n0", "other web 50 0 n1"}, want: better},
		"a team that borrows GPUs":              {queues: withLab(3), gpus: 4, pods: labFirst},
		"a team that borrows nothing but a CPU": {queues: withLab(4), gpus: 4, pods: labFirst, want: better},
	} {
		x.evicts, x.exact = "victim", true
		t.Run(name, x.check)
	}
}

func TestCheckResultRefusesAGroupThatReachesIntoTwoTeams(t *testing.T) {
	oneGroup := func(s *preemption.ClusterState, _ *preemption.Evaluator) {
		s.CompositePodGroups = []*preemption.CompositePodGroup{{Name: "both", DisruptionMode: preemption.DisruptAll}}
		for _, p := range s.Pods {
			p.Group = p.Name
			s.PodGroups = append(s.PodGroups, &preemption.PodGroup{Name: p.Name, Parent: "both", DisruptionMode: preemption.DisruptAll})
		}
	}
	for team, want := range map[string]string{"web": "", "research": "rule: priority"} {
		pods := []string{"a web 0 4 n0", "b " + team + " 0 4 n1"}
		t.Run(team, teamPlan{queues: inML(4, 4, 0), gpus: 4, pods: pods, evicts: "a b", change: oneGroup, want: want}.check)
	}
}
