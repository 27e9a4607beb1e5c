package schedule_test

import (
	"fmt"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/preemptiontest"
)

func apartFrom(app, key string) *preemption.Constraints {
	selector := &preemption.Selector{MatchLabels: map[string]string{"app": app}}
	return &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: key, Selector: selector}}}
}

func spreadOverZones(maxSkew int32) *preemption.Constraints {
	return &preemption.Constraints{TopologySpread: []preemption.TopologySpreadConstraint{
		{TopologyKey: "zone", MaxSkew: maxSkew, Selector: &preemption.Selector{MatchLabels: web}},
	}}
}

// Each of three nodes has room, and runs one replica of web. The pod db will not run near web.
func TestAVictimsReplacementKeepsAwayFromItsPreemptor(t *testing.T) {
	withSecondNodes := func(s *platform) {
		for i := range 3 {
			s.addNode(fmt.Sprint("m", i), fmt.Sprint(i), preemption.Resources{gpu: 8})
		}
	}
	for name, vary := range map[string]func(s *platform, db *preemption.Pod, webs []*preemption.Pod){
		"a pod": func(*platform, *preemption.Pod, []*preemption.Pod) {},
		"a gang": func(s *platform, db *preemption.Pod, _ []*preemption.Pod) {
			s.job(inGroup("db", db), 0)
		},
		"a zone with a second node": func(s *platform, db *preemption.Pod, _ []*preemption.Pod) {
			withSecondNodes(s)
			db.Constraints = apartFrom("web", "zone")
		},
		"a pod that reclaims": func(s *platform, db *preemption.Pod, _ []*preemption.Pod) {
			s.guarantee("data", preemption.Resources{gpu: 8})
			db.Queue, db.Priority = "data", 0
		},
		"the replacement is a gang": func(s *platform, _ *preemption.Pod, webs []*preemption.Pod) {
			for _, p := range webs { // an elastic gang does not wait for its old pods to end
				p.Group = p.Name
				s.must(s.SetPodGroup(&preemption.PodGroup{Name: p.Name, DisruptionMode: preemption.DisruptAll, MinCount: 1}))
			}
		},
		"web avoids db": func(s *platform, db *preemption.Pod, webs []*preemption.Pod) {
			withSecondNodes(s)
			db.Constraints = nil
			for _, p := range webs {
				p.Constraints = apartFrom("db", "zone")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, db := newPlatform(t, 3), ofService("db", sized(2, "db", 9, ""))
			s.replaces, db.Constraints = true, apartFrom("web", "host")
			var webs []*preemption.Pod
			for _, n := range s.Nodes() {
				webs = append(webs, ofService("web", sized(1, "web-"+n.Name, 0, n.Name)))
			}
			vary(s, db, webs)
			s.add(append(webs, db)...)
			s.play(5 * time.Minute)
			s.want(1, db, s.Pod("", "again-1"))
		})
	}
}

// The new revision of web is higher, and its spread also counts the old one. The second zone is full of higher pods.
func TestAVictimsReplacementKeepsItsPreemptorsSpread(t *testing.T) {
	s, fresh := newPlatform(t, 2), ofService("web", sized(8, "new", 9, ""))
	s.addNode("m0", "0", preemption.Resources{gpu: 8})
	s.replaces, fresh.Constraints = true, spreadOverZones(1)
	s.add(ofService("web", sized(8, "old", 0, "n0")), ofService("web", sized(8, "second", 0, "")), sized(8, "higher", 20, "n1"), fresh)
	s.play(5 * time.Minute)
	s.want(1, fresh)
}

// The nominee waits on n0, and its zone has an empty second node. The other zone is full.
func TestOnlyANomineeThatWouldEvictAPodRepelsIt(t *testing.T) {
	for name, tt := range map[string]struct {
		nominee                *preemption.Constraints
		app                    string
		priority               int32
		members                int
		asKubeScheduler, start bool
	}{
		"its anti-affinity matches":             {nominee: apartFrom("web", "zone"), app: "web"},
		"it avoids another service":             {nominee: apartFrom("web", "zone"), app: "api", start: true},
		"it avoids the service only by host":    {nominee: apartFrom("web", "host"), app: "web", start: true},
		"it is no higher":                       {nominee: apartFrom("web", "zone"), app: "web", priority: 9, start: true},
		"kube-scheduler overlooks it":           {nominee: apartFrom("web", "zone"), app: "web", asKubeScheduler: true, start: true},
		"its spread is at the limit":            {nominee: spreadOverZones(1), app: "web"},
		"its spread has a place left":           {nominee: spreadOverZones(2), app: "web", start: true},
		"its spread has one place for two":      {nominee: spreadOverZones(2), app: "web", members: 2},
		"its spread has two places for a gang":  {nominee: spreadOverZones(3), app: "web", members: 2, start: true},
		"its spread does not count the service": {nominee: spreadOverZones(1), app: "api", start: true},
	} {
		t.Run(name, func(t *testing.T) {
			s, nominee, victim := newPlatform(t, 2), ofService("web", sized(8, "nominee", 9, "")), deleted(sized(8, "victim", 0, "n0"), noon.Add(time.Minute))
			s.addNode("m0", "0", preemption.Resources{gpu: 2, preemption.PodCount: 110})
			nominee.Constraints, nominee.NominatedNode, victim.Termination = tt.nominee, "n0", preemption.TerminatingByPreemption
			s.add(nominee, victim, sized(8, "higher", 20, "n1"))
			like := ofService(tt.app, sized(1, "other", tt.priority, ""))
			if tt.members > 0 {
				like.Group = "other"
			}
			others, state := s.job(like, max(tt.members, 1)), s.State()
			state.AsKubeScheduler = tt.asKubeScheduler
			if s.rebuild(state); tt.members == 0 {
				r, err := new(preemption.Evaluator).Preempt(t.Context(), s.Cluster, others[0])
				s.must(err)
				s.must(preemptiontest.CheckResult(s.Cluster, nil, others[0], r, preemptiontest.Settings{}))
			}
			if s.play(time.Second); (s.nodesOf(others...) != nil) != tt.start {
				t.Errorf("it runs on %v", s.nodesOf(others...))
			}
		})
	}
}

func (s *scene) rebuild(state preemption.ClusterState) {
	var err error
	s.Cluster, err = preemption.NewCluster(state)
	s.must(err)
}

// A nominee of research waits on n0 for a victim that takes an hour to stop. It avoids all pods, by host or by zone.
func TestWhichNomineeOfAnotherTeamRepels(t *testing.T) {
	lowerTeammate := func(s *platform, _, _ *preemption.Pod) { s.add(of("ads", "low", 0, 8, "far")) }
	for name, tt := range map[string]struct {
		ads, research int64 // the guarantees
		priority      int32 // that of the nominee is 10
		vary          func(s *platform, nominee, p *preemption.Pod)
		starts        bool
	}{
		"a borrower does not repel a guaranteed pod":   {ads: 8, priority: 1000, starts: true},
		"not even a lower one":                         {ads: 8, priority: 0, starts: true},
		"nor one that needs its lower teammates' part": {ads: 8, priority: 1000, vary: lowerTeammate, starts: true},
		"a nominee without a GPU does not repel a higher pod": {ads: 8, research: 8, priority: 1000, starts: true,
			vary: func(_ *platform, nominee, _ *preemption.Pod) {
				nominee.Requests = preemption.Resources{preemption.CPU: 8}
			}},
		"a lower borrower repels no ByPriority pod": {priority: 1000, starts: true,
			vary: func(s *platform, _, _ *preemption.Pod) { s.teams(&preemption.Queue{Name: "ads", ByPriority: true}) }},
		"a guaranteed nominee repels a borrower":     {research: 8, priority: 1000},
		"and a guaranteed pod, which has come later": {ads: 8, research: 8, priority: 1000},
		"and a ByPriority pod, which cannot evict it": {research: 8, priority: 1000,
			vary: func(s *platform, _, _ *preemption.Pod) { s.teams(&preemption.Queue{Name: "ads", ByPriority: true}) }},
		"a borrower repels a higher borrower": {priority: 1000},
		"and a lower one":                     {priority: 0},
	} {
		for _, key := range []string{"host", "zone"} {
			t.Run(name+"/"+key, func(t *testing.T) {
				s, nominee, p := newPlatform(t, 0), of("research", "nominee", 10, 4, ""), withCores(1, of("ads", "new", tt.priority, 2, ""))
				s.teams(team("ads", "", tt.ads), team("research", "", tt.research))
				s.addNode("n0", "near", preemption.Resources{gpu: 8, preemption.CPU: 16})
				s.addNode("far", "far", preemption.Resources{gpu: 8})
				if key == "zone" {
					s.addNode("empty", "near", preemption.Resources{gpu: 2, preemption.CPU: 4})
				}
				slow := withCores(10, deleted(of("research", "slow", 0, 6, "n0"), noon.Add(time.Hour)))
				slow.Termination, slow.GracePeriod, nominee.NominatedNode = preemption.TerminatingByPreemption, time.Hour, "n0"
				nominee.Constraints = &preemption.Constraints{PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: key, Selector: selecting("app")}}}
				if p.Labels = web; tt.vary != nil {
					tt.vary(s, nominee, p)
				}
				s.add(slow, on("n0", nominee), p)
				if s.play(time.Minute); (s.nodesOf(p) != nil) != tt.starts || len(s.victims) > 0 {
					t.Errorf("it runs on %v, and the victims are %v: %s", s.nodesOf(p), s.victims, s.refusal["new"])
				}
			})
		}
	}
}

// The borrower db has evicted a teammate on n1. The guaranteed pod fits on both nodes, and packing would draw it to n1.
func TestAPodThatFitsElsewhereKeepsNoNomineeOfAnotherTeamOut(t *testing.T) {
	for name, vary := range map[string]func(s *platform, db, p *preemption.Pod){
		"db avoids its host": func(_ *platform, db, _ *preemption.Pod) { db.Constraints = apartFrom("web", "host") },
		"db avoids its zone": func(_ *platform, db, _ *preemption.Pod) { db.Constraints = apartFrom("web", "zone") },
		"it avoids db":       func(_ *platform, _, p *preemption.Pod) { p.Constraints = apartFrom("db", "host") },
		"it is a gang": func(_ *platform, db, p *preemption.Pod) {
			db.Constraints, p.Group = apartFrom("web", "host"), "gang"
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, db, p := newPlatform(t, 2), ofService("db", of("lab", "db", 10, 6, "")), of("ads", "task", 0, 1, "")
			s.teams(team("ads", "", 8), team("lab", "", 0))
			p.Labels = web
			vary(s, db, p)
			s.add(of("lab", "other", 1, 6, "n0"), of("lab", "victim", 0, 7, "n1"), db)
			s.play(time.Second)
			tasks := s.job(p, 1)
			s.play(time.Minute)
			s.want(1, append(tasks, db)...)
		})
	}
}

// The pod db is guaranteed, and avoids web, which borrows. Web's replacement evicts a slow teammate, and so becomes a nominee too.
func TestANominatedReplacementKeepsAwayFromItsPreemptor(t *testing.T) {
	s, batch, db := newPlatform(t, 1), of("shop", "batch", 0, 2, "small"), of("data", "db", 10, 4, "")
	s.teams(team("data", "", 8), team("shop", "", 0))
	s.addNode("small", "1", preemption.Resources{gpu: 2})
	s.replaces, batch.GracePeriod, db.Constraints = true, 4*time.Minute, apartFrom("web", "host")
	s.add(ofService("web", of("shop", "web", 10, 2, "n0")), batch, db)
	s.play(10 * time.Minute)
	s.want(2, db)
}

// Only one of the job's two nominated workers is guaranteed. That one would evict web, although web is higher.
func TestAnElasticNomineeRepelsByTheClaimOfItsMinimum(t *testing.T) {
	s, like := newPlatform(t, 1), of("lab", "worker", 0, 4, "")
	s.teams(team("lab", "", 4), team("shop", "", 0))
	s.addNode("small", "0", preemption.Resources{gpu: 1})
	like.Constraints, like.NominatedNode = apartFrom("web", "zone"), "n0"
	workers := s.elasticJob(like, 2, "")
	s.add(deleted(of("shop", "old", 0, 8, "n0"), noon.Add(30*time.Second)), ofService("web", of("shop", "web", 100, 1, "")))
	s.change("web", func(p *preemption.Pod) { p.NodeSelector = map[string]string{"host": "small"} })
	s.play(2 * time.Minute)
	s.want(0, workers...)
}

// Ads is guaranteed two of its three replicas, which all avoid batch. Together its nominees are over the guarantee.
func TestNomineesBeyondTheirGuaranteeStillRepelTheirVictim(t *testing.T) {
	for _, lab := range []int64{0, 2} {
		s, like := newPlatform(t, 1), ofService("web", of("ads", "web", 10, 2, ""))
		s.teams(team("ads", "", 4), team("lab", "", lab))
		s.addNode("m0", "0", preemption.Resources{gpu: 8})
		s.add(ofService("batch", of("lab", "batch", 15-5*int32(lab), 2, "n0")), of("lab", "filler", 0, 2, "m0"))
		s.replaces, like.Constraints = true, apartFrom("batch", "zone")
		replicas := s.job(like, 3)
		s.play(10 * time.Minute)
		s.want(1, replicas...)
	}
}
