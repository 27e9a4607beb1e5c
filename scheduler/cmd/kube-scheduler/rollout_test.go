package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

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

// A service of twelve pods is restarted on six full nodes, which it shares with twelve pods of a lower priority.
// Only its surge needs victims. The log has the figures of docs/policies.md.
func TestRolloutEvictsOnlyForItsSurge(t *testing.T) {
	for name, s := range map[string]strategy{"default": {3, 3}, "surge of one": {1, 0}, "no surge": {0, 3}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t)
			c.StartControllers(t, "deployment", "replicaset")
			for i := range rolloutReplicas / 2 {
				c.node(fmt.Sprint("n", i), 8)
			}
			with := c.victimsOfRestart(s, sample(t, "# waitForTerminating", "waitForTerminating"))
			without := c.victimsOfRestart(s, sample(t))
			t.Logf("%s: %d victims with waitForTerminating, and %d without", name, with, without)
			// Two controllers race, so now and then a new pod is created just before an old one is deleted.
			if with > s.surge+1 || without <= s.surge+1 {
				t.Errorf("want at most %d with the argument, and more without", s.surge+1)
			}
		})
	}
}

func (c *cluster) victimsOfRestart(s strategy, config string) int {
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
	c.Kubectl(c.t, "", "rollout", "restart", "deployment/web")
	awaitReplicas("web", old)
	c.t.Logf("%+v: the rollout takes %.0f s", s, time.Since(began).Seconds())
	awaitReplicas("batch", nil)
	return len(victims)
}

// actAsKubelet starts a bound pod at once, and lets a terminating one use its whole grace period.
func (c *cluster) actAsKubelet(pod v1.Pod) {
	if pod.DeletionTimestamp != nil && time.Now().After(pod.DeletionTimestamp.Time) {
		c.finish(pod)
	}
	c.startIfBound(pod)
}
