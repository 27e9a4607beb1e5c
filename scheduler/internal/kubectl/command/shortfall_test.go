package command

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
)

func TestShortfallsHaveFigures(t *testing.T) {
	// Of their 4 cpu, a1 has 1 free and 1 in a pod of low priority, and b1 has none free.
	cluster := emptyNodes + podDoc("db-0", "Job", "a1", 500, 2, "") + podDoc("batch-1", "Job", "a1", 1, 1, "") +
		podDoc("db-1", "Job", "b1", 500, 4, "")
	pod := func(cpu int, more string) string { return doc("v1 Pod", "p", podSpec(100, cpu, more)) }
	cpu := func(name, n string) string { return "{name: " + name + ", resources: {requests: {cpu: " + n + "}}}, " }
	sidecar := cpu("proxy, restartPolicy: Always", "2")
	nominated := withStatus(doc("v1 Pod", "first", podSpec(100, 1, "")), "nominatedNodeName: a1")
	const gpu = "spec: {containers: [{name: a, resources: {limits: {example.com/gpu: 1}}}]}"
	const asItIs = "the pod requests 3 cpu, but the nodes that it could otherwise use have at most 1 free"
	const three = asItIs + ", or 2 without their pods of lower priority\n"
	large := cluster
	for i := range 100 {
		large += sizedNode(fmt.Sprint("c", i), "cpu: 1, pods: 9", "")
	}
	cases := []commandCase{
		{"explain", cluster, pod(3, ""), "explain", 1, three},
		{"simulate", cluster, pod(3, ""), "simulate", 1, three},
		{"capacity", cluster, pod(3, ""), "capacity", 1, three},
		{"a kubelet", cluster, pod(3, "nodeName: a1"), "explain", 1, asItIs + "\n"},
		{"it may not preempt", cluster + pod(3, "preemptionPolicy: Never"), "", "explain p", 1, asItIs + "\n"},
		{"nor in a simulation", cluster + pod(3, "preemptionPolicy: Never"), "", "simulate", 1, asItIs + "; its preemptionPolicy"},
		{"a large cluster", large, pod(3, ""), "simulate", 1, three},
		{"larger than a node", emptyNodes, pod(5, ""), "explain", 1, "4 free, and the largest has only 4 allocatable"},
		{"only nodes that it may use", cluster, pod(3, "nodeSelector: {kubernetes.io/hostname: b1}"), "explain", 1,
			"at most 0 free"},
		{"a nominated pod", cluster + nominated, pod(3, ""), "explain", 1, "at most 0 free, or 1 without"},
		{"no node has it", cluster, doc("v1 Pod", "p", gpu), "explain", 1, "1 example.com/gpu, which no node has"},
		{"an init container", cluster, pod(1, "initContainers: ["+cpu("load", "3")+"]"), "explain", 1,
			"3 cpu (init container load: 3), but"},
		{"a small init container", cluster, pod(3, "initContainers: ["+cpu("load", "1")+"]"), "explain", 1, three},
		{"a sidecar", cluster, pod(1, "initContainers: ["+sidecar+"]"), "explain", 1,
			"3 cpu (sidecar proxy: 2, container a: 1), but"},
		{"a sidecar before an init container", cluster, pod(1, "initContainers: ["+sidecar+cpu("load", "3")+"]"),
			"explain", 1, "5 cpu (init container load: 3, sidecar proxy: 2), but"},
		{"a sidecar after it", cluster, pod(1, "initContainers: ["+cpu("load", "4")+sidecar+"]"), "explain", 1,
			"4 cpu (init container load: 4), but"},
		{"overhead", cluster + pod(2, "overhead: {cpu: 500m}"), "", "explain p", 1,
			"2500m cpu (container a: 2000m, overhead: 500m), but the nodes that it could otherwise use have at most 1000m"},
		{"parts that are not whole", cluster + pod(2, "overhead: {cpu: 500m}, initContainers: ["+
			cpu("proxy, restartPolicy: Always", "500m")+"]"), "", "explain p", 1,
			"3000m cpu (container a: 2000m, sidecar proxy: 500m, overhead: 500m), but"},
		{"the pod's own request", cluster, pod(1, "resources: {requests: {cpu: 3}}"), "explain", 1,
			"3 cpu (set by spec.resources), but"},
	}
	for i := range cases {
		cases[i].want = regexp.QuoteMeta(cases[i].want)
	}
	runCases(t, cases)
}

// sizedNode is in the zone of its first letter.
func sizedNode(name, allocatable, spec string) string {
	labels := fmt.Sprintf("{kubernetes.io/hostname: %s, topology.kubernetes.io/zone: %.1[1]s}", name)
	return doc("v1 Node", name+", labels: "+labels, "spec: {"+spec+"}, status: {allocatable: {"+allocatable+"}}")
}

// requesting has the label app with the part of its name before the dash.
func requesting(name string, priority int, requests, more string) string {
	app, _, _ := strings.Cut(name, "-")
	return doc("v1 Pod", name+", labels: {app: "+app+"}", fmt.Sprintf(
		"spec: {priority: %d, containers: [{name: a, resources: {requests: {%s}}}], %s}", priority, requests, more))
}

const usesDisk = "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],"

var diskInZoneA = doc("v1 PersistentVolumeClaim", `data, annotations: {pv.kubernetes.io/bind-completed: "yes"}`,
	"spec: {volumeName: disk}, status: {phase: Bound}") +
	doc("v1 PersistentVolume", "disk", "spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: "+
		"[{key: topology.kubernetes.io/zone, operator: In, values: [a]}]}]}}}")

func TestFiguresComeFromUsableNodes(t *testing.T) {
	// Node a1 has 300m free and b1 has 1900m.
	cluster := func(priority int, more string) string {
		return emptyNodes + diskInZoneA + requesting("full", 500, "cpu: 3700m", "nodeName: a1") +
			requesting("rival", priority, "cpu: 2100m"+more, "nodeName: b1")
	}
	pod := func(requests, more string) string { return requesting("p", 100, requests, more) }
	const small, taint = "cpu: 4, memory: 8Gi, pods: 1", "taints: [{key: gpu, effect: NoSchedule}]"
	gpus := sizedNode("g1", small+", example.com/gpu: 8", taint)
	oneSlot := sizedNode("a1", small, "") + requesting("only", 500, "", "nodeName: a1")
	gpuPod := strings.Replace(pod("cpu: 2", ""), "requests: {", "limits: {example.com/gpu: 1}, requests: {", 1)
	runCases(t, []commandCase{
		{"a disk", cluster(500, ""), pod("cpu: 2", usesDisk), "explain", 1, "2000m cpu, .* at most 300m free; " +
			"a smaller request would not help on node b1: volume disk of claim data is in topology.kubernetes.io/zone=a"},
		{"in a simulation", cluster(500, ""), pod("cpu: 2", usesDisk), "simulate", 1, "at most 300m free; a smaller"},
		{"anti-affinity", cluster(500, ""), pod("cpu: 2", apartFrom("rival", "")), "explain", 1,
			"at most 300m free; .* node b1: node.s. didn't match pod anti-affinity"},
		{"a rival that can be evicted", cluster(1, ""), pod("cpu: 5", apartFrom("rival", "")), "explain", 1,
			"at most 300m free, or 4000m without"},
		{"another resource", cluster(500, ", memory: 8Gi"), pod("cpu: 2, memory: 1Gi", ""), "explain", 1,
			"could otherwise use have at most 300m free; .* the suitable nodes that lack it have at most 0 free " +
				`\(on node b1, which also lacks cpu\)`},
		{"no usable node", nodeDoc("b1") + diskInZoneA, pod("cpu: 5", usesDisk), "explain", 1,
			"ruled out for other reasons; .* volume disk"},
		{"GPUs behind a taint", emptyNodes + gpus, gpuPod, "explain", 1,
			"1 example.com/gpu, but the nodes that have any are ruled out for other reasons\n"},
		{"pod slots", oneSlot, pod("cpu: 1", ""), "explain", 1, "Too many pods; .* are full: node a1 has 1 of 1 slots taken\n"},
		{"pod slots and cpu", oneSlot, pod("cpu: 5", ""), "explain", 1, `4 free \(on node a1, which also lacks a pod slot\).*` +
			"needs a pod slot, but node a1 has 1 of 1 slots taken and also lacks cpu\n"},
	})
	runSilentCases(t, []commandCase{
		{"every node is usable", cluster(500, ""), pod("cpu: 2", ""), "explain", 1, "would not help|ruled out|also lacks"},
	})
}

func TestAmountsHaveOneUnit(t *testing.T) {
	cluster := sizedNode("a1", "cpu: 4, pods: 9, memory: 7291996Ki, ephemeral-storage: 479151816691, "+
		"hugepages-2Mi: 1030Mi, example.com/epc: 98566144", "") +
		requesting("cache", 500, "memory: 500M", "nodeName: a1") + requesting("batch", 1, "memory: 3Gi", "nodeName: a1")
	nearlyFull := sizedNode("a1", "cpu: 4, pods: 9, memory: 8389108Ki", "") + requesting("db", 500, "memory: 8Gi", "nodeName: a1")
	pod := func(amount string) string {
		return strings.Replace(requesting("p", 100, "cpu: 1", ""), "requests:", "limits: {"+amount+"}, requests:", 1)
	}
	runCases(t, []commandCase{
		{"memory", cluster, pod("memory: 7Gi"), "explain", 1,
			"7168Mi memory, .* 3572Mi free, or 6644Mi without .* only 7121Mi allocatable"},
		{"a decimal request", cluster, pod("memory: 7G"), "explain", 1, "memory 7G\n.* 7000M memory, .* 3745M free"},
		{"one byte short", cluster, pod("memory: 6967003905"), "explain", 1, "6645Mi memory, .* or 6644Mi without"},
		{"parts", cluster + requesting("p", 100, "memory: 7Gi", "overhead: {memory: 500M}"), "", "explain p", 1,
			`7645Mi memory \(container a: 7168Mi, overhead: 477Mi\)`},
		{"less than a unit", nearlyFull, pod("memory: 4Gi"), "explain", 1, "4096Mi memory, .* have less than 1Mi free\n"},
		{"in its steps", nearlyFull, pod("memory: 4Gi"), "explain --steps --what-if priority=900", 0, `\(less than 1Mi of 8192Mi free\)`},
		{"a large disk", cluster, pod("ephemeral-storage: 500Gi"), "explain", 1, "500Gi ephemeral-storage, .* 446Gi free"},
		{"huge pages", cluster, pod("hugepages-2Mi: 2Gi"), "explain", 1, "2Mi 2Gi\n.* 2048Mi hugepages-2Mi, .* 1030Mi free"},
		{"an extended resource", cluster, pod("example.com/epc: 128Mi"), "explain", 1, "128Mi example.com/epc, .* 94Mi free"},
		{"steps", cluster, pod("memory: 4Gi"), "explain --steps", 0, `short of 524Mi memory \(3572Mi of 7121Mi free\)`},
		{"a page", cluster, pod("memory: 4Gi"), "explain -o html", 0, "3572Mi of 7121Mi memory free; 4096Mi asked for"},
		{"can-evict", cluster, "", "can-evict batch", 0, "spares it: .*memory 3572Mi"},
		{"JSON is exact", cluster, pod("memory: 6967003905"), "explain -o jsonpath={.pod.requests.memory}", 1, "^6967003905"},
	})
}

// The scheduler's verdict on a smaller pod is the definition of what is free.
func TestWhatIsCalledFreeFits(t *testing.T) {
	figures := regexp.MustCompile(`requests (\S+) (\S+), but the nodes that it could otherwise use have at most ` +
		`(\S+) free(?:, or (\S+) without)?`)
	// One step is the least that the figures tell apart.
	steps := map[string]resource.Quantity{"cpu": resource.MustParse("1m"), "memory": resource.MustParse("1Mi")}
	random, checked := rand.New(rand.NewPCG(1, 2)), 0
	for range 150 {
		cluster, constraints := randomCrowdedCluster(random)
		file := manifest(t, cluster)
		requests := map[string]string{
			"cpu": fmt.Sprint(500+random.IntN(3000), "m"), "memory": fmt.Sprint(1<<30 + random.IntN(5<<30)),
		}
		ask := func(field string, whatIf ...string) string {
			pod := requesting("p", 100, "cpu: "+requests["cpu"]+", memory: "+requests["memory"], constraints)
			args := []string{"explain", "-f", file, "--pod-file", "-", "-o", "jsonpath={." + field + "}"}
			for _, change := range whatIf {
				args = append(args, "--what-if", change)
			}
			code, stdout, stderr := run([]byte(pod), args...)
			if code == ExitError {
				t.Fatal(stderr)
			}
			return stdout
		}
		cause := ask("cause")
		for _, m := range figures.FindAllStringSubmatch(cause, -1) {
			checked++
			name, free, freed := m[2], m[3], m[4]
			more := resource.MustParse(free)
			more.Add(steps[name])
			outcome := func(amount string) string { return ask("outcome", name+"="+amount) }
			if m[1] == free || outcome(free) != "fits" || outcome(more.String()) == "fits" ||
				freed != "" && outcome(freed) != "preempt" {
				t.Fatalf("wrong figures for %s in %q, with %v and %s on\n%s", name, cause, requests, constraints, cluster)
			}
		}
	}
	if checked < 30 {
		t.Errorf("only %d figures were checked", checked)
	}
}

// randomCrowdedCluster returns four nodes with uneven free amounts, and constraints for a new pod.
func randomCrowdedCluster(random *rand.Rand) (cluster, constraints string) {
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	cluster = diskInZoneA
	for _, node := range []string{"a1", "a2", "b1", "b2"} {
		cluster += sizedNode(node, "cpu: 3920m, memory: 7291996Ki, pods: "+pick("3", "9", "9"),
			pick("", "", "", "taints: [{key: k, effect: NoSchedule}]"))
		for i, priority := range []int{1, 500, 500} {
			name := fmt.Sprint(pick("rival", "friend", "other", "other"), "-", node, i)
			requests := fmt.Sprintf("cpu: %dm, memory: %dM", 700+random.IntN(600), 500+random.IntN(1900))
			if random.IntN(8) > 0 {
				cluster += requesting(name, priority, requests, "nodeName: "+node)
			} else {
				cluster += withStatus(requesting(name, priority, requests, ""), "nominatedNodeName: "+node)
			}
		}
	}
	near := strings.Replace(apartFrom("friend", ""), "podAntiAffinity", "podAffinity", 1)
	return cluster, pick("", usesDisk) + pick("", apartFrom("rival", ""), near)
}
