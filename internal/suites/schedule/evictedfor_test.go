package schedule_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

func neverEnds(*preemption.Pod) bool { return false }

func TestAVictimNamesItsDecisionButNotItsPreemptor(t *testing.T) {
	s := newScene(t, 4, pod("a", 1, "n0"), pod("b", 1, "n1"), pod("c", 1, "n2"), pod("d", 1, "n3"), pod("payroll", 8, ""))
	s.gang(preemption.PodGroup{Namespace: "secret", Name: "bonus"}, 2, 9)
	var values []string
	s.expect("stop a, stop b, stop c", func(d *preemption.Decision) {
		for _, p := range d.Stop {
			values = append(values, p.EvictedFor)
		}
	})
	if values[0] == "" || values[0] != values[1] || values[2] == values[0] || values[2] == "" {
		t.Errorf("the gang's two victims and the pod's have %q", values)
	}
	for _, name := range []string{"payroll", "secret", "bonus"} {
		if strings.Contains(strings.Join(values, " "), name) {
			t.Errorf("%q reveal %s", values, name)
		}
	}
}

// The platform refuses the same victim again and again, and the time stands still.
func TestNoTwoDecisionsShareAValue(t *testing.T) {
	s, seen := newScene(t, 1, pod("low", 1, "n0"), pod("urgent", 9, "")), make(map[string]bool)
	for range 5 {
		var last *preemption.Decision
		s.expect("stop low", func(d *preemption.Decision) { last = d })
		seen[last.Stop[0].EvictedFor] = true
		s.must(last.Undo(last.Stop[0]))
		if value := s.Pod("", "low").EvictedFor; value != "" {
			t.Errorf("a pod that runs again has %q", value)
		}
	}
	if len(seen) != 5 {
		t.Errorf("five decisions have the values %v", seen)
	}
}

func TestAnUpdateKeepsTheDecisionOfTheSamePod(t *testing.T) {
	s := newScene(t, 1, pod("low", 1, "n0"), pod("urgent", 9, ""))
	s.expect("stop low")
	want := s.Pod("", "low").EvictedFor
	s.must(s.UpdatePod(deleted(pod("low", 1, "n0"), noon.Add(time.Minute))))
	if got := s.Pod("", "low").EvictedFor; got != want {
		t.Errorf("the victim has %q, want %q", got, want)
	}
	s.change("low", func(p *preemption.Pod) { p.UID, p.EvictedFor = "another", "" })
	if got := s.Pod("", "low").EvictedFor; got != "" {
		t.Errorf("another pod of its name has %q", got)
	}
}

func TestARebuiltClusterWritesTheValuesOfOneThatWasKept(t *testing.T) {
	var values [2][]string
	for side := range values {
		s := newPlatform(t, 40)
		s.fill("")
		s.job(ofService("web", sized(8, "web", 9, "")), 14)
		for s.ends = neverEnds; s.now.Before(noon.Add(15 * time.Minute)); s.play(5 * time.Second) {
			if side == 1 {
				s.rebuild(s.State())
			}
		}
		s.want(16)
		for _, name := range s.victims {
			values[side] = append(values[side], name+" "+s.Pod("", name).EvictedFor)
		}
	}
	if !slices.Equal(values[0], values[1]) {
		t.Errorf("kept: %v\nrebuilt: %v", values[0], values[1])
	}
}

// No victim ends. Four pods have one decision each, and two further ones for each set of pods that share them.
func TestWhoSharesTheFurtherDecisions(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change  func(p *preemption.Pod, i string)
		victims int
	}{
		"replicas":           {func(p *preemption.Pod, _ string) { ofService("web", p) }, 6},
		"the tasks of a job": {func(p *preemption.Pod, _ string) { p.Owner.Name = "job" }, 6},
		"the revisions of a Deployment": {func(p *preemption.Pod, i string) {
			p.Owner, p.Labels = preemption.Owner{Kind: "ReplicaSet", Name: "web-" + i}, map[string]string{"pod-template-hash": i}
		}, 6},
		"different services":    {func(p *preemption.Pod, i string) { ofService("web"+i, p) }, 12},
		"pods without an owner": {func(p *preemption.Pod, _ string) { p.Owner = preemption.Owner{} }, 12},
		"the runs of a job":     {func(p *preemption.Pod, i string) { p.Owner.Name, p.Group = "nightly", "run"+i }, 12},
	} {
		t.Run(name, func(t *testing.T) {
			withAndWithoutTeams(t, 20, 160, func(s *platform, team, other string) {
				s.fill(other)
				for i := range 4 {
					p := inQueue(team, sized(8, fmt.Sprint("urgent", i), 9, ""))
					tt.change(p, fmt.Sprint(i))
					s.job(p, 1)
				}
				s.ends = neverEnds
				s.play(30 * time.Minute)
				s.want(tt.victims)
			})
		})
	}
}

// The first pod starts in room that comes free, after its three victims have hung. Then a second pod's victim hangs.
func TestAStartedPodCountsOnlyIfItIsAReplica(t *testing.T) {
	for kind, victims := range map[string]int{"Service": 4, "Job": 5} {
		t.Run(kind, func(t *testing.T) {
			s := newPlatform(t, 10)
			first, second := sized(8, "first", 9, ""), sized(8, "second", 9, "")
			first.Owner = preemption.Owner{Kind: kind, Name: "same"}
			second.Owner = first.Owner
			s.fill("")
			s.add(first)
			s.ends = func(p *preemption.Pod) bool { return slices.Index(s.victims, p.Name) >= 4 }
			s.play(10 * time.Minute)
			s.addNode("new", "new", preemption.Resources{gpu: 8})
			s.play(time.Minute)
			s.want(3, first)
			s.add(second)
			s.play(10 * time.Minute)
			if s.want(victims); (s.nodesOf(second) != nil) != (kind == "Job") {
				t.Errorf("the second pod runs on %v: %s", s.nodesOf(second), s.refusal["second"])
			}
		})
	}
}

// The decisions name the first member, which then starts without the other.
func TestAGangKeepsTheDecisionsOfAMemberThatHasStarted(t *testing.T) {
	s := newPlatform(t, 10)
	s.fill("")
	members := s.job(inGroup("train", sized(8, "train", 9, "")), 2)
	s.ends = neverEnds
	s.play(15 * time.Minute)
	s.want(6)
	s.addNode("new", "new", preemption.Resources{gpu: 8})
	s.change(members[0].Name, func(p *preemption.Pod) { p.NodeName, p.NominatedNode = "new", "" })
	s.play(15 * time.Minute)
	s.want(6, members[0])
}

func TestOnlyAGangWhoseMembersAreAllNewIsANewRun(t *testing.T) {
	for name, tt := range map[string]struct {
		replaced []int
		victims  int
	}{"the first": {[]int{0}, 9}, "the second": {[]int{1}, 9}, "the last": {[]int{2}, 9}, "all": {[]int{0, 1, 2}, 18}} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 30)
			s.fill("")
			members := s.job(inGroup("train", sized(8, "train", 9, "")), 3)
			s.ends = neverEnds
			s.play(15 * time.Minute)
			for _, i := range tt.replaced {
				s.change(members[i].Name, func(p *preemption.Pod) { p.UID += "-again" })
			}
			s.play(15 * time.Minute)
			s.want(tt.victims)
		})
	}
}

func TestWithoutUIDsANewGroupIsANewRun(t *testing.T) {
	s := newPlatform(t, 10)
	s.fill("")
	s.ends = neverEnds
	for i, run := range []string{"monday", "tuesday"} {
		worker := inGroup(run, sized(8, "worker", 9, ""))
		worker.UID = ""
		s.must(s.SetPodGroup(&preemption.PodGroup{Name: run, DisruptionMode: preemption.DisruptAll}))
		s.add(worker)
		s.play(15 * time.Minute)
		s.want(3 * (i + 1))
		s.must(s.RemovePod("", "worker"))
	}
}
