package main

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/promises"
	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/kube/internal/fixture"
	"example.com/preemption/kube/stable"
)

func TestPromises(t *testing.T) {
	scenes := promises.ShortScenes()
	if size.Full() {
		scenes = promises.Scenes()
	}
	promises.Check(t, scenes, playPromise)
}

func TestPromisesAtRealSize(t *testing.T) {
	size.FullOnly(t)
	promises.Check(t, promises.LargeScenes(), playPromise)
}

func playPromise(t *testing.T, scene *promises.Scene) (outcome promises.Outcome) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &stage{t: t, scene: scene, begun: time.Now(), pods: map[string]*v1.Pod{}, stop: func() {}}
		s.mu.Lock()
		s.Restart()
		s.world = promises.NewWorld(scene, s)
		for s.world.Now() < scene.Length {
			s.mu.Unlock()
			time.Sleep(time.Second)
			s.mu.Lock()
			s.world.Advance(time.Since(s.begun))
		}
		outcome = s.world.Outcome
		s.stop()
		s.mu.Unlock()
		s.processes.Wait()
	})
	return outcome
}

// A stage is the API server of a scene. Each request takes 20 ms, and the tracker sees each change at once. Unlike a store,
// it carries out bindings and deletions. Its methods need the lock, which RoundTrip takes.
type stage struct {
	t         *testing.T
	scene     *promises.Scene
	begun     time.Time
	processes sync.WaitGroup

	mu      sync.Mutex
	world   *promises.World
	pods    map[string]*v1.Pod
	version int
	tracker *stable.Tracker
	stop    func() // ends the scheduler
}

// Restart starts a scheduler with the default flags.
func (s *stage) Restart() {
	s.stop()
	var err error
	if s.tracker, err = stable.NewTracker(preemption.Release137); err != nil {
		s.t.Fatal(err)
	}
	for _, n := range s.scene.Nodes {
		node := fixture.NodeWith(n.Name, "cpu", milli(promises.NodeMilliCPU), "pods", "110")
		node.Labels = n.Labels()
		s.tracker.OnAdd(node, true)
	}
	for _, name := range slices.Sorted(maps.Keys(s.pods)) {
		s.tracker.OnAdd(s.pods[name], true)
	}
	clientset := kubernetes.NewForConfigOrDie(&rest.Config{Transport: s, QPS: -1, ContentType: "application/json"})
	next, err := schedulerOn(s.tracker, clientset, options{name: v1.DefaultSchedulerName}, slog.New(slog.DiscardHandler))
	if err != nil {
		s.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(s.t.Context())
	s.stop = stop
	s.processes.Go(func() { next.run(ctx) })
}

func milli(cpu int64) string { return strconv.FormatInt(cpu, 10) + "m" }

func (s *stage) Create(b *promises.Batch, name, node string, age time.Duration) {
	pod := fixture.PodOn("", name, b.Priority, "cpu", milli(b.MilliCPU))
	pod.CreationTimestamp = metav1.NewTime(time.Now().Add(-age)).Rfc3339Copy()
	pod.OwnerReferences = []metav1.OwnerReference{{Kind: b.Kind, Name: b.Owner, UID: types.UID(b.Owner), Controller: new(true)}}
	pod.Labels = map[string]string{promises.OwnerLabel: b.Owner}
	if b.Group != "" {
		pod.Labels[gangLabel], pod.Labels[gangSizeLabel] = b.Group, strconv.Itoa(b.Size())
	}
	pod.Spec.SchedulerName, pod.Spec.TerminationGracePeriodSeconds = v1.DefaultSchedulerName, new(int64(b.Grace.Seconds()))
	constrain(&pod.Spec, b)
	if node != "" {
		startOn(node, pod, pod.CreationTimestamp)
	}
	s.put(pod)
}

func constrain(spec *v1.PodSpec, b *promises.Batch) {
	selector := func(t *promises.Term) *metav1.LabelSelector {
		ofOwners := metav1.LabelSelectorRequirement{Key: promises.OwnerLabel, Operator: metav1.LabelSelectorOpIn, Values: t.Owners}
		return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{ofOwners}}
	}
	if b.Zone != "" {
		spec.NodeSelector = map[string]string{promises.ZoneLabel: b.Zone}
	}
	if b.HostPort != 0 {
		spec.Containers[0].Ports = []v1.ContainerPort{{HostPort: b.HostPort}}
	}
	if t := b.Avoids; t != nil {
		terms := []v1.PodAffinityTerm{{TopologyKey: t.Key, LabelSelector: selector(t)}}
		spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	}
	if t := b.Spreads; t != nil {
		spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{
			{TopologyKey: t.Key, MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: selector(t)},
		}
	}
}

func startOn(node string, pod *v1.Pod, at metav1.Time) {
	pod.Spec.NodeName = node
	pod.Status = v1.PodStatus{Phase: v1.PodRunning, StartTime: &at, Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}}
}

func (s *stage) Delete(name string) {
	pod := s.pods[name].DeepCopy()
	pod.DeletionGracePeriodSeconds = pod.Spec.TerminationGracePeriodSeconds
	due := time.Now().Add(time.Duration(*pod.DeletionGracePeriodSeconds) * time.Second)
	pod.DeletionTimestamp = new(metav1.NewTime(due).Rfc3339Copy())
	s.put(pod)
}

func (s *stage) Remove(name string) {
	s.tracker.OnDelete(s.pods[name])
	delete(s.pods, name)
}

func (s *stage) put(pod *v1.Pod) {
	s.version++
	pod.ResourceVersion = strconv.Itoa(s.version)
	s.pods[pod.Name] = pod
	s.tracker.OnAdd(pod, false)
}

func (s *stage) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(20 * time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	if !strings.Contains(r.URL.Path, "/pods/") {
		return respond(http.StatusOK, struct{}{})
	}
	a, name := actionOf(r)
	if s.pods[name] == nil {
		return respond(http.StatusNotFound, nil)
	}
	code, err := s.serve(a, s.pods[name].DeepCopy(), r.Body)
	if err != nil {
		s.t.Errorf("%s %s: %v", r.Method, r.URL.Path, err)
		return nil, err
	}
	return respond(code, s.pods[name])
}

// serve returns the HTTP status of a request about a pod.
func (s *stage) serve(a action, pod *v1.Pod, body io.Reader) (int, error) {
	switch {
	case a == patches:
		return s.patch(pod, body)
	case a == binds && pod.Spec.NodeName != "":
		return http.StatusConflict, nil
	case a == binds:
		var binding v1.Binding
		if err := json.NewDecoder(body).Decode(&binding); err != nil {
			return 0, err
		}
		startOn(binding.Target.Name, pod, metav1.Now().Rfc3339Copy())
		s.put(pod)
		s.world.Bound(pod.Name, pod.Spec.NodeName)
	case a == deletes && pod.DeletionTimestamp == nil:
		s.Delete(pod.Name)
		s.world.Evicted(pod.Name)
	}
	return http.StatusOK, nil
}

func (s *stage) patch(pod *v1.Pod, body io.Reader) (int, error) {
	patch, err := io.ReadAll(body)
	if err != nil {
		return 0, err
	}
	data, err := json.Marshal(pod)
	if err != nil {
		return 0, err
	}
	if data, err = strategicpatch.StrategicMergePatch(data, patch, pod); err != nil {
		return 0, err
	}
	var patched v1.Pod
	if err := json.Unmarshal(data, &patched); err != nil {
		return 0, err
	}
	if patched.ResourceVersion != pod.ResourceVersion {
		return http.StatusConflict, nil
	}
	s.put(&patched)
	return http.StatusOK, nil
}
