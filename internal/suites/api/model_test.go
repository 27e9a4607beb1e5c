package api_test

import (
	"math"
	"reflect"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

func TestTolerates(t *testing.T) {
	gpu := preemption.Taint{Key: "gpu", Value: "a100", Effect: preemption.NoSchedule}
	tests := []struct {
		toleration preemption.Toleration
		want       bool
	}{
		{preemption.Toleration{Key: "gpu", Value: "a100"}, true},
		{preemption.Toleration{Key: "gpu", Value: "a100", Operator: preemption.TolerationEqual, Effect: preemption.NoSchedule}, true},
		{preemption.Toleration{Key: "gpu", Value: "t4"}, false},
		{preemption.Toleration{Key: "gpu"}, false}, // Equal to ""
		{preemption.Toleration{Key: "gpu", Operator: preemption.TolerationExists}, true},
		{preemption.Toleration{Key: "gpu", Operator: preemption.TolerationExists, Value: "t4"}, true}, // the value plays no part
		{preemption.Toleration{Key: "disk", Operator: preemption.TolerationExists}, false},
		{preemption.Toleration{Operator: preemption.TolerationExists}, true},
		{preemption.Toleration{}, false},
		{preemption.Toleration{Operator: preemption.TolerationExists, Effect: preemption.NoExecute}, false},
		{preemption.Toleration{Key: "gpu", Value: "a100", Operator: "Gt"}, false},
	}
	for _, test := range tests {
		if got := test.toleration.Tolerates(gpu); got != test.want {
			t.Errorf("%+v tolerates %+v: %v, want %v", test.toleration, gpu, got, test.want)
		}
	}
	if !(preemption.Toleration{}).Tolerates(preemption.Taint{}) {
		t.Error("the zero toleration does not tolerate the zero taint")
	}
}

func TestWords(t *testing.T) {
	tests := []struct{ got, want string }{
		{preemption.Fits.String(), "Success"},
		{preemption.Unschedulable.String(), "Unschedulable"},
		{preemption.Unresolvable.String(), "UnschedulableAndUnresolvable"},
		{preemption.Status{}.String(), "Success"},
		{preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"a", "b"}}.String(), "Unschedulable: a, b"},
		{preemption.Status{Code: preemption.Unschedulable, Reasons: []string{"a", "b"}}.Message(), "a, b"},
		{preemption.OutcomeUnhelpful.String(), "unhelpful"},
		{preemption.OutcomeFits.String(), "fits"},
		{preemption.OutcomeIneligible.String(), "ineligible"},
		{preemption.OutcomePreempt.String(), "preempt"},
		{preemption.KeepNomination.String(), "keep"},
		{preemption.ClearNomination.String(), "clear"},
		{preemption.SetNomination.String(), "set"},
		{preemption.VictimsReprieve.String(), "reprieve"},
		{preemption.VictimsBest.String(), "best"},
		{preemption.BudgetsAsUpstream.String(), "as-upstream"},
		{preemption.BudgetsExact.String(), "exact"},
		{preemption.BudgetsRespected.String(), "respected"},
		{preemption.KindPod.String(), "Pod"},
		{preemption.KindPodGroup.String(), "PodGroup"},
		{preemption.KindCompositePodGroup.String(), "CompositePodGroup"},
		{(&preemption.Victim{Pods: []*preemption.Pod{{Namespace: "ns", Name: "a"}}}).String(), "ns/a"},
		{(&preemption.Victim{Kind: preemption.KindPodGroup, Group: "g", Pods: []*preemption.Pod{{Namespace: "ns", Name: "a"}}}).String(), "PodGroup ns/g"},
		{(&preemption.StepError{Step: "begin", Node: "n", Err: fixture.ErrHook}).Error(), "preemption: node n: begin: hook failed"},
		{(&preemption.StepError{Step: "add pod", Node: "n", Pod: "ns/a", Err: fixture.ErrHook}).Error(), "preemption: node n: add pod ns/a: hook failed"},
		{(&preemption.StepError{Step: "begin", Err: fixture.ErrHook}).Error(), "preemption: begin: hook failed"},
		{(&preemption.Selector{MatchLabels: map[string]string{"": "a"}}).Validate().Error(), "matchLabels: empty key"},
		{(&preemption.FilterError{Filter: "F", Err: fixture.ErrHook}).Error(), "filter F: hook failed"},
	}
	for _, test := range tests {
		if test.got != test.want {
			t.Errorf("%q, want %q", test.got, test.want)
		}
	}
}

// Keys and values of labels are as the API wants them: a prefix of lower-case DNS labels, and
// a name that begins and ends with a letter or a digit.
func TestLabelSyntax(t *testing.T) {
	long := strings.Repeat("x", 63)
	domain := strings.Repeat(long[:62]+".", 4) + "y" // of 253
	for key, valid := range map[string]bool{
		"a": true, "z": true, "A": true, "Z": true, "0": true, "9": true, "A.b_c-7": true, long: true, "example.com/a": true, "a-b.c/" + long: true, domain + "/a": true,
		"": false, "-a": false, "a-": false, ".a": false, "a b": false, long + "x": false, "a/": false, "/a": false, "a/b/c": false,
		"A.com/a": false, "a..b/c": false, ".a/b": false, "a./b": false, "-a/b": false, "a-/b": false, "a-.b/c": false, "a.-b/c": false,
		"a_b/c": false, domain + "y/a": false, "Z.com/a": false, "k8s.io/a": true, "a--b/c": true,
	} {
		if err := (&preemption.Selector{MatchLabels: map[string]string{key: ""}}).Validate(); (err == nil) != valid {
			t.Errorf("key %q: %v, want valid: %t", key, err, valid)
		}
		if !strings.Contains(key, "/") {
			err := (&preemption.Selector{MatchLabels: map[string]string{"a": key}}).Validate()
			if (err == nil) != (valid || key == "") {
				t.Errorf("value %q: %v, want valid: %t", key, err, valid || key == "")
			}
		}
	}
}

// Of several faults the error names the first by name, whatever the order of maps.
func TestErrorsDoNotDependOnMapOrder(t *testing.T) {
	amounts := preemption.Resources{}
	for _, name := range []string{"m", "c", "z", "a", "k", "b", "x", "q"} {
		amounts[name] = -1
	}
	cluster, _ := fixture.TwoEach(t)
	bad, most := map[string]string{}, preemption.Resources{}
	for name := range amounts {
		bad[name], most[name] = "-", math.MaxInt64
	}
	if err := cluster.AddPod(&preemption.Pod{Name: "first", NodeName: "n0", Requests: most}); err != nil {
		t.Fatal(err)
	}
	for range 20 {
		if err := (&preemption.Selector{MatchLabels: bad}).Validate(); err == nil || err.Error() != `matchLabels: "a": "-" is not a valid label` {
			t.Fatalf("Validate: %v", err)
		}
		if err := cluster.AddPod(&preemption.Pod{Name: "second", NodeName: "n0", Requests: most}); err == nil || err.Error() != "preemption: pod /second on node n0: a: the sum of requests exceeds what an int64 holds" {
			t.Fatalf("AddPod: %v", err)
		}
		if err := cluster.AddPod(&preemption.Pod{Name: "p", Requests: amounts}); err == nil || err.Error() != "preemption: pod /p: request for a is negative: -1" {
			t.Fatalf("AddPod: %v", err)
		}
		if err := cluster.AddNode(&preemption.Node{Name: "n", Allocatable: amounts}); err == nil || err.Error() != "preemption: node n: allocatable a is negative: -1" {
			t.Fatalf("AddNode: %v", err)
		}
	}
}

// A copy of a pod has all that the pod has, in memory of its own.
func TestPodCloneSharesNothing(t *testing.T) {
	p := &preemption.Pod{
		Namespace: "ns", Name: "a", UID: "u", Priority: 5, NodeName: "n", Object: "kept",
		Labels:       map[string]string{"app": "web"},
		Requests:     preemption.Resources{preemption.CPU: 1},
		NodeSelector: map[string]string{"disk": "ssd"},
		HostPorts:    []preemption.HostPort{{Port: 80}},
		Tolerations:  []preemption.Toleration{{Key: "k"}},
		AwaitedOn:    []string{"n"},
	}
	k := p.Clone()
	if !reflect.DeepEqual(k, p) {
		t.Errorf("Clone = %+v, want %+v", k, p)
	}
	a, b := reflect.ValueOf(p).Elem(), reflect.ValueOf(k).Elem()
	for i := range a.NumField() {
		switch f := a.Field(i); f.Kind() {
		case reflect.Map, reflect.Slice:
			if name := a.Type().Field(i).Name; f.Len() == 0 {
				t.Errorf("the test leaves %s empty", name)
			} else if f.Pointer() == b.Field(i).Pointer() {
				t.Errorf("%s is shared", name)
			}
		}
	}
}
