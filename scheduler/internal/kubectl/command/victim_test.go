package command

import "testing"

func TestVictimByName(t *testing.T) {
	event := func(namespace, pod string) string {
		return doc("v1 Event", pod, "involvedObject: {kind: Pod, uid: old, namespace: "+namespace+", name: "+pod+"}, "+
			"reason: Preempted, message: Preempted by pod urgent-a on node a1")
	}
	cluster := nodeDoc("a1") + podDoc("urgent-a", "Deployment", "a1", 900, 4, "") +
		podDoc("db-0", "StatefulSet", "", 1, 1, "") +
		event("default", "task") + event("default", "db-0") + event("ml", "train")
	failed := withStatus(podDoc("web-a", "Deployment", "a1", 1, 1, ""),
		`phase: Failed, reason: Preempting, conditions: [{type: DisruptionTarget, status: "True"}]`)
	const by = " for pod default/urgent-a"
	runCases(t, []commandCase{
		{"gone", cluster, "", "explain task", 2, "scheduler preempted a pod default/task" + by +
			".*who task -n default"},
		{"in a namespace", cluster, "", "explain ml/train", 2, "preempted a pod ml/train" + by},
		{"can-evict", cluster, "", "can-evict task", 2, "preempted a pod default/task" + by},
		{"pending again", cluster, "", "explain db-0", 1, "preempted a pod default/db-0" + by},
		{"by a kubelet", cluster + failed, "", "explain web-a", 2, "the kubelet preempted"},
		{"who", cluster, "", "who task -o name", 1, "^pod/task\nW"},
		{"of any namespace", cluster, "", "who pod/train -o name", 1, "^pod/train\nW"},
		{"or of one", cluster, "", "who default/train", 0, "^No preemptions"},
		{"never preempted", cluster, "", "who urgent-a", 0, "^No preemptions"},
		{"no pod", cluster, "", "who deploy/web", 2, "-l selects"},
	})
	runSilentCases(t, []commandCase{{"no such pod", cluster, "", "explain other", 2, "preempted"}})
}
