package tenants

import (
	"strings"
	"testing"

	"example.com/preemption"
)

// exposed has a pod that fills the guarantee of ads, and a small one beside it.
func exposed(t *testing.T, small int32) *preemption.Cluster {
	return cluster(t, nodes(8, 2), teams(8, 8), pod("urgent", "ads", 1000, 8, "n0"), pod("small", "ads", small, 1, "n1"))
}

func TestRankRule(t *testing.T) {
	for name, x := range map[string]struct {
		small, preemptor int32
		gpus             int64
		victim           string
	}{
		"a low teammate exposes no urgent pod":   {0, 0, 4, ""},
		"not to an equal pod either":             {0, 1000, 4, ""},
		"a higher pod reclaims":                  {0, 1001, 4, "urgent"},
		"the low teammate is reclaimed":          {0, 0, 2, "small"},
		"raising all priorities protects nobody": {1000, 0, 4, "urgent"},
		"a teammate need only be a little lower": {999, 0, 4, ""},
	} {
		t.Run(name, func(t *testing.T) {
			wantAloneAndAsGang(t, byDefault, exposed(t, x.small), pod("new", "web", x.preemptor, x.gpus, ""), x.victim, "")
		})
	}
}

func TestARefusalNamesTheRankRule(t *testing.T) {
	x, err := byDefault.Examine(t.Context(), exposed(t, 0), pod("new", "web", 0, 4, ""))
	check(t, err)
	if rule := "Rank rule: queue ads keeps these pods, because only lower pods take it over its guarantee of gpu"; !strings.Contains(x.Explain(), rule) {
		t.Errorf("want %q in:\n%s", rule, x.Explain())
	}
}

func TestATeammateThatCannotBeEvictedShieldsNobody(t *testing.T) {
	preemptor := pod("new", "web", 0, 4, "")
	wantAloneAndAsGang(t, sparing("small"), exposed(t, 0), preemptor, "urgent", "")
	wantAloneAndAsGang(t, sparing("another"), exposed(t, 0), preemptor, "", "")
	for allowed, victim := range []string{"urgent", ""} {
		c := exposed(t, 0)
		protect(t, c, int32(allowed), "small")
		wantAloneAndAsGang(t, byDefault, c, preemptor, victim, "")
	}
}

func TestAPDBThatAllowsSomeEvictionsProtectsTheOtherTeammates(t *testing.T) {
	for allowed, victim := range []string{"urgent", "urgent", ""} {
		c := exposed(t, 0)
		check(t, c.AddPod(pod("second", "ads", 0, 1, "n1")))
		protect(t, c, int32(allowed), "small", "second")
		wantAloneAndAsGang(t, byDefault, c, pod("new", "web", 0, 4, ""), victim, "")
	}
}

// Each job has a launcher of a high priority. Had that raised only itself, either job would fit the guarantee, and both would stay.
func TestAHighLauncherGuaranteesNoLowWorkers(t *testing.T) {
	c := cluster(t, nodes(8, 8), teams(8, 8),
		in("a", pod("a-launcher", "ads", 1000, 0, "n0")), in("a", pod("a-worker", "ads", 0, 8, "n0")),
		in("b", pod("b-launcher", "ads", 1000, 0, "n1")), in("b", pod("b-worker", "ads", 0, 8, "n1")),
	)
	wantAloneAndAsGang(t, byDefault, c, only("n0", pod("new", "web", 0, 8, "")), "a-launcher a-worker", "")
}

// The launcher is within the guarantee of CPUs, but it must not keep its borrowing workers from being ended.
func TestALauncherEndsWithItsWorkers(t *testing.T) {
	all, queues := nodes(8), teams(0, 8)
	all[0].Allocatable[preemption.CPU], queues[0].Guarantee[preemption.CPU] = 8000, 4000
	launcher := in("job", pod("launcher", "ads", 0, 0, "n0"))
	launcher.Required, launcher.Requests = true, preemption.Resources{preemption.CPU: 1000}
	c := cluster(t, all, queues, launcher, in("job", pod("worker-0", "ads", 0, 4, "n0")), in("job", pod("worker-1", "ads", 0, 4, "n0")))
	check(t, c.SetPodGroup(&preemption.PodGroup{Name: "job", DisruptionMode: preemption.DisruptAll, MinCount: 2}))
	want(t, decide(t, c, pod("new", "web", 0, 8, "")), "launcher worker-0 worker-1", "")
}

// Ads uses its parent's whole guarantee for an urgent pod, and its low pod takes the parent over that.
func TestTheRankRuleHoldsForAParent(t *testing.T) {
	queues := append(teams(4, 8), &preemption.Queue{Name: "ml", Guarantee: preemption.Resources{gpu: 8}})
	queues[0].Parent = "ml"
	c := cluster(t, nodes(8, 2), queues, pod("urgent", "ads", 1000, 8, "n0"), pod("small", "ads", 0, 1, "n1"))
	wantAloneAndAsGang(t, byDefault, c, pod("new", "web", 0, 4, ""), "", "")
}

func TestANomineeBorrowsOnlyBesideItsPeers(t *testing.T) {
	for small, cleared := range map[int32]string{0: "", 1000: "urgent"} {
		urgent := pod("urgent", "ads", 1000, 8, "")
		urgent.NominatedNode = "n0"
		c := cluster(t, nodes(8, 2), teams(8, 8), urgent, pod("small", "ads", small, 1, "n1"))
		if got := names(decide(t, c, pod("new", "web", 0, 4, "")).ClearNominations); got != cleared {
			t.Errorf("beside a teammate of priority %d it clears [%s]; want [%s]", small, got, cleared)
		}
	}
}

// The cluster keeps counts for the rule, which have to follow its updates.
func TestTheRankRuleFollowsUpdates(t *testing.T) {
	c, preemptor := exposed(t, 0), pod("new", "web", 0, 4, "")
	before := c.Clone()
	check(t, c.UpdatePod(pod("small", "ads", 1000, 1, "n1")))
	check(t, c.SetQueue(&preemption.Queue{Name: "lab"}))
	wantAloneAndAsGang(t, byDefault, c, preemptor, "urgent", "")
	wantAloneAndAsGang(t, byDefault, before, preemptor, "", "")

	check(t, c.UpdatePod(in("job", pod("small", "ads", 0, 1, "n1"))))
	for priority, victim := range map[int32]string{0: "", 1000: "urgent"} {
		check(t, c.SetPodGroup(&preemption.PodGroup{Name: "job", Priority: priority}))
		wantAloneAndAsGang(t, byDefault, c, preemptor, victim, "")
	}
}
