package situation

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"example.com/preemption/internal/testkit/scenario"
)

// The exported scenario evicts the pods that the page evicts, under every policy.
func TestScenarioOfPresets(t *testing.T) {
	for _, s := range Presets() {
		for _, s.Victims = range []string{"", "best"} {
			for _, s.Budget = range []string{"", "exact", "respected"} {
				checkExport(t, &s)
			}
		}
	}
}

func TestScenario(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := draw(t)
		checkExport(t, s)
		// Few drawn situations evict anybody. Here the preemptor needs half of a full node.
		s.Pending = []Pod{{Name: "pending", Priority: 2000}}
		for i := range s.Nodes {
			s.Nodes[i] = Node{Name: s.Nodes[i].Name}
			for _, p := range s.Pods {
				if p.Node == s.Nodes[i].Name {
					s.Nodes[i].CPU += p.CPU
				}
			}
			s.Pending[0].CPU = max(s.Pending[0].CPU, s.Nodes[i].CPU/2)
		}
		checkExport(t, s)
	})
}

func checkExport(t rapid.TB, s *Situation) {
	t.Helper()
	page, err := s.Decide(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	checkScenario(t, s.Scenario(), page.Outcome, page.Victims)
}

var (
	// decisionLine matches "preempt node-1: a b", and a gang's "preempt: a@node-1 job(b@node-2)".
	decisionLine = regexp.MustCompile(`(?m)^(fits|preempt|unhelpful|ineligible|waiting)\b[^:\n]*:?(.*)$`)
	// aroundVictims matches the groups and nodes that such a line names beside the pods.
	aroundVictims = regexp.MustCompile(`\S+\(|@[^ )]+|\)`)
)

// checkScenario runs a scenario file, and compares the answer to its first question.
func checkScenario(t rapid.TB, text, outcome string, victims []string) {
	t.Helper()
	file, err := scenario.Parse("exported", text)
	if err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	outputs, err := file.Run()
	if err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	answer := strings.Join(outputs, "\n")
	decision := decisionLine.FindStringSubmatch(answer)
	if decision == nil || strings.Contains(answer, scenario.Disagreement) {
		t.Fatalf("the scenario has no single decision:\n%s", file.Format(outputs))
	}
	var evicted []string
	if decision[1] == "preempt" {
		evicted = strings.Fields(aroundVictims.ReplaceAllString(decision[2], ""))
	}
	if decision[1] != outcome || !slices.Equal(evicted, victims) {
		t.Errorf("the page says %s %v, and the scenario:\n%s", outcome, victims, file.Format(outputs))
	}
}

// ailing has a pod in each state that few decisions depend on.
func ailing() Situation {
	return Situation{
		Release: "1.37", Nodes: []Node{{Name: "a", Memory: 512}},
		Pods: []Pod{
			{Name: "plain", Node: "a"}, {Name: "old", Node: "a", Deleted: true},
			{Name: "sick", Node: "a", NotReady: true}, {Name: "db", Node: "a", Unique: true},
		},
		Budgets: []Budget{{Name: "charged", Allowed: 1, Disrupted: []string{"old", "sick"}}, {Name: "fresh"}},
		Pending: []Pod{{Name: "web"}},
	}
}

func TestScenarioKeepsTheStatesOfPods(t *testing.T) {
	s := ailing()
	const want = `cluster
node a memory=512Mi
pod plain on=a prio=0
pod old on=a prio=0 terminating=other
pod sick on=a prio=0 not-ready
pod db on=a prio=0 unique
pod web prio=0
pdb charged allowed=1 selector=empty disrupted=old,sick
pdb fresh allowed=0 selector=empty
----
`
	if got := s.Scenario(); !strings.HasPrefix(got, want) {
		t.Errorf("the scenario is\n%s\nwant it to begin with\n%s", got, want)
	}
	checkExport(t, &s)
}
