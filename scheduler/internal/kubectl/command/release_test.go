package command

import (
	"strings"
	"testing"
)

const (
	ofShop     = "annotations: {meta.helm.sh/release-name: shop}"
	ofArgoCD   = "annotations: {argocd.argoproj.io/tracking-id: a}"
	inShop     = "labels: {app.kubernetes.io/instance: shop}"
	preInstall = "helm.sh/hook: pre-install"
	preUpgrade = "helm.sh/hook: pre-upgrade"
	succeeded  = ", helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded'"
)

// marked adds to the metadata of an object.
func marked(object, metadata string) string {
	return strings.Replace(object, "metadata: {", "metadata: {"+metadata+", ", 1)
}

func asHook(object, annotations string) string {
	return marked(object, "annotations: {"+annotations+"}")
}

func TestDroppedSettings(t *testing.T) {
	web := func(kind, settings string) string {
		return workloadDoc(kind, "web", settings, templateOf("web", 1, ""))
	}
	installed := func(kind, settings string) string { return emptyNodes + marked(web(kind, settings), ofShop) }
	pods := podDoc("web-a", "Deployment", "a1", 100, 1, "") + podDoc("web-b", "Deployment", "b1", 100, 1, "")
	two, chart := installed("Deployment", "replicas: 2,")+pods, web("Deployment", "")
	autoscaler := doc("autoscaling/v2 HorizontalPodAutoscaler", "h",
		"spec: {scaleTargetRef: {kind: Deployment, name: web}, maxReplicas: 9}")
	scaledBy := func(manager string) string {
		return strings.Replace(two, ofShop, ofShop+", managedFields: [{manager: "+manager+
			`, operation: Update, subresource: scale, fieldsV1: {"f:spec": {"f:replicas": {}}}}]`, 1)
	}
	large := func(settings string) string {
		return workloadDoc("Deployment", "web", settings, templateOf("web", 3, ""))
	}
	tight := nodeDoc("a1") + marked(large("strategy: {type: Recreate},"), ofShop) + podDoc("web-a", "Deployment", "a1", 100, 3, "")
	const scaled = "Helm is assumed to remove .*: replicas;.*scaled from 2 to 1"
	runCases(t, []commandCase{
		{"replicas", two, chart, "simulate", 0, scaled},
		{"for a new autoscaler", two, chart + autoscaler, "simulate", 0, scaled},
		{"whose minimum is higher", two, chart + strings.Replace(autoscaler, "maxReplicas", "minReplicas: 3, maxReplicas", 1),
			"simulate", 0, "^1 pod started.*falls to 1 before .* skips that dip.*scaled from 2 to 1, then to 3,"},
		{"set with kubectl scale", scaledBy("kubectl"), chart, "simulate", 0, scaled},
		{"in an audit", two, chart, "audit", 1, "Helm is assumed to remove .*: replicas;"},
		{"without Helm", emptyNodes + web("Deployment", "replicas: 2,") + pods, chart, "simulate", 0,
			"is unchanged.*assumed to keep .*: replicas;"},
		{"a strategy", tight, workloadDoc("Deployment", "web", "", templateOf("web", 2, "")), "simulate", 1,
			"the rollout keeps.*: strategy.type;"},
		{"a part of one", installed("Deployment", "strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}},"),
			web("Deployment", "strategy: {rollingUpdate: {maxSurge: 1}},"), "simulate", 0,
			"them: strategy.rollingUpdate.maxUnavailable;"},
		{"a partition", installed("StatefulSet", "updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}},"),
			web("StatefulSet", "updateStrategy: {type: RollingUpdate},"), "simulate", 0,
			"them: updateStrategy.rollingUpdate.partition;"},
		{"OnDelete", installed("DaemonSet", "updateStrategy: {type: OnDelete},"), web("DaemonSet", ""), "simulate", 0,
			"them: updateStrategy.type;"},
		{"a Job", installed("Job", "parallelism: 3, completions: 5,"), web("Job", "completions: 5,"), "simulate", 0,
			"^1 pod started.*them: parallelism;"},
	})
	const changes = "is assumed to|scaled from"
	runSilentCases(t, []commandCase{
		{"an autoscaler", two + autoscaler, chart + autoscaler, "simulate", 0, changes},
		{"a higher minimum", two + autoscaler, chart + strings.Replace(autoscaler, "maxReplicas", "minReplicas: 3, maxReplicas", 1),
			"simulate", 0, "falls to|then to"},
		{"a custom autoscaler", scaledBy("proportional-autoscaler"), chart, "simulate", 0, changes},
		{"defaults", installed("Deployment", "replicas: 1, strategy: {rollingUpdate: {maxSurge: 25%}},"), chart,
			"simulate", 0, changes},
		{"defaults of a StatefulSet", installed("StatefulSet", ""), web("StatefulSet", "updateStrategy: {type: RollingUpdate},"),
			"simulate", 0, changes},
		{"a new strategy", installed("Deployment", "strategy: {rollingUpdate: {maxSurge: 3}},"),
			web("Deployment", "strategy: {type: Recreate},"), "simulate", 0, changes},
	})
}

func TestObjectsThatAHookNeeds(t *testing.T) {
	web := deploymentOf("web", 1, 1, "")
	job := func(annotations, fields string) string {
		return asHook(workloadDoc("Job", "m", "", classlessTemplate("m", 3, fields)), annotations)
	}
	upgraded := completeDump + marked(web, ofShop)
	const lower, waits = ", helm.sh/hook-weight: '-1'", "m: its pods need the manifest's .* only after this hook"
	for kind, x := range map[string]struct{ object, reference string }{
		"PriorityClass":  {doc("scheduling.k8s.io/v1 PriorityClass", "x", "value: 5"), "priorityClassName: x"},
		"RuntimeClass":   {doc("node.k8s.io/v1 RuntimeClass", "x", "handler: h"), "runtimeClassName: x"},
		"ServiceAccount": {doc("v1 ServiceAccount", "x", ""), "serviceAccountName: x"},
		"ConfigMap":      {doc("v1 ConfigMap", "x", ""), "volumes: [{name: v, configMap: {name: x}}]"},
		"Secret": {doc("v1 Secret", "x", ""),
			"initContainers: [{name: i, env: [{name: K, valueFrom: {secretKeyRef: {name: x, key: k}}}]}]"},
		"claim": {doc("v1 PersistentVolumeClaim", "x", ""), "volumes: [{name: v, persistentVolumeClaim: {claimName: x}}]"},
	} {
		hook, user := job(preInstall, x.reference)+web, deploymentOf("web", 1, 1, x.reference)
		pod := asHook(doc("v1 Pod", "m", "spec: {containers: [{name: a}], "+x.reference+"}"), preInstall)
		const presync = "argocd.argoproj.io/hook: PreSync"
		t.Run(kind, func(t *testing.T) {
			runCases(t, []commandCase{
				{"an ordinary object", completeDump, x.object + hook, "simulate", 1, waits},
				{"explain", completeDump, x.object + job(preInstall, x.reference), "explain", 1, waits},
				{"audit", completeDump, x.object + hook, "audit", 1, "only after this hook"},
				{"a pod", completeDump, x.object + pod, "explain", 1, waits},
				{"a later name", completeDump, asHook(x.object, preInstall) + hook, "simulate", 1, waits},
				{"another event", completeDump, asHook(x.object, preUpgrade) + hook, "simulate", 1, "another event"},
				{"it is deleted", completeDump, asHook(x.object, preInstall+succeeded) + user, "simulate", 1,
					"web: its pods need .* has been deleted"},
			})
			runSilentCases(t, []commandCase{
				{"a lower weight", completeDump, asHook(x.object, preInstall+lower+succeeded) + hook, "simulate", 0, "need"},
				{"a later hook", completeDump, x.object + job("helm.sh/hook: post-install", x.reference) + web,
					"simulate", 0, "need"},
				{"one wave", completeDump, asHook(x.object, presync) + job(presync, x.reference) + web, "simulate", 0, "need"},
				{"more replicas", completeDump, x.object + job(preInstall, x.reference), "simulate --replicas 1", 0, "need"},
				{"an upgrade of a partial dump", emptyNodes + marked(web, ofShop),
					x.object + job(preUpgrade, x.reference) + web, "simulate", 0, "need"},
			})
		})
	}
	class, secret := doc("scheduling.k8s.io/v1 PriorityClass", "x", "value: 5"), doc("v1 Secret", "x", "")
	quota := func(cpu string) string { return doc("v1 ResourceQuota", "q", "spec: {hard: {requests.cpu: "+cpu+"}}") }
	limits := doc("v1 LimitRange", "l", "spec: {limits: [{type: Container, max: {cpu: 2}}]}")
	const mounts = "volumes: [{name: v, secret: {secretName: x}}]"
	runCases(t, []commandCase{
		{"a new class in an upgrade", upgraded, class + job(preUpgrade, "priorityClassName: x") + web, "simulate", 1, waits},
		{"an old class", upgraded + class, class + job(preUpgrade, "priorityClassName: x") + web, "simulate", 0, "started"},
		{"an optional Secret", completeDump, secret + job(preInstall, strings.Replace(mounts, "x}", "x, optional: true}", 1)),
			"simulate", 0, "^1 pod started"},
		{"a Secret twice", completeDump, asHook(secret, preInstall+lower+succeeded) + secret + job(preInstall, mounts) +
			deploymentOf("web", 1, 1, mounts), "simulate", 0, "^2 pods started"},
		{"later limits", completeDump, quota("2") + limits + job(preInstall, "") + web, "simulate", 0, "^2 pods started"},
		{"a quota that is raised later", upgraded + quota("2"), quota("9") + job(preUpgrade, "") + web, "simulate", 1,
			"limits requests.cpu to 2"},
	})
}

func TestWorkloadsThatAChartLacks(t *testing.T) {
	installed := func(metadata string) string {
		return nodeDoc("a1") + marked(workloadDoc("Deployment", "old", "", templateOf("old", 3, "")), metadata) +
			podDoc("old-a", "Deployment", "a1", 100, 3, "")
	}
	chart := func(cpu int, more string) string {
		return marked(workloadDoc("Deployment", "new", "", templateOf("new", cpu, more)), inShop)
	}
	db := workloadDoc("Deployment", "db", "replicas: 0,", templateOf("db", 1, ""))
	near := strings.Replace(apartFrom("old", ""), "podAntiAffinity", "podAffinity", 1)
	const named = "lacks these workloads of its Helm release: Deployment default/old;"
	runCases(t, []commandCase{
		{"it is in the way", installed(ofShop), chart(3, ""), "simulate", 1, named},
		{"one cycle", installed(ofShop), chart(3, ""), "explain", 1, named},
		{"it is the victim", installed(ofShop), chart(3, ""), "simulate --what-if priority=500", 0, named},
		{"it is needed", installed(ofShop), chart(1, near), "simulate", 0, named},
		{"another workload tells the release", installed(ofShop) + marked(db, ofShop),
			db + workloadDoc("Deployment", "new", "", templateOf("new", 3, "")), "simulate", 1, named},
	})
	const release = "Helm release"
	runSilentCases(t, []commandCase{
		{"there is room", installed(ofShop), chart(1, ""), "simulate", 0, release},
		{"for one cycle too", installed(ofShop), chart(1, ""), "explain", 0, release},
		{"another release", installed(strings.Replace(ofShop, "shop", "blog", 1)), chart(3, ""), "simulate", 1, release},
		{"it is kept", installed(strings.Replace(ofShop, "}", ", helm.sh/resource-policy: keep}", 1)), chart(3, ""),
			"simulate", 1, release},
		{"nothing is applied", installed(ofShop), chart(3, ""), "simulate --replicas 2", 1, release},
	})
}

func TestHooksOfBothTools(t *testing.T) {
	web := func(cpu int) string { return workloadDoc("Deployment", "web", "", templateOf("web", cpu, "")) }
	installed := func(mark string) string {
		return emptyNodes + marked(web(1), mark) + podDoc("web-a", "Deployment", "a1", 100, 1, "")
	}
	chart := func(helm, argo string) string {
		return web(2) + hookJob("m", "helm.sh/hook: '"+helm+"', argocd.argoproj.io/hook: "+argo, 1)
	}
	both := strings.Replace(ofShop, "}", ", argocd.argoproj.io/tracking-id: a}", 1)
	const before, after, never = "m-1 +arrives.*web-1 +arrives", "web-1 +arrives.*m-1 +arrives", "^1 pod started"
	runCases(t, []commandCase{
		{"Helm", installed(ofShop), chart("pre-upgrade", "PostSync"), "simulate", 0, before + ".*as by Helm"},
		{"Argo CD", installed(ofArgoCD), chart("pre-upgrade", "PostSync"), "simulate", 0, after},
		{"Argo CD has taken over", installed(both), chart("pre-upgrade", "PostSync"), "simulate", 0,
			after + ".*as by server-side apply"},
		{"an installation", emptyNodes, chart("pre-install", "PostSync"), "simulate", 0, before},
		{"Helm's other event", installed(ofShop), chart("pre-install", "PreSync"), "simulate", 0, never},
		{"a test for Helm", installed(ofShop), chart("test", "PostSync"), "simulate", 0, never},
		{"which Argo CD runs", installed(ofArgoCD), chart("test", "PostSync"), "simulate", 0, after},
		{"Argo CD skips it", installed(ofArgoCD), chart("pre-upgrade", "Skip"), "simulate", 0, never},
		{"Helm does not", installed(ofShop), chart("", "Skip"), "simulate", 0, "^2 pods started"},
		{"nothing else", emptyNodes, hookJob("m", "argocd.argoproj.io/hook: SyncFail", 1), "simulate", 2,
			`creates no pods: .*\(Job default/m\)`},
	})
}

func TestDeletePolicies(t *testing.T) {
	node, web := nodeDoc("a1"), workloadDoc("Deployment", "web", "", templateOf("web", 3, ""))
	for _, kind := range []string{"DaemonSet", "Deployment", "StatefulSet", "ReplicaSet"} {
		warm := func(app, annotations string) string {
			return asHook(workloadDoc(kind, "warm", "selector: {matchLabels: {app: "+app+"}},", templateOf(app, 2, "")), annotations)
		}
		ran := node + warm("warm", preInstall) + podDoc("warm-0", kind, "a1", 100, 2, "")
		t.Run(kind, func(t *testing.T) {
			runCases(t, []commandCase{
				{"it is deleted", node, warm("warm", preInstall+succeeded) + web, "simulate", 0, "^2 pods started.* 0 left pending"},
				{"explain", node, warm("warm", preInstall+succeeded) + web, "explain", 0, "2 pending pods"},
				{"it stays", node, warm("warm", preInstall) + web, "simulate", 1, "web: 0/1 nodes"},
				{"it outlasts later hooks", node, warm("warm", preInstall+succeeded) + hookJob("z", preInstall, 3),
					"simulate", 1, "z: 0/1 nodes"},
				{"Argo CD deletes it last", node, web + warm("warm",
					"argocd.argoproj.io/hook: PreSync, argocd.argoproj.io/hook-delete-policy: HookSucceeded"),
					"simulate --steps", 0, "web-1 +arrives.*warm-. +is deleted"},
				{"it is replaced", ran, warm("hot", preInstall), "simulate", 0, "^1 pod started.*replace their earlier run"},
				{"that is no outage", ran, warm("hot", preInstall+succeeded), "simulate --fail-on-outage", 0, "^1 pod started"},
				{"it is not replaced", ran, warm("hot", preInstall+", helm.sh/hook-delete-policy: hook-failed"),
					"simulate", 2, "selector cannot be changed"},
				{"it is no sign of a release", ran, warm("warm", preInstall) + hookJob("u", preUpgrade, 1), "simulate", 0,
					"counts as an installation"},
			})
		})
	}
	class := func(value string) string { return doc("scheduling.k8s.io/v1 PriorityClass", "x", "value: "+value) }
	user, full := deploymentOf("web", 1, 4, "priorityClassName: x"), fullNodes+class("0")
	runCases(t, []commandCase{
		{"a class is replaced", full, asHook(class("500"), preInstall) + user, "simulate", 0, "^1 pod started, 1 evicted"},
		{"an ordinary one is not", full, class("500") + user, "simulate", 2, "cannot be changed"},
		{"one of another event stays", full, asHook(class("500"), preUpgrade) + user, "simulate", 1, "^0 pods started, 0 ev"},
	})
}

func TestAClaimThatIsAHook(t *testing.T) {
	// The old claim's disk is in zone a, which is full. A new claim can get one anywhere.
	cluster := func(volumes string) string {
		return emptyNodes + diskInZoneA + requesting("full", 500, "cpu: 4", volumes+"nodeName: a1") +
			doc("storage.k8s.io/v1 StorageClass", "any", "provisioner: disk, volumeBindingMode: WaitForFirstConsumer")
	}
	claim := doc("v1 PersistentVolumeClaim", "data", "spec: {storageClassName: any}")
	web := workloadDoc("Deployment", "web", "", templateOf("web", 1, usesDisk))
	const stays = "volume disk of claim data is in"
	runCases(t, []commandCase{
		{"it is replaced", cluster(""), asHook(claim, preInstall) + web, "simulate", 0, "placed on b1"},
		{"an ordinary one is not", cluster(""), claim + web, "simulate", 1, stays},
		{"nor is one in use", cluster(usesDisk), asHook(claim, preInstall) + web, "simulate", 1, stays},
	})
}

func TestHooksThatExistAlready(t *testing.T) {
	web := deploymentOf("web", 1, 1, "")
	upgraded := completeDump + marked(web, ofShop)
	const kept = ", helm.sh/hook-delete-policy: hook-failed"
	for name, object := range map[string]string{
		"PersistentVolumeClaim default/x": doc("v1 PersistentVolumeClaim", "x", ""),
		"ResourceQuota default/x":         doc("v1 ResourceQuota", "x", "spec: {hard: {pods: 9}}"),
		"PodDisruptionBudget default/x":   pdbDoc("x", "maxUnavailable: 1", 0),
		"PriorityClass x":                 doc("scheduling.k8s.io/v1 PriorityClass", "x", "value: 5"),
	} {
		t.Run(name, func(t *testing.T) {
			runCases(t, []commandCase{{"it is kept", upgraded + object, asHook(object, preUpgrade+kept) + web, "simulate", 0,
				`hooks that exist already, .*: 1 \(` + name + `\); delete them first`}})
			runSilentCases(t, []commandCase{
				{"it is new", upgraded, asHook(object, preUpgrade+kept) + web, "simulate", 0, "exist already"},
				{"it is replaced", upgraded + object, asHook(object, preUpgrade) + web, "simulate", 0, "exist already"},
				{"another event", upgraded + object, asHook(object, preInstall+kept) + web, "simulate", 0, "exist already"},
				{"it is no hook", upgraded + object, object + web, "simulate", 0, "exist already"},
			})
		})
	}
}

func TestObjectsOfAnEarlierRelease(t *testing.T) {
	web := deploymentOf("web", 1, 1, "")
	upgraded := completeDump + marked(web, ofShop)
	for kind, reference := range map[string]string{
		"ServiceAccount": "serviceAccountName: x",
		"Secret":         "initContainers: [{name: i, envFrom: [{secretRef: {name: x}}]}]",
	} {
		job := func(event string) string {
			return asHook(workloadDoc("Job", "m", "", classlessTemplate("m", 1, reference)), event)
		}
		object := doc("v1 "+kind, "x", "")
		chart, assumed := object+job(preUpgrade)+web, "Job default/m is assumed to find "+kind+" x from an earlier release"
		t.Run(kind, func(t *testing.T) {
			runCases(t, []commandCase{
				{"nothing uses it", upgraded, chart, "simulate", 0, "^2 pods started.*" + assumed},
				{"in an audit", upgraded, chart, "audit", 0, assumed},
				{"a Job that never ran", upgraded + job(preUpgrade), chart, "simulate", 0, assumed},
			})
			const silent = "earlier release"
			runSilentCases(t, []commandCase{
				{"a workload uses it", upgraded + deploymentOf("api", 0, 1, reference), chart, "simulate", 0, silent},
				{"a Job has used it", upgraded + withStatus(job(preUpgrade), "succeeded: 1"), chart, "simulate", 0, silent},
				{"only pods are known", emptyNodes + podDoc("web-a", "Deployment", "a1", 0, 1, reference), chart,
					"simulate", 0, silent},
				{"a later hook", upgraded, object + job("helm.sh/hook: post-upgrade") + web, "simulate", 0, silent},
			})
		})
	}
}

func TestUnknownHookEvents(t *testing.T) {
	web := deploymentOf("web", 1, 1, "")
	job := func(annotation string) string {
		return asHook(workloadDoc("Job", "m", "", classlessTemplate("m", 1, "")), annotation)
	}
	const skipped = `^1 pod started.*unknown hook events, .*: 1 \(`
	runCases(t, []commandCase{
		{"misspelt", completeDump, job("helm.sh/hook: pre-instal") + web, "simulate", 0, skipped + `"pre-instal" on Job m`},
		{"no dash", completeDump, job("helm.sh/hook: preinstall") + web, "simulate", 0, skipped + `"preinstall"`},
		{"one of two", completeDump, job("helm.sh/hook: 'pre-install,upgrade'") + web, "simulate", 0, skipped + `"upgrade"`},
		{"Argo CD", completeDump, job("argocd.argoproj.io/hook: PreSnyc") + web, "simulate", 0, skipped + `"PreSnyc"`},
		{"another kind", completeDump, asHook(doc("v1 Secret", "s", ""), "helm.sh/hook: pre") + web, "simulate", 0,
			skipped + `"pre" on Secret s`},
		{"nothing else", completeDump, job("helm.sh/hook: pre-instal"), "simulate", 2, `unknown hook events.*"pre-instal"`},
	})
	var known []commandCase
	for _, annotation := range []string{
		"helm.sh/hook: 'Pre-Install, post-upgrade'", "helm.sh/hook: 'pre-delete,post-rollback'",
		"helm.sh/hook: 'test,test-success'", "argocd.argoproj.io/hook: 'Sync,SyncFail,PostDelete'",
	} {
		known = append(known, commandCase{"known events", completeDump, job(annotation) + web, "simulate", 0, "unknown"})
	}
	runSilentCases(t, known)
}

func TestTheAssumedToolIsNamed(t *testing.T) {
	web := workloadDoc("Deployment", "web", "", templateOf("web", 3, ""))
	chart := func(helm, argo string, cpu int) string {
		return web + hookJob("m", "helm.sh/hook: "+helm+", argocd.argoproj.io/hook: "+argo, cpu)
	}
	node := nodeDoc("a1")
	const assumed = "Job default/m has different hook annotations for Helm and Argo CD; Helm's are followed"
	runCases(t, []commandCase{
		{"it fails with Helm", node, chart("post-install", "PreSync", 2), "simulate", 1, assumed},
		{"it would fail with Argo CD", node, chart("pre-install", "PostSync", 2), "explain", 0, assumed},
		{"Argo CD would skip it", node, chart("post-install", "Skip", 2), "simulate", 1, assumed},
	})
	const silent = "Argo CD"
	runSilentCases(t, []commandCase{
		{"there is room", node, chart("post-install", "PreSync", 1), "simulate", 0, silent},
		{"both agree", node, chart("post-install", "PostSync", 2), "simulate", 1, silent},
		{"Helm has installed it", node + marked(web, ofShop), chart("post-upgrade", "PreSync", 2), "simulate", 1, silent},
	})
}
