package command

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.com/preemption/internal/evictedfor"
)

// A job's old pod leaves a1 in 20 seconds. Its new pod could evict batch-1 from b1.
func TestARestartedJobWaitsOnlyUnderThePlugin(t *testing.T) {
	base, plugin := nodesAtNoon+podDoc("batch-1", "Deployment", "b1", 1, 4, ""), pluginProfile(t, "")
	restarted := func(more, due string) string {
		return marked(podDoc("train-1", "Job", "a1", 100, 4, more), due) + podDoc("train-2", "Job", "", 100, 4, more)
	}
	job, gang := base+restarted("", inTwenty), base+strings.Replace(gangOfTwo, "minCount: 2", "minCount: 1", 1)+restarted(inTrain, inTwenty)
	const evicts = "^pod/batch-1\n"
	runCases(t, []commandCase{
		{"a pod", job, "", "explain train-2" + plugin, 0, "It fits on node a1 once.*default/train-1, at most 20s more. It waits, and evicts nobody."},
		{"a simulated pod", job, "", "simulate" + plugin, 0, "1 pod started, 0 evicted.*after 20s: 0 preemptions"},
		{"a gang", gang, "", "explain train-2 -o jsonpath={.node},{.victims},{.waitsFor[*].name}" + plugin, 0, `^a1,\[\],train-1`},
		{"a gang in words", gang, "", "explain train-2" + plugin, 0, "default/train-1, at most 20s more. It waits, and evicts nobody."},
		{"a simulated gang", gang, "", "simulate" + plugin, 0, "1 pod started, 0 evicted.*after 20s: 0 preemptions"},

		{"kube-scheduler's pod", job, "", "explain train-2 -o name", 0, evicts},
		{"kube-scheduler's simulation", job, "", "simulate -o name", 0, evicts},
		{"kube-scheduler's gang", gang, "", "explain train-2 -o name", 0, evicts},
		{"an overdue pod", base + restarted("", longAgo), "", "explain train-2 -o name" + plugin, 0, evicts},
	})
}

// The victims of some decisions hang on nodes of their own, and web-1 runs on b1.
func TestThePluginsPodStopsAfterThreeStuckDecisions(t *testing.T) {
	var c stampedCluster
	cluster := func(preemptor string, decisions int) string {
		docs := c.node("b1") + c.running("web-1", "b1", 1, 4, 2*time.Hour, "") + podDoc("api-1", "Deployment", "", 100, 4, "")
		for i := range decisions {
			named := evictedfor.PreemptorNamed("default", preemptor, preemptor)
			node, value := fmt.Sprint("a", i), evictedfor.Decision(named, named, fmt.Sprint(i))
			docs += c.node(node) + strings.Replace(c.victim("hangs-"+node, node, 1, 4, time.Hour), "PreemptionByScheduler",
				fmt.Sprintf("PreemptionByScheduler, message: %q", "default-scheduler"+evictedfor.Note(value)+": preempting"), 1)
		}
		return docs
	}
	plugin := pluginProfile(t, "")
	runCases(t, []commandCase{
		{"three", cluster("api-1", 3), "", "explain api-1" + plugin, 1, "protected by the limit on evictions while its victims are stuck"},
		{"three in a simulation", cluster("api-1", 3), "", "simulate" + plugin, 1, "0 evicted"},
		{"the cause in a simulation", cluster("api-1", 3), "", "simulate -o wide" + plugin, 1, "evicts nobody more"},
		{"two", cluster("api-1", 2), "", "explain api-1 -o name" + plugin, 0, "^pod/web-1\n"},
		{"three of another pod", cluster("other-1", 3), "", "explain api-1 -o name" + plugin, 0, "^pod/web-1\n"},
		{"kube-scheduler has no such limit", cluster("api-1", 3), "", "explain api-1 -o name", 0, "^pod/web-1\n"},
	})
}
