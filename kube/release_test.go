package kube_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"example.com/preemption"
	"example.com/preemption/kube"
)

func running(name, cpu string) v1.ContainerStatus {
	return v1.ContainerStatus{Name: name, AllocatedResources: list("cpu", cpu), Resources: &v1.ResourceRequirements{Requests: list("cpu", cpu)}}
}

// The amounts follow from PodRequests in each minor's k8s.io/component-helpers, under its
// default feature gates.
func TestRequestsByRelease(t *testing.T) {
	podStatus := func(p *v1.Pod, cpu string) {
		p.Status.AllocatedResources, p.Status.Resources = list("cpu", cpu), &v1.ResourceRequirements{Requests: list("cpu", cpu)}
	}
	for _, c := range []struct {
		name  string
		shape func(*v1.Pod)
		want  []int64 // from 1.32 on
	}{
		{"two containers trade places", func(p *v1.Pod) {
			p.Spec.Containers = append(p.Spec.Containers, container("other", "cpu", "1"))
			p.Status.ContainerStatuses = []v1.ContainerStatus{running("main", "1"), running("other", "2")}
		}, []int64{3000, 4000, 4000, 4000, 4000, 3000, 3000}},
		{"an infeasible resize", func(p *v1.Pod) {
			p.Status.ContainerStatuses = []v1.ContainerStatus{running("main", "1")}
			p.Status.Conditions = []v1.PodCondition{{Type: v1.PodResizePending, Reason: v1.PodReasonInfeasible}}
		}, []int64{2000, 1000, 1000, 1000, 1000, 1000, 1000}},
		{"a status without resources", func(p *v1.Pod) {
			p.Status.ContainerStatuses = []v1.ContainerStatus{{Name: "main", AllocatedResources: list("cpu", "3")}}
		}, []int64{2000, 2000, 2000, 2000, 2000, 3000, 3000}},
		{"the statuses of a sidecar and an init container", func(p *v1.Pod) {
			p.Spec.InitContainers = []v1.Container{container("init", "cpu", "1"), sidecar(container("proxy", "cpu", "1"))}
			p.Status.InitContainerStatuses = []v1.ContainerStatus{running("init", "9"), running("proxy", "2")}
		}, []int64{3000, 4000, 4000, 4000, 4000, 9000, 9000}},
		{"a pod-level status of a resource that the spec does not name", func(p *v1.Pod) {
			p.Spec.Resources = &v1.ResourceRequirements{Requests: list("memory", "1Gi")}
			p.Spec.Overhead, p.Status.Resources = list("cpu", "250m"), &v1.ResourceRequirements{Requests: list("cpu", "1")}
		}, []int64{2250, 2250, 2250, 2250, 2250, 1250, 1000}},
		{"a pod-level status that has only the allocation", func(p *v1.Pod) {
			p.Spec.Resources, p.Status.AllocatedResources = &v1.ResourceRequirements{Requests: list("cpu", "2")}, list("cpu", "3")
		}, []int64{2000, 2000, 2000, 2000, 2000, 2000, 3000}},
		{"one container shrinks, and another reports no requests", func(p *v1.Pod) {
			p.Spec.Containers = append(p.Spec.Containers, container("other", "cpu", "1"))
			p.Status.ContainerStatuses = []v1.ContainerStatus{running("main", "3"), {Name: "other", Resources: &v1.ResourceRequirements{}}}
			p.Status.ContainerStatuses[0].AllocatedResources = list("cpu", "2")
		}, []int64{3000, 4000, 4000, 4000, 4000, 4000, 4000}},
		{"a status below the overhead", func(p *v1.Pod) {
			p.Spec.Overhead = list("cpu", "250m")
			p.Status.Conditions = []v1.PodCondition{{Type: v1.PodResizePending, Reason: v1.PodReasonInfeasible}}
			podStatus(p, "100m")
		}, []int64{2250, 2250, 2250, 2250, 2250, 350, 250}},
		{"overhead in the status", func(p *v1.Pod) {
			p.Spec.Overhead = list("cpu", "250m")
			podStatus(p, "2250m")
		}, []int64{2250, 2250, 2250, 2250, 2250, 2500, 2250}},
		{"pod-level requests and overhead", func(p *v1.Pod) {
			p.Spec.Overhead, p.Spec.Resources = list("cpu", "250m"), &v1.ResourceRequirements{Requests: list("cpu", "3")}
			podStatus(p, "3250m")
		}, []int64{2250, 2250, 3250, 3250, 3500, 3500, 3250}},
	} {
		p := podOn("n", "p", 0, "cpu", "2")
		c.shape(p)
		before := p.DeepCopy()
		var got []int64
		for _, r := range preemption.Releases() {
			converted, err := kube.PodForRelease(r, p, nil)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, converted.Requests[preemption.CPU])
		}
		if diff := cmp.Diff(c.want, got) + cmp.Diff(before, p); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestSidecarPortsByRelease(t *testing.T) {
	p := podOn("n", "p", 0)
	p.Spec.InitContainers = []v1.Container{sidecar(v1.Container{Name: "proxy", Ports: []v1.ContainerPort{{HostPort: 443}}})}
	for release, want := range map[preemption.Release]int{preemption.Release132: 0, preemption.Release133: 1} {
		if got, err := kube.PodForRelease(release, p, nil); err != nil || len(got.HostPorts) != want {
			t.Errorf("%v: %+v, %v; want %d ports", release, got, err, want)
		}
	}
}

func TestConstraints(t *testing.T) {
	web := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}
	p := podOn("", "p", 0)
	p.Spec.Affinity = &v1.Affinity{
		NodeAffinity: &v1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{{
			MatchExpressions: []v1.NodeSelectorRequirement{{Key: "gen", Operator: v1.NodeSelectorOpGt, Values: []string{"7.5"}}},
		}}}},
		PodAffinity:     &v1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []v1.PodAffinityTerm{{TopologyKey: "zone", Namespaces: []string{"a"}}}},
		PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []v1.PodAffinityTerm{{TopologyKey: "host", LabelSelector: web, NamespaceSelector: web}}},
	}
	p.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{
		{TopologyKey: "host", MaxSkew: 1, WhenUnsatisfiable: v1.ScheduleAnyway},
		{
			TopologyKey: "zone", MaxSkew: 2, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: web, MatchLabelKeys: []string{"rev"}, MinDomains: new(int32(3)),
			NodeAffinityPolicy: new(v1.NodeInclusionPolicyIgnore), NodeTaintsPolicy: new(v1.NodeInclusionPolicyHonor),
		},
	}
	selector := &preemption.Selector{MatchLabels: web.MatchLabels}
	want := &preemption.Constraints{
		NodeAffinity:    []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{{Key: "gen", Operator: preemption.SelectorGt, Values: []string{"7.5"}}}}},
		PodAffinity:     []preemption.PodAffinityTerm{{TopologyKey: "zone", Namespaces: []string{"a"}}},
		PodAntiAffinity: []preemption.PodAffinityTerm{{TopologyKey: "host", Selector: selector, NamespaceSelector: selector}},
		TopologySpread: []preemption.TopologySpreadConstraint{{
			TopologyKey: "zone", MaxSkew: 2, Selector: selector, MatchLabelKeys: []string{"rev"}, MinDomains: 3,
			NodeAffinityPolicy: preemption.PolicyIgnore, NodeTaintsPolicy: preemption.PolicyHonor,
		}},
	}
	check := func() *preemption.Pod {
		t.Helper()
		got, err := kube.Pod(p, nil)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got.Constraints); diff != "" {
			t.Errorf("constraints (-want +got):\n%s", diff)
		}
		return got
	}
	converted := check()

	// Gt "7.5" is no match, and no error.
	n := nodeWith("n", "pods", "1")
	n.Labels = map[string]string{"gen": "8"}
	node, err := kube.Node(n)
	if err != nil {
		t.Fatal(err)
	}
	var c preemption.Cluster
	if err := c.AddNode(node); err != nil {
		t.Fatal(err)
	}
	e := preemption.Evaluator{Filters: []preemption.Filter{preemption.NodeSelector(), preemption.NodeResources()}}
	if r, err := e.Preempt(t.Context(), &c, converted); err != nil || r.Outcome != preemption.OutcomeUnhelpful {
		t.Errorf("%v, %v; want unhelpful", r, err)
	}

	p.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].TopologyKey = ""
	if _, err := kube.Pod(p, nil); err == nil || !strings.Contains(err.Error(), "default/p") || !strings.Contains(err.Error(), "podAffinity[0]: topologyKey") {
		t.Errorf("a pending pod with an invalid term: %v", err)
	}
	p.Spec.NodeName, want.PodAffinity = "n", nil
	check()
	p.Spec.Affinity.NodeAffinity, want.NodeAffinity = nil, nil
	check()
	p.Spec.Affinity = &v1.Affinity{PodAffinity: (*v1.PodAffinity)(p.Spec.Affinity.PodAntiAffinity)}
	want.PodAffinity, want.PodAntiAffinity = want.PodAntiAffinity, nil
	check()
	p.Spec.Affinity, p.Spec.TopologySpreadConstraints, want = &v1.Affinity{}, nil, nil
	check()
}

func TestTrackerFollowsNamespaces(t *testing.T) {
	tracker, err := kube.NewTracker(preemption.ReleaseNewest)
	if err != nil {
		t.Fatal(err)
	}
	namespace := func(name, team string) *v1.Namespace {
		return &v1.Namespace{Name: name, Labels: map[string]string{"team": team}}
	}
	tracker.OnAdd(namespace("shop", "a"), false)
	tracker.OnAdd(namespace("gone", "a"), false)
	tracker.OnUpdate(nil, namespace("shop", "b"))
	tracker.OnDelete(namespace("gone", "a"))
	tracker.Do(func(c *preemption.Cluster) {
		if diff := cmp.Diff(map[string]map[string]string{"shop": {"team": "b"}}, c.NamespaceLabels()); diff != "" {
			t.Errorf("namespaces (-want +got):\n%s", diff)
		}
	})
	if err := tracker.Err(); err != nil {
		t.Error(err)
	}
}

// The disruption controller expects the Deployment's three replicas, while a surge makes four.
func TestAvailabilityDuringRollout(t *testing.T) {
	var pods []*v1.Pod
	for _, hash := range []string{"old", "old", "old", "new"} {
		p := podOn("n", "p", 0)
		p.Labels = map[string]string{"pod-template-hash": hash}
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "web-" + hash, UID: types.UID(hash), Controller: new(true)}}
		pods = append(pods, p)
	}
	b := &policyv1.PodDisruptionBudget{
		Namespace: "default", Name: "web",
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}, MaxUnavailable: new(intstr.FromInt32(1))},
	}
	for want, scales := range map[int]map[string]int32{3: {"web": 3, "web-old": 3, "web-new": 1}, 4: {"web-old": 3, "web-new": 1}} {
		a, err := kube.Availability(b, pods, func(_ string, owner metav1.OwnerReference) (int32, error) {
			if n, ok := scales[owner.Name]; ok {
				return n, nil
			}
			return 1, errors.New("not found")
		})
		if err != nil || a.Expected != want {
			t.Errorf("with the scales %v: %d expected, %v; want %d", scales, a.Expected, err, want)
		}
	}
}
