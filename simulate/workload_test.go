package simulate_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
	"example.com/preemption/simulate"
)

// controlled returns one workload with a pod on each of the first nodes of four. Each node
// has room for two pods.
func controlled(t *testing.T, kind string, pods int, outdated bool) (simulate.World, *simulate.Workload) {
	w := &simulate.Workload{Namespace: "ns", Owner: preemption.Owner{Kind: kind, Name: "app"}, Replicas: pods, Ordered: true}
	pod := func(name, node string) *preemption.Pod {
		return &preemption.Pod{Namespace: "ns", Name: name, NodeName: node, Owner: w.Owner, GracePeriod: 3 * time.Second}
	}
	w.NewPod = func(name, _ string) (*preemption.Pod, error) { return pod(name, ""), nil }
	var state preemption.ClusterState
	for i := range 4 {
		name, node := fmt.Sprint("p", i), fmt.Sprint("n", i)
		state.Nodes = append(state.Nodes, &preemption.Node{Name: node, Allocatable: preemption.Resources{preemption.PodCount: 2}})
		if i >= pods {
			continue
		}
		m := simulate.Member{Name: name, Outdated: outdated}
		switch kind {
		case "StatefulSet":
			w.Slots = append(w.Slots, name)
		case "DaemonSet":
			w.Slots, m.Node = append(w.Slots, node), node
		}
		state.Pods, w.Members = append(state.Pods, pod(name, node)), append(w.Members, m)
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		t.Fatal(err)
	}
	return simulate.World{
		Cluster: c, Workloads: []*simulate.Workload{w}, Lag: true, SkipBackOff: true,
		Healthy: func(*preemption.Pod) time.Duration { return time.Second },
	}, w
}

// churn lists the creations (+) and deletions (-) with their seconds.
func churn(t *testing.T, w simulate.World) (string, *simulate.Report) {
	r, err := simulate.Run(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for _, e := range r.Events {
		if sign := map[simulate.Kind]string{simulate.Arrives: "+", simulate.Recreated: "+", simulate.Deleted: "-"}[e.Kind]; sign != "" {
			list = append(list, fmt.Sprint(e.At.Seconds(), sign, e.Pod.Name))
		}
	}
	return strings.Join(list, " "), r
}

func TestUpdates(t *testing.T) {
	for _, tc := range []struct {
		kind   string
		update simulate.Update
		want   string
	}{
		{"Deployment", simulate.Update{MaxSurge: 1}, "0+app-1 1-p1 1+app-2 2-p0"},
		{"Deployment", simulate.Update{MaxUnavailable: 1}, "0-p1 0+app-1 1-p0 1+app-2"},
		{"Deployment", simulate.Update{Recreate: true}, "0-p1 0-p0 3+app-1 3+app-2"},
		{"Deployment", simulate.Update{Paused: true}, ""},
		{"StatefulSet", simulate.Update{}, "0-p1 3+p1 4-p0 7+p0"},
		{"StatefulSet", simulate.Update{Partition: 1}, "0-p1 3+p1"},
		{"DaemonSet", simulate.Update{}, "0-p0 3+app-1 4-p1 7+app-2"},
		{"DaemonSet", simulate.Update{MaxSurge: 1}, "0+app-1 1+app-2 1-p0 2-p1"},
	} {
		world, w := controlled(t, tc.kind, 2, true)
		w.Update = tc.update
		if got, r := churn(t, world); got != tc.want || len(r.Workloads) > 0 {
			t.Errorf("%s %+v: %q and %v, want %q", tc.kind, tc.update, got, r.Workloads, tc.want)
		}
	}
}

func TestJobPolicies(t *testing.T) {
	for _, tc := range []struct {
		policy simulate.JobPolicy
		want   string
		failed bool
	}{
		{simulate.JobPolicy{Retries: 2}, "0-p0 10+p0~2 60-p1 80+p1~2", false},
		{simulate.JobPolicy{Retries: 1}, "0-p0 10+p0~2 60-p1 60-p0~2", true},
		{simulate.JobPolicy{Ignore: true, AwaitTermination: true}, "0-p0 13+p0~2 60-p1 83+p1~2", false},
		{simulate.JobPolicy{Retries: 6, Fail: true, AwaitTermination: true}, "0-p0 3-p1", true},
		{simulate.JobPolicy{PerIndex: true}, "0-p0 60-p1", true},
	} {
		world, w := controlled(t, "Job", 2, false)
		w.Job, world.Deletions = tc.policy, []simulate.Deletion{{Namespace: "ns", Name: "p0"}, {At: time.Minute, Namespace: "ns", Name: "p1"}}
		if got, r := churn(t, world); got != tc.want || (len(r.Workloads) > 0 && r.Workloads[0].Failed) != tc.failed {
			t.Errorf("%+v: %q and %v, want %q", tc.policy, got, r.Workloads, tc.want)
		}
	}
}

func TestEvictionsKeepAPDB(t *testing.T) {
	for allowed, want := range []string{"", "0-p0 0+p0~2 5-p1 5+p1~2", "0-p0 0-p1 0+p0~2 0+p1~2"} {
		world, _ := controlled(t, "Deployment", 2, false)
		pdb := &preemption.PodDisruptionBudget{Namespace: "ns", Name: "all", Selector: &preemption.Selector{}}
		world.Budgets = []simulate.Budget{{PodDisruptionBudget: pdb, MaxUnavailable: &preemption.Amount{Value: allowed}}}
		world.Deletions = []simulate.Deletion{{Namespace: "ns", Name: "p0", Eviction: true}, {Namespace: "ns", Name: "p1", Eviction: true}}
		if got, r := churn(t, world); got != want || len(r.Broken) > 0 || (len(r.Blocked) == 2) != (allowed == 0) {
			t.Errorf("maxUnavailable %d: %q, broken %v, blocked %v, want %q", allowed, got, r.Broken, r.Blocked, want)
		}
	}
}

func TestSkipBackOff(t *testing.T) {
	for skip, want := range map[bool]time.Duration{false: time.Second, true: time.Millisecond} {
		world, _ := controlled(t, "Deployment", 4, false)
		for i := range 5 { // one more than there is room for
			world.Pending = append(world.Pending, &preemption.Pod{Namespace: "ns", Name: fmt.Sprint("q", i)})
		}
		world.SkipBackOff, world.Departures = skip, []simulate.Departure{{At: time.Millisecond, Namespace: "ns", Name: "q0"}}
		if _, r := churn(t, world); r.Pods[4].First != want {
			t.Errorf("SkipBackOff %v: %s is placed at %v, want %v", skip, r.Pods[4].Pod, r.Pods[4].First, want)
		}
	}
}

// The Eviction API lets an unready pod go for free only if its PDB wants some healthy pods, and has them.
func TestEvictionOfAnUnreadyPod(t *testing.T) {
	for _, tc := range []struct {
		replicas, maxUnavailable int
		always, blocked          bool
	}{
		{replicas: 1, maxUnavailable: 1, blocked: true},
		{replicas: 1, maxUnavailable: 1, always: true},
		{replicas: 2, maxUnavailable: 0, blocked: true},
		{replicas: 2, maxUnavailable: 1},
		{replicas: 2, maxUnavailable: 2},
	} {
		world, _ := controlled(t, "Deployment", tc.replicas, false)
		world.Condition = func(p *preemption.Pod) simulate.Condition {
			return map[string]simulate.Condition{"p0": simulate.Unready}[p.Name]
		}
		world.Budgets = []simulate.Budget{{
			PodDisruptionBudget: &preemption.PodDisruptionBudget{Namespace: "ns", Name: "all", Selector: &preemption.Selector{}},
			MaxUnavailable:      &preemption.Amount{Value: tc.maxUnavailable}, AlwaysEvictUnhealthy: tc.always,
		}}
		world.Deletions = []simulate.Deletion{{Namespace: "ns", Name: "p0", Eviction: true}}
		if _, r := churn(t, world); (len(r.Blocked) > 0) != tc.blocked {
			t.Errorf("%+v: blocked are %v", tc, r.Blocked)
		}
	}
}
