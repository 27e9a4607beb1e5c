package main

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"example.com/preemption/kube/stable/ledger"
)

const zoneSpread = `      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}
`

// A service runs in two of three zones, and grows by twelve pods on twelve full nodes.
func TestSpreadDeploymentEvictsOnceForEachReplica(t *testing.T) {
	const nodes, first, added = 12, 2, 12
	for _, shadow := range []bool{false, true} {
		t.Run(fmt.Sprint("shadow=", shadow), func(t *testing.T) {
			t.Parallel()
			c := startCluster(t)
			c.StartControllers(t, "deployment", "replicaset")
			for i := range nodes {
				c.node(fmt.Sprint("n", i), 6)
				c.Kubectl(t, "", "label", "node", fmt.Sprint("n", i), fmt.Sprint("zone=", i%3))
			}
			c.start("", sample(t, "# shadow: true", fmt.Sprint("shadow: ", shadow)), "--leader-elect=false")
			victims := map[string]bool{}
			scale := func(name string, replicas int, class, more string) {
				c.Kubectl(t, fmt.Sprintf(rolloutManifest, name, replicas, class, 1, 0)+more, "apply", "-f", "-")
				c.await("the pods of "+name, func() bool {
					started := 0
					for _, pod := range c.pods() {
						c.actAsKubelet(pod)
						if ledger.Preempted(&pod) {
							victims[pod.Name] = true
						}
						if strings.HasPrefix(pod.Name, name) && pod.Status.Phase == v1.PodRunning {
							started++
						}
					}
					return started == replicas || len(victims) > added
				})
			}
			scale("web", first, "p100", zoneSpread)
			scale("batch", 3*nodes-first, "p10", "")
			scale("web", first+added, "p100", zoneSpread)
			if (len(victims) == added) == shadow {
				t.Errorf("%d victims, want %d from the plugin and more from kube-scheduler", len(victims), added)
			}
		})
	}
}
