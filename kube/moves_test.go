package kube_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption"
	"example.com/preemption/relocate"
)

// inGroupOfItsApp is a hook that puts all pods into one queue, and those of an app into one group.
func inGroupOfItsApp(object *v1.Pod, pod *preemption.Pod) (*preemption.PodGroup, error) {
	pod.Queue = "team"
	return &preemption.PodGroup{Name: object.Labels["app"], DisruptionMode: preemption.DisruptAll}, nil
}

// Two nodes are half full, and the job needs a whole one.
func TestAPlanOfMovesIsCarriedOutInATracker(t *testing.T) {
	for _, hasHook := range []bool{false, true} {
		inLab(t, fmt.Sprint("hook ", hasHook), func(l *lab) {
			if l.tracker == nil {
				return // a snapshot keeps no stand-ins
			}
			if hasHook {
				l.tracker.Do(func(c *preemption.Cluster) { l.check(c.SetQueue(&preemption.Queue{Name: "team"})) })
				l.tracker.SetPodHook(inGroupOfItsApp)
			}
			l.node(4, l.pod("ReplicaSet", "web-0", 2, time.Hour))
			l.node(4, l.pod("ReplicaSet", "api-0", 2, time.Hour))
			l.put(l.pod("Job", "large-0", 4, 0))

			var plan *relocate.Plan
			l.withCluster(func(c *preemption.Cluster) {
				var err error
				plan, err = (&relocate.Mover{Movable: anyPod}).Plan(l.t.Context(), c, &preemption.Gang{Members: []*preemption.Pod{c.Pod("default", "large-0")}})
				l.check(err)
				l.check(plan.Commit(l.t.Context(), c))
			})
			move, cleared := plan.Moves[0], plan.Assignments[0].Node.Name
			wantNominees := func(when string, names ...string) {
				l.withCluster(func(c *preemption.Cluster) {
					var got []string
					for _, p := range slices.Concat(c.NominatedTo(cleared), c.NominatedTo(move.To.Name)) {
						got = append(got, p.Name)
					}
					if !slices.Equal(got, names) {
						l.t.Fatalf("%s the nominees are %v, want %v", when, got, names)
					}
				})
			}

			l.change(move.Pod.Name, func(p *v1.Pod) { p.Annotations = map[string]string{"probe": "ok"} })
			l.play(labStep)
			wantNominees("before the eviction", "large-0", move.StandIn.Name)

			l.evict(move.Pod)
			replacement := l.objects.Pods[len(l.objects.Pods)-1].Name
			l.withCluster(func(c *preemption.Cluster) { l.check(move.Replace(c, c.Pod("default", replacement))) })
			wantNominees("after the eviction", "large-0", replacement)

			l.play(time.Minute)
			wantNominees("in the end")
			l.want(move.Pod.Name)
			l.withCluster(func(c *preemption.Cluster) {
				if pods := c.State().Pods; len(pods) != 3 || c.Pod("default", "large-0").NodeName != cleared || c.Pod("default", replacement).NodeName != move.To.Name {
					l.t.Errorf("the pods are %v, want the job on %s and the two others on %s", pods, cleared, move.To.Name)
				}
			})
		})
	}
}
