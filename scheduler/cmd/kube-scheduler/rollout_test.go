package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption/kube/stable/ledger"
)

const (
	rolloutReplicas = 12
	rolloutManifest = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec:
  replicas: %[2]d
  minReadySeconds: 1
  strategy: {rollingUpdate: {maxSurge: %[4]d, maxUnavailable: %[5]d}}
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec:
      schedulerName: preemption-scheduler
      priorityClassName: %[3]s
      terminationGracePeriodSeconds: 3
      containers: [{name: c, image: none, resources: {requests: {cpu: 2}}}]
`
)

// A strategy is a Deployment's maxSurge and maxUnavailable.
type strategy struct{ surge, unavailable int }

// A rollout is what has happened in a restart of web.
type rollout struct {
	victims int
	// surge is the most extra pods that web has had, without the terminating ones. It can exceed maxSurge, because
	// the new ReplicaSet may create pods before the old one has deleted any.
	surge int
	// slippedIn counts the lower pods that were bound while a pod of web stepped aside for another. That can be on any
	// node, because a third nominee may move into the unreserved room and leave its own.
	slippedIn int
}

// A service of twelve pods is restarted on six full nodes, which it shares with twelve pods of a lower priority.
// Only its surge needs victims, and the price of stepping aside (rule 6 in docs/waiting.md) may add some.
func TestRolloutEvictsOnlyForItsSurge(t *testing.T) {
	for name, s := range map[string]strategy{"default": {3, 3}, "surge of one": {1, 0}, "no surge": {0, 3}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t)
			c.StartControllers(t, "deployment", "replicaset")
			for i := range rolloutReplicas / 2 {
				c.node(fmt.Sprint("n", i), 8)
			}
			with := c.restart(s, sample(t, "# waitForTerminating", "waitForTerminating"))
			without := c.restart(s, sample(t))
			t.Logf("%s: %+v with waitForTerminating, and %+v without", name, with, without)
			if most := with.surge + with.slippedIn; with.victims > most || without.victims <= most {
				t.Errorf("want at most %d victims with the argument, and more without", most)
			}
		})
	}
}

func (c *cluster) restart(s strategy, config string) rollout {
	scheduler := c.start("", config, "--leader-elect=false")
	defer scheduler.Stop()
	victims := map[string]bool{}
	awaitReplicas := func(name string, old []string) {
		c.await("the pods of "+name, func() bool {
			started := 0
			for _, pod := range c.pods() {
				c.actAsKubelet(pod)
				if ledger.Preempted(&pod) {
					victims[pod.Name] = true
				}
				if strings.HasPrefix(pod.Name, name) && running(pod) && pod.Status.Phase == v1.PodRunning && !slices.Contains(old, pod.Name) {
					started++
				}
			}
			return started == rolloutReplicas
		})
	}
	for _, d := range []struct{ name, class string }{{"web", "p100"}, {"batch", "p10"}} {
		c.Kubectl(c.t, fmt.Sprintf(rolloutManifest, d.name, rolloutReplicas, d.class, s.surge, s.unavailable), "apply", "-f", "-")
		awaitReplicas(d.name, nil)
	}
	old, began := c.names("web", running), time.Now()
	stopWatching := c.watchRollout()
	c.Kubectl(c.t, "", "rollout", "restart", "deployment/web")
	awaitReplicas("web", old)
	c.t.Logf("%+v: the rollout takes %.0f s", s, time.Since(began).Seconds())
	awaitReplicas("batch", nil)
	seen := stopWatching()
	seen.victims = len(victims)
	return seen
}

// watchRollout follows the pods until the returned function is called. Polling would miss a pod that steps aside for a
// few milliseconds.
func (c *cluster) watchRollout() (stop func() rollout) {
	pods := c.client.CoreV1().Pods(namespace)
	list, err := pods.List(c.t.Context(), metav1.ListOptions{})
	c.check(err)
	o := observer{live: map[string]*v1.Pod{}, aside: map[string]bool{}}
	for _, pod := range list.Items {
		o.observe(&pod)
	}
	events, err := pods.Watch(c.t.Context(), metav1.ListOptions{ResourceVersion: list.ResourceVersion})
	c.check(err)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for event := range events.ResultChan() {
			// A watch that fails can only make the test stricter.
			if pod, ok := event.Object.(*v1.Pod); ok {
				o.observe(pod)
			}
		}
	}()
	return func() rollout {
		events.Stop()
		<-ended
		return o.seen
	}
}

// An observer reads a rollout from the updates of its pods, in their order.
type observer struct {
	live  map[string]*v1.Pod // by name, without the terminating pods
	aside map[string]bool    // the names of the pods of web that are stepping aside
	seen  rollout
}

func (o *observer) observe(pod *v1.Pod) {
	before := o.live[pod.Name]
	if pod.DeletionTimestamp != nil {
		delete(o.live, pod.Name)
		return
	}
	o.live[pod.Name] = pod
	o.seen.surge = max(o.seen.surge, o.count(isWeb)-rolloutReplicas)
	if before == nil || before.Spec.NodeName != "" {
		return
	}

	former := before.Status.NominatedNodeName
	waitsThere := func(p *v1.Pod) bool { return isWeb(p) && p.Spec.NodeName == "" && p.Status.NominatedNodeName == former }
	switch {
	case !isWeb(pod):
		if pod.Spec.NodeName != "" && len(o.aside) > 0 {
			o.seen.slippedIn++
		}
	case pod.Spec.NodeName != "" || pod.Status.NominatedNodeName != "":
		delete(o.aside, pod.Name)
	case former != "" && o.count(waitsThere) > 0:
		o.aside[pod.Name] = true
	}
}

func (o *observer) count(matches func(*v1.Pod) bool) (n int) {
	for _, pod := range o.live {
		if matches(pod) {
			n++
		}
	}
	return n
}

func isWeb(pod *v1.Pod) bool { return pod.Labels["app"] == "web" }

// actAsKubelet starts a bound pod at once, and lets a terminating one use its whole grace period.
func (c *cluster) actAsKubelet(pod v1.Pod) {
	if pod.DeletionTimestamp != nil && time.Now().After(pod.DeletionTimestamp.Time) {
		c.finish(pod)
	}
	c.startIfBound(pod)
}
