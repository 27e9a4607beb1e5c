package command

import (
	"strings"
	"testing"
)

const mountsData = "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]"

// diskDocs are the claim data and its volume.
func diskDocs(mode, volume string) string {
	return doc("v1 PersistentVolumeClaim", `data, annotations: {pv.kubernetes.io/bind-completed: "yes"}`, "spec: {accessModes: ["+mode+"], volumeName: disk}") +
		doc("v1 PersistentVolume", "disk", "spec: {accessModes: ["+mode+"], "+volume+"}")
}

func TestOneDiskOneNode(t *testing.T) {
	const csi, held = "csi: {driver: d, volumeHandle: h}", "cannot start on node b1: the ReadWriteOnce volume of claim data is attached to node a1 for pod web-a"
	web := func(spec string, cpu int) string {
		return workloadDoc("Deployment", "web", spec, templateOf("web", cpu, mountsData))
	}
	holder := emptyNodes + web("", 3) + podDoc("web-a", "Deployment", "a1", 100, 3, mountsData)
	cluster := holder + diskDocs("ReadWriteOnce", csi)
	creating := withStatus(podDoc("web-b", "Deployment", "b1", 100, 3, mountsData), "phase: Pending")
	stuck := strings.Replace(cluster, "spec: { template", "spec: {replicas: 2, template", 1) + creating
	class := doc("storage.k8s.io/v1 StorageClass", "c", "provisioner: d, volumeBindingMode: WaitForFirstConsumer")
	claim := doc("v1 PersistentVolumeClaim", "data", "spec: {accessModes: [ReadWriteOnce], storageClassName: c}")
	zone := strings.ReplaceAll(emptyNodes, "zone: b", "zone: a")
	runCases(t, []commandCase{
		{"a rolling update", cluster, web("", 2), "simulate", 1, held + ".*keeps the old pod web-a.*Recreate"},
		{"explained", cluster, web("", 2), "explain", 1, "does not run in the end.\nCause: it " + held},
		{"Recreate", cluster, web("strategy: {type: Recreate},", 2), "simulate", 0, "^1 pod started"},
		{"beside the holder", holder + diskDocs("ReadWriteOnce", csi) + podDoc("db-0", "StatefulSet", "b1", 100, 4, ""), web("", 1), "simulate", 0, "^1 pod started"},
		{"a pod without its disk does not run", cluster, "", "simulate --fail-on-outage --what-if 'node a1=fail'", 1, "Outage.*from 1 to 0"},
		{"Recreate frees the disk", cluster + withStatus(podDoc("web-b", "Deployment", "b1", 100, 2, mountsData), "phase: Pending"),
			web("strategy: {type: Recreate},", 2), "simulate --fail-on-outage", 0, "0 left pending"},
		{"a drain moves it", cluster, "", "simulate --what-if 'node a1=drain'", 0, "1 evicted, 1 moved, 0 left pending"},
		{"a failed node keeps it", cluster, "", "simulate --what-if 'node a1=fail'", 1, held},
		{"a pending pod", cluster + podDoc("job-a", "Job", "", 1, 2, mountsData), "", "explain job-a", 1, "fits as it is: b1; but it does not start.\nCause: it " + held},
		{"stuck already", stuck, "", "explain deploy/web", 1, "^1 pod not running.*" + held},
		{"the stuck pod", stuck, "", "explain web-b", 1, held},
		{"capacity", cluster, web("", 2), "capacity", 1, "Room for 0.*" + held},
		{"a new claim", zone + class, claim + web("replicas: 2,", 3), "simulate", 1, "^1 pod started, 0 evicted, 0 moved, 1 left pending.*ReadWriteOnce"},
		{"ReadWriteMany", holder + diskDocs("ReadWriteMany", csi), web("", 2), "simulate", 0, "^1 pod started"},
		{"nothing to attach", cluster + doc("storage.k8s.io/v1 CSIDriver", "d", "spec: {attachRequired: false}"), web("", 2), "simulate", 0, "^1 pod started"},
		{"NFS", holder + diskDocs("ReadWriteOnce", "nfs: {server: s, path: /}"), web("", 2), "simulate", 0, "^1 pod started"},
	})
}

func TestCausesAreNamed(t *testing.T) {
	inZone := func(zone string) string {
		return diskDocs("ReadWriteOnce", "nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: ["+zone+"]}]}]}}")
	}
	const zoneC = "volume disk of claim data is in topology.kubernetes.io/zone=c"
	pending := emptyNodes + podDoc("db-0", "StatefulSet", "", 1, 1, mountsData)
	labelled := strings.Replace(diskDocs("ReadWriteOnce", ""), "{name: disk}", "{name: disk, labels: {topology.kubernetes.io/zone: c}}", 1)
	db := func(spec string, cpu int) string {
		return workloadDoc("StatefulSet", "db", "replicas: 2, "+spec, templateOf("db", cpu, ""))
	}
	tooLarge := podDoc("db-0", "StatefulSet", "", 100, 9, "")
	crashing := withStatus(podDoc("db-0", "StatefulSet", "a1", 100, 2, ""), `conditions: [{type: Ready, status: "False"}]`)
	revised := emptyNodes + withStatus(db("", 1), "updateRevision: new") + strings.Replace(tooLarge, "pod-template-hash: h", "controller-revision-hash: old", 1)
	web := func(cpu int, more string) string {
		return workloadDoc("Deployment", "web", "", templateOf("web", cpu, more))
	}
	alone := nodeDoc("a1") + web(3, "") + podDoc("web-a", "Deployment", "a1", 100, 3, "")
	many := emptyNodes
	for name := range strings.FieldsSeq("a b c d e f g h i j k") {
		many += podDoc(name+"-1", "Deployment", "", 9, 9, "")
	}
	many += podDoc("z-1", "Deployment", "", 1, 1, "nodeSelector: {disk: ssd}")
	runCases(t, []commandCase{
		{"a pod's volume", pending + inZone("c"), "", "explain db-0", 1, "Cause: [^\n]*" + zoneC},
		{"a workload's volume", pending + inZone("c"), "", "explain sts/db", 1, zoneC},
		{"in JSON", pending + inZone("c"), "", "explain --all-pending -o jsonpath={.items[0].cause}", 1, zoneC},
		{"a zone label", pending + labelled, "", "simulate", 1, zoneC},
		{"a victim's volume", emptyNodes + inZone("a") + podDoc("db-0", "StatefulSet", "a1", 1, 1, mountsData), "", "simulate --what-if 'node a1=drain'", 1, "claim data is in topology.kubernetes.io/zone=a"},
		{"an unbound claim", pending + doc("v1 PersistentVolumeClaim", "data", "spec: {storageClassName: fast}"), "", "explain db-0", 1, "Cause: [^\n]*claim data has no volume, and its StorageClass fast"},
		{"a pending old pod", emptyNodes + db("", 9) + tooLarge, db("", 1), "simulate", 1, "db-0 has the old template.*kubectl delete pod db-0 -n default"},
		{"an unready old pod", emptyNodes + db("", 2) + crashing, db("", 1), "simulate", 1, "waits for pod default/db-0 to become ready; .*kubectl delete pod db-0"},
		{"after the update", revised, "", "explain db-0", 1, "Cause: pod db-0 has the old template"},
		{"Parallel replaces it", emptyNodes + db("podManagementPolicy: Parallel,", 9) + tooLarge, db("podManagementPolicy: Parallel,", 1), "simulate", 0, "^2 pods started"},
		{"its own old pod", alone, web(2, ""), "explain", 1, "would fit on node a1 without the old pod web-a.*Recreate"},
		{"two old pods", alone + podDoc("web-b", "Deployment", "a1", 100, 0, ""), strings.Replace(web(2, ""), "spec: {",
			"spec: {replicas: 2,", 1), "simulate", 1, "without the old pods web-a, web-b, which"},
		{"its own anti-affinity", alone, web(1, apartFrom("web", "")), "simulate", 1, "would fit on node a1 without the old pod web-a"},
		{"not its old pod", alone, web(9, ""), "simulate", 1, "Insufficient cpu; the rollout stalls and keeps the old pod web-a"},
		{"the twelfth workload", many, "", "simulate", 1, "Deployment default/z: 0/2 nodes are available: 2 node.s. didn't match Pod's node affinity"},
		{"a static victim", nodeDoc("a1") + podDoc("etcd", "Node", "a1", 1, 4, "") + podDoc("p-1", "Job", "", 9, 4, ""), "", "explain p-1", 1, "Cause: its victim default/etcd is a static pod"},
	})
}

func TestRaces(t *testing.T) {
	urgent := podDoc("p-1", "Deployment", "", 100, 4, "") + podDoc("p-2", "Deployment", "", 100, 4, "")
	web := emptyNodes + podDoc("web-a", "Deployment", "a1", 1, 4, "") + podDoc("web-b", "Deployment", "b1", 1, 4, "") + pdbDoc("web", "maxUnavailable: 1", 1)
	agent := func(cpu int) string { return workloadDoc("DaemonSet", "agent", "", templateOf("agent", cpu, "")) }
	daemons := emptyNodes + nodeDoc("c1") + agent(1)
	for _, node := range []string{"a1", "b1", "c1"} {
		daemons += podDoc("agent-"+node, "DaemonSet", node, 100, 1, "")
	}
	full := func(node string) string { return podDoc("db-"+node, "Deployment", node, 100, 3, "") }
	api := func(cpu int) string {
		return workloadDoc("Deployment", "api", "replicas: 3, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}},", templateOf("api", cpu, ""))
	}
	rolling := emptyNodes + nodeDoc("c1") + nodeDoc("d1") + api(4)
	for _, node := range []string{"a1", "b1", "c1"} {
		rolling += podDoc("api-"+node, "Deployment", node, 100, 4, "")
	}
	for _, c := range []struct{ name, cluster, manifest, race string }{
		{"another victim would do", web + nodeDoc("c1") + podDoc("cron", "", "c1", 2, 4, "preemptionPolicy: Never") + urgent, "", "default/web (does not recover; a race)"},
		{"no other would", web + urgent, "", ""},
		{"a DaemonSet stalls on the first node", daemons + full("a1"), agent(2), "a DaemonSet takes its nodes in another order"},
		{"on the second", daemons + full("b1"), agent(2), "a DaemonSet takes its nodes in another order"},
		{"on the last", daemons + full("c1"), agent(2), "a DaemonSet takes its nodes in another order"},
		{"on any", daemons + full("a1") + full("b1") + full("c1"), agent(2), ""},
		{"on none", daemons, agent(2), ""},
		{"a rollout that only waits", rolling, api(3), ""},
		{"a rollout that always preempts", rolling + nodeDoc("e1") + podDoc("web-e", "Deployment", "e1", 1, 4, ""), api(3), ""},
		{"a rollout ahead of its old pods", rolling + nodeDoc("e1") + nodeDoc("f1") + podDoc("web-e", "Deployment", "e1", 1, 4, ""), api(3), "take longer to become ready"},
		{"two workloads, one place", nodeDoc("a1"), workloadDoc("Deployment", "a", "", templateOf("a", 3, "")) + workloadDoc("Deployment", "b", "", templateOf("b", 3, "")), "the controllers act in another order"},
	} {
		args := []string{"simulate", "-f", manifest(t, c.cluster)}
		if c.manifest != "" {
			args = append(args, "--pod-file", "-")
		}
		code, stdout, stderr := run([]byte(c.manifest), args...)
		if code == ExitError || strings.Contains(stdout, "a race") != (c.race != "") || !strings.Contains(stdout, c.race) {
			t.Errorf("%s: want race %q:\n%s%s", c.name, c.race, stdout, stderr)
		}
	}
}

func TestSummary(t *testing.T) {
	web := func(spec string, cpu int) string {
		return workloadDoc("Deployment", "web", "replicas: 2, "+spec, templateOf("web", cpu, ""))
	}
	together := emptyNodes + web("", 1) + podDoc("web-a", "Deployment", "a1", 100, 1, "") + podDoc("web-b", "Deployment", "a1", 100, 1, "")
	agent := func(cpu int) string { return workloadDoc("DaemonSet", "agent", "", templateOf("agent", cpu, "")) }
	daemons := emptyNodes + agent(1) + podDoc("agent-a", "DaemonSet", "a1", 100, 1, "") + podDoc("agent-b", "DaemonSet", "b1", 100, 1, "")
	const down = "\nAll replicas are down at once: Deployment default/web.\n"
	runCases(t, []commandCase{
		{"a drain", together, "", "simulate --what-if 'node a1=drain'", 0, "2 evicted[^\n]*" + down + "[^\n]*0 evictions. Drains and node failures, not preemption, evict the other 2 pods."},
		{"a drain under a PDB", together + pdbDoc("web", "maxUnavailable: 1", 1), "", "simulate --what-if 'node a1=drain'", 0, "broken.\nSimulation"},
		{"Recreate", together, web("strategy: {type: Recreate},", 2), "simulate", 0, down},
		{"a rolling update", together, web("", 2), "simulate", 0, "none..\nSimulation"},
		{"a DaemonSet", daemons, agent(2), "simulate", 0, "DaemonSet default/agent exists and is updated,"},
		{"a DaemonSet on one more node", daemons + nodeDoc("c1"), agent(1), "simulate", 0, "is wanted on 3 nodes instead of 2,"},
	})
}

// What sounds like an all-clear says what it rests on.
func TestReassurance(t *testing.T) {
	running := emptyNodes + podDoc("web-a", "Deployment", "a1", 0, 1, "")
	class := doc("scheduling.k8s.io/v1 PriorityClass", "c", "value: 0, globalDefault: true")
	config := func(plugins string) string {
		return " --scheduler-config " + manifest(t, "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{plugins: {"+plugins+"}}]}")
	}
	urgent := fullNodes + podDoc("p-1", "Job", "", 9, 4, "")
	const assumed = "clears node a1.*the answer is that of DefaultPreemption: the profile's plugin Custom is unknown"
	runCases(t, []commandCase{
		{"an audit", running, "", "audit", 0, "^Nothing was found in 1 pod, 0 PDBs and 0 PriorityClasses"},
		{"an audit without pods", class, "", "audit", 2, "^There are no pods to check.*the audit is incomplete"},
		{"an audit of an empty namespace", running, "", "audit -n typo", 0, "^There are no pods to check"},
		{"a queue without pods", emptyNodes, "", "explain --all-pending", 0, "^No pending pods: the input has no pod"},
		{"a simulation without pods", emptyNodes, "", "simulate", 0, `broken \(the input has no pods\)`},
		{"without PDBs", running, "", "simulate", 0, `0 PDBs broken \(the input has none\)`},
		{"without events", running, "", "who", 0, "without Events the input does not tell"},
		{"gated preemptors", running + podDoc("p-1", "Job", "", 9, 4, "schedulingGates: [{name: g}]"), "", "can-evict web-a", 0, "1 pending pod that it does not try may"},
		{"unready pods", withStatus(running, `conditions: [{type: Ready, status: "False"}]`), "", "explain deploy/web", 0, "have a node but are not ready.*default/web-a"},
		{"an unknown PostFilter", urgent, "", "explain p-1" + config("postFilter: {disabled: [{name: '*'}], enabled: [{name: Custom}]}"), 0, assumed},
		{"an unknown plugin everywhere", urgent, "", "explain p-1" + config("multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Custom}]}"), 0, assumed},
		{"an unknown score", urgent, "", "explain p-1" + config("postFilter: {disabled: [{name: '*'}]}, score: {enabled: [{name: Custom}]}"), 1, "no preemption plugin"},
	})
}

func TestOrdinaryFiles(t *testing.T) {
	configuration := func(name string) string {
		return "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{schedulerName: " + name + "}]}"
	}
	configMap := func(data string) string { return doc("v1 ConfigMap", "c", "data: {"+data+"}") }
	ask := func(file string) string { return "explain p-1 --scheduler-config " + manifest(t, file) }
	cluster := emptyNodes + podDoc("p-1", "Job", "", 1, 1, "schedulerName: second")
	second := configMap("notes: text, config: '" + configuration("second") + "'")
	two := configMap("a: '" + configuration("first") + "', b: '" + configuration("second") + "'")
	const node = "apiVersion: v1\nkind: Node\nmetadata:\n  name: a1\n  uid: a1\nstatus:\n  allocatable: {pods: 9}\n"
	const pod = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: p\n"
	handwritten := strings.Replace(node, "  uid: a1\n", "", 1)
	runCases(t, []commandCase{
		{"a ConfigMap", cluster, "", ask(second), 0, "fits"},
		{"a scheduler's whole manifest", cluster, "", ask(doc("v1 ServiceAccount", "s", "") + second + workloadDoc("Deployment", "s", "", templateOf("s", 1, ""))), 0, "fits"},
		{"two configurations", cluster, "", ask(two), 2, "profiles for first, second: choose one"},
		{"one of two", cluster, "", ask(two) + " --scheduler-name second", 0, "fits"},
		{"none", cluster, "", ask(configMap("notes: text")), 2, "want a KubeSchedulerConfiguration.*or a ConfigMap that holds one"},
		{"a broken one", cluster, "", ask(configMap("config: '{kind: KubeSchedulerConfiguration'")), 2, `key "config" of ConfigMap c`},
		{"an object and a list", handwritten + "apiVersion: v1\nitems:\n- {apiVersion: v1, kind: Pod, metadata: {name: p}}\nkind: List\n", "", "explain p", 0, "fits"},
		{"an object and JSON", node + podJSON("p", "{}"), "", "explain p", 0, "fits"},
		{"two objects of a cluster", node + pod, "", "explain p", 0, "fits"},
		{"two handwritten ones", handwritten + pod, "", "explain p", 2, "duplicate key"},
	})
}

func TestGangsCauseNamesEachFilterOnce(t *testing.T) {
	gang := func(cpu int, constraints string) string {
		const member = "schedulingGroup: {podGroupName: g}, "
		return nodeDoc("a1") + podDoc("lab-1", "Deployment", "a1", 1, 4, "") +
			doc("v1 Node", "tainted", "spec: {taints: [{key: gpu, effect: NoSchedule}]}, status: {allocatable: {cpu: 4, pods: 9}}") +
			doc("scheduling.k8s.io/v1beta1 PodGroup", "g", "spec: {priority: 100, schedulingPolicy: {gang: {minCount: 2}}}") +
			podDoc("w-0", "Job", "", 100, cpu, member+constraints) + podDoc("w-1", "Job", "", 100, cpu, member+constraints)
	}
	runCases(t, []commandCase{
		{"the member's cause has the taint", gang(3, ""), "", "simulate", ExitNo,
			"no node was found for default/w-1; 0/2 nodes are available: .*untolerated taint"},
		{"only the gang's has the anti-affinity", gang(1, apartFrom("w", "")), "", "simulate", ExitNo,
			"filters rule out 2 of 2 nodes: .*anti-affinity.*; 0/2 nodes are available"},
	})
}
