package situation

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestPlayChecksTheLimitsOfAPDB(t *testing.T) {
	for _, tt := range []struct {
		least, most string
		isValid     bool
	}{{"50%", "", true}, {"", "1", true}, {"half", "", false}, {"", "one", false}} {
		s := budgetRace()
		s.Budgets[0].Min, s.Budgets[0].Max = tt.least, tt.most
		if _, err := s.Play(t.Context()); (err == nil) != tt.isValid || err != nil && !strings.HasPrefix(err.Error(), "budget web: ") {
			t.Errorf("%+v: the error is %v", tt, err)
		}
	}
}

func TestPlaySaysFromWhichReleaseGangsPreempt(t *testing.T) {
	s := pair("1.36", 1000)
	if _, err := s.Play(t.Context()); !errors.Is(err, errNoGangs) {
		t.Errorf("the error is %v, want %v", err, errNoGangs)
	}
}

// The further pending pods have names that come first, and one has the priority of the pod that the answer is about.
func TestPlayBeginsWithTheAnswer(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := draw(t)
		for _, name := range []string{"b", "a"}[:rapid.IntRange(0, 2).Draw(t, "others")] {
			other := draw(t).Pending[0]
			other.Name, other.Priority = name, s.Pending[0].Priority
			s.Pending = append(s.Pending, other)
		}
		d, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		play, err := s.Play(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		begins := play.Frames[len(s.Pending)] // after the arrivals
		words := strings.FieldsFunc(begins.Text, func(r rune) bool { return strings.ContainsRune(" ,:;", r) })
		agrees := begins.Pod == "pending" && (d.Node == "" || slices.Contains(words, d.Node))
		for _, p := range s.Pods {
			agrees = agrees && (p.Terminating || p.Deleted || slices.Contains(d.Victims, p.Name) == slices.Contains(words, p.Name))
		}
		if !agrees {
			t.Fatalf("the answer is %q, but the simulation begins with %q", d.Headline, begins.Text)
		}
	})
}

// The simulation takes a gang's members by their names, in whichever order they were added.
func TestPlayEvictsTheVictimsOfAGang(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := gang()
		s.Rules = rapid.SampledFrom([]string{"", Library}).Draw(t, "rules")
		s.Pending = rapid.Permutation(s.Pending).Draw(t, "members")
		for i := range s.Pending {
			s.Pending[i].GPU = rapid.Int64Range(1, 4).Draw(t, "gpu")
		}
		d, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		play, err := s.Play(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var evicted []string
		for _, f := range play.Frames {
			if f.State == "terminating" && strings.Contains(f.Text, " for member-") { // the others are evicted by replacements
				evicted = append(evicted, f.Pod)
			}
		}
		if !slices.Equal(slices.Sorted(slices.Values(evicted)), slices.Sorted(slices.Values(d.Victims))) {
			t.Fatalf("the answer is %q, but the simulation evicts %q", d.Headline, evicted)
		}
	})
}

// With one member on a node, the others still have to be placed together.
func TestPlayDoesNotSplitAGangThatHasARunningMember(t *testing.T) {
	s := pair("1.37", 0)
	s.Rules, s.Pods = Library, []Pod{{Name: "job-0", Node: "a", Priority: 9, CPU: 1000, Group: "job"}}
	if got := checkAgreement(t, &s); got.Nodes != "" {
		t.Errorf("two members get %s, where one fits", got.Nodes)
	}
}
