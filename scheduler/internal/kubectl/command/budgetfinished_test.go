package command

import "testing"

// A Job's finished pod has the labels of a service, so the disruption controller cannot count the service's replicas.
func TestFinishedPodMakesAPDBFail(t *testing.T) {
	const failed = `conditions: [{type: DisruptionAllowed, status: "False", reason: SyncFailed}]`
	finished := func(kind, node string) string {
		return withStatus(podDoc("web-done-"+node, kind, node, 1, 1, ""), podDone)
	}
	web := nodesAtNoon + podDoc("web-1", "Deployment", "a1", 1, 1, "") + podDoc("web-2", "Deployment", "b1", 1, 1, "")
	cluster, here, elsewhere := web+webPDB("web", "maxUnavailable: 1", failed), finished("Job", "a1"), finished("Job", "b1")
	small := doc("v1 Pod", "small", podSpec(1, 0, ""))
	chart := func(limit string) string { return small + webPDB("web", limit, "") }
	urgent := doc("v1 Pod", "urgent", podSpec(100, 4, "")) + webPDB("web", "maxUnavailable: 1", "")
	cache := nodeDoc("c1") + podDoc("cache-1", "Deployment", "c1", 2, 1, "")
	job := doc("batch/v1 Job", "web", "spec: {template: "+templateOf("web", 1, "restartPolicy: Never")+"}")
	completed := withStatus(job, `succeeded: 1, conditions: [{type: Complete, status: "True"}]`)
	const drain, blocked, passes = "simulate" + drainA1, "web-1 on a1, by PDB web", "1 evicted, 1 moved"
	runCases(t, []commandCase{
		{"another victim", cluster + cache + elsewhere, urgent, "simulate -o name", 0, "^pod/cache-1\n"},
		{"the victim without that pod", cluster + cache, urgent, "simulate -o name", 0, "^pod/web-1\n"},
		{"a manifest repeats the PDB", cluster + elsewhere, chart("maxUnavailable: 1"), drain, 1, blocked},
		{"it repeats the Job too", cluster + elsewhere + completed, chart("maxUnavailable: 1") + job, drain, 1, blocked},
		{"a new PDB with a percentage", web + elsewhere, chart("minAvailable: 50%"), drain, 1, blocked},
		{"a minimum needs no replicas", cluster + elsewhere, chart("minAvailable: 1"), drain, 0, passes},
		{"a Deployment's finished pod", web + finished("Deployment", "b1"), chart("maxUnavailable: 1"), drain, 0, passes},
		{"another namespace", web + marked(elsewhere, "namespace: other"), chart("maxUnavailable: 1"), drain, 0, passes},

		{"the drain deletes the pod", cluster + here, "", drain, 0, passes},
		{"the PDB then recovers", cluster + here + podDoc("web-3", "Deployment", "a1", 1, 1, ""), "", drain, 0, "2 evicted, 2 moved"},
		{"also for one pod", cluster + here + small, "", "explain small -o jsonpath=/{.blockedEvictions}/" + drainA1, 0, "^//"},
		{"another such pod stays", cluster + here + elsewhere, "", drain, 1, blocked},
		{"a finalizer holds the pod", cluster + marked(here, longAgo+", "+hasCleanup), "", drain, 1, blocked},
	})
}
