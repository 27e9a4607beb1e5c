package evictedfor

import (
	"slices"
	"testing"
)

// Victims outlive an upgrade. Each half is the FNV-1a of its parts, each behind its length, as a separate program has computed it.
func TestTheFormatStays(t *testing.T) {
	const want = "b3b3a850f4079357c2442d75adcd8e41"
	preemptor := PreemptorNamed("shop", "web-1", "uid")
	if got := Decision(preemptor, preemptor, "victim"); got != want {
		t.Errorf("the value is %s, want %s", got, want)
	}
	if got := PreemptorsOf(want); !slices.Equal(got, []Preemptor{preemptor}) {
		t.Errorf("the preemptors are %x, want %x", got, preemptor)
	}
	if got := PreemptorsOf(Decision(1, 2)); !slices.Equal(got, []Preemptor{1, 2}) {
		t.Errorf("a gang's preemptors are %x", got)
	}
}

func TestAForeignValueNamesNoPreemptor(t *testing.T) {
	for _, value := range []string{"", "1", "a decision of another scheduler."} {
		if PreemptorsOf(value) != nil {
			t.Errorf("%q names a preemptor", value)
		}
	}
}

func TestInMessage(t *testing.T) {
	for message, want := range map[string]string{
		"scheduler" + Note("12ab") + ": preempting": "12ab",
		"preempted" + Note("12ab"):                  "12ab",
		"scheduler" + Note("") + ": preempting":     "",
		"scheduler (decision 12ab":                  "",
		"scheduler (new): preempting":               "",
	} {
		if got := InMessage(message); got != want {
			t.Errorf("%q has %q, want %q", message, got, want)
		}
	}
}

func TestAreUsedUp(t *testing.T) {
	one, two, three := Decisions{"a": true}, Decisions{"a": true, "b": true}, Decisions{"a": true, "b": true, "c": true}
	underWay, healthy := Decisions{"a": true, "b": false}, Decisions{"a": false, "b": false, "c": false}
	for name, tt := range map[string]struct {
		own      Decisions
		siblings []Decisions
		want     bool
	}{
		"the first decision":                       {nil, []Decisions{three, three}, false},
		"no victim of its own is stuck":            {healthy, []Decisions{three}, false},
		"the third decision":                       {two, nil, false},
		"the fourth decision":                      {three, nil, true},
		"siblings have made only their first":      {two, []Decisions{one, {"x": true}, {"y": true}}, false},
		"a sibling has made one further decision":  {one, []Decisions{two}, false},
		"each of the two has made one":             {two, []Decisions{two}, true},
		"two further decisions are under way":      {one, []Decisions{underWay, {"x": true, "y": false}}, true},
		"two members of one other gang":            {one, []Decisions{two, two}, false},
		"a sibling has decided again for its room": {one, []Decisions{healthy}, false},
	} {
		if got := tt.own.AreUsedUp(slices.Values(tt.siblings)); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

// A victim's event has the UID of its preemptor. If the name were hashed with that, the victim's owner could try names.
func TestAUUIDKeepsTheNameOutOfTheValue(t *testing.T) {
	const uuid, another = "0b6c1e0e-5a3b-4f0c-9d55-3f1c2a7e8b01", "0b6c1e0e-5a3b-4f0c-9d55-3f1c2a7e8b02"
	payroll := PreemptorNamed("secret", "payroll", uuid)
	if payroll != PreemptorNamed("guess", "wrong", uuid) || payroll == PreemptorNamed("secret", "payroll", another) {
		t.Error("the value has to depend on the UUID, and on nothing else")
	}
	if PreemptorNamed("shop", "web", "1") == PreemptorNamed("shop", "api", "1") {
		t.Error("two pods whose UIDs only count their runs are one preemptor")
	}
}
