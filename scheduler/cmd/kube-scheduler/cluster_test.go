package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"example.com/preemption/internal/testkit/controlplane"
)

// The test binary is the scheduler too, which saves linking Kubernetes a second time.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "--config=") {
		main()
	}
	os.Exit(m.Run())
}

const (
	schedulerName = "preemption-scheduler"
	namespace     = "default"
)

// A cluster is a stock control plane with the shipped manifests applied. Schedulers reach it
// through a proxy, with the shipped service account.
type cluster struct {
	*controlplane.Plane
	t          *testing.T
	client     kubernetes.Interface
	kubeconfig string // the schedulers'
	// onDelete, if set, handles the schedulers' deletions and evictions of pods.
	onDelete atomic.Pointer[func(w http.ResponseWriter, pod string, forward func(http.ResponseWriter))]
	// onVersion, if set, answers the schedulers' requests for the API server's version.
	onVersion atomic.Pointer[func(w http.ResponseWriter)]
	// down has the schedulers' connections fail.
	down atomic.Bool
}

func startCluster(t *testing.T, apiServerFlags ...string) *cluster {
	c := &cluster{Plane: controlplane.Start(t, apiServerFlags...), t: t}
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig)
	c.check(err)
	config.QPS = -1
	c.client = kubernetes.NewForConfigOrDie(config)
	c.Kubectl(t, "", "apply", "-k", ".")
	for _, priority := range []int32{10, 20, 30, 100, 200} {
		_, err := c.client.SchedulingV1().PriorityClasses().Create(t.Context(), &schedulingv1.PriorityClass{
			Name: fmt.Sprint("p", priority), Value: priority}, metav1.CreateOptions{})
		c.check(err)
	}

	config.BearerToken = strings.TrimSpace(c.Kubectl(t, "", "create", "token", schedulerName, "-n", "kube-system"))
	transport, err := rest.TransportFor(config)
	c.check(err)
	target, err := url.Parse(config.Host)
	c.check(err)
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) },
		Transport: transport, FlushInterval: -1, ErrorLog: log.New(io.Discard, "", 0)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.down.Load() {
			panic(http.ErrAbortHandler)
		}
		if handle := c.onDelete.Load(); handle != nil && removesPod(r) {
			pod := path.Base(strings.TrimSuffix(r.URL.Path, "/eviction"))
			// Once forward has returned, the API server is done with the request.
			r = r.WithContext(context.WithoutCancel(r.Context()))
			(*handle)(w, pod, func(w http.ResponseWriter) { proxy.ServeHTTP(w, r) })
			return
		}
		if handle := c.onVersion.Load(); handle != nil && r.URL.Path == "/version" {
			(*handle)(w)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	c.kubeconfig = c.WriteFile(t, kubeconfigFor(server.URL))
	return c
}

func removesPod(r *http.Request) bool {
	return r.Method == http.MethodDelete && strings.Contains(r.URL.Path, "/pods/") || strings.HasSuffix(r.URL.Path, "/eviction")
}

func kubeconfigFor(server string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: Config, current-context: c, clusters: [{name: c, cluster: {server: %q}}], contexts: [{name: c, context: {cluster: c}}]}", server)
}

// in returns the cluster for a subtest, which it leaves empty.
func (c *cluster) in(t *testing.T) *cluster {
	parent := c.t
	c.t = t
	t.Cleanup(func() {
		c.empty()
		c.t = parent
	})
	return c
}

// empty removes what a test has added.
func (c *cluster) empty() {
	ctx, all := context.Background(), metav1.ListOptions{}
	now := metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))}
	c.onDelete.Store(nil)
	c.onVersion.Store(nil)
	c.check(c.client.PolicyV1().PodDisruptionBudgets(namespace).DeleteCollection(ctx, now, all))
	c.check(c.client.CoreV1().Pods(namespace).DeleteCollection(ctx, now, all))
	c.check(c.client.CoreV1().Nodes().DeleteCollection(ctx, now, all))
	lease := metav1.ListOptions{FieldSelector: "metadata.name=" + schedulerName}
	c.check(c.client.CoordinationV1().Leases("kube-system").DeleteCollection(ctx, now, lease))
}

func (c *cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) await(what string, done func() bool) {
	c.t.Helper()
	// Well below the five minutes after which kube-scheduler retries any pending pod.
	controlplane.Await(c.t, 90*time.Second, what, done)
}

// sample returns the shipped configuration with texts replaced.
func sample(t *testing.T, oldnew ...string) string {
	data, err := os.ReadFile("config.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return strings.NewReplacer(oldnew...).Replace(string(data))
}

// start starts a scheduler: this one if binary is "".
func (c *cluster) start(binary, config string, flags ...string) *controlplane.Process {
	if binary == "" {
		var err error
		binary, err = os.Executable()
		c.check(err)
	}
	if !strings.Contains(config, "clientConnection") {
		config += "\nclientConnection: {kubeconfig: " + c.kubeconfig + "}\n"
	}
	return c.Run(c.t, binary, append([]string{"--config=" + c.WriteFile(c.t, config), "--bind-address=127.0.0.1", "--secure-port=0"}, flags...)...)
}

func (c *cluster) wantFailure(p *controlplane.Process, want string) {
	c.t.Helper()
	c.await("the scheduler to exit", p.Exited)
	if p.ExitCode() != 1 || !strings.Contains(p.Output(), want) {
		c.t.Errorf("exit code %d, want 1 and %q in:\n%s", p.ExitCode(), want, p.Output())
	}
}

func cpus(n int) v1.ResourceList {
	return v1.ResourceList{v1.ResourceCPU: *resource.NewQuantity(int64(n), resource.DecimalSI)}
}

func (c *cluster) node(name string, cpu int) {
	capacity := cpus(cpu)
	capacity[v1.ResourcePods] = resource.MustParse("110")
	_, err := c.client.CoreV1().Nodes().Create(c.t.Context(), &v1.Node{Name: name,
		Status: v1.NodeStatus{Capacity: capacity, Allocatable: capacity}}, metav1.CreateOptions{})
	c.check(err)
}

// A podSpec is a pod that is ready on its node, or pending if that is "".
type podSpec struct {
	name, node    string
	priority, cpu int
	labels        map[string]string
	scheduler     string
	started       time.Time
}

func (c *cluster) pod(s podSpec) {
	c.t.Helper()
	if s.scheduler == "" {
		s.scheduler = schedulerName
	}
	pods := c.client.CoreV1().Pods(namespace)
	var pod *v1.Pod
	c.await("admission to know the priority class", func() bool {
		var err error
		pod, err = pods.Create(c.t.Context(), &v1.Pod{Name: s.name, Labels: s.labels,
			Spec: v1.PodSpec{SchedulerName: s.scheduler, NodeName: s.node, PriorityClassName: fmt.Sprint("p", s.priority),
				Containers: []v1.Container{{Name: "c", Image: "none", Resources: v1.ResourceRequirements{Requests: cpus(s.cpu)}}}}}, metav1.CreateOptions{})
		if !apierrors.IsForbidden(err) {
			c.check(err)
		}
		return err == nil
	})
	if s.node != "" {
		pod.Status = v1.PodStatus{Phase: v1.PodRunning, QOSClass: pod.Status.QOSClass, StartTime: new(metav1.Now()),
			Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}}
		if !s.started.IsZero() {
			pod.Status.StartTime.Time = s.started
		}
		_, err := pods.UpdateStatus(c.t.Context(), pod, metav1.UpdateOptions{})
		c.check(err)
	}
}

// pdb creates a PDB and waits until the disruption controller has counted its healthy pods.
func (c *cluster) pdb(name string, selector map[string]string, healthy, minAvailable int) {
	pdbs := c.client.PolicyV1().PodDisruptionBudgets(namespace)
	_, err := pdbs.Create(c.t.Context(), &policyv1.PodDisruptionBudget{Name: name, Spec: policyv1.PodDisruptionBudgetSpec{
		Selector: &metav1.LabelSelector{MatchLabels: selector}, MinAvailable: new(intstr.FromInt(minAvailable))}}, metav1.CreateOptions{})
	c.check(err)
	c.await("the status of PDB "+name, func() bool {
		pdb, err := pdbs.Get(c.t.Context(), name, metav1.GetOptions{})
		c.check(err)
		if pdb.Status.ObservedGeneration > 0 && int(pdb.Status.CurrentHealthy) != healthy {
			// A late event of a pod updates only one of the pod's PDBs; any update of a PDB does.
			pdb.Annotations = map[string]string{"nudged": pdb.ResourceVersion}
			_, _ = pdbs.Update(c.t.Context(), pdb, metav1.UpdateOptions{}) // a conflict is an update too
			return false
		}
		return pdb.Status.ObservedGeneration > 0
	})
}

func (c *cluster) pods() []v1.Pod {
	list, err := c.client.CoreV1().Pods(namespace).List(c.t.Context(), metav1.ListOptions{})
	c.check(err)
	return list.Items
}

// names returns the pods of a name prefix that pass a test.
func (c *cluster) names(prefix string, test func(v1.Pod) bool) (names []string) {
	for _, pod := range c.pods() {
		if strings.HasPrefix(pod.Name, prefix) && test(pod) {
			names = append(names, pod.Name)
		}
	}
	return names
}

func running(pod v1.Pod) bool { return pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil }

// finish does a kubelet's part in a deletion.
func (c *cluster) finish(pod v1.Pod) {
	err := c.client.CoreV1().Pods(namespace).Delete(c.t.Context(), pod.Name, metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))})
	if !apierrors.IsNotFound(err) {
		c.check(err)
	}
}

// startIfBound does a kubelet's part in a pod's start.
func (c *cluster) startIfBound(pod v1.Pod) {
	if !running(pod) || pod.Status.Phase != v1.PodPending {
		return
	}
	pod.Status.Phase, pod.Status.StartTime = v1.PodRunning, new(metav1.Now())
	pod.Status.Conditions = append(pod.Status.Conditions, v1.PodCondition{Type: v1.PodReady, Status: v1.ConditionTrue, LastTransitionTime: metav1.Now()})
	_, err := c.client.CoreV1().Pods(namespace).UpdateStatus(c.t.Context(), &pod, metav1.UpdateOptions{})
	if !apierrors.IsConflict(err) {
		c.check(err)
	}
}

// awaitRunning lets victims terminate until so many pods of a name prefix run.
func (c *cluster) awaitRunning(prefix string, n int) {
	c.t.Helper()
	c.await(fmt.Sprint(n, " running pods named ", prefix), func() bool {
		for _, pod := range c.pods() {
			if pod.DeletionTimestamp != nil {
				c.finish(pod)
			}
		}
		return len(c.names(prefix, running)) == n
	})
}

// awaitHeld waits until a pod is pending for a reason.
func (c *cluster) awaitHeld(pod, reason string) {
	c.t.Helper()
	c.await(fmt.Sprintf("%s to be pending with %q", pod, reason), func() bool {
		return len(c.names(pod, func(p v1.Pod) bool {
			return slices.ContainsFunc(p.Status.Conditions, func(x v1.PodCondition) bool { return strings.Contains(x.Message, reason) })
		})) > 0
	})
}

func (c *cluster) awaitEvent(pod, text string) {
	c.t.Helper()
	c.await(fmt.Sprintf("an event of %s with %q", pod, text), func() bool {
		events, err := c.client.CoreV1().Events(namespace).List(c.t.Context(), metav1.ListOptions{FieldSelector: "involvedObject.name=" + pod})
		c.check(err)
		return slices.ContainsFunc(events.Items, func(e v1.Event) bool { return strings.Contains(e.Message, text) })
	})
}

func (c *cluster) wantRunning(prefix string, n int) {
	c.t.Helper()
	if names := c.names(prefix, running); len(names) != n {
		c.t.Fatalf("running: %v, want %d named %s", names, n, prefix)
	}
}
