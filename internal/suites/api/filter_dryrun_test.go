package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
)

// atMostPods lets a node hold no more pods than the limit.
func atMostPods(limit int) preemption.FilterFunc {
	return func(_ *preemption.Pod, _ *preemption.Node, pods []*preemption.Pod) (s preemption.Status) {
		if len(pods) >= limit {
			s.Code = preemption.Unschedulable
		}
		return s
	}
}

// The node takes ten pods. With Monotone, the selection never removes the most important one, which is pod-9.
func TestMistakesWithTheDryRunOfAFilterFunc(t *testing.T) {
	tenPods := atMostPods(10)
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
		{"nor is a clone of the preemptor", tenPods, pending.Clone(), n, pods, "<nil>"},
		{"no function", nil, pending, n, pods, "the function is nil"},
		{"no preemptor", tenPods, nil, n, pods, "the preemptor is nil"},
		{"a nil pod", tenPods, pending, n, lastIs(nil), "pods[9] is nil"},
		{"a nil first pod", tenPods, pending, n, append([]*preemption.Pod{nil}, pods[1:]...), "pods[0] is nil"},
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

// The dry run lacks the last member of a job. With Monotone the job is never removed, so no later step would notice that.
func TestAMissingMemberOfAGroupIsAnError(t *testing.T) {
	for _, job := range []struct {
		members  int
		priority int32
	}{{2, 50}, {101, 200}} {
		n, pending := &preemption.Node{Name: "a"}, &preemption.Pod{Name: "pending", Priority: 100}
		var pods, members []*preemption.Pod
		var victims []*preemption.Victim
		for i := range 9 {
			pods = append(pods, &preemption.Pod{Name: fmt.Sprint("batch-", i), NodeName: "a", Priority: 1})
			victims = append(victims, preemption.NewPodVictim(pods[i], n))
		}
		for i := range job.members {
			members = append(members, &preemption.Pod{Name: fmt.Sprintf("job-%03d", i), NodeName: "a", Priority: job.priority})
		}
		group := preemption.NewGroupVictim("job", members, slices.Repeat([]*preemption.Node{n}, job.members))
		pods = append(pods, group.Pods[:job.members-1]...)
		_, err := preemption.SelectVictimsOnNode(preemption.NodeCase{
			Preemptor: pending, Node: n, Victims: append(victims, group), Monotone: true,
			AnyPriority: true, Eligible: preemption.EligibleIfAll(), DryRun: atMostPods(len(pods)).DryRun(pending, n, pods),
		})
		if !strings.Contains(fmt.Sprint(err), "the victim is missing") {
			t.Errorf("a group of %d gives the error %v", job.members, err)
		}
	}
}

// Reading a large job for each of its nodes would take quadratic time. This one lists a pod many times, and the dry run lacks it.
func TestOnlyALargeGroupThatCannotBeSelectedIsNotValidated(t *testing.T) {
	n, pending, member := &preemption.Node{Name: "a"}, &preemption.Pod{Name: "pending"}, &preemption.Pod{Name: "member"}
	for members, validated := range map[int]bool{100: true, 101: false} {
		job := preemption.NewGroupVictim("job", slices.Repeat([]*preemption.Pod{member}, members), slices.Repeat([]*preemption.Node{n}, members))
		c := preemption.NodeCase{Preemptor: pending, Node: n, Victims: []*preemption.Victim{job}, DryRun: atMostPods(1).DryRun(pending, n, nil)}
		if _, err := preemption.SelectVictimsOnNode(c); (err != nil) != validated {
			t.Errorf("a group of %d gives the error %v, want one: %t", members, err, validated)
		}
	}
}
