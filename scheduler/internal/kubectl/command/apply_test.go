package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.com/preemption/scheduler/explanation"
)

func fileWith(t *testing.T, content string) string {
	file := filepath.Join(t.TempDir(), "input.yaml")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func documents(objects ...string) string { return "\n---\n" + strings.Join(objects, "\n---\n") }

func webTemplate(cpu, labels string) string {
	return fmt.Sprintf("template: {metadata: {labels: {app: web%s}}, spec: {containers: [{name: a, image: x, resources: {requests: {cpu: %s}}}]}}", labels, cpu)
}

func webDeployment(selector, cpu string, replicas int) string {
	return fmt.Sprintf("{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: %d, selector: {matchLabels: {%s}}, %s}}", replicas, selector, webTemplate(cpu, ""))
}

// ownedPod is a stored pod of a ReplicaSet on node n1.
func ownedPod(name, set, cpu, spec string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: Pod, metadata: {name: %s, uid: %[1]s, labels: {app: web}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %s, controller: true}]}, "+
		"spec: {nodeName: n1, containers: [{name: a, image: x, resources: {requests: {cpu: %s}}}]%s}}", name, set, cpu, spec)
}

func TestManifestsAsTheAPIServerTakesThem(t *testing.T) {
	pod := func(spec string) string {
		return "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: a, image: x}], " + spec + "}}"
	}
	rollout := func(spec string) string {
		return "{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: r}, spec: {" + spec + "}}"
	}
	// A rollout to 5 cores is stuck, and the pod of the first revision still runs.
	stuck := documents(webDeployment("app: web", "5", 1), ownedPod("web-old-1", "web-old", "1", ""),
		"{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web-old, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]}, spec: {"+webTemplate("1", ", pod-template-hash: old")+"}}")
	for name, tc := range map[string]struct {
		cluster, manifest, want string
		code                    int
	}{
		"misspelt operator":     {"", pod("tolerations: [{key: a, operator: exists}]"), `spec.tolerations[0].operator: Unsupported value: "exists"`, ExitError},
		"misspelt action":       {"", pod("topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedul}]"), `"DoNotSchedul"`, ExitError},
		"invalid toleration":    {"", pod("tolerations: [{key: a, operator: Exists, value: b}]"), "the API server would refuse", ExitYes},
		"misspelt kind":         {"", documents(pod(""), "{apiVersion: policy/v1, kind: PodDisruptionBuget, metadata: {name: b}}"), `no kind "PodDisruptionBuget"`, ExitError},
		"misspelt count":        {"", rollout("replica: 3, " + webTemplate("1", "")), `unknown field "spec.replica"`, ExitError},
		"selector mismatch":     {"", webDeployment("app: other", "1", 1), "spec.selector does not match", ExitError},
		"changed selector":      {documents(webDeployment("", "1", 1)), webDeployment("app: web", "1", 1), "its selector cannot be changed", ExitError},
		"borrowed template":     {"", documents(rollout("replicas: 3, workloadRef: {kind: Deployment, name: web}"), webDeployment("app: web", "2", 0)), "2 pods started, 0 evicted, 0 moved, 1 left pending", ExitNo},
		"rollback keeps pods":   {stuck, webDeployment("app: web", "1", 2), "1 pod started", ExitYes},
		"rollout replaces pods": {stuck, webDeployment("app: web", "500m", 2), "2 pods started", ExitYes},
	} {
		code, stdout, stderr := run([]byte(oneNode+tc.cluster), "simulate", "-f", "-", "--pod-file", fileWith(t, tc.manifest))
		if code != tc.code || !strings.Contains(stdout+stderr, tc.want) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s%s", name, code, tc.code, tc.want, stdout, stderr)
		}
	}
}

func TestReplacementsAreAdmitted(t *testing.T) {
	const class = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: %s}, value: 1}"
	cluster := oneNode + podJSON("p", `{"priority":9,"containers":[{"name":"a","resources":{"requests":{"cpu":"4"}}}]}`) +
		documents(ownedPod("web-1", "web", "1", ", priority: 1, priorityClassName: low"))
	for want, settings := range map[string]string{
		"1 left pending": fmt.Sprintf(class, "low"),
		`spec.priorityClassName: Not found: "low"`: fmt.Sprintf(class, "other"),
		"(LimitRange small)":                       "{apiVersion: v1, kind: LimitRange, metadata: {name: small}, spec: {limits: [{type: Container, max: {cpu: 500m}}]}}",
	} {
		input := strings.Replace(cluster, `"name":"p"`, `"name":"p","uid":"p"`, 1) + documents(settings)
		if _, stdout, stderr := run([]byte(input), "simulate", "-f", "-"); !strings.Contains(stdout, want) {
			t.Errorf("want %q:\n%s%s", want, stdout, stderr)
		}
	}
}

func TestDrainInEveryAnswer(t *testing.T) {
	cluster := oneNode + documents(ownedPod("web-1", "web", "1", ""))
	if code, stdout, _ := run([]byte(cluster), "explain", "--all-pending", "-f", "-", "--what-if", "node n1=drain"); code != ExitNo || !strings.Contains(stdout, "no help 1") {
		t.Errorf("the displaced pod has nowhere to go: exit code %d\n%s", code, stdout)
	}
	cluster += documents("{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 1, selector: {}}, status: {currentHealthy: 1, desiredHealthy: 1, expectedPods: 1}}")
	for _, command := range [][]string{{"simulate"}, {"explain", "--all-pending"}} {
		if code, _, stderr := run([]byte(cluster), append(command, "-f", "-", "--what-if", "node n1=drain", "-o", "name")...); code != ExitNo || !strings.Contains(stderr, "block the drain") {
			t.Errorf("%v: exit code %d\n%s", command, code, stderr)
		}
	}
}

// A spread does not count a terminating pod, yet subtracts it in a dry run.
func TestWaitingThatDoesNotHelp(t *testing.T) {
	node := func(name, cpu string) string {
		return fmt.Sprintf("{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {host: %[1]s}}, status: {allocatable: {cpu: %s, pods: 9}}}", name, cpu)
	}
	input := documents(node("n1", "4"), node("n2", "100m"), ownedPod("stays", "web", "1", ", priority: 99"),
		strings.Replace(ownedPod("leaves", "web", "1", ""), "uid:", `deletionTimestamp: "2026-01-01T00:00:00Z", uid:`, 1),
		strings.Replace(ownedPod("p", "web", "1", ", priority: 9, topologySpreadConstraints: [{maxSkew: 1, topologyKey: host, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]"), "nodeName: n1, ", "", 1))
	if _, e := explained(t, input, "p"); e.Outcome != explanation.Preempt || e.State != explanation.StateNoHelp {
		t.Errorf("outcome %s, state %s", e.Outcome, e.State)
	}
}

func TestMisspeltScoringStrategy(t *testing.T) {
	config := fileWith(t, "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: MostAlocated}}}]}]}")
	if code, _, stderr := run([]byte(oneNode), "simulate", "-f", "-", "--scheduler-config", config); code != ExitError || !strings.Contains(stderr, "MostAlocated") {
		t.Errorf("exit code %d: %s", code, stderr)
	}
}

func TestProtectionIsNamed(t *testing.T) {
	started := strings.Replace(ownedPod("web-1", "web", "4", ""), "spec:", `status: {startTime: "2026-01-01T00:00:00Z"}, spec:`, 1)
	cluster := oneNode + podJSON("p", `{"priority":9,"containers":[{"name":"a","resources":{"requests":{"cpu":"4"}}}]}`) +
		documents(started, "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}, status: {currentHealthy: 1, desiredHealthy: 1, expectedPods: 1}}")
	for _, tc := range []struct{ args, command, want string }{
		{"neverEvict: {matchLabels: {app: web}}", "explain p", "pods are protected by neverEvict app=web"},
		{"neverEvict: {matchLabels: {app: web}}", "can-evict web-1", "No priority is high enough"},
		{"minRunTime: 10m", "explain p", "pods are protected by minRunTime 10m"},
		{"minRunTime: 10m", "can-evict web-1", "it is protected by minRunTime 10m"},
		{"budgets: Respected", "can-evict web-1", "the policy respects it"},
		{"budgets: Respected", "simulate", "budget default/web"},
	} {
		config := fileWith(t, "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{plugins: {multiPoint: "+
			"{enabled: [{name: Preemption}], disabled: [{name: DefaultPreemption}]}}, pluginConfig: [{name: Preemption, args: {"+tc.args+"}}]}]}")
		_, stdout, stderr := run([]byte(cluster), append(strings.Fields(tc.command), "-f", "-", "--scheduler-config", config)...)
		if !strings.Contains(stdout, tc.want) || strings.Contains(stdout, "no pod of lower priority") {
			t.Errorf("%s with %s: want %q:\n%s%s", tc.command, tc.args, tc.want, stdout, stderr)
		}
	}
}

func TestHeldBackPodWithoutTheConfiguration(t *testing.T) {
	for message, warns := range map[string]bool{
		"preemption: 0/1 nodes are available: 1 Victims are protected by neverEvict.": true,
		"preemption: backing off for 10s because an eviction failed.":                 true,
		"0/1 nodes are available: 1 Insufficient cpu.":                                false,
	} {
		cluster := oneNode + documents(ownedPod("web-1", "web", "4", ""), `{apiVersion: v1, kind: Pod, metadata: {name: p},
			spec: {priority: 9, containers: [{name: a, resources: {requests: {cpu: 4}}}]},
			status: {conditions: [{type: PodScheduled, status: "False", message: "`+message+`"}]}}`)
		_, stdout, stderr := run([]byte(cluster), "explain", "p", "-f", "-")
		if !strings.Contains(stdout, "preemption clears node") || strings.Contains(stdout, "its scheduler holds it back") != warns {
			t.Errorf("after %q, want a warning: %t\n%s%s", message, warns, stdout, stderr)
		}
	}
}
