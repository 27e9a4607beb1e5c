package api_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// evictingOne returns a candidate with one victim of this priority.
func evictingOne(priority int32) *preemption.Candidate {
	return &preemption.Candidate{Victims: []*preemption.Victim{preemption.NewPodVictim(&preemption.Pod{Priority: priority}, nil)}}
}

// Each node is the priority of its only pod.
func TestSearchNodesEvaluatesWhatItCannotRuleOut(t *testing.T) {
	lacking := func(lacks, frees int64) func(int32, *preemption.Outline) {
		return func(priority int32, o *preemption.Outline) {
			o.Add(priority, time.Time{}, frees)
			o.Lacks(lacks)
		}
	}
	nodes := []int32{30, 10, 20, 10}
	for _, tc := range []struct {
		name    string
		outline func(int32, *preemption.Outline)
		want    []int32
	}{
		{name: "the first of two best nodes wins", outline: lacking(1, 1), want: []int32{10}},
		{name: "the amounts are the largest", outline: lacking(math.MaxInt64, math.MaxInt64), want: []int32{10}},
		{name: "no node can free enough", outline: lacking(2, 1)},
		{name: "nothing is lacking", outline: lacking(math.MinInt64, math.MaxInt64), want: nodes},
		{name: "Lacks is not called", outline: func(p int32, o *preemption.Outline) { o.Add(p, time.Time{}, 1) }, want: nodes},
		{name: "the outline is nil", want: nodes},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var asked []int32
			_, err := preemption.SearchNodes(nodes, tc.outline, func(priority int32) (*preemption.Candidate, error) {
				asked = append(asked, priority)
				return evictingOne(priority), nil
			})
			if err != nil || !slices.Equal(asked, tc.want) {
				t.Errorf("it evaluates %v with error %v, want %v", asked, err, tc.want)
			}
		})
	}
}

func TestSearchNodesReturnsErrorsOnlyWithoutACandidate(t *testing.T) {
	feasible := evictingOne(5)
	candidate := func(node string) (*preemption.Candidate, error) {
		return map[string]*preemption.Candidate{"broken": evictingOne(1), "feasible": feasible}[node], fixture.FailIf(node == "broken")
	}
	if got, err := preemption.SearchNodes([]string{"broken", "feasible"}, nil, candidate); got != feasible || err != nil {
		t.Errorf("beside a feasible node the result is %v with error %v, want that node", got, err)
	}
	if got, err := preemption.SearchNodes([]string{"broken", "infeasible"}, nil, candidate); got != nil || !errors.Is(err, fixture.ErrHook) {
		t.Errorf("beside an infeasible node the result is %v with error %v, want the error", got, err)
	}
}

func TestSearchNodesNamesTheCallersSlip(t *testing.T) {
	for _, tc := range []struct {
		name        string
		lacks, pods [][]int64
		want        string
	}{
		{name: "too few amounts", lacks: [][]int64{{1, 1}}, pods: [][]int64{{1, 1}, {1}}, want: "nodes[1] has 2 amounts in Lacks, but 1 in call 2 of Add"},
		{name: "too many amounts", lacks: [][]int64{{1}}, pods: [][]int64{{1, 1}}, want: "nodes[1] has 1 amount in Lacks, but 2 in call 1 of Add"},
		{name: "a negative request", lacks: [][]int64{{1}}, pods: [][]int64{{-3}}, want: "nodes[1] has the negative request -3"},
		{name: "Lacks for each resource", lacks: [][]int64{{1}, {1}}, want: "nodes[1] calls Lacks 2 times"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			outline := func(malformed bool, o *preemption.Outline) {
				if !malformed {
					return
				}
				for _, amounts := range tc.lacks {
					o.Lacks(amounts...)
				}
				for _, amounts := range tc.pods {
					o.Add(0, time.Time{}, amounts...)
				}
			}
			got, err := preemption.SearchNodes([]bool{false, true}, outline, func(bool) (*preemption.Candidate, error) { return evictingOne(0), nil })
			if got != nil || !strings.Contains(fmt.Sprint(err), tc.want) {
				t.Errorf("the result is %v with error %v, want %q", got, err, tc.want)
			}
		})
	}
	if _, err := preemption.SearchNodes[int](nil, nil, nil); !strings.Contains(fmt.Sprint(err), "candidate is nil") {
		t.Errorf("without candidate the error is %v", err)
	}
}
