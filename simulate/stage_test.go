package simulate_test

import (
	"fmt"
	"testing"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// staged has a Job of stage 0, and in stage 1 a Deployment and a pod that fill the 8 pod slots.
func staged(t *testing.T, jobPods int, policy simulate.JobPolicy) simulate.World {
	world, app := controlled(t, "Deployment", 4, false)
	app.Replicas, app.Stage = 7, 1
	job := &simulate.Workload{Namespace: "ns", Owner: preemption.Owner{Kind: "Job", Name: "job"}, Replicas: jobPods}
	job.Job, job.NewPod = policy, func(name, _ string) (*preemption.Pod, error) {
		return &preemption.Pod{Namespace: "ns", Name: name, Owner: job.Owner}, nil
	}
	world.Workloads = append(world.Workloads, job)
	world.Pending, world.PendingStage = []*preemption.Pod{{Namespace: "ns", Name: "bare"}}, 1
	return world
}

func TestStages(t *testing.T) {
	refuseJob := func(p *preemption.Pod) (*preemption.Pod, string, error) {
		if p.Owner.Kind == "Job" {
			return nil, "no", nil
		}
		return p, "", nil
	}
	finishes, required := simulate.JobPolicy{Finishes: true}, simulate.JobPolicy{Finishes: true, Required: true}
	for _, c := range []struct {
		name    string
		pods    int
		policy  simulate.JobPolicy
		refused bool
		want    string
	}{
		{"a Job that stays", 2, simulate.JobPolicy{}, false, "4 running, 2 pending, 0 succeeded, 0 missing"},
		{"one that finishes", 2, finishes, false, "4 running, 0 pending, 2 succeeded, 0 missing"},
		{"in two turns", 6, required, false, "4 running, 0 pending, 6 succeeded, 0 missing"},
		{"one that cannot", 2, finishes, true, "4 running, 0 pending, 0 succeeded, 2 missing"},
		{"and is required", 2, required, true, "0 running, 0 pending, 0 succeeded, 5 missing"},
	} {
		t.Run(c.name, func(t *testing.T) {
			world := staged(t, c.pods, c.policy)
			if c.refused {
				world.Hooks.Admit = refuseJob
			}
			created, r := churn(t, world)
			states, succeeded, missing := map[simulate.State]int{}, 0, 0
			for _, p := range r.Pods {
				states[p.State]++
				if p.Succeeded && p.Node != "" {
					succeeded++
				}
			}
			for _, w := range r.Workloads {
				missing += w.Missing
			}
			got := fmt.Sprintf("%d running, %d pending, %d succeeded, %d missing",
				states[simulate.Running], states[simulate.Pending], succeeded, missing)
			if got != c.want || r.End != simulate.Settled {
				t.Errorf("%s (%v), want %s; created %s", got, r.End, c.want, created)
			}
		})
	}
}

func TestALaterStageDeletesAWorkload(t *testing.T) {
	for _, kind := range []string{"Deployment", "StatefulSet", "DaemonSet"} {
		for name, want := range map[string]int{"app": 2, "another": 0} {
			t.Run(kind+"/"+name, func(t *testing.T) {
				world, app := controlled(t, kind, 2, false)
				empty := &simulate.Workload{Namespace: app.Namespace, Owner: preemption.Owner{Kind: kind, Name: name}, Stage: 1}
				world.Workloads = append(world.Workloads, empty)
				events, r := churn(t, world)
				succeeded := 0
				for _, p := range r.Pods {
					if p.Succeeded {
						succeeded++
					}
				}
				left := len(r.Cluster().State().Pods)
				if succeeded != want || left != 2-want || len(r.Workloads)+len(r.Down) > 0 {
					t.Errorf("%d pods succeeded and %d are left, want %d and %d; events %q, lacking %v, down %v",
						succeeded, left, want, 2-want, events, r.Workloads, r.Down)
				}
			})
		}
	}
}
