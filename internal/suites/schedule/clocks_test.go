package schedule_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

const (
	year     = 365 * 24 * time.Hour
	noDate   = -100 * year
	sameDate = time.Nanosecond
)

// A clockScene has 40 full nodes and one preemptor, and lasts for at most 20 minutes.
type clockScene struct {
	members int           // of the preemptor, if it is a gang
	takes   time.Duration // how long each victim really needs, if not its 30 seconds
	hangs   bool          // the first victim never ends
	// told turns the time since the beginning into what Schedule is told.
	told func(time.Duration) time.Duration
	// ahead is the lead of the platform's clock, by which it reports each victim in each cycle. Zero reports none.
	ahead time.Duration
	// rebuilds says that each cycle has a new cluster, whose time is the platform's.
	rebuilds bool

	victims int
	starts  bool
}

func jump(by time.Duration) func(time.Duration) time.Duration {
	return func(t time.Duration) time.Duration { return t + by*min(t/(10*time.Second), 1) }
}

func TestNoClockCostsMoreThanThreeDecisions(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]clockScene{
		"right clocks":                            {victims: 1, starts: true},
		"a hanging victim":                        {hangs: true, victims: 2, starts: true},
		"a year forwards":                         {told: jump(year), victims: 2, starts: true},
		"a year backwards":                        {told: jump(-year), victims: 1, starts: true},
		"an hour forwards in every cycle":         {told: func(t time.Duration) time.Duration { return 720 * t }, victims: 3, starts: true},
		"an hour backwards in every cycle":        {told: func(t time.Duration) time.Duration { return -720 * t }, victims: 1, starts: true},
		"two clocks in turn":                      {told: func(t time.Duration) time.Duration { return t + t/(5*time.Second)%2*time.Hour }, victims: 2, starts: true},
		"the platform is ahead":                   {ahead: 6 * time.Hour, victims: 1, starts: true},
		"the platform is behind":                  {ahead: -5 * time.Minute, victims: 1, starts: true},
		"the platform is behind, for a gang":      {members: 8, ahead: -5 * time.Minute, victims: 8, starts: true},
		"a hanging victim has no date":            {hangs: true, ahead: noDate, victims: 2, starts: true},
		"no victim ends":                          {takes: year, victims: 3},
		"no victim of a gang ends":                {members: 4, takes: year, victims: 12},
		"victims need a quarter of an hour":       {takes: 15 * time.Minute, victims: 3, starts: true},
		"new clusters, and a hanging victim":      {rebuilds: true, hangs: true, ahead: sameDate, victims: 2, starts: true},
		"new clusters of a platform that is late": {rebuilds: true, ahead: -5 * time.Minute, victims: 2, starts: true},
		"the same for a gang":                     {rebuilds: true, members: 8, ahead: -5 * time.Minute, victims: 8, starts: true},
	} {
		t.Run(name, func(t *testing.T) { withAndWithoutTeams(t, 40, 320, tt.play) })
	}
}

func (tt clockScene) play(s *platform, team, other string) {
	like, deletedAt := inQueue(team, sized(8, "urgent", 9, "")), make(map[string]time.Time)
	if s.fill(other); tt.members > 0 {
		like.Group = "urgent"
	}
	urgent := s.job(like, max(tt.members, 1))
	s.ends = func(p *preemption.Pod) bool {
		return s.now.Sub(deletedAt[p.Name]) >= cmp.Or(tt.takes, 30*time.Second) && !(tt.hangs && p.Name == s.victims[0])
	}
	for ; s.now.Sub(noon) < 20*time.Minute && s.nodesOf(urgent...) == nil; s.now = s.now.Add(5 * time.Second) {
		told, earlier := s.now, len(s.victims)
		if tt.told != nil {
			told = noon.Add(tt.told(s.now.Sub(noon)))
		}
		s.cycleAt(told)
		for _, name := range s.victims[earlier:] {
			deletedAt[name] = s.now
		}
		tt.report(s, deletedAt)
	}
	if s.want(tt.victims); (s.nodesOf(urgent...) != nil) != tt.starts {
		s.Errorf("it runs on %v", s.nodesOf(urgent...))
	}
	if why := s.refusal["urgent-0"]; !tt.starts && !strings.Contains(why, "victims of three of its decisions are stuck") {
		s.Errorf("the refusal is %q", why)
	}
}

func (tt clockScene) report(s *platform, deletedAt map[string]time.Time) {
	state := s.State()
	for i, p := range state.Pods {
		if !isLeaving(p) || tt.ahead == 0 {
			continue
		}
		state.Pods[i] = p.Clone()
		if state.Pods[i].TerminatesAt = deletedAt[p.Name].Add(p.GracePeriod + tt.ahead); tt.ahead == noDate {
			state.Pods[i].TerminatesAt = time.Time{}
		}
		s.must(s.UpdatePod(state.Pods[i]))
	}
	if state.Now = s.now.Add(tt.ahead); tt.rebuilds {
		s.rebuild(state)
	}
}

// The platform's victims never end.
func TestALoopOnCommitStopsAfterThreeStuckDecisions(t *testing.T) {
	for _, route := range []string{"SetNow", "SpareStuck", "the starts of other pods"} {
		s := newPlatform(t, 40)
		s.fill("")
		for i := range 120 {
			now, e := noon.Add(time.Duration(i)*30*time.Second), new(preemption.Evaluator)
			switch route {
			case "SetNow":
				s.SetNow(now)
			case "SpareStuck":
				e.Eligible = preemption.SpareStuck(now, time.Minute)
			default:
				s.add(&preemption.Pod{Name: fmt.Sprint("small-", i), NodeName: fmt.Sprint("n", i%40), Priority: 9, Start: now})
			}
			r, err := e.Preempt(t.Context(), s.Cluster, sized(8, "urgent", 9, ""))
			s.must(err)
			s.must(s.Commit(r))
			for _, p := range r.Delete {
				s.victims = append(s.victims, p.Name)
				s.change(p.Name, func(p *preemption.Pod) { p.TerminatesAt = now.Add(p.GracePeriod) })
			}
		}
		if len(s.victims) != 3 {
			t.Errorf("with %s, the victims are %v", route, s.victims)
		}
	}
}

func TestWhatFollowsThreeStuckDecisions(t *testing.T) {
	for name, tt := range map[string]struct {
		then    func(s *platform)
		victims int
		starts  bool
	}{
		"it takes room that comes free": {func(s *platform) { s.must(s.RemovePod("", "low-n9")) }, 3, true},
		"it waits for a deleted pod": {func(s *platform) {
			s.stop(s.Pod("", "low-n9"))
			s.ends = func(p *preemption.Pod) bool { return p.Name == "low-n9" && !p.TerminatesAt.After(s.now) }
		}, 3, true},
		"an equal pod still evicts": {func(s *platform) { s.add(sized(8, "x", 9, "")) }, 4, false},
		"a restart remembers":       {func(s *platform) { s.rebuild(s.State()) }, 3, false},
		"a clone remembers":         {func(s *platform) { s.Cluster = s.Clone() }, 3, false},
		"a victim and its node go": {func(s *platform) {
			node := s.Pod("", s.victims[0]).NodeName
			s.must(s.RemovePod("", s.victims[0]))
			s.must(s.RemoveNode(node))
		}, 4, false},
	} {
		t.Run(name, func(t *testing.T) {
			s, urgent := newPlatform(t, 10), sized(8, "urgent", 9, "")
			s.fill("")
			s.add(urgent)
			s.ends = func(*preemption.Pod) bool { return false }
			s.play(10 * time.Minute)
			tt.then(s)
			s.play(time.Minute)
			if s.want(tt.victims); (s.nodesOf(urgent) != nil) != tt.starts {
				t.Errorf("it runs on %v", s.nodesOf(urgent))
			}
		})
	}
}

// The scheduler was down for an hour, and both victims of a gang hang. Only the first cycle doubts the time.
func TestALongPauseDelaysGivingUpByOneCycle(t *testing.T) {
	s := newScene(t, 4, pod("a", 1, "n0"), pod("b", 1, "n1"), pod("c", 2, "n2"), pod("d", 2, "n3"))
	s.gang(preemption.PodGroup{Name: "g"}, 2, 9)
	s.expect("stop a, stop b")
	s.after(time.Hour).expect("")
	s.expect("stop c, stop d")
}

// One cycle has a clock that is a year ahead. The platform then reports the victim by its own clock.
func TestADateThatLiesTooFarAheadCanBeCorrected(t *testing.T) {
	for name, tt := range map[string]struct {
		behind  time.Duration // the platform's clock
		hangs   bool
		victims int
	}{
		"the victim hangs":                       {0, true, 2},
		"it ends":                                {0, false, 1},
		"it ends, and the platform's clock lags": {time.Hour, false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			withAndWithoutTeams(t, 4, 32, func(s *platform, team, other string) {
				urgent := inQueue(team, sized(8, "urgent", 9, ""))
				s.fill(other)
				s.add(urgent)
				s.ends = func(p *preemption.Pod) bool {
					return s.now.Sub(noon) >= p.GracePeriod && !(tt.hangs && p.Name == s.victims[0])
				}
				s.cycleAt(noon.Add(year))
				s.cycleAt(noon)
				s.change(s.victims[0], func(p *preemption.Pod) { p.TerminatesAt = noon.Add(p.GracePeriod - tt.behind) })
				s.play(5 * time.Minute)
				s.want(tt.victims, urgent)
			})
		})
	}
}

// The scheduler's clock steps back by a second, so the victim's date lies a second too far ahead. The platform's clock lags.
func TestACorrectedDateLeavesAVictimItsGracePeriod(t *testing.T) {
	s, urgent := newPlatform(t, 0), sized(8, "urgent", 9, "")
	for _, name := range []string{"n0", "n1"} {
		s.addNode(name, "", preemption.Resources{gpu: 8})
		low := sized(8, "low-"+name, 0, name)
		low.GracePeriod = 5 * time.Minute
		s.add(low)
	}
	s.add(urgent)
	s.ends = func(p *preemption.Pod) bool { return s.now.Sub(noon) >= p.GracePeriod }
	s.cycleAt(noon)
	s.SetNow(noon.Add(-time.Second))
	s.change(s.victims[0], func(p *preemption.Pod) { p.TerminatesAt = p.TerminatesAt.Add(-10 * time.Minute) })
	s.play(6 * time.Minute)
	s.want(1, urgent)
}
