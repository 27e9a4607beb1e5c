package api_test

import (
	"errors"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
)

// By default the rules for groups, gangs, PDBs and victims are the newest, and those of the filters are the release's.
func TestReleaseDecidesOnlyAboutFilters(t *testing.T) {
	for _, release := range preemption.Releases() {
		for i, rule := range []func(*probe) bool{
			(*probe).groupsAreAtomic, (*probe).decidesGangs, (*probe).gangWaitsFirst, (*probe).gangGivesUp,
			(*probe).gangRanksNodes, (*probe).gangListsViolatingFirst, (*probe).gangClearsNominations,
			(*probe).emptySelectorMatches, (*probe).marksTerminatingVictims, (*probe).emptySelectionIsError,
		} {
			p := newProbe(t, release)
			p.state.AsKubeScheduler = false
			if rule(p) != rule(newProbe(t, preemption.ReleaseNewest)) {
				t.Errorf("%s: rule %d is not the newest", release, i)
			}
		}
		for i, rule := range []func(*probe) bool{(*probe).triesSmallNodes, (*probe).namesTaints, (*probe).emptySpreadSelectorCounts} {
			p := newProbe(t, release)
			p.state.AsKubeScheduler = false
			if rule(p) != rule(newProbe(t, release)) {
				t.Errorf("%s: rule %d is not the release's", release, i)
			}
		}
	}
}

func TestElasticGroupEndsOnAnOldRelease(t *testing.T) {
	s := replicas(2)
	s.Release = preemption.Release134
	s.PodGroups = []*preemption.PodGroup{{Name: "g", DisruptionMode: preemption.DisruptAll, MinCount: 2}}
	s.Pods[0].Group, s.Pods[1].Group = "g", "g"
	c := fixture.NewCluster(t, s)
	for _, c := range []*preemption.Cluster{c, c.Clone(), fixture.NewCluster(t, c.State())} {
		if r := mustPreempt(t, new(preemption.Evaluator), c, oneCPU("new", 9)); len(r.Delete) != 2 || len(c.Warnings()) > 0 {
			t.Errorf("evicts %v with warnings %v, want the whole group and none", r.Delete, c.Warnings())
		}
	}
}

func TestIgnoredGroupSettings(t *testing.T) {
	s := replicas(1)
	s.Release, s.AsKubeScheduler = preemption.Release134, true
	s.PodGroups = []*preemption.PodGroup{{Name: "a", DisruptionMode: preemption.DisruptAll}, {Name: "b", MinCount: 1}}
	c := fixture.NewCluster(t, s)
	if w := c.Warnings(); len(w) != 2 || !strings.Contains(w[0].Problem, "ignores DisruptAll") || !strings.Contains(w[1].Problem, "set DisruptAll") {
		t.Errorf("warnings: %v", w)
	}
	_, err := new(preemption.Evaluator).PreemptGroup(t.Context(), c, &preemption.Gang{}, nil)
	if !errors.Is(err, preemption.ErrGangRelease) || !strings.Contains(err.Error(), "AsKubeScheduler") {
		t.Errorf("PreemptGroup: %v", err)
	}
}
