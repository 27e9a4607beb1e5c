package e2e

import (
	"bytes"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption/scheduler/internal/kubectl/command"
)

// TestLiveSpelling changes one word of a manifest at a time. The command must refuse the manifest, or warn of a retired
// version, exactly if the API server refuses it.
func TestLiveSpelling(t *testing.T) {
	c := startCluster(t)
	c.nodes("a1", 4)
	const template = "template: {metadata: {labels: {app: x}}, spec: {restartPolicy: Always, readinessGates: [{conditionType: Ready}], " +
		"containers: [{name: a, image: x, imagePullPolicy: Never}]}}"
	workload := func(kind, spec string) string {
		return object("apps/v1 "+kind, "x", "spec: {selector: {matchLabels: {app: x}}, "+spec+", "+template+"}")
	}
	manifest := strings.Join([]string{
		workload("Deployment", "strategy: {type: Recreate}"),
		workload("StatefulSet", "podManagementPolicy: Parallel, updateStrategy: {type: OnDelete}"),
		object("scheduling.k8s.io/v1 PriorityClass", "x", "value: 1"),
		object("policy/v1 PodDisruptionBudget", "x", "spec: {maxUnavailable: 1}"),
		object("v1 LimitRange", "x", "spec: {limits: [{type: Container}]}"),
		object("v1 PersistentVolumeClaim", "x", "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi, iops: 300}, limits: {throughput: 9}}}"),
		object("v1 ResourceQuota", "x", "spec: {hard: {requests.cpu: 9}}"),
		object("autoscaling/v2 HorizontalPodAutoscaler", "x", "spec: {maxReplicas: 1, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: x}, "+
			"metrics: [{type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 50}}}]}"),
	}, "\n---\n")
	refusals := 0
	for _, change := range [][2]string{
		{"Recreate", "RollingUpdate"}, {"Recreate", "recreate"}, {"Parallel", "parallel"}, {"OnDelete", "Ondelete"},
		{"Always", "Never"}, {"Never", "never"}, {"Ready", "ready"}, {"Container", "container"}, {"Container", "example.com/image"},
		{"requests.cpu", "request.cpu"}, {"requests.cpu", "requests.example.com/GPU"}, {"memory", "Memory"}, {"Utilization,", "utilization,"},
		{"storage", "Storage"}, {"storage", "size"}, {"throughput", "Storage"},
		{"apps/v1", "apps.k8s.io/v1"}, {"scheduling.k8s.io/v1", "scheduling.k8.io/v1"}, {"scheduling.k8s.io/v1", "scheduling.k8s.io/v2"},
		{"scheduling.k8s.io/v1", "scheduling.k8s.io/v1beta1"}, {"policy/v1", "policy/v1beta1"}, {"autoscaling/v2", "autoscaling/v2beta2"},
	} {
		file := tempFile(t, strings.Replace(manifest, change[0], change[1], 1))
		var out bytes.Buffer
		code := command.Run(t.Context(), []string{"simulate", "--pod-file", file, "-n", namespace, "--kubeconfig", c.Kubeconfig},
			genericiooptions.IOStreams{Out: &out, ErrOut: &out})
		applied := c.Run(t, c.Binary("kubectl"), "apply", "--dry-run=server", "-n", namespace, "-f", file)
		refused := applied.ExitCode() != 0
		if refused {
			refusals++
		}
		if predicted := code == command.ExitError || strings.Contains(out.String(), "has removed"); predicted != refused {
			t.Errorf("%q: kubectl says %s, but the prediction is %s", change, applied.Output(), &out)
		}
	}
	if refusals != 16 {
		t.Errorf("the API server refused %d manifests, want 16", refusals)
	}
}
