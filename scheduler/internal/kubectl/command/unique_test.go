package command

import (
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

func readyDoc(pod string) string {
	return strings.TrimSuffix(pod, "}\n") + `, status: {conditions: [{type: Ready, status: "True"}]}}` + "\n"
}

func withMetadata(object, field string) string {
	return strings.Replace(object, "metadata: {", "metadata: {"+field+", ", 1)
}

// filledBy returns a node that one ready pod of the workload fills.
func filledBy(workload, kind, node string) string {
	return readyDoc(podDoc(workload+"-"+node, kind, node, 1, 4, "")) + nodeDoc(node)
}

// The first of the equally good nodes has a pod of web. The last two have the replicas of search.
func TestUniqueAndUnreadyPodsAreReadFromTheInput(t *testing.T) {
	const keep = `annotations: {karpenter.sh/do-not-disrupt: "true"}`
	on := withPluginArgs(t, "")
	first := filledBy("web", "Deployment", "a1")
	second := readyDoc(podDoc("web-b1", "Deployment", "b1", 500, 4, "")) + nodeDoc("b1")
	rest := filledBy("search", "Deployment", "c1") + filledBy("search", "Deployment", "d1") + podDoc("p", "Job", "", 100, 4, "")
	for _, question := range []string{"explain p" + on, "simulate" + on} {
		runCases(t, []commandCase{
			{"a spare replica", first + second + rest, "", question, 0, "^pod/web-a1\n"},
			{"annotated", withMetadata(first, keep) + second + rest, "", question, 0, "^pod/search-c1\n"},
			{"a workflow", strings.ReplaceAll(first+second, "ReplicaSet", "Workflow") + rest, "", question, 0, "^pod/search-c1\n"},
			{"the only ready pod", first + strings.Replace(second, `"True"`, `"False"`, 1) + rest, "", question, 0, "^pod/search-c1\n"},
		})
	}
	failing := first + readyDoc(podDoc("web-b1", "Deployment", "b1", 1, 4, "tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute}]")) + nodeDoc("b1") + rest
	runCases(t, []commandCase{{"the other's node fails", failing, "", `explain p --what-if "node b1=fail"` + on, 0, "^pod/search-c1\n"}})
}

func TestReplacementOfAReadyPodBeginsUnready(t *testing.T) {
	contents := &dump.Contents{Namespace: "default"}
	if err := contents.Read(strings.NewReader(filledBy("step", "Workflow", "a1")), "the test"); err != nil {
		t.Fatal(err)
	}
	s, err := situation.New(contents, preemption.Release137, nil, situation.Config{})
	if err != nil {
		t.Fatal(err)
	}
	if created, err := s.Create(s.Cluster.Pod("default", "step-a1")); err != nil || !created.NotReady || !created.Unique {
		t.Errorf("got %#v and %v, want a unique pod that is not ready", created, err)
	}
}

// Both replicas of search are ready. Only the pod of web on the first node can be evicted instead.
func TestPodWithoutAReadyCondition(t *testing.T) {
	const unready = `status: {phase: Running, conditions: [{type: Ready, status: "False"}]}`
	const ready = `status: {phase: Running, conditions: [{type: Ready, status: "True"}]}`
	web := func(node string, priority int, status string) string {
		return strings.TrimSuffix(podDoc("web-"+node, "Deployment", node, priority, 4, ""), "}\n") + ", " + status + "}\n" + nodeDoc(node)
	}
	rest := filledBy("search", "Deployment", "c1") + filledBy("search", "Deployment", "d1") + podDoc("p", "Job", "", 100, 4, "")
	for _, c := range []struct{ name, first, second, victim string }{
		{"the only one that serves", "status: {phase: Running}", unready, "search-c1"},
		{"the only one that serves has no status", "status: {}", unready, "search-c1"},
		{"a running sibling", ready, "status: {phase: Running}", "web-a1"},
		{"a sibling that was just bound", ready, "status: {phase: Pending}", "search-c1"},
	} {
		cluster := web("a1", 1, c.first) + web("b1", 500, c.second) + rest
		for _, question := range []string{"explain p", "simulate"} {
			runCases(t, []commandCase{{c.name, cluster, "", question + withPluginArgs(t, ""), 0, "^pod/" + c.victim + "\n"}})
		}
	}
}
