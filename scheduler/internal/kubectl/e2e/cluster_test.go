package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"example.com/preemption/internal/testkit/controlplane"
)

const namespace = "shop"

// A cluster is a control plane with controllers and a stand-in for the kubelets. Its
// scheduler runs only on request.
type cluster struct {
	*controlplane.Plane
	t       *testing.T // of the current situation
	client  kubernetes.Interface
	dynamic dynamic.Interface
	store   cache.Store

	mu       sync.Mutex
	changed  time.Time
	victims  map[types.UID]string
	seen     map[types.UID]string
	dead     map[string]bool // nodes
	building bool
	started  int
}

func startCluster(t *testing.T) *cluster {
	c := &cluster{Plane: controlplane.Start(t), t: t}
	c.forget()
	c.StartControllers(t, "deployment", "replicaset", "statefulset", "daemonset", "job", "disruption", "resourcequota", "ephemeral-volume",
		"persistentvolume-binder", "clusterrole-aggregation", "resourceclaim-controller", "taint-eviction-controller")
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig)
	c.check(err)
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	c.client, c.dynamic = kubernetes.NewForConfigOrDie(config), dynamic.NewForConfigOrDie(config)
	c.apply(object("v1 Namespace", namespace, ""), object("scheduling.k8s.io/v1 PriorityClass", "patient", "value: 5000, preemptionPolicy: Never"))
	for name, value := range map[string]int{"placeholder": -10, "low": 10, "mid": 100, "high": 1000, "top": 10000} {
		c.apply(object("scheduling.k8s.io/v1 PriorityClass", name, fmt.Sprint("value: ", value)))
	}
	informer := informers.NewSharedInformerFactory(c.client, 0).Core().V1().Pods().Informer()
	_, err = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: c.observe, DeleteFunc: c.observe, UpdateFunc: func(_, x any) { c.observe(x) }})
	c.check(err)
	c.store = informer.GetStore()
	go informer.RunWithContext(t.Context())
	go c.kubelets(t.Context())
	return c
}

func (c *cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) await(what string, done func() bool) {
	c.t.Helper()
	controlplane.Await(c.t, 90*time.Second, what, done)
}

func (c *cluster) locked(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

func (c *cluster) forget() {
	c.locked(func() {
		c.victims, c.seen, c.dead = map[types.UID]string{}, map[types.UID]string{}, map[string]bool{}
		c.building, c.started = true, 0
	})
}

func (c *cluster) observe(x any) {
	p, ok := x.(*v1.Pod)
	if !ok {
		return
	}
	c.locked(func() {
		c.changed, c.seen[p.UID] = time.Now(), p.Name
		if slices.ContainsFunc(p.Status.Conditions, func(x v1.PodCondition) bool { return x.Reason == v1.PodReasonPreemptionByScheduler }) {
			c.victims[p.UID] = p.Name
		}
	})
}

func (c *cluster) pods(wanted func(*v1.Pod) bool) (pods []*v1.Pod) {
	for _, x := range c.store.List() {
		if p := x.(*v1.Pod); wanted(p) {
			pods = append(pods, p)
		}
	}
	slices.SortFunc(pods, func(a, b *v1.Pod) int { return strings.Compare(a.Name, b.Name) })
	return pods
}

func alive(p *v1.Pod) bool   { return p.DeletionTimestamp == nil && p.Status.Phase != v1.PodFailed }
func pending(p *v1.Pod) bool { return alive(p) && p.Spec.NodeName == "" }

// needsKubelet reports whether a working kubelet has yet to start or stop the pod.
func (c *cluster) needsKubelet(p *v1.Pod) (needs bool) {
	c.locked(func() { needs = p.Spec.NodeName != "" && !c.dead[p.Spec.NodeName] })
	return needs && (p.DeletionTimestamp != nil || p.Status.Phase == v1.PodPending)
}

// kubelets starts bound pods at once and stops deleted ones after their grace periods.
// A request that fails is repeated in the next round.
func (c *cluster) kubelets(ctx context.Context) {
	api, deadlines := c.client.CoreV1().Pods(namespace), map[types.UID]time.Time{}
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		for _, p := range c.pods(c.needsKubelet) {
			p = p.DeepCopy()
			if p.DeletionTimestamp == nil {
				at := metav1.Now()
				c.locked(func() {
					if c.started++; c.building { // a minute apart, so that age breaks ties
						at.Time = at.Add(time.Duration(c.started)*time.Minute - 24*time.Hour)
					}
				})
				p.Status.Phase, p.Status.StartTime = v1.PodRunning, &at
				p.Status.Conditions = append(p.Status.Conditions, v1.PodCondition{Type: v1.PodReady, Status: v1.ConditionTrue, LastTransitionTime: at})
				_, _ = api.UpdateStatus(ctx, p, metav1.UpdateOptions{})
				continue
			}
			if deadlines[p.UID].IsZero() {
				deadlines[p.UID] = time.Now().Add(time.Duration(*p.DeletionGracePeriodSeconds) * time.Second)
			}
			if time.Now().Before(deadlines[p.UID]) {
				continue
			}
			p.Status.Phase = v1.PodFailed
			if _, err := api.UpdateStatus(ctx, p, metav1.UpdateOptions{}); err == nil {
				_ = api.Delete(ctx, p.Name, metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), Preconditions: &metav1.Preconditions{UID: &p.UID}})
			}
		}
	}
}

// settle waits until no pod has changed for a while and none is about to.
func (c *cluster) settle(quiet time.Duration, scheduling bool) {
	c.locked(func() { c.changed = time.Now() })
	c.await("the cluster to settle", func() (calm bool) {
		c.locked(func() { calm = time.Since(c.changed) > quiet })
		return calm && len(c.pods(func(p *v1.Pod) bool {
			return c.needsKubelet(p) || scheduling && pending(p) && (p.Status.NominatedNodeName != "" || len(p.Status.Conditions) == 0)
		})) == 0
	})
}

func (c *cluster) schedule(profile string, quiet time.Duration) {
	s := controlplane.Scheduler{Flags: []string{"--pod-max-in-unschedulable-pods-duration=10s"}}
	if profile != "" {
		s.Profiles = []string{profile}
	}
	defer c.StartScheduler(c.t, s).Stop()
	c.settle(quiet, true)
}

// resource returns the client for a kind such as "apps/v1 Deployment".
func (c *cluster) resource(kind string) dynamic.ResourceInterface {
	version, name, _ := strings.Cut(kind, " ")
	plural, _ := meta.UnsafeGuessKindToResource(schema.FromAPIVersionAndKind(version, name))
	if strings.HasSuffix(name, "Class") || slices.Contains([]string{"Node", "Namespace", "PersistentVolume", "ResourceSlice"}, name) {
		return c.dynamic.Resource(plural)
	}
	return c.dynamic.Resource(plural).Namespace(namespace)
}

func (c *cluster) apply(objects ...string) {
	for _, text := range objects {
		var x unstructured.Unstructured
		c.check(yaml.Unmarshal([]byte(text), &x))
		kind := x.GetAPIVersion() + " " + x.GetKind()
		if _, err := c.resource(kind).Create(c.t.Context(), &x, metav1.CreateOptions{FieldValidation: "Strict"}); apierrors.IsAlreadyExists(err) {
			c.patch(kind, x.GetName(), text)
		} else {
			c.check(err)
		}
	}
}

func (c *cluster) patch(kind, name, text string, subresource ...string) {
	data, err := yaml.YAMLToJSON([]byte(text))
	c.check(err)
	_, err = c.resource(kind).Patch(c.t.Context(), name, types.StrategicMergePatchType, data, metav1.PatchOptions{}, subresource...)
	c.check(err)
}

// awaitStatus waits until the printed status of an object contains a text.
func (c *cluster) awaitStatus(kind, name, text string) {
	c.await(kind+" "+name, func() bool {
		x, err := c.resource(kind).Get(c.t.Context(), name, metav1.GetOptions{})
		return err == nil && strings.Contains(fmt.Sprint(x.Object["status"]), text)
	})
}

// clean deletes what a situation created, owners first.
func (c *cluster) clean() {
	ctx := c.t.Context()
	now := metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), PropagationPolicy: new(metav1.DeletePropagationBackground)}
	c.await("an empty cluster", func() bool {
		left := len(c.store.List())
		for _, kind := range []string{
			"apps/v1 Deployment", "apps/v1 ReplicaSet", "apps/v1 StatefulSet", "apps/v1 DaemonSet", "batch/v1 Job", "policy/v1 PodDisruptionBudget",
			"v1 ResourceQuota", "v1 LimitRange", "v1 Pod", "v1 PersistentVolumeClaim", "v1 PersistentVolume", "storage.k8s.io/v1 StorageClass",
			"resource.k8s.io/v1 ResourceClaimTemplate", "resource.k8s.io/v1 ResourceClaim", "resource.k8s.io/v1 ResourceSlice",
			"resource.k8s.io/v1 DeviceClass", "v1 Node", "v1 Event",
		} {
			list, err := c.resource(kind).List(ctx, metav1.ListOptions{})
			if err != nil || len(list.Items) == 0 { // older releases lack some kinds
				continue
			}
			left += len(list.Items)
			for _, x := range list.Items {
				if len(x.GetFinalizers()) > 0 {
					_, _ = c.resource(kind).Patch(ctx, x.GetName(), types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), metav1.PatchOptions{})
				}
			}
			_ = c.resource(kind).DeleteCollection(ctx, now, metav1.ListOptions{}) // checked by the next round
		}
		return left == 0
	})
	c.forget()
}
