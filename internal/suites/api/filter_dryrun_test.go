package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// The node takes ten pods. With Monotone, the selection never removes the most important one, which is pod-9.
func TestMistakesWithTheDryRunOfAFilterFunc(t *testing.T) {
	var tenPods preemption.FilterFunc = func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) (s preemption.Status) {
		if len(pods) >= 10 {
			s.Code = preemption.Unschedulable
		}
		return s
	}
	n, pending := &preemption.Node{Name: "a"}, &preemption.Pod{Name: "pending", Priority: 100}
	nominee := &preemption.Pod{Name: "nominee", Priority: 100}
	var pods []*preemption.Pod
	var victims []*preemption.Victim
	for i := range int32(10) {
		pods = append(pods, &preemption.Pod{Name: fmt.Sprint("pod-", i), Priority: i})
		victims = append(victims, preemption.NewPodVictim(pods[i], n))
	}
	lastIs := func(p *preemption.Pod) []*preemption.Pod { return append(slices.Clone(pods[:9]), p) }

	for _, tt := range []struct {
		name      string
		filter    preemption.FilterFunc
		preemptor *preemption.Pod
		node      *preemption.Node
		pods      []*preemption.Pod
		want      string
	}{
		{"no mistake", tenPods, pending, n, pods, "<nil>"},
		{"a copy of the node is none either", tenPods, pending, &preemption.Node{Name: "a"}, pods, "<nil>"},
		{"no function", nil, pending, n, pods, "the function is nil"},
		{"no preemptor", tenPods, nil, n, pods, "the preemptor is nil"},
		{"a nil pod", tenPods, pending, n, lastIs(nil), "pods[9] is nil"},
		{"no node", tenPods, pending, nil, pods, "the node is nil"},
		{"another node", tenPods, pending, &preemption.Node{Name: "b"}, pods, "of another case"},
		{"another preemptor", tenPods, nominee, n, pods, "of another case"},
		{"the preemptor among the pods", tenPods, pending, n, lastIs(pending), "/pending: the pod is not bound"},
		{"a nominee among them", tenPods, pending, n, lastIs(nominee), "/nominee: the pod is not bound"},
		{"a pod of another node", tenPods, pending, n, lastIs(&preemption.Pod{NodeName: "b"}), "the pod is not bound"},
		{"a repeated pod", tenPods, pending, n, lastIs(pods[0]), "/pod-0: the pod is in the dry run twice"},
		{"a missing victim", tenPods, pending, n, pods[:9], "node a: select victims /pod-9: the victim is missing"},
		{"a clone", tenPods, pending, n, lastIs(pods[9].Clone()), "/pod-9: the victim is missing"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			run := func() preemption.DryRun { return tt.filter.DryRun(tt.preemptor, tt.node, tt.pods) }
			caseOf := func(monotone bool) preemption.NodeCase {
				return preemption.NodeCase{Preemptor: pending, Node: n, Victims: victims, Nominated: []*preemption.Pod{nominee}, Monotone: monotone, DryRun: run()}
			}
			errs := map[string]error{}
			_, errs["the reprieve"] = preemption.SelectVictimsOnNode(caseOf(false))
			_, errs["Monotone"] = preemption.SelectVictimsOnNode(caseOf(true))
			_, errs["the best victims"] = preemption.SelectBestVictimsOnNode(caseOf(false))
			if strings.HasSuffix(tt.want, "is nil") {
				_, errs["the fit test"] = preemption.FitsWithNominated(pending, n, run(), nil)
			}
			for call, err := range errs {
				if !strings.Contains(fmt.Sprint(err), tt.want) {
					t.Errorf("%s gives the error %v, want %q", call, err, tt.want)
				}
			}
		})
	}
	nowhere := []*preemption.Victim{preemption.NewPodVictim(pods[0], nil)}
	_, err := preemption.SelectVictimsOnNode(preemption.NodeCase{Preemptor: pending, Node: n, Victims: nowhere, DryRun: tenPods.DryRun(pending, n, pods)})
	if !strings.Contains(fmt.Sprint(err), "the victim's node is nil") {
		t.Errorf("a victim without a node gives the error %v", err)
	}
	if _, err := preemption.FitsWithNominated(pending, nil, tenPods.DryRun(pending, n, pods), []*preemption.Pod{nominee}); err == nil {
		t.Error("without a node, the nominees are silently ignored")
	}
	if tenPods.DryRun(pending, n, pods).Add(nil, n) == nil {
		t.Error("a nil pod can be added")
	}
}
