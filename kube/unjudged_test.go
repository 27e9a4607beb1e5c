package kube_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/preemptiontest"
	"example.com/preemption/relocate"
	"example.com/preemption/simulate"
)

func withDisk(p *v1.Pod) *v1.Pod {
	p.Spec.Volumes = []v1.Volume{{PersistentVolumeClaim: &v1.PersistentVolumeClaimVolumeSource{ClaimName: "disk"}}}
	return p
}

// diskScene has two nodes of 4 cpus that are half full. The pending pods db-0 and db-1 need a whole node, and small-0 fits.
// All pending pods but db-1 have a disk.
func (l *lab) diskScene() {
	l.node(4, l.pod("ReplicaSet", "web-0", 2, time.Hour))
	l.node(4, l.pod("ReplicaSet", "web-1", 2, time.Hour))
	for _, p := range []*v1.Pod{withDisk(l.pod("Job", "db-0", 4, 0)), l.pod("Job", "db-1", 4, 0), withDisk(l.pod("Job", "small-0", 1, 0))} {
		*p.Spec.Priority = 100
		l.put(p)
	}
}

func gangOf(pods ...*preemption.Pod) *preemption.Gang {
	return &preemption.Gang{Namespace: "default", Name: "gang", Priority: 100, Members: pods}
}

func anyPod(*preemption.Pod) bool { return true }

// routesToANode reports for each way to ask whether it finds a node for a pod with a disk.
func (l *lab) routesToANode(c *preemption.Cluster, filters []preemption.Filter) map[string]bool {
	ctx, e := l.t.Context(), preemption.Evaluator{Filters: filters}
	db, plain, small := c.Pod("default", "db-0"), c.Pod("default", "db-1"), c.Pod("default", "small-0")
	found := map[string]bool{"Fitting": false, "Schedule": false}

	r, err := e.Preempt(ctx, c, db)
	l.check(err)
	l.check(preemptiontest.CheckResult(c, nil, db, r, preemptiontest.Settings{Evaluator: e}))
	found["Preempt"] = r.Node != nil
	x, err := e.Examine(ctx, c, db)
	l.check(err)
	found["Examine"] = !strings.Contains(x.Message(), "spec.volumes")
	gang, err := e.PreemptGroup(ctx, c, gangOf(plain, db), nil)
	l.check(err)
	l.check(preemptiontest.CheckGang(c, gang, preemptiontest.Settings{Evaluator: e}))
	found["PreemptGroup"] = len(gang.Delete) > 0
	for _, err := range e.Fitting(ctx, c, small) {
		l.check(err)
		found["Fitting"] = true
	}
	for d, err := range c.Clone().Schedule(ctx, time.Now(), func(_ *preemption.Decision, e *preemption.Evaluator) { e.Filters = filters }) {
		l.check(err)
		found["Schedule"] = found["Schedule"] || slices.ContainsFunc(d.Nominated, func(p *preemption.Pod) bool { return p.Name == db.Name })
	}
	plan, err := (&relocate.Mover{Filters: filters, Movable: anyPod}).Plan(ctx, c, gangOf(db))
	l.check(err)
	found["relocate"] = plan != nil
	return found
}

func TestTheDefaultFiltersRefuseAPodWithADisk(t *testing.T) {
	licence := preemption.NodeFilter("Licence", func(*preemption.Pod, *preemption.Node) preemption.Status { return preemption.Status{} })
	for name, test := range map[string]struct {
		filters                   []preemption.Filter
		imitates, clears, refused bool
	}{
		"nil":                             {refused: true},
		"with a further one":              {filters: append(preemption.DefaultFilters(), licence), refused: true},
		"cleared by the caller":           {filters: append(preemption.DefaultFilters(), licence), clears: true},
		"the caller's own":                {filters: []preemption.Filter{preemption.NodeResources()}},
		"as kube-scheduler":               {imitates: true},
		"the list as kube-scheduler":      {filters: preemption.DefaultFilters(), imitates: true},
		"this module's as kube-scheduler": {filters: kube.Filters(), imitates: true, refused: true},
	} {
		inLab(t, name, func(l *lab) {
			if test.clears {
				if l.tracker == nil {
					return
				}
				l.tracker.SetPodHook(func(_ *v1.Pod, p *preemption.Pod) (*preemption.PodGroup, error) {
					p.Unjudged = ""
					return nil, nil
				})
			}
			if l.diskScene(); test.imitates {
				l.imitateKubeScheduler()
			}
			l.withCluster(func(c *preemption.Cluster) {
				rebuilt, err := preemption.NewCluster(c.State())
				l.check(err)
				for what, c := range map[string]*preemption.Cluster{"cluster": c, "clone": c.Clone(), "rebuilt cluster": rebuilt} {
					for route, found := range l.routesToANode(c, test.filters) {
						if found == test.refused {
							l.t.Errorf("%s in the %s: found a node = %t", route, what, found)
						}
					}
				}
			})
		})
	}
}

func TestScheduleDoesNotPassOnTheRefusalOfAPodWithADisk(t *testing.T) {
	inLab(t, "db-1 follows db-0", func(l *lab) {
		l.diskScene()
		l.withCluster(func(c *preemption.Cluster) {
			var nominated []string
			for d, err := range c.Schedule(l.t.Context(), time.Now(), nil) {
				l.check(err)
				for _, p := range d.Nominated {
					nominated = append(nominated, p.Name)
				}
			}
			if !slices.Equal(nominated, []string{"db-1"}) {
				l.t.Errorf("the nominees are %v, want db-1", nominated)
			}
		})
	})
}

// The pod with the disk is the cheapest to move, but its disk might not follow it.
func TestAPodWithADiskIsNotMoved(t *testing.T) {
	inLab(t, "one of three", func(l *lab) {
		l.node(4, withDisk(l.pod("ReplicaSet", "db-0", 2, time.Hour)))
		l.node(4, l.pod("ReplicaSet", "web-0", 1, time.Hour), l.pod("ReplicaSet", "web-1", 1, time.Hour))
		l.put(l.pod("Job", "large-0", 4, 0))
		l.withCluster(func(c *preemption.Cluster) {
			plan, err := (&relocate.Mover{Movable: anyPod}).Plan(l.t.Context(), c, gangOf(c.Pod("default", "large-0")))
			l.check(err)
			if plan == nil || len(plan.Moves) != 2 {
				l.t.Errorf("the plan is %v, want to move the replicas of web", plan)
			}
		})
	})
}

// The simulation adds a filter for the domain of the member that is bound.
func TestASimulatedGangsLateMemberWithADiskIsRefused(t *testing.T) {
	inLab(t, "one zone", func(l *lab) {
		l.node(4)
		l.put(l.pod("Job", "worker-0", 1, 0))
		l.put(withDisk(l.pod("Job", "worker-1", 1, 0)))
		l.withCluster(func(c *preemption.Cluster) {
			state, arrivals := c.State(), []simulate.Arrival{}
			for i, p := range state.Pods {
				member := *p
				member.Group = "gang"
				arrivals = append(arrivals, simulate.Arrival{At: time.Duration(i) * time.Minute, Pod: &member})
			}
			state.Pods, state.Nodes[0].Labels = nil, map[string]string{"zone": "a"}
			empty, err := preemption.NewCluster(state)
			l.check(err)
			gang := &preemption.Gang{Namespace: "default", Name: "gang", MinCount: 1, Within: "zone"}
			r, err := simulate.Run(l.t.Context(), simulate.World{Cluster: empty, Arrivals: arrivals, Gangs: []*preemption.Gang{gang}})
			l.check(err)
			if len(r.Pods) != 2 || !r.Pods[0].Placed || r.Pods[1].Placed {
				l.t.Errorf("want only the first member placed, but:\n%s", strings.Join(r.Descriptions(), "\n"))
			}
		})
	})
}
