package simulate_test

import (
	"slices"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/basic"
	"example.com/preemption/simulate"
)

// Room for one member appears after both have arrived. A basic group goes by arrival, and a gang by name.
func TestTheOrderOfMembers(t *testing.T) {
	for isBasic, first := range map[bool]string{true: "z", false: "a"} {
		w := stuckWorld(t, 1, []*preemption.Pod{sized("db", "n1", 100, 4)})
		w.Gangs = []*preemption.Gang{{Name: "gang", Priority: 10, MinCount: 1}}
		for i, name := range []string{"z", "a"} {
			p := sized(name, "", 10, 4)
			p.Group = "gang"
			w.Arrivals = append(w.Arrivals, simulate.Arrival{At: time.Duration(i) * time.Second, Pod: p})
		}
		w.Departures = []simulate.Departure{{At: time.Minute, Name: "db"}}
		r, err := simulate.Run(basic.With(t.Context(), basic.Groups{w.Gangs[0]: isBasic}), w)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := story(r, simulate.Placed), []string{"1m0s " + first + " is placed on n1"}; !slices.Equal(got, want) {
			t.Errorf("basic=%t: %q, want %q", isBasic, got, want)
		}
	}
}

// Both pods of a basic group are replaced at one instant, and one node is free. The pod that came into play first gets it.
func TestReplacementsOfABasicGroupKeepTheirOrder(t *testing.T) {
	pods := []*preemption.Pod{sized("z", "n1", 10, 4), sized("a", "n2", 10, 4)}
	for _, p := range pods {
		p.Group, p.Owner = "gang", preemption.Owner{Kind: "ReplicaSet", Name: "web"}
	}
	w := stuckWorld(t, 3, pods, "z", "a")
	w.Gangs, w.Deletions = []*preemption.Gang{{Name: "gang", Priority: 10, MinCount: 1}}, []simulate.Deletion{{Name: "z"}, {Name: "a"}}
	r, err := simulate.Run(basic.With(t.Context(), basic.Groups{w.Gangs[0]: true}), w)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := story(r, simulate.Placed), []string{"0s z~2 is placed on n3"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
