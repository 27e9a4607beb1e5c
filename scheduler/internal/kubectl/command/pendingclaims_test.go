package command

import (
	"slices"
	"strings"
	"testing"
)

const (
	ofClassDisk   = "storageClassName: disk"
	markedDefault = `, annotations: {storageclass.kubernetes.io/is-default-class: "true"}`
	inZoneB       = ", nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [b]}]}]}}"
)

func fiveGiSpec(fields string) string {
	return "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}, " + fields + "}"
}

func fiveGiClaim(meta, fields string) string {
	return doc("v1 PersistentVolumeClaim", meta, fiveGiSpec(fields))
}

func fiveGiVolume(meta, fields string) string {
	return doc("v1 PersistentVolume", meta, "spec: {accessModes: [ReadWriteOnce], capacity: {storage: 5Gi}, hostPath: {path: /d}, "+fields+"}")
}

func storageClassDoc(meta, fields string) string {
	return doc("storage.k8s.io/v1 StorageClass", meta, "provisioner: example.com, "+fields)
}

func mountOf(claim string) string {
	return "volumes: [{name: data, persistentVolumeClaim: {claimName: " + claim + "}}]"
}

// podWithPendingClaim needs a whole node. Its claim has the same name.
func podWithPendingClaim(name, fields string) string {
	return podDoc(name, "Job", "", 100, 4, mountOf(name)) + withStatus(fiveGiClaim(name, fields), "phase: Pending")
}

// The expected answers follow syncUnboundClaim of Kubernetes' volume controller.
func TestAManifestFixesAPendingClaim(t *testing.T) {
	classed, classless := podWithPendingClaim("p", ofClassDisk), podWithPendingClaim("p", "")
	named := podWithPendingClaim("p", ofClassDisk+", volumeName: v")
	selecting := podWithPendingClaim("p", ofClassDisk+", selector: {matchLabels: {a: b}}")
	asked := podDoc("p", "Job", "", 100, 4, mountOf("p")) +
		fiveGiClaim("p, annotations: {volume.kubernetes.io/storage-provisioner: example.com}", ofClassDisk)
	class, byDefault, disk := storageClassDoc("disk", ""), storageClassDoc("disk"+markedDefault, ""), fiveGiVolume("v", ofClassDisk)
	static := func(class string) string {
		return strings.Replace(class, "example.com", "kubernetes.io/no-provisioner", 1)
	}
	const onlyInB = "allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [b]}]}]"
	const delayed = "volumeBindingMode: WaitForFirstConsumer"
	for _, c := range []struct{ name, cluster, manifest, victims string }{
		{"a new volume", classed, disk, "db-0"},
		{"a named volume need not be selected", podWithPendingClaim("p", ofClassDisk+", volumeName: v, selector: {matchLabels: {a: b}}"), disk, "db-0"},
		{"a new volume in one zone", classed, fiveGiVolume("v", ofClassDisk+inZoneB), "batch-1 db-0"}, // the replacement of batch-1 evicts too
		{"a new volume beside a broken driver", classed + class, disk, "db-0"},
		{"a new volume without a class", classless, fiveGiVolume("v", "") + static(byDefault), "db-0"},
		{"the volume that the claim names", named, disk, "db-0"},
		{"a volume that names the claim", classed, fiveGiVolume("v", "claimRef: {namespace: default, name: p}"), "db-0"},
		{"a selected volume", selecting, fiveGiVolume("v, labels: {a: b}", ofClassDisk), "db-0"},
		{"one volume for two claims", classed + podWithPendingClaim("q", ofClassDisk) + class, disk, "db-0"},
		{"two volumes for two claims", classed + podWithPendingClaim("q", ofClassDisk), disk + fiveGiVolume("w", ofClassDisk), "batch-1 db-0"},
		{"a new class", classed, class, "db-0"},
		{"a class that has been deleted", asked + storageClassDoc("other", ""), class, "db-0"},
		{"a new default class", classless, byDefault, "db-0"},
		{"a new default class for one zone", classless, storageClassDoc("disk"+markedDefault, onlyInB), "batch-1 db-0"},
		{"a class becomes the default", classless + class, byDefault, "db-0"},
		{"a delayed class becomes the default", classless + storageClassDoc("disk", delayed), storageClassDoc("disk"+markedDefault, delayed), "db-0"},
		{"the default class has an old volume", classless + static(class) + disk, static(byDefault), "db-0"},
		{"the claim gets a class", classless + class, fiveGiClaim("p", ofClassDisk), "db-0"},
		{"the claim gets a class and a volume", classless + disk, fiveGiClaim("p", ofClassDisk+", volumeName: v"), "db-0"},
		{"a new claim names the volume in vain", classed, disk + fiveGiClaim("q", "storageClassName: other, volumeName: v"), "db-0"},

		{"a small volume", classed + class, strings.Replace(disk, "5Gi", "4Gi", 1), ""},
		{"a read-only volume", classed + class, strings.Replace(disk, "ReadWriteOnce", "ReadOnlyMany", 1), ""},
		{"a block volume", classed + class, fiveGiVolume("v", ofClassDisk+", volumeMode: Block"), ""},
		{"a volume of another class", classed + class, fiveGiVolume("v", "storageClassName: other"), ""},
		{"a volume for another claim", classed + class, fiveGiVolume("v", ofClassDisk+", claimRef: {namespace: default, name: q}"), ""},
		{"a volume that is not named", named, class + fiveGiVolume("w", ofClassDisk), ""},
		{"a volume that is not selected", selecting, class + disk, ""},
		{"a released volume", classed + withStatus(disk, "phase: Released"), disk, ""},
		{"a bound volume that the dump omits", classed + withStatus(fiveGiClaim("q", ofClassDisk+", volumeName: v"), "phase: Bound"), disk, ""},
		{"the same class", classed + class, class, ""},
		{"the same claim", classed + class, fiveGiClaim("p", ofClassDisk), ""},
		{"a class that the dump omits", asked, class, ""},
		{"its own class becomes the default", classed + class, byDefault, ""},
		{"another class becomes the default", classed, storageClassDoc("other"+markedDefault, ""), ""},
		{"a class that is not the default", classless, class, ""},
		{"a class without a driver", classed, static(class), ""},
		{"a claim that wants no class", podWithPendingClaim("p", `storageClassName: ""`), byDefault, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			chart := c.manifest + deploymentOf("web", 1, 0, "")
			code, stdout, stderr := run([]byte(chart), "simulate", "-o", "name", "-f", manifest(t, fullNodes+c.cluster), "--pod-file", "-")
			victims := strings.Fields(strings.ReplaceAll(stdout, "pod/", ""))
			slices.Sort(victims)
			if code == ExitError || strings.Join(victims, " ") != c.victims {
				t.Errorf("exit code %d and the victims %v, want %q:\n%s", code, victims, c.victims, stderr)
			}
		})
	}
}

// The controller tries a new claim at once, and a pending one only at its next pass. That is a race, so there is a warning.
func TestANewClaimGetsANewVolumeBeforeAPendingClaim(t *testing.T) {
	cluster, disk := emptyNodes+podWithPendingClaim("p", ofClassDisk), fiveGiVolume("v", ofClassDisk)
	set := func(replicas string) string {
		claims := "volumeClaimTemplates: [{metadata: {name: data}, " + fiveGiSpec(ofClassDisk) + "}],"
		return workloadDoc("StatefulSet", "db", "replicas: "+replicas+", "+claims, classlessTemplate("db", 1, ""))
	}
	inB := fiveGiVolume("v", ofClassDisk+inZoneB)
	own := emptyNodes + withStatus(fiveGiClaim("data-db-0", ofClassDisk), "phase: Pending")
	runCases(t, []commandCase{
		{"a claim", cluster, disk + fiveGiClaim("data", ofClassDisk) + userOfClaim, "simulate", 0, "^1 pod started.*default/p may get it first"},
		{"a claim template", cluster, disk + set("1"), "simulate", 0, "^1 pod started.*default/p may get it first"},
		{"a volume for each", cluster, disk + fiveGiVolume("w", ofClassDisk) + set("1"), "simulate", 0, "^2 pods started"},
		{"a default class provisions for the pending claim", emptyNodes + podWithPendingClaim("p", ""),
			storageClassDoc("disk"+markedDefault, "") + inB + set("1"), "simulate", 0, "^2 pods started.*db-0 +is placed on b1"},
		{"its own claim is pending", own, disk + set("1"), "simulate", 0, "^1 pod started"},
		{"the second member waits for the first", own, disk + set("2"), "simulate", 1, "^1 pod started"},
	})
	runSilentCases(t, []commandCase{
		{"enough volumes", cluster, disk + fiveGiVolume("w", ofClassDisk) + set("1"), "simulate", 0, "may get it first"},
		{"a pending claim of another class", emptyNodes + podWithPendingClaim("p", "storageClassName: other"), disk + set("1"), "simulate", 0, "may get it first"},
	})
}
