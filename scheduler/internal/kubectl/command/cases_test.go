package command

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func doc(kind, meta, fields string) string {
	version, kind, _ := strings.Cut(kind, " ")
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n", version, kind, meta, fields)
}

// nodeDoc has 4 cpu and is in the zone of its first letter.
func nodeDoc(name string) string {
	return doc("v1 Node", fmt.Sprintf("%s, labels: {kubernetes.io/hostname: %[1]s, topology.kubernetes.io/zone: %.1[1]s}", name),
		"status: {allocatable: {cpu: 4, memory: 8Gi, pods: 99}, nodeInfo: {kubeletVersion: v1.37.1}}")
}

func podSpec(priority, cpu int, more string) string {
	return fmt.Sprintf("spec: {priority: %d, containers: [{name: a, resources: {requests: {cpu: %d}}}], %s}", priority, cpu, more)
}

// podDoc belongs to the workload that is named like it up to the dash.
func podDoc(name, kind, node string, priority, cpu int, more string) string {
	app, _, _ := strings.Cut(name, "-")
	owner := app
	if kind == "Deployment" {
		kind, owner = "ReplicaSet", app+"-h"
	}
	meta := fmt.Sprintf("%s, uid: %[1]s, labels: {app: %s, pod-template-hash: h}, ownerReferences: [{apiVersion: apps/v1, kind: %s, name: %s, controller: true}]", name, app, kind, owner)
	return doc("v1 Pod", meta, podSpec(priority, cpu, fmt.Sprintf("nodeName: %q, terminationGracePeriodSeconds: 30, %s", node, more)))
}

func templateOf(app string, cpu int, more string) string {
	return "{metadata: {labels: {app: " + app + "}}, " + podSpec(100, cpu, more) + "}"
}

func pdbDoc(app, limit string, allowed int) string {
	return doc("policy/v1 PodDisruptionBudget", app, fmt.Sprintf("spec: {selector: {matchLabels: {app: %s}}, %s}, status: {disruptionsAllowed: %d}", app, limit, allowed))
}

func apartFrom(app, more string) string {
	return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: " + app + "}}, " + more + "}]}}"
}

// A commandCase is a question with its exit code and a pattern for all that is printed.
// An argument that contains spaces is quoted, as in a shell.
type commandCase struct {
	name, cluster, manifest, args string
	code                          int
	want                          string
}

func runCases(t *testing.T, cases []commandCase) { checkCases(t, cases, true) }

// runSilentCases takes each pattern for what must not be printed.
func runSilentCases(t *testing.T, cases []commandCase) { checkCases(t, cases, false) }

func checkCases(t *testing.T, cases []commandCase, printed bool) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			args := append(shellWords(c.args), "-f", manifest(t, c.cluster))
			if c.manifest != "" {
				args = append(args, "--pod-file", "-")
			}
			code, stdout, stderr := run([]byte(c.manifest), args...)
			if code != c.code || regexp.MustCompile("(?s)"+c.want).MatchString(stdout+stderr) != printed {
				t.Errorf("exit code %d, want %d and %q (%t) in:\n%s%s", code, c.code, c.want, printed, stdout, stderr)
			}
			if code != ExitError {
				checkJSON(t, []byte(c.manifest), args...)
			}
			if c.manifest != "" {
				checkAgreement(t, c.manifest, "-f", manifest(t, c.cluster))
			}
		})
	}
}

var (
	emptyNodes = nodeDoc("a1") + nodeDoc("b1")
	fullNodes  = emptyNodes + podDoc("db-0", "StatefulSet", "a1", 1, 4, "") + podDoc("batch-1", "Deployment", "b1", 2, 4, "")
)

func TestManifests(t *testing.T) {
	small, big := templateOf("web", 1, ""), templateOf("web", 4, "")
	deployment := func(spec string) string { return doc("apps/v1 Deployment", "web", "spec: {"+spec+"}") }
	running := emptyNodes + podDoc("web-a", "Deployment", "a1", 100, 1, "") + podDoc("web-b", "Deployment", "b1", 100, 1, "")
	stored := running + deployment("replicas: 2, template: "+small)
	zonal := emptyNodes + podDoc("batch-1", "Job", "b1", 2, 4, "") + doc("storage.k8s.io/v1 StorageClass", `disk, annotations: {storageclass.kubernetes.io/is-default-class: "true"}`,
		"provisioner: disk, volumeBindingMode: WaitForFirstConsumer, allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [b]}]}]")
	const names, claim = "explain -o jsonpath={.items[*].pod.name};", "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
	typo := deployment("template: " + strings.Replace(big, "requests", "request", 1))
	runCases(t, []commandCase{
		{"chart", emptyNodes, doc("v1 Service", "web", "") + deployment("template: "+small) + doc("apps/v1 DaemonSet", "agent", "spec: {template: "+small+"}"), names, 0, "^agent-1 agent-2 web-1;"},
		{"generateName", emptyNodes, doc("batch/v1 Job", `"", generateName: crunch-`, "spec: {parallelism: 5, completions: 2, template: "+small+"}"), names, 0, "^crunch-1 crunch-2;"},
		{"own class", fullNodes, doc("v1 Pod", "p", podSpec(9, 4, "priorityClassName: c")) + doc("scheduling.k8s.io/v1 PriorityClass", "c", "value: 9"), "explain -o name", 0, "^pod/db-0\n"},
		{"own PDB protects", fullNodes, deployment("template: "+big) + pdbDoc("db", "minAvailable: 1", 0), "explain -o name", 0, "^pod/batch-1\n"},
		{"own PDB allows", fullNodes, deployment("template: "+big) + pdbDoc("db", "maxUnavailable: 1", 0), "explain -o name", 0, "^pod/db-0\n"},
		{"own claim", zonal, doc("v1 PersistentVolumeClaim", "c", claim) + deployment("template: "+templateOf("web", 1, "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]")), "explain", 0, "clears node b1"},
		{"claim template", zonal, doc("apps/v1 StatefulSet", "web", "spec: {volumeClaimTemplates: [{metadata: {name: v}, "+claim+"}], template: "+small+"}"), "explain --what-if 'node a1=add'", 0, "web-0.*clears node b1"},
		{"Rollout", emptyNodes, doc("argoproj.io/v1alpha1 Rollout", "r", "spec: {replicas: 2, template: "+small+"}"), names, 0, "^r-1 r-2;"},
		{"JobSet", emptyNodes, doc("jobset.x-k8s.io/v1alpha2 JobSet", "j", "spec: {replicatedJobs: [{name: w, replicas: 2, template: {spec: {parallelism: 3, completions: 2, template: "+small+"}}}]}"), names, 0, "^j-w-1 j-w-2 j-w-3 j-w-4;"},
		{"PyTorchJob", emptyNodes, doc("kubeflow.org/v1 PyTorchJob", "p", "spec: {pytorchReplicaSpecs: {Master: {template: "+small+"}, Worker: {replicas: 2, template: "+small+"}}}"), names, 0, "^p-master-1 p-worker-1 p-worker-2;"},
		{"RayCluster", emptyNodes, doc("ray.io/v1 RayCluster", "r", "spec: {headGroupSpec: {template: "+small+"}, workerGroupSpecs: [{groupName: w, replicas: 1, minReplicas: 2, template: "+small+"}]}"), names, 0, "^r-head-1 r-w-1 r-w-2;"},
		{"LeaderWorkerSet", emptyNodes, doc("leaderworkerset.x-k8s.io/v1 LeaderWorkerSet", "l", "spec: {leaderWorkerTemplate: {size: 3, workerTemplate: "+small+"}}"), names, 0, "^l-leader-1 l-worker-1 l-worker-2;"},
		{"misspelt field", fullNodes, typo, "explain", 2, `unknown field "spec.template.spec.containers\[0\].resources.request".*--validate=false`},
		{"not validated", fullNodes, typo, "explain --validate=false", 0, "requests nothing"},
		{"misspelt kind", fullNodes, doc("apps/v1 Deploymnet", "web", "spec: {template: "+small+"}"), "simulate", 2, `no kind "Deploymnet"`},
		{"newer dump", emptyNodes + podDoc("p", "Job", "", 1, 1, "future: 1"), "", "explain p", 0, "fits"},
		{"pod-level limit", emptyNodes, doc("v1 Pod", "p", "spec: {resources: {limits: {cpu: 8}}, containers: [{name: a}]}"), "explain", 1, "requests cpu 8"},
		{"new revision", running, deployment("template: " + templateOf("web", 2, apartFrom("web", "matchLabelKeys: [pod-template-hash]"))), "explain --replicas 1", 0, "fits as it is"},
		{"unchanged", stored, deployment("template: " + small), "simulate", 0, "^0 pods started.*is unchanged"},
		{"scaled", stored, deployment("replicas: 3, template: " + small), names, 0, "^web-1;"},
		{"scaled without its object", running, deployment("replicas: 3, template: " + small), names, 0, "^web-1;.*not in the input"},
		{"more", stored, deployment("replicas: 3, template: " + small), names + " --replicas 3", 0, "^web-1 web-2 web-3;"},
		{"rollout is stuck", stored, deployment("template: " + big), "simulate", 1, "1 left pending, 1 not created"},
		{"Recreate is not", stored, deployment("strategy: {type: Recreate}, template: " + big), "simulate", 0, "^2 pods started"},
		{"quota", emptyNodes + doc("v1 ResourceQuota", "q", "spec: {hard: {cpu: 3}}"), deployment("template: " + big), "explain", 1, "exceeds ResourceQuota default/q"},
		{"too many", emptyNodes, deployment("replicas: 1000000000, template: " + small), "simulate", 2, "limit of 200000"},
		{"too many more", emptyNodes, deployment("template: " + small), "simulate --replicas 1000000000", 2, "limit of 200000"},
		{"a workload's pods", running + podDoc("web-c", "Deployment", "", 1, 1, "") + podDoc("api-a", "Deployment", "", 1, 1, ""), "", names + " deploy/web", 0, "^web-c;"},
		{"no such workload", running, "", "explain sts web", 2, "there is no StatefulSet default/web"},
	})
}

func TestModel(t *testing.T) {
	urgent := func(name, more string) string { return podDoc(name, "Deployment", "", 100, 4, more) }
	web := emptyNodes + podDoc("web-a", "Deployment", "a1", 1, 4, "") + podDoc("web-b", "Deployment", "b1", 1, 4, "") + pdbDoc("web", "maxUnavailable: 1", 1)
	burst := web + nodeDoc("c1") + podDoc("batch-1", "Job", "c1", 2, 4, "") + urgent("p-1", "") + urgent("p-2", "")
	gpus := emptyNodes + doc("resource.k8s.io/v1 DeviceClass", "gpu", "spec: {extendedResourceName: example.com/gpu}") +
		doc("resource.k8s.io/v1 ResourceSlice", "b1", "spec: {driver: gpu, nodeName: b1, pool: {name: b1, resourceSliceCount: 1}, devices: [{name: a}, {name: b}]}")
	const countGPUs = "capacity --priority 1 --requests example.com/gpu=1"
	config := func(profile string) string {
		return " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles: [{"+profile+"}]")
	}
	ours := func(args string) string {
		return config("plugins: {multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}, pluginConfig: [{name: Preemption, args: {" + args + "}}]")
	}
	beta := func(pdb string) string { return strings.Replace(pdb, "policy/v1", "policy/v1beta1", 1) }
	runCases(t, []commandCase{
		{"a burst breaks a PDB", burst, "", "simulate", 0, `1 PDB broken:\n  default/web \(does not recover\)`},
		{"no race with a policy", burst, "", "simulate --budgets respected -o name", 0, "^pod/batch-1\npod/web-a\nW"},
		{"the plugin's budgets", burst, "", "simulate -o name" + ours("budgets: Respected"), 0, "^pod/batch-1\npod/web-a\nW"},
		{"priority over budgets", burst, "", "simulate" + ours("budgets: Respected, violateBudgetsFromPriority: 1"), 0, "1 PDB broken"},
		{"neverEvict", fullNodes + urgent("p", ""), "", "explain p" + ours("neverEvict: {matchExpressions: [{key: x, operator: DoesNotExist}]}"), 1, "pods are protected by neverEvict !x"},
		{"a bad argument", burst, "", "simulate" + ours("minRunTime: soon"), 2, `plugin Preemption: args.minRunTime: Invalid value: "soon"`},
		{"second in the queue", burst, "", "can-evict web-b", 1, "for pod default/p-2"},
		{"v1beta1", fullNodes + beta(pdbDoc("db", "minAvailable: 1", 0)) + urgent("p", ""), "", "explain p -o name", 0, "^pod/batch-1\n"},
		{"static victim", nodeDoc("a1") + podDoc("etcd", "Node", "a1", 1, 4, "") + urgent("p", ""), "", "simulate", 1, "is a static pod, which keeps running"},
		{"missing group", fullNodes + urgent("p", "schedulingGroup: {podGroupName: g}"), "", "explain p", 3, "waits for its PodGroup g"},
		{"other scheduler", fullNodes + urgent("p", "schedulerName: other"), "", "can-evict db-0 -o name", 0, "^Warning.*another scheduler"},
		{"devices are used up", gpus, "", countGPUs, 0, "Room for 2 as it is, and for no more"},
		{"tainted device", gpus + doc("resource.k8s.io/v1 DeviceTaintRule", "r", "spec: {deviceSelector: {device: a}, taint: {key: k, effect: NoSchedule}}"), "", countGPUs, 0, "Room for 1 as"},
		{"added node", nodeDoc("a1") + podDoc("agent-1", "DaemonSet", "a1", 999, 1, "") + urgent("p", ""), "", "explain p --what-if 'node a1=add'", 1, "DaemonSet pods on it: 1"},
		{"blocked drain", web, "", "simulate --what-if 'nodes topology.kubernetes.io/zone in (a,b)=drain'", 1, "default/web-b on b1, by PDB web"},
		{"one pod and a drain", fullNodes + urgent("p", ""), "", "explain p --what-if 'node a1=drain'", 0, "node a1 evicts.*clears node b1"},
		{"lost zone", fullNodes + nodeDoc("c1"), "", "simulate --what-if 'nodes topology.kubernetes.io/zone=a=fail'", 1, "1 evicted, 0 moved, 0 left pending, 1 lost"},
		{"no preemption", burst, "", "simulate" + config("plugins: {postFilter: {disabled: [{name: DefaultPreemption}]}}"), 1, "0 evicted"},
		{"misspelt configuration", burst, "", "simulate" + config("plugin: {}"), 2, `unknown field "profiles\[0\].plugin"`},
		{"no pods", emptyNodes, "", "simulate -o name", 0, "Warning: no pods in the input"},
	})
}

func TestWhoFromEventsAlone(t *testing.T) {
	event := func(pod, fields string) string {
		return doc("v1 Event", pod, "involvedObject: {kind: Pod, namespace: default, uid: "+pod+", name: "+pod+"}, "+fields)
	}
	events := event("node-exporter-x7k2p", "reason: Preempting, source: {host: a1}") +
		event("node-logger-b4c9z", "reason: Preempted, message: Preempted by pod u on node b1, related: {kind: Pod, namespace: ml, name: nightly, uid: u}")
	runCases(t, []commandCase{
		{"table", events, "", "who", 1, `x7k2p +<unknown> +<unknown> +a1 .* ml/nightly \(gone\).*node-exporter-\*.*node-logger-\*`},
		{"selector", events + podDoc("node-logger-zzzzz", "DaemonSet", "a1", 1, 1, ""), "", "who -l app=exporter -o name", 1, "^pod/node-exporter-x7k2p\nW.*labels are unknown"},
	})
}

func TestControlCharactersAreEscaped(t *testing.T) {
	input := strings.NewReplacer("name: db-0,", `name: "db\e[2J\u009b\r\nFORGED",`, "name: db,", `name: "\a\nFORGED",`,
		"name: a1,", `name: "a1\nFORGED",`, `nodeName: "a1"`, `nodeName: "a1\nFORGED"`).Replace(fullNodes) +
		podDoc("p", "Job", "", 9, 4, "")
	for _, args := range []string{"explain p --steps", "explain p -o json", "explain p -o name", "explain --all-pending", "simulate --steps -o wide", "capacity --priority 9 --requests cpu=4"} {
		_, stdout, stderr := run([]byte(input), append(strings.Fields(args), "-f", "-")...)
		if all := stdout + stderr; strings.ContainsAny(all, "\x1b\u009b\r\a") || strings.Contains(all, "\nFORGED") || !strings.Contains(all, "FORGED") {
			t.Errorf("%s: %q", args, all)
		}
	}
}

// explain --all-pending, explain --replicas, can-evict and simulate name the same victims.
func TestOneModel(t *testing.T) {
	r, evictions := rand.New(rand.NewPCG(3, 6)), 0
	for range 25 {
		cluster, bound := emptyNodes+nodeDoc("c1")+pdbDoc("w0", "maxUnavailable: 1", 1), []string(nil)
		for i, node := range []string{"a1", "a1", "b1", "b1", "c1", "c1", "", "", ""} {
			app := r.IntN(4)
			name := fmt.Sprintf("w%d-%d", app, i)
			cluster += podDoc(name, []string{"Deployment", "Job", "StatefulSet", "Deployment"}[app], node, 40*app, min(1+r.IntN(4), 2), []string{"", "", apartFrom("w0", "")}[r.IntN(3)])
			if node != "" {
				bound = append(bound, name)
			}
		}
		victims := func(args ...string) []string {
			code, stdout, stderr := run([]byte(cluster), append(args, "-f", "-", "-o", "name")...)
			if code == ExitError {
				t.Fatal(stderr)
			}
			return slices.Sorted(strings.FieldsSeq(stdout))
		}
		want := victims("simulate")
		evictions += len(want)
		if got := victims("explain", "--all-pending"); !slices.Equal(got, want) {
			t.Errorf("explain evicts %v, simulate %v:\n%s", got, want, cluster)
		}
		for _, pod := range bound {
			if by := victims("can-evict", pod); len(by) > 0 != slices.Contains(want, "pod/"+pod) {
				t.Errorf("can-evict %s says %v, simulate evicts %v:\n%s", pod, by, want, cluster)
			}
		}
		file := "--pod-file=" + manifest(t, doc("apps/v1 Deployment", "api", "spec: {template: "+templateOf("api", 1+r.IntN(3), "")+"}"))
		if got, want := victims("explain", file, "--replicas=3"), victims("simulate", file, "--replicas=3"); !slices.Equal(got, want) {
			t.Errorf("for replicas explain evicts %v, simulate %v:\n%s", got, want, cluster)
		}
	}
	if evictions < 25 {
		t.Errorf("only %d evictions were compared", evictions)
	}
}
