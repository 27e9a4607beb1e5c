package e2e

import (
	"fmt"
	"io"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/yaml"

	"example.com/preemption/internal/testkit/controlplane"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/command"
)

// compareFinishedPods needs the command to list finished pods. One makes a PDB fail until a drain deletes it, and
// another is terminating on an unreachable node.
func (c *cluster) compareFinishedPods(t *testing.T) {
	c.t = t
	c.clean()
	c.nodes("a1 b1", 4)
	simulate := []string{"simulate", "-n", namespace, "--kubeconfig", c.Kubeconfig, "--as", "operator"}
	draining := func(node string) []string { return append(simulate, "--what-if", "node "+node+"=drain") }

	c.running(deploy("web", "low", 1), "a1 b1")
	c.apply(object("batch/v1 Job", "migrate", "spec: {template: {metadata: {labels: {app: web}}, "+
		"spec: {nodeName: a1, restartPolicy: Never, containers: [{name: main, image: none}]}}}"))
	c.patch("v1 Pod", c.pod("migrate", "a1").Name, "status: {phase: Succeeded}", "status")
	c.awaitStatus("batch/v1 Job", "migrate", "succeeded:1")
	const kind = "policy/v1 PodDisruptionBudget"
	pdb := object(kind, "web", "spec: {selector: {matchLabels: {app: web}}, maxUnavailable: 1}")
	c.apply(pdb)
	c.awaitStatus(kind, "web", "SyncFailed")

	chart := c.WriteFile(t, "---\n"+pdb+"\n---\n"+deploy("api", "high", 4).String())
	if x := ask[explanation.Simulation](t, append(simulate, "--pod-file", chart)...); len(x.Violations) != 1 {
		t.Errorf("the manifest violates %v, want the PDB that has failed", x.Violations)
	}
	if code := exitCode(t, draining("b1")...); code != command.ExitNo {
		t.Errorf("the drain that leaves the finished pod exits with %d", code)
	}
	if code := exitCode(t, draining("a1")...); code != command.ExitYes {
		t.Errorf("the drain that deletes the finished pod exits with %d", code)
	}
	drain := c.drain("a1")
	c.await("the drain to end", drain.Exited)
	if !strings.Contains(drain.Output(), "node/a1 drained") {
		t.Errorf("the real drain failed: %s", drain.Output())
	}

	// The kubelet reports that a deleted pod has ended, and is lost before it confirms the deletion.
	c.locked(func() { c.dead["a1"] = true })
	c.apply(object("v1 Pod", "last", "spec: {nodeName: a1, containers: [{name: main, image: none}]}"))
	c.Kubectl(t, "", "delete", "pod", "last", "-n", namespace, "--wait=false")
	c.patch("v1 Pod", "last", "status: {phase: Failed}", "status")
	c.patch("v1 Node", "a1", "spec: {taints: [{key: node.kubernetes.io/unreachable, effect: NoSchedule}]}")
	predicted := ask[explanation.Simulation](t, draining("a1")...).StuckPods
	drain = c.Run(t, c.Binary("kubectl"), "drain", "a1", "--force", "--timeout=5s")
	c.await("the drain to end", drain.Exited)
	if len(predicted) != 1 || !strings.Contains(drain.Output(), `waiting for pod "last"`) {
		t.Errorf("want a drain that hangs; the stuck pods are %v, and the real drain says: %s", predicted, drain.Output())
	}
}

// BenchmarkFinishedPods asks a live cluster of 100 nodes and 1,000 running pods. A drain lists the 10,000 finished pods
// too, and a cordon does not.
func BenchmarkFinishedPods(b *testing.B) {
	const nodes, running, finished = 100, 1_000, 10_000
	plane := controlplane.Start(b)
	config, err := clientcmd.BuildConfigFromFlags("", plane.Kubeconfig)
	if err != nil {
		b.Fatal(err)
	}
	config.QPS = -1
	api := kubernetes.NewForConfigOrDie(config).CoreV1().Pods(metav1.NamespaceDefault)
	var objects strings.Builder
	for i := range nodes {
		fmt.Fprintf(&objects, "---\n%s\n---\n%s\n", object("v1 Node", fmt.Sprint("n", i), "status: {capacity: {cpu: 16, pods: 110}}"),
			object("policy/v1 PodDisruptionBudget", fmt.Sprint("other", i), "spec: {selector: {matchLabels: {app: other}}, maxUnavailable: 1}"))
	}
	plane.Kubectl(b, objects.String(), "create", "-f", "-")
	create := func(i int) error {
		kind, phase := "ReplicaSet", v1.PodRunning
		if i >= running {
			kind, phase = "Job", v1.PodSucceeded
		}
		meta := fmt.Sprintf("p%d, labels: {app: w%d}, ownerReferences: [{apiVersion: v1, kind: %s, name: w%[2]d, uid: w%[2]d, controller: true}]", i, i/10, kind)
		spec := fmt.Sprintf("spec: {nodeName: n%d, containers: [{name: main, image: none, resources: {requests: {cpu: 1}}}]}", i%nodes)
		p := new(v1.Pod)
		if err := yaml.Unmarshal([]byte(object("v1 Pod", meta, spec)), p); err != nil {
			return err
		}
		p, err := api.Create(b.Context(), p, metav1.CreateOptions{})
		if err != nil {
			return err
		}
		p.Status.Phase = phase
		_, err = api.UpdateStatus(b.Context(), p, metav1.UpdateOptions{})
		return err
	}
	workqueue.ParallelizeUntil(b.Context(), 8, running+finished, func(i int) {
		if err := create(i); err != nil {
			b.Error(err)
		}
	})
	for _, action := range []string{"cordon", "drain"} {
		b.Run(action, func(b *testing.B) {
			b.ReportAllocs()
			args := []string{"simulate", "--kubeconfig", plane.Kubeconfig, "--what-if", "node n0=" + action}
			for b.Loop() {
				if code := command.Run(b.Context(), args, genericiooptions.IOStreams{Out: io.Discard, ErrOut: io.Discard}); code != command.ExitYes {
					b.Fatalf("exit code %d", code)
				}
			}
		})
	}
}
