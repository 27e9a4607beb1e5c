package command

import "testing"

// These tests are about pods that wait or stop for a reason beyond the scheduler's decision.

func TestClaimThatWaitsForItsDriver(t *testing.T) {
	cluster := func(annotations string) string {
		return emptyNodes + podDoc("db-1", "Deployment", "", 1, 1, "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]") +
			doc("storage.k8s.io/v1 StorageClass", "disk", "provisioner: disk.example.com, volumeBindingMode: WaitForFirstConsumer") +
			doc("v1 PersistentVolumeClaim", "data, annotations: {"+annotations+"}",
				"spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
	}
	waiting := cluster("volume.kubernetes.io/selected-node: b1, volume.kubernetes.io/storage-provisioner: disk.example.com")
	for _, question := range []string{"explain db-1", "explain db-1 -o name", "explain --all-pending", "explain deploy/db", "simulate"} {
		runCases(t, []commandCase{{question, waiting, "", question, 0, "default/data waits for a volume from disk.example.com.*describe pvc data -n default"}})
		runSilentCases(t, []commandCase{
			{"a new claim", cluster(""), "", question, 0, "waits for a volume"},
			{"the scheduler has tried", waiting, "", question, 0, "come to it yet"},
		})
	}
}

// webWithStatus fills the only node.
func webWithStatus(meta, status string) string {
	return nodeDoc("a1") + doc("v1 Pod", "web"+meta, podSpec(1, 4, "nodeName: a1")+", status: {"+status+"}")
}

func disruptedBy(reason string) string {
	return `conditions: [{type: DisruptionTarget, status: "True", reason: ` + reason + `, message: low on disk}]`
}

func TestBoundPodThatHasNotStarted(t *testing.T) {
	runCases(t, []commandCase{
		{"pending", webWithStatus("", "phase: Pending"), "", "explain web", 2, "has not started there.*describe pod web -n default"},
		{"running", webWithStatus("", "phase: Running"), "", "explain web", 2, "is not pending.*can-evict"},
	})
}

func TestWhoQuotesAnotherDisruption(t *testing.T) {
	evicted := webWithStatus("", "phase: Failed, "+disruptedBy("TerminationByKubelet"))
	runCases(t, []commandCase{
		{"node pressure", evicted, "", "who web", 0, `\(TerminationByKubelet\): low on disk`},
		{"a selector", evicted, "", "who -l app!=db", 0, "low on disk"},
		{"its own limit", webWithStatus("", "phase: Failed, reason: Evicted, message: too large"), "", "who web", 0, `\(Evicted\): too large`},
	})
	runSilentCases(t, []commandCase{
		{"all pods", evicted, "", "who", 0, "another reason"},
		{"another selector", evicted, "", "who -l app=db", 0, "another reason"},
		{"another namespace", evicted, "", "who web -n shop", 0, "another reason"},
		{"healthy", webWithStatus("", "phase: Running"), "", "who web", 0, "another reason"},
		{"a kubelet preempts", webWithStatus("", "reason: Preempting, "+disruptedBy("TerminationByKubelet")), "", "who web", 1, "another reason"},
	})
}

func TestVictimThatWasNotDeleted(t *testing.T) {
	const warning = "default/web was chosen as a victim, but has not been deleted"
	chosen, urgent := "phase: Running, "+disruptedBy("PreemptionByScheduler"), podDoc("p", "Job", "", 100, 4, "")
	denied, deleted := webWithStatus("", chosen)+urgent, webWithStatus(`, deletionTimestamp: "2026-01-01T00:00:00Z"`, chosen)+urgent
	runCases(t, []commandCase{{"who", denied, "", "who", 1, warning}, {"explain", denied, "", "explain p", 0, warning}})
	runSilentCases(t, []commandCase{{"who", deleted, "", "who", 1, warning}, {"explain", deleted, "", "explain p", 0, warning}})
}
