package situation

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

// pair is a gang of two on a node of 2 CPUs, where a lower pod runs.
func pair(release string, usedCPU int64) Situation {
	return Situation{
		Release: release, Gang: &Gang{Name: "job", Priority: 9},
		Nodes:   []Node{{Name: "a", CPU: 2000}},
		Pods:    []Pod{{Name: "low", Node: "a", CPU: usedCPU}},
		Pending: []Pod{{Name: "job-1", Priority: 9, CPU: 1000, Group: "job"}, {Name: "job-2", Priority: 9, CPU: 1000, Group: "job"}},
	}
}

func TestTheLastStepTellsTheDecision(t *testing.T) {
	for _, tt := range []struct {
		situation     Situation
		outcome, text string
	}{
		{pair("1.37", 0), "fits", "2 of 2 members fit on a; nothing has to go."},
		{pair("1.37", 1000), "preempt", "2 of 2 members get a; 1 pod has to go: low."},
		{pair("1.36", 1000), "ineligible", "The gang gets no place: kube-scheduler preempts for gangs only from 1.37 on."},
		{chain(), "preempt", "high gets node-1; 1 pod has to go: mid."},
		{budgetRace(), "preempt", "second gets node-3; 1 pod has to go: other-3. Of 3 nodes that can be cleared it was chosen for fewest budget violations."},
	} {
		d, err := tt.situation.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		step, err := d.Step(d.Steps() - 1)
		if err != nil || d.Outcome != tt.outcome || step.Text != tt.text {
			t.Errorf("got %s, %+v and %v, want %s: %s", d.Outcome, step, err, tt.outcome, tt.text)
		}
	}
}

func TestWhichPDBsCoverNoPod(t *testing.T) {
	const ignored, invalid = "ignores an empty selector", "allows no such label"
	for name, tt := range map[string]struct {
		release, rules, policy string
		labels                 map[string]string
		why                    string
	}{
		"a label":                          {release: "1.37", labels: map[string]string{"app": "web"}},
		"a label with a space":             {release: "1.37", labels: map[string]string{"app": "my web"}, why: invalid},
		"no label before 1.38":             {release: "1.37", why: ignored},
		"no label in 1.38":                 {release: "1.38"},
		"no label, but PDBs are respected": {release: "1.37", policy: "respected"},
		"no label, by the library's rules": {release: "1.37", rules: Library},
	} {
		s := greedy()
		s.Release, s.Rules, s.Budget, s.Budgets = tt.release, tt.rules, tt.policy, []Budget{{Name: "web", Labels: tt.labels}}
		d, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(name, err)
		}
		if got := d.IdleBudgets["web"]; (got == "") != (tt.why == "") || !strings.Contains(got, tt.why) {
			t.Errorf("%s: the page says %q, want %q", name, got, tt.why)
		}
	}
}

func TestAGangWithANegativeMinimumIsRefused(t *testing.T) {
	s := pair("1.37", 0)
	s.Gang.Min = -1
	if d, err := s.Decide(t.Context()); err == nil {
		t.Errorf("got %+v, want an error", d)
	}
}

// The fourth member has no group, and a lower priority than the victims.
func TestAPodThatIsAddedToAGangGetsBothAnswers(t *testing.T) {
	s := gang()
	added := s.Pods[5]
	added.Node = ""
	s.Pods, s.Pending = s.Pods[:5], append(s.Pending, added)
	for _, s.Rules = range []string{"", Library} {
		text, err := json.Marshal(s)
		if err != nil {
			t.Fatal(err)
		}
		both, err := new(Session).decide(string(text))
		if err != nil {
			t.Fatalf("under the rules %q: %v", s.Rules, err)
		}
		if !strings.HasPrefix(both.Headline, "4 of 4 members get") || !strings.HasPrefix(both.OtherHeadline, "4 of 4 members get") {
			t.Errorf("under the rules %q the answers are %q and %q", s.Rules, both.Headline, both.OtherHeadline)
		}
		if _, err := s.Compare(t.Context()); err != nil {
			t.Errorf("under the rules %q: %v", s.Rules, err)
		}
		checkScenario(t, s.Scenario(), both.Outcome, both.Victims)
	}
}

func TestALittleMemoryChangesNoSituation(t *testing.T) {
	for _, s := range Presets() {
		before, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		s.Pending[0].Memory = 100
		if after, err := s.Decide(t.Context()); err != nil || after.Headline != before.Headline {
			t.Errorf("%s: got %+v and %v, want %q", s.Title, after, err, before.Headline)
		}
	}
}

func TestTheStepsSayWhomTheLibrarySpares(t *testing.T) {
	s := lastReplica()
	for rules, want := range map[string][]string{
		Library: {
			"node-1: node(s) had too few spare replicas. The rules spare checkout, despite a lower priority.",
			"Remove all pods that may be evicted from node-2: search-2. Now web fits. The rules spare search-1, despite a lower priority.",
			"web gets node-2; 1 pod has to go: search-2. That was chosen for sparing the last replica of ReplicaSet/checkout in namespace default.",
		},
		"": nil,
	} {
		s.Rules = rules
		d, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for i := range d.Steps() {
			step, err := d.Step(i)
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(step.Text, " spar") {
				got = append(got, step.Text)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("under the rules %q the steps say %q, want %q", rules, got, want)
		}
	}
}

func TestTheStepsRemoveNoProtectedPod(t *testing.T) {
	s := lastReplica()
	s.Budget, s.Budgets = "respected", []Budget{{Name: "search", Labels: map[string]string{"app": "search"}}}
	d, err := s.Decide(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for i := range d.Steps() {
		step, err := d.Step(i)
		if err != nil {
			t.Fatal(err)
		}
		if step.Node == "node-2" {
			kinds = append(kinds, step.Kind)
		}
	}
	if want := []string{"look", "protect", "protect", "test"}; !slices.Equal(kinds, want) {
		t.Errorf("the steps on node-2 are %q, want %q", kinds, want)
	}
}

func TestTheHeadlineSaysThatAPDBIsViolated(t *testing.T) {
	for app, s := range map[string]Situation{"mid": chain(), "train": gang()} {
		for allowed, violates := range map[int32]bool{0: true, 9: false} {
			s.Budgets = []Budget{{Name: app, Labels: map[string]string{"app": app}, Allowed: allowed}}
			d, err := s.Decide(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasSuffix(d.Headline, " That violates a PDB.") != violates {
				t.Errorf("with a PDB that allows %d, the headline is %q", allowed, d.Headline)
			}
		}
	}
}

func TestTheStepsSayThatSetsAreCompared(t *testing.T) {
	for rules, compares := range map[string]bool{Library: true, "": false} {
		s := greedy()
		s.Rules = rules
		d, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if step, err := d.Step(d.Steps() - 2); err != nil || strings.Contains(step.Text, "compares all sets") != compares {
			t.Errorf("under the rules %q the node's last step is %+v (%v)", rules, step, err)
		}
	}
}
