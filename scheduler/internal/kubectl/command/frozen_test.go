package command

import (
	"regexp"
	"strings"
	"testing"
)

// The immutable fields are those of ValidateStatefulSetUpdate in Kubernetes.
func TestRefusedStatefulSetUpdate(t *testing.T) {
	const spec = "serviceName: db, volumeClaimTemplates: [{metadata: {name: data, labels: {chart: db-1}}, " +
		"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}],"
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(spec) }
	db := func(spec string, cpu int) string {
		return workloadDoc("StatefulSet", "db", spec, templateOf("db", cpu, ""))
	}
	stored := with("{metadata: {", "{apiVersion: v1, kind: PersistentVolumeClaim, status: {phase: Pending}, metadata: {creationTimestamp: null, ",
		"accessModes", "volumeMode: Filesystem, accessModes")
	disks := emptyNodes + doc("storage.k8s.io/v1 StorageClass", `disk, annotations: {storageclass.kubernetes.io/is-default-class: "true"}`,
		"provisioner: disk, volumeBindingMode: WaitForFirstConsumer")
	running := disks + db(stored, 1) + podDoc("db-0", "StatefulSet", "a1", 100, 1, "")
	refusal := func(field string) string {
		return "StatefulSet default/db would be refused, because spec." + regexp.QuoteMeta(field) + " cannot be changed.*--cascade=orphan"
	}
	relabelled, labels := with("db-1", "db-2"), refusal("volumeClaimTemplates[0].metadata.labels")
	forced := workloadDoc("StatefulSet", "db, "+fluxForces, relabelled, templateOf("db", 1, ""))
	shorterHistory := db(spec+" revisionHistoryLimit: 2,", 1)
	runCases(t, []commandCase{
		{"a chart's version", running, db(relabelled, 1), "simulate", ExitYes, "^0 pods started.*" + labels},
		{"with a rollout", running, db(relabelled, 2), "simulate", ExitYes, "^1 pod started.*" + labels},
		{"explain", running, db(relabelled, 1), "explain", ExitYes, labels},
		{"audit", running, db(relabelled, 1), "audit", ExitYes, labels},
		{"a larger claim", running, db(with("1Gi", "2Gi"), 1), "simulate", ExitYes, refusal("volumeClaimTemplates[0].spec")},
		{"an annotation", running, db(with("labels:", "annotations: {a: b}, labels:"), 1), "simulate", ExitYes,
			refusal("volumeClaimTemplates[0].metadata.annotations")},
		{"one more claim", running, db(with("[{metadata", "[{metadata: {name: logs}}, {metadata"), 1), "simulate", ExitYes,
			refusal("volumeClaimTemplates")},
		{"two fields", running, db(with("serviceName: db", "podManagementPolicy: Parallel, serviceName: other"), 1), "simulate", ExitYes,
			refusal("serviceName and spec.podManagementPolicy")},
		{"the history on 1.32", running, shorterHistory, "simulate --kubernetes-version 1.32", ExitYes, refusal("revisionHistoryLimit")},
		{"Flux forces a chart's version", running, forced, "simulate", ExitYes, "^1 pod started.*told to force"},
	})
	runSilentCases(t, []commandCase{
		{"it is not called unchanged", running, db(relabelled, 1), "simulate", ExitYes, "is unchanged"},
		{"nor without replicas", disks + db(stored+" replicas: 0,", 1), db(relabelled, 1), "simulate", ExitYes, "is unchanged"},
		{"the server's defaults", running, db(with("1Gi", "1024Mi", "labels:", "annotations: {}, labels:"), 1), "simulate", ExitYes, "refused"},
		{"mutable fields", running, db(spec+" replicas: 2, minReadySeconds: 5,", 2), "simulate", ExitYes, "refused"},
		{"the history on 1.33", running, shorterHistory, "simulate --kubernetes-version 1.33", ExitYes, "refused"},
		{"a new StatefulSet", disks, db(relabelled, 1), "simulate", ExitYes, "refused"},
		{"a forced one", running, forced, "simulate", ExitYes, "refused"},
	})
}
