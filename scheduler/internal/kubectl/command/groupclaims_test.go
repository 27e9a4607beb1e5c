package command

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"example.com/preemption/scheduler/explanation"
)

// A claimKind is something that pods take from their nodes besides resources.
type claimKind struct {
	name, class string
	offer       func(node string, count int) string
	claim       func(name string) (object, spec string)
}

var claimKinds = []claimKind{
	{
		name: "devices", class: doc("resource.k8s.io/v1 DeviceClass", "gpu", "spec: {}"),
		offer: func(node string, count int) string {
			devices := strings.Join([]string{"{name: a}", "{name: b}", "{name: c}", "{name: d}", "{name: e}"}[:count], ", ")
			return doc("resource.k8s.io/v1 ResourceSlice", node,
				fmt.Sprintf("spec: {driver: gpu, nodeName: %s, pool: {name: %[1]s, resourceSliceCount: 1}, devices: [%s]}", node, devices))
		},
		claim: func(name string) (object, spec string) {
			const request = "spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu, allocationMode: ExactCount, count: 1}}]}}"
			return doc("resource.k8s.io/v1 ResourceClaim", name+", uid: "+name, request), "resourceClaims: [{name: a, resourceClaimName: " + name + "}]"
		},
	},
	{
		name:  "volumes",
		class: doc("storage.k8s.io/v1 StorageClass", "local", "provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer"),
		offer: func(node string, count int) (docs string) {
			for i := range count {
				docs += doc("v1 PersistentVolume", fmt.Sprint(node, "-", i), "status: {phase: Available}, spec: {capacity: {storage: 1Gi}, "+
					"accessModes: [ReadWriteOnce], storageClassName: local, local: {path: /disk}, nodeAffinity: {required: {nodeSelectorTerms: "+
					"[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: ["+node+"]}]}]}}}")
			}
			return docs
		},
		claim: func(name string) (object, spec string) {
			const request = "spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}"
			return doc("v1 PersistentVolumeClaim", name+", uid: "+name, request), "volumes: [{name: a, persistentVolumeClaim: {claimName: " + name + "}}]"
		},
	},
}

// pods are pending members of the group train with a claim each.
func (k claimKind) pods(count int) (docs string) {
	for i := range count {
		name := fmt.Sprint("train-", i)
		object, spec := k.claim(name)
		docs += object + trainPods(1, spec, name)
	}
	return docs
}

func withoutGroup(cluster string) string { return strings.ReplaceAll(cluster, inTrain, "") }

// ask returns the answer for programs, its size and the exit code.
func ask[T any](t *testing.T, cluster, args string) (answer T, size, code int) {
	t.Helper()
	code, stdout, stderr := run([]byte(cluster), append(shellWords(args), "-f", "-", "-o", "json")...)
	if err := json.Unmarshal([]byte(stdout), &answer); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	return answer, len(stdout), code
}

// course returns the node of each pod that is placed, and the victims.
func course(s explanation.Simulation) (nodes map[string]string, victims []string) {
	nodes = map[string]string{}
	for _, e := range s.Events {
		switch e.Kind {
		case "placed":
			nodes[e.Pod.Name] = e.Node
		case "evicted":
			victims = append(victims, e.Pod.Name)
		}
	}
	slices.Sort(victims)
	return nodes, victims
}

func mostAllocated(t *testing.T) string { return scoringStrategy(t, "type: MostAllocated") }

func scoringStrategy(t *testing.T, fields string) string {
	return " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+
		"profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {"+fields+"}}}]}]")
}

func TestPodsOfABasicGroupFitAsWithoutIt(t *testing.T) {
	type question struct {
		cluster, flags string
		want           map[string]string
		code           int
	}
	created := func(name, day string) string {
		return strings.Replace(trainPods(3, "", name), "uid:", `creationTimestamp: "2026-01-`+day+`T00:00:00Z", uid:`, 1)
	}
	cases := map[string]question{
		"packing": {
			emptyNodes + podDoc("db-0", "StatefulSet", "b1", 1, 1, "") + trainPods(1, "", "train-0", "train-1"), mostAllocated(t),
			map[string]string{"train-0": "b1", "train-1": "b1"}, ExitYes,
		},
		"a soft taint": {
			taintedNode("PreferNoSchedule") + nodeDoc("d1") + podDoc("db-0", "StatefulSet", "d1", 1, 1, "") + trainPods(1, "", "train-0"), "",
			map[string]string{"train-0": "d1"}, ExitYes,
		},
		"the older pod first": {nodeDoc("a1") + created("train-0", "02") + created("train-1", "01"), "", map[string]string{"train-1": "a1"}, ExitNo},
	}
	for _, k := range claimKinds {
		cases[k.name] = question{
			emptyNodes + k.class + k.offer("a1", 1) + k.offer("b1", 1) + k.pods(3), "", map[string]string{"train-0": "a1", "train-1": "b1"}, ExitNo,
		}
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			grouped := c.cluster + basicGroup
			for _, cluster := range []string{withoutGroup(grouped), grouped} {
				played, _, code := ask[explanation.Simulation](t, cluster, "simulate"+c.flags)
				if nodes, _ := course(played); !maps.Equal(nodes, c.want) || code != c.code {
					t.Errorf("simulate places %v and exits with %d, want %v and %d", nodes, code, c.want, c.code)
				}
				if text := strings.Join(played.Warnings, "\n"); strings.Contains(text, "PodGroup") {
					t.Errorf("the warnings are %s", text)
				}
			}
			group, _, _ := ask[explanation.GroupExplanation](t, grouped, "explain podgroup/train"+c.flags)
			list, _, _ := ask[explanation.List](t, grouped, "explain --all-pending"+c.flags)
			for _, e := range list.Items {
				own, _, code := ask[explanation.Explanation](t, grouped, "explain "+e.Pod.Name+c.flags)
				i := slices.IndexFunc(group.Assignments, func(a explanation.Assignment) bool { return a.Name == e.Pod.Name })
				got, want := []string{e.Node, e.PodGroup.Assignments[0].Node, own.Node, group.Assignments[i].Node}, c.want[e.Pod.Name]
				if !slices.Equal(got, slices.Repeat([]string{want}, len(got))) || (code == ExitYes) != (want != "") {
					t.Errorf("explain puts %s on %q and exits with %d, want node %q", e.Pod.Name, got, code, want)
				}
			}
			if len(list.Items) != len(group.Assignments) {
				t.Errorf("%d pods are listed, want %d", len(list.Items), len(group.Assignments))
			}
		})
	}
}

// The node b1 is so large that the plan puts both members there.
func TestCompetingMembersAreAWarning(t *testing.T) {
	free := nodeDoc("a1") + largeNodeDoc("b1")
	full := free + podDoc("db-0", "StatefulSet", "a1", 1, 4, "") + podDoc("batch-1", "Deployment", "b1", 2, 16, "")
	leaving := allTerminating(full)
	for _, k := range claimKinds {
		t.Run(k.name, func(t *testing.T) {
			cases := func(onLargeNode int) (list []commandCase) {
				rest := k.class + k.offer("a1", 1) + k.offer("b1", onLargeNode) + k.pods(2)
				for name, cluster := range map[string]string{
					"a gang that fits": free + gangOfTwo, "a gang that preempts": full + gangOfTwo, "a gang that waits": leaving + gangOfTwo,
					"a basic group that preempts": full + basicGroup,
				} {
					for _, args := range []string{"simulate", "explain --all-pending", "explain podgroup/train", "explain train-1"} {
						list = append(list, commandCase{name + ": " + args, cluster + rest, "", args, ExitYes, "PodGroup default/train compete for " + k.name})
					}
				}
				return list
			}
			runCases(t, cases(1))
			runSilentCases(t, cases(2))

			object, spec := k.claim("shared")
			one := k.class + k.offer("b1", 1)
			runSilentCases(t, []commandCase{
				{"one claim for both", full + gangOfTwo + one + object + trainPods(1, spec, "train-0", "train-1"), "", "simulate", ExitYes, "compete"},
				{"one member", full + basicGroup + one + k.pods(1), "", "simulate", ExitYes, "compete"},
				{"a basic group that fits in part", free + basicGroup + one + k.pods(2), "", "simulate", ExitNo, "compete"},
			})
		})
	}
}

func TestScoringStrategyIsAWarningForGroups(t *testing.T) {
	const warning = "scoringStrategy is not modelled for the pods of PodGroup default/train"
	two := trainPods(3, "", "train-0", "train-1")
	weights := func(memory int) string {
		return scoringStrategy(t, fmt.Sprintf("type: LeastAllocated, resources: [{name: cpu, weight: 2}, {name: memory, weight: %d}]", memory))
	}
	runCases(t, []commandCase{
		{"a gang", emptyNodes + gangOfTwo + two, "", "explain podgroup/train" + mostAllocated(t), ExitYes, warning},
		{"a basic group that preempts", fullNodes + basicGroup + two, "", "simulate" + mostAllocated(t), ExitYes, warning},
		{"other weights", fullNodes + gangOfTwo + two, "", "simulate" + weights(1), ExitYes, warning},
	})
	runSilentCases(t, []commandCase{
		{"a basic group that fits", emptyNodes + basicGroup + two, "", "simulate" + mostAllocated(t), ExitYes, warning},
		{"the rest gets no node", nodeDoc("a1") + basicGroup + two, "", "simulate" + mostAllocated(t), ExitNo, warning},
		{"equal weights", fullNodes + gangOfTwo + two, "", "simulate" + weights(2), ExitYes, warning},
	})
}

// The file has generated dumps with one pending group, some with devices or local volumes. For each it has what the whole
// cycle of kube-scheduler 1.37.3 did with its stock scores.
func TestGroupsEndAsInKubeSchedulerOrWarn(t *testing.T) {
	file, err := os.Open("testdata/group-cycles.jsonl.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	silent := 0
	for d := json.NewDecoder(text); d.More(); {
		var want struct {
			Name    string
			Victims []string
			Bound   map[string]string
			Dump    json.RawMessage
		}
		if err := d.Decode(&want); err != nil {
			t.Fatal(err)
		}
		played, _, _ := ask[explanation.Simulation](t, string(want.Dump), "simulate")
		if slices.ContainsFunc(played.Warnings, func(w string) bool { return strings.Contains(w, "may evict other pods") }) {
			continue
		}
		silent++
		nodes, victims := course(played)
		if !slices.Equal(victims, want.Victims) || !slices.Equal(slices.Sorted(maps.Keys(nodes)), slices.Sorted(maps.Keys(want.Bound))) {
			t.Errorf("%s: binds %v and evicts %v without a warning, want %v and %v", want.Name, nodes, victims, want.Bound, want.Victims)
		}
	}
	if want := 25; silent < want {
		t.Errorf("%d answers have no warning, want %d", silent, want)
	}
}
