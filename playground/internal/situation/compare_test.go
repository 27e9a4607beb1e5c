package situation

import (
	"slices"
	"testing"

	"example.com/preemption"
)

// The releases of kube-scheduler follow these rows, except for one that has a row already.
func TestRowsOfTheComparison(t *testing.T) {
	best := gang()
	best.Gang.Best = true
	kube := "kube-scheduler " + newestRelease
	exact, respected := kube+", Budgets counted exactly", kube+", Budgets respected"
	for _, tt := range []struct {
		situation Situation
		want      []string
	}{
		{lastReplica(), []string{"the library", kube, "the library, Budgets respected"}},
		{greedy(), []string{kube, "the library", kube + ", Victims best", exact, respected}},
		{gang(), []string{kube, "the library", kube + ", Gang's placement best", exact, respected}},
		{best, []string{kube + ", Gang's placement best", "the library", kube, exact, respected}},
	} {
		for _, release := range preemption.Releases() {
			if release.String() != newestRelease {
				tt.want = append(tt.want, "kube-scheduler "+release.String())
			}
		}
		variants, err := tt.situation.Compare(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, v := range variants {
			got = append(got, v.Name)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: the rows are %q, want %q", tt.situation.Title, got, tt.want)
		}
	}
}

func TestABrokenSituationIsNotCompared(t *testing.T) {
	s := greedy()
	s.Pods[0].Node = "unknown"
	if variants, err := s.Compare(t.Context()); err == nil {
		t.Errorf("got %+v, want an error", variants)
	}
}

func TestTheComparisonNamesTheNodesOfAGang(t *testing.T) {
	s := pair("1.37", 1000)
	s.Nodes = []Node{{Name: "b", CPU: 1000}, {Name: "a", CPU: 1000}}
	if variants, err := s.Compare(t.Context()); err != nil || variants[0].Node != "a, b" {
		t.Errorf("got %+v and %v, want the nodes a and b", variants, err)
	}
}
