package preemption_test

import (
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/fixture"
	"github.com/google/go-cmp/cmp"
)

func TestFilterVictimsWithPDBViolation(t *testing.T) {
	type pdbs = []*preemption.PodDisruptionBudget
	type split struct {
		Violating, Rest []string
		Pods            int // the violating pods
		Exact           int // by CountViolations
	}
	web := &preemption.Selector{MatchLabels: appLabel("web")}
	apps := func(values ...string) *preemption.Selector {
		return &preemption.Selector{MatchExpressions: []preemption.Requirement{{Key: "app", Operator: preemption.SelectorIn, Values: values}}}
	}
	tests := []struct {
		name    string
		release preemption.Release
		victims []string // web-1 is a pod of the app web, and web-1+web-2 is an atomic group
		pdbs    pdbs
		want    split
	}{
		{
			name:    "the first victims use up the allowance",
			victims: []string{"web-1", "web-2", "web-3"},
			pdbs:    pdbs{appPDB("web", 1)},
			want:    split{Violating: []string{"web-2", "web-3"}, Rest: []string{"web-1"}, Pods: 2, Exact: 2},
		},
		{
			name:    "a PDB covers only the pods that it selects",
			victims: []string{"db-1", "web-1"},
			pdbs:    pdbs{appPDB("web", 0)},
			want:    split{Violating: []string{"web-1"}, Rest: []string{"db-1"}, Pods: 1, Exact: 1},
		},
		{
			name:    "a PDB covers only its own namespace",
			victims: []string{"web-1"},
			pdbs:    pdbs{{Namespace: "other", Selector: web}},
			want:    split{Rest: []string{"web-1"}},
		},
		{
			name:    "a disrupted pod is not charged again",
			victims: []string{"web-1", "web-2"},
			pdbs:    pdbs{{Selector: web, Allowed: 1, Disrupted: []string{"web-1"}}},
			want:    split{Rest: []string{"web-1", "web-2"}},
		},
		{
			name:    "one violating pod makes its whole group violating",
			victims: []string{"web-1+web-2"},
			pdbs:    pdbs{appPDB("web", 1)},
			want:    split{Violating: []string{"web-1+web-2"}, Pods: 1, Exact: 1},
		},
		{
			name:    "a pod that violates two PDBs counts once",
			victims: []string{"web-1"},
			pdbs:    pdbs{appPDB("web", 0), {Selector: web}},
			want:    split{Violating: []string{"web-1"}, Pods: 1, Exact: 1},
		},
		{
			name:    "a nil or invalid selector covers nothing",
			victims: []string{"web-1"},
			pdbs:    pdbs{{Selector: nil}, {Selector: apps("web", "not/valid")}},
			want:    split{Rest: []string{"web-1"}},
		},
		{
			name:    "an empty selector covers nothing up to 1.37",
			release: preemption.Release137,
			victims: []string{"web-1"},
			pdbs:    pdbs{{Selector: &preemption.Selector{}}},
			want:    split{Rest: []string{"web-1"}},
		},
		{
			name:    "an empty selector covers everything in 1.38",
			release: preemption.Release138,
			victims: []string{"web-1"},
			pdbs:    pdbs{{Selector: &preemption.Selector{}}},
			want:    split{Violating: []string{"web-1"}, Pods: 1, Exact: 1},
		},
		{
			name:    "up to 1.36 a pod is charged to all its PDBs",
			release: preemption.Release136,
			victims: []string{"web-1", "db-1"},
			pdbs:    pdbs{appPDB("web", 0), {Selector: apps("web", "db"), Allowed: 1}},
			want:    split{Violating: []string{"web-1", "db-1"}, Pods: 2, Exact: 2},
		},
		{
			name:    "since 1.37 it is charged only up to the first that it violates",
			release: preemption.Release137,
			victims: []string{"web-1", "db-1"},
			pdbs:    pdbs{appPDB("web", 0), {Selector: apps("web", "db"), Allowed: 1}},
			want:    split{Violating: []string{"web-1"}, Rest: []string{"db-1"}, Pods: 1, Exact: 2},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var victims []*preemption.Victim
			for _, names := range test.victims {
				v := new(preemption.Victim)
				for name := range strings.SplitSeq(names, "+") {
					v.Pods = append(v.Pods, &preemption.Pod{Name: name, Labels: appLabel(name)})
				}
				victims = append(victims, v)
			}
			violating, rest := test.release.FilterVictimsWithPDBViolation(victims, test.pdbs)
			got := split{Exact: test.release.CountViolations(victims, test.pdbs)}
			for _, v := range violating {
				got.Violating = append(got.Violating, joinedPodNames(v.Victim))
				got.Pods += v.Pods
			}
			for _, v := range rest {
				got.Rest = append(got.Rest, joinedPodNames(v))
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("split (-want +got):\n%s", diff)
			}
		})
	}
}

// appLabel gives both web and web-1 the label app=web.
func appLabel(name string) map[string]string {
	app, _, _ := strings.Cut(name, "-")
	return map[string]string{"app": app}
}

func appPDB(app string, allowed int32) *preemption.PodDisruptionBudget {
	return &preemption.PodDisruptionBudget{Name: app, Selector: &preemption.Selector{MatchLabels: appLabel(app)}, Allowed: allowed}
}

// The PDB covers only the group's pod on the small node, but it decides what the group costs on the large one too.
func TestGroupFollowsItsPDBOnAllNodes(t *testing.T) {
	cpu := func(n int64) preemption.Resources {
		return preemption.Resources{preemption.CPU: n, preemption.PodCount: 110}
	}
	request := func(n int64) preemption.Resources { return preemption.Resources{preemption.CPU: n} }
	labels := map[string]string{"role": "leader"}
	pdb := preemption.PodDisruptionBudget{Name: "leader", Selector: &preemption.Selector{MatchLabels: labels}}
	c := fixture.NewCluster(t, preemption.ClusterState{
		Nodes: []*preemption.Node{{Name: "other", Allocatable: cpu(4)}, {Name: "small", Allocatable: cpu(1)}, {Name: "large", Allocatable: cpu(4)}},
		Pods: []*preemption.Pod{
			{Name: "web", NodeName: "other", Priority: 5, Requests: request(4)},
			{Name: "leader", NodeName: "small", Group: "job", Labels: labels, Requests: request(1)},
			{Name: "worker", NodeName: "large", Group: "job", Requests: request(4)},
		},
		PodGroups:         []*preemption.PodGroup{{Name: "job", DisruptionMode: preemption.DisruptAll}},
		DisruptionBudgets: []*preemption.PodDisruptionBudget{&pdb},
	})
	for _, allowed := range []int32{0, 1, 0} {
		updated := pdb
		updated.Allowed = allowed
		if err := c.SetBudget(&updated); err != nil {
			t.Fatal(err)
		}
		r, err := new(preemption.Evaluator).Preempt(t.Context(), c, &preemption.Pod{Name: "new", Priority: 10, Requests: request(4)})
		if err != nil {
			t.Fatal(err)
		}
		if want := []string{"other", "large"}[allowed]; r.Node == nil || r.Node.Name != want {
			t.Errorf("while the PDB allows %d, the node is %v, want %s", allowed, r.Node, want)
		}
		if err := preemption.CheckEngine(c); err != nil {
			t.Error(err)
		}
	}
}
