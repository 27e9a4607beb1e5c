package main

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/controlplane"
	"example.com/preemption/kube/internal/fixture"
	"example.com/preemption/kube/stable"
	"example.com/preemption/kube/stable/client"
)

// A world is a control plane with nodes that take one pod each.
type world struct {
	t      *testing.T
	api    kubernetes.Interface
	config *rest.Config // the scheduler's
	plane  *controlplane.Plane

	patience time.Duration
}

func (w world) check(_ any, err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func newWorld(t *testing.T, nodes int) world {
	plane := controlplane.Start(t)
	plane.StartControllers(t, "disruption")
	config, err := clientcmd.BuildConfigFromFlags("", plane.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	config.QPS = -1
	w := world{t: t, api: kubernetes.NewForConfigOrDie(config), config: config, plane: plane}
	w.check(w.api.SchedulingV1().PriorityClasses().Create(t.Context(), &schedulingv1.PriorityClass{Name: "high", Value: 9}, metav1.CreateOptions{}))
	for i := range nodes {
		w.check(w.api.CoreV1().Nodes().Create(t.Context(), fixture.NodeWith(fmt.Sprint("n", i), "cpu", "4", "pods", "9"), metav1.CreateOptions{}))
	}
	return w
}

// add creates n pods: pending ones of high priority, or else ready ones on the first nodes.
func (w world) add(app string, n int, pending, gang bool) {
	for i := range n {
		p := fixture.PodOn(fmt.Sprint("n", i), fmt.Sprint(app, "-", i), 0, "cpu", "4")
		p.UID, p.Labels = "", map[string]string{"app": app}
		p.Spec.Priority, p.Spec.SchedulerName, p.Spec.Containers[0].Image = nil, "test", "none"
		if gang {
			p.Labels[gangLabel], p.Labels[gangSizeLabel] = app, fmt.Sprint(n)
		}
		if pending {
			p.Spec.NodeName, p.Spec.PriorityClassName = "", "high"
		}
		w.check(w.api.CoreV1().Pods("default").Create(w.t.Context(), p, metav1.CreateOptions{}))
		if !pending {
			w.patch(p.Name, `{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}`)
		}
	}
}

// addLow creates n pending pods of the lowest priority.
func (w world) addLow(app string, n int) {
	for i := range n {
		p := fixture.PodOn("", fmt.Sprint(app, "-", i), 0, "cpu", "4")
		p.UID, p.Labels = "", map[string]string{"app": app}
		p.Spec.Priority, p.Spec.SchedulerName, p.Spec.Containers[0].Image = nil, "test", "none"
		w.check(w.api.CoreV1().Pods("default").Create(w.t.Context(), p, metav1.CreateOptions{}))
	}
}

// markPreempted gives the condition a time, or the disruption controller would clear it at once as stale.
func (w world) markPreempted(pod string) {
	w.patch(pod, fmt.Sprintf(`{"status": {"conditions": [
		{"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler", "lastTransitionTime": %q}]}}`,
		time.Now().Format(time.RFC3339)))
}

func (w world) patch(pod, patch string) {
	w.check(w.api.CoreV1().Pods("default").Patch(w.t.Context(), pod, types.StrategicMergePatchType, []byte(patch), metav1.PatchOptions{}, "status"))
}

// start runs a scheduler until the function that it returns is called.
func (w world) start(queues ...*preemption.Queue) (stop func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	s, err := newScheduler(ctx, kubernetes.NewForConfigOrDie(w.config), options{"test", queues, w.patience}, slog.New(slog.DiscardHandler))
	w.check(s, err)
	done := make(chan struct{})
	go func() {
		s.run(ctx)
		close(done)
	}()
	return func() {
		cancel()
		<-done
	}
}

// await waits until so many pods of each app are bound and so many unschedulable. It is the kubelet
// that ends terminating pods.
func (w world) await(bound, unschedulable map[string]int) {
	w.t.Helper()
	want := fmt.Sprint(bound, unschedulable)
	controlplane.Await(w.t, time.Minute, "bound and unschedulable pods to be "+want, func() bool {
		pods, err := w.api.CoreV1().Pods("default").List(w.t.Context(), metav1.ListOptions{})
		w.check(pods, err)
		bound, unschedulable := map[string]int{}, map[string]int{}
		for _, p := range pods.Items {
			switch {
			case p.DeletionTimestamp != nil:
				w.check(nil, w.api.CoreV1().Pods("default").Delete(w.t.Context(), p.Name, *metav1.NewDeleteOptions(0)))
			case p.Spec.NodeName != "":
				bound[p.Labels["app"]]++
			case slices.ContainsFunc(p.Status.Conditions, func(c v1.PodCondition) bool { return c.Reason == v1.PodReasonUnschedulable }):
				unschedulable[p.Labels["app"]]++
			}
		}
		return fmt.Sprint(bound, unschedulable) == want
	})
}

func TestBurstKeepsThePDB(t *testing.T) {
	w := newWorld(t, 16)
	w.add("web", 16, false, false)
	pdbs := w.api.PolicyV1().PodDisruptionBudgets("default")
	w.check(pdbs.Create(t.Context(), &policyv1.PodDisruptionBudget{Name: "web", Spec: policyv1.PodDisruptionBudgetSpec{
		Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}, MinAvailable: new(intstr.FromInt32(11)),
	}}, metav1.CreateOptions{}))
	controlplane.Await(t, 2*time.Minute, "the PDB's status", func() bool {
		pdb, err := pdbs.Get(t.Context(), "web", metav1.GetOptions{})
		return err == nil && pdb.Status.DisruptionsAllowed == 5
	})
	w.add("api", 16, true, false)
	stop := w.start()
	w.await(map[string]int{"web": 11, "api": 5}, map[string]int{"api": 11})
	stop()

	defer w.start()()
	w.add("late", 1, true, false)
	w.await(map[string]int{"web": 11, "api": 5}, map[string]int{"api": 11, "late": 1})
	// Each new pod makes another pass, which has nothing new to say about the late one.
	w.add("later", 2, true, false)
	w.await(map[string]int{"web": 11, "api": 5}, map[string]int{"api": 11, "late": 1, "later": 2})
	events, err := w.api.CoreV1().Events("default").List(t.Context(), metav1.ListOptions{FieldSelector: "involvedObject.name=late-0,reason=FailedScheduling"})
	w.check(events, err)
	if len(events.Items) != 1 || !strings.Contains(events.Items[0].Message, "disruption budget default/web") {
		t.Errorf("events %v, want one that names the PDB", events.Items)
	}
}

// 40 high and 150 low pods are pending, and a node comes that takes 40. kube-scheduler also binds only the high ones.
func TestANewNodeGoesToTheHigherPodsOnAControlPlane(t *testing.T) {
	w := newWorld(t, 1)
	w.add("db", 1, true, false)
	w.addLow("batch", 150)
	defer w.start()()
	w.await(map[string]int{"db": 1}, map[string]int{"batch": 150})
	w.add("api", 40, true, false)
	w.await(map[string]int{"db": 1}, map[string]int{"batch": 150, "api": 40})
	w.check(w.api.CoreV1().Nodes().Create(t.Context(), fixture.NodeWith("new", "cpu", "160", "pods", "110"), metav1.CreateOptions{}))
	// A low pod that was bound would be evicted, and then be missing here.
	w.await(map[string]int{"db": 1, "api": 40}, map[string]int{"batch": 150})
}

func TestGangs(t *testing.T) {
	w := newWorld(t, 3)
	w.add("broken", 3, false, true)
	w.markPreempted("broken-1")
	w.check(nil, w.api.CoreV1().Pods("default").Delete(t.Context(), "broken-1", metav1.DeleteOptions{}))
	defer w.start()()
	// Only the marked pods tell the scheduler of the broken gang, so they get a grace period.
	controlplane.Await(t, time.Minute, "the whole gang to terminate", func() bool {
		pods, err := w.api.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{})
		w.check(pods, err)
		return !slices.ContainsFunc(pods.Items, func(p v1.Pod) bool { return p.DeletionTimestamp == nil })
	})
	w.await(nil, nil)

	w.add("old", 3, false, true)
	w.add("large", 4, true, true)
	w.await(map[string]int{"old": 3}, map[string]int{"large": 4})
	w.add("train", 2, true, true)
	w.await(map[string]int{"train": 2}, map[string]int{"large": 4})
}

// The queue's limit allows one pod. Another scheduler's nominee has that quota.
func TestPodThatFitsClearsTheNominationWhoseQuotaItNeeds(t *testing.T) {
	w := newWorld(t, 2)
	nominee := fixture.PodOn("", "nominee", 0, "cpu", "4")
	nominee.UID, nominee.Labels = "", map[string]string{"app": "nominee"}
	nominee.Spec.Priority, nominee.Spec.SchedulerName, nominee.Spec.Containers[0].Image = nil, "other", "none"
	w.check(w.api.CoreV1().Pods("default").Create(t.Context(), nominee, metav1.CreateOptions{}))
	w.patch("nominee", `{"status": {"nominatedNodeName": "n1"}}`)
	w.add("api", 1, true, false)
	defer w.start(&preemption.Queue{Name: unlabelled, Limit: preemption.Resources{preemption.CPU: 4000}})()
	w.await(map[string]int{"api": 1}, nil)
	controlplane.Await(t, time.Minute, "the nomination to be cleared", func() bool {
		return w.count("nominee", nominated) == 0
	})
}

// addReplica creates a pod of the lowest priority that has a controller.
func (w world) addReplica(node, service string, i int, cpu string) {
	p := replica(node, service, fmt.Sprint("-", i), cpu)
	p.UID, p.Labels = "", map[string]string{"app": service}
	p.OwnerReferences[0].APIVersion, p.OwnerReferences[0].UID = "apps/v1", types.UID(service)
	p.Spec.Priority, p.Spec.SchedulerName, p.Spec.Containers[0].Image = nil, "test", "none"
	w.check(w.api.CoreV1().Pods("default").Create(w.t.Context(), p, metav1.CreateOptions{}))
}

// kube-scheduler also uses all six nodes.
func TestSixReplicasGetSixNodes(t *testing.T) {
	w := newWorld(t, 6)
	defer w.start()()
	for i := range 6 {
		w.addReplica("", "web", i, "500m")
	}
	w.await(map[string]int{"web": 6}, nil)
	for i := range 6 {
		if n := w.count("web", func(p v1.Pod) bool { return p.Spec.NodeName == fmt.Sprint("n", i) }); n != 1 {
			t.Errorf("node n%d has %d replicas", i, n)
		}
	}
}

const guard = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: guard}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}]}
  validations: [{expression: "!request.name.startsWith('guarded')"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: guard}
spec: {policyName: guard, validationActions: [Deny]}
`

// Each of eight nodes has a pod that may not be deleted, and an older one that may. The new pod needs a whole node.
func TestNobodyIsEvictedBesideADeniedPod(t *testing.T) {
	w := newWorld(t, 8)
	for i := range 8 {
		for age, service := range []string{"guarded", "web"} {
			w.addReplica(fmt.Sprint("n", i), service, i, "2")
			w.patch(fmt.Sprint(service, "-", i), fmt.Sprintf(`{"status": {"startTime": "%d-01-01T00:00:00Z"}}`, 2020-age))
		}
	}
	w.plane.Kubectl(t, guard, "create", "-f", "-")
	controlplane.Await(t, time.Minute, "the policy to take effect", func() bool {
		return apierrors.IsInvalid(w.api.CoreV1().Pods("default").Delete(t.Context(), "guarded-0", metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}))
	})
	w.add("api", 1, true, false)
	defer w.start()()
	w.await(map[string]int{"web": 8, "guarded": 8}, map[string]int{"api": 1})
}

// No kubelet ends the victim. A new scheduler reads its decision from the API server. Then a drain replaces its condition.
func TestAVictimKeepsItsDecision(t *testing.T) {
	w := newWorld(t, 1)
	w.add("batch", 1, false, false)
	w.add("web", 1, true, false)
	stop := w.start()
	controlplane.Await(t, time.Minute, "the eviction", func() bool {
		return w.count("batch", func(p v1.Pod) bool { return p.DeletionTimestamp != nil }) == 1
	})
	stop()
	tracker, err := client.Watch(t.Context(), w.api, preemption.ReleaseNewest)
	w.check(tracker, err)
	victim := func() (p *preemption.Pod) {
		tracker.Do(func(c *preemption.Cluster) { p = c.Pod("default", "batch-0") })
		return p
	}
	stored := victim().EvictedFor

	w.check(nil, w.api.CoreV1().Pods("default").EvictV1(t.Context(), &policyv1.Eviction{Namespace: "default", Name: "batch-0"}))
	controlplane.Await(t, time.Minute, "the drain's condition", func() bool { return !stable.Preempted(stable.PodOf(victim())) })
	if remembered := victim().EvictedFor; stored == "" || remembered != stored {
		t.Errorf("the victim has %q, and after the drain %q", stored, remembered)
	}
}

// An old pod of web terminates on one node, and a batch pod runs on the other.
func TestRolloutEvictsOnlyWithoutAPatience(t *testing.T) {
	for patience, want := range map[time.Duration]map[string]int{0: {"web": 1}, time.Minute: {"web": 1, "batch": 1}} {
		t.Run(patience.String(), func(t *testing.T) {
			w := newWorld(t, 2)
			w.patience = patience
			w.add("batch", 1, false, false)
			w.add("old", 1, true, false)
			defer w.start()()
			w.await(map[string]int{"old": 1, "batch": 1}, nil)
			w.check(nil, w.api.CoreV1().Pods("default").Delete(t.Context(), "old-0", metav1.DeleteOptions{}))
			w.add("web", 1, true, false)
			controlplane.Await(t, time.Minute, "a nomination", func() bool { return w.count("web", nominated) == 1 })
			w.await(want, nil)
		})
	}
}

func TestPodsThatCannotBeDecidedAreToldWhy(t *testing.T) {
	w := newWorld(t, 4)
	disk, device := withVolume(fixture.PodOn("", "disk", 0, "cpu", "1")), fixture.PodOn("", "device", 0, "cpu", "1")
	device.Spec.ResourceClaims = []v1.PodResourceClaim{{Name: "gpu", ResourceClaimName: new("gpu")}}
	right, mistyped := member(fixture.PodOn("", "member-1", 0, "cpu", "1"), 2), member(fixture.PodOn("", "member-2", 0, "cpu", "1"), 2)
	mistyped.Labels[gangSizeLabel] = "two"
	const badSize = `pod default/member-2: label example.com/gang-size is "two"`
	reasons := map[*v1.Pod]string{disk: "no filter for spec.volumes", device: "no filter for spec.resourceClaims", right: badSize, mistyped: badSize}
	for p := range reasons {
		p.UID, p.Spec.Priority, p.Spec.SchedulerName, p.Spec.Containers[0].Image = "", nil, "test", "none"
		w.check(w.api.CoreV1().Pods("default").Create(t.Context(), p, metav1.CreateOptions{}))
	}
	defer w.start()()
	w.await(nil, map[string]int{"": 4})
	for p, reason := range reasons {
		controlplane.Await(t, time.Minute, "an event of "+p.Name+" that says: "+reason, func() bool {
			events, err := w.api.CoreV1().Events("default").List(t.Context(), metav1.ListOptions{FieldSelector: "involvedObject.name=" + p.Name})
			w.check(events, err)
			return len(events.Items) == 1 && strings.Contains(events.Items[0].Message, reason)
		})
	}
}
