package command

import (
	"strings"
	"testing"
)

func TestJobsSchedulingIsAWarning(t *testing.T) {
	const (
		gang    = "scheduling: {schedulingPolicy: {gang: {}}},"
		warning = "a Job's spec.scheduling, as in default/train, is not modelled"
	)
	template := templateOf("train", 3, "restartPolicy: Never")
	job := func(spec string) string {
		return workloadDoc("Job", "train", "parallelism: 2, completions: 2, "+spec, template)
	}
	cronJob := doc("batch/v1 CronJob", "train", "spec: {schedule: '@daily', jobTemplate: {spec: {"+gang+" template: "+template+"}}}")
	runCases(t, []commandCase{
		{"simulate", fullNodes, job(gang), "simulate", ExitYes, warning},
		{"explain", fullNodes, job(gang), "explain", ExitYes, warning},
		{"a basic group", fullNodes, job("scheduling: {schedulingPolicy: {basic: {}}},"), "simulate", ExitYes, warning},
		{"a CronJob", fullNodes, cronJob, "simulate", ExitYes, warning},
	})
	advised := strings.Replace(job(gang), "restartPolicy", inTrain+"restartPolicy", 1)
	started := emptyNodes + job(gang) + gangOfTwo + trainPods(3, "", "train-0", "train-1")
	runSilentCases(t, []commandCase{
		{"the advice is followed", fullNodes, gangOfTwo + advised, "simulate", ExitYes, "not modelled"},
		{"an ordinary Job", fullNodes, job(""), "simulate", ExitYes, "not modelled"},
		{"a Job of the cluster", started, "", "simulate", ExitYes, "not modelled"},
		{"a release without the field", on136(fullNodes), job(gang), "simulate", ExitYes, warning},
	})
}

func TestMembersPreferencesAreAWarning(t *testing.T) {
	const (
		noDisk   = "{matchExpressions: [{key: disk, operator: DoesNotExist}]}"
		nearDB   = "[{weight: 1, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}}]"
		spread   = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: train}}, "
		affinity = "the preferred affinity of the pods of PodGroup default/train is not modelled"
	)
	prefers := func(kind, terms string) string {
		return "affinity: {" + kind + ": {preferredDuringSchedulingIgnoredDuringExecution: " + terms + "}}"
	}
	for name, c := range map[string]struct{ cluster, spec, warning string }{
		"node affinity": {fullNodes, prefers("nodeAffinity", "[{weight: 1, preference: "+noDisk+"}]"), affinity},
		"pod affinity":  {fullNodes, prefers("podAffinity", nearDB), affinity},
		"anti-affinity": {fullNodes, prefers("podAntiAffinity", nearDB), affinity},
		"a soft spread": {fullNodes, spread + "whenUnsatisfiable: ScheduleAnyway}]", "ScheduleAnyway of the pods of PodGroup default/train is not"},
		"a soft taint": {fullNodes + taintedNode("PreferNoSchedule"), "",
			"PreferNoSchedule, such as spot on node c1, are not modelled for the pods of PodGroup default/train"},
	} {
		t.Run(name, func(t *testing.T) {
			members := trainPods(3, c.spec, "train-0", "train-1")
			template := templateOf("train", 3, "restartPolicy: Never, "+inTrain+c.spec)
			job := workloadDoc("Job", "train", "parallelism: 2,", template)
			running := nodeDoc("d1") + basicGroup + trainPod("train-0", "d1", 100, c.spec)
			runningGang := strings.Replace(running, "basic: {}", "gang: {minCount: 1}", 1)
			single := podDoc("web-1", "Deployment", "", 100, 3, c.spec)
			runCases(t, []commandCase{
				{"a member", c.cluster + gangOfTwo + members, "", "explain train-0", ExitYes, c.warning},
				{"a gang", c.cluster + gangOfTwo + members, "", "explain podgroup/train", ExitYes, c.warning},
				{"a basic group", c.cluster + basicGroup + members, "", "simulate", ExitYes, c.warning},
				{"on 1.38", c.cluster + gangOfTwo + members, "", "simulate --kubernetes-version 1.38", ExitYes, c.warning},
				{"a manifest", c.cluster, gangOfTwo + job, "simulate", ExitYes, c.warning},
				{"a drained member", c.cluster + runningGang, "", "simulate --what-if node/d1=drain", ExitYes, c.warning},
			})
			runSilentCases(t, []commandCase{
				{"no group", c.cluster + single, "", "simulate", ExitYes, "not modelled"},
				{"a pod outside the group", c.cluster + gangOfTwo + members + single, "", "explain web-1", ExitYes, "not modelled"},
				{"a running member", c.cluster + running, "", "simulate", ExitYes, "not modelled"},
				{"on 1.36", on136(c.cluster + basicGroup + members), "", "simulate", ExitYes, "not modelled"},
			})
		})
	}

	gang := func(spec string) string { return fullNodes + gangOfTwo + trainPods(3, spec, "train-0", "train-1") }
	tolerates := func(effect string) string {
		return "tolerations: [{key: spot, operator: Exists, effect: '" + effect + "'}]"
	}
	soft := taintedNode("PreferNoSchedule")
	runCases(t, []commandCase{
		{"a toleration of another effect", soft + gang(tolerates("NoSchedule")), "", "simulate", ExitYes, "PreferNoSchedule, such as spot"},
		{"one member lacks the toleration", soft + gang(tolerates("")) + trainPods(1, "", "train-2"), "", "simulate", ExitYes, "such as spot"},
	})
	runSilentCases(t, []commandCase{
		{"no preference", gang(""), "", "simulate", ExitYes, "not modelled"},
		{"an empty list", gang(prefers("nodeAffinity", "[]")), "", "simulate", ExitYes, "not modelled"},
		{"required anti-affinity", gang(apartFrom("train", "")), "", "simulate", ExitYes, "not modelled"},
		{"a hard spread", gang(spread + "whenUnsatisfiable: DoNotSchedule}]"), "", "simulate", ExitYes, "not modelled"},
		{"a hard taint", taintedNode("NoSchedule") + gang(""), "", "simulate", ExitYes, "not modelled"},
		{"a tolerated taint", soft + gang(tolerates("PreferNoSchedule")), "", "simulate", ExitYes, "not modelled"},
		{"a toleration of all effects", soft + gang(tolerates("")), "", "simulate", ExitYes, "not modelled"},
	})
}

// The tainted node is the emptier one. A pod of a basic group that fits gets all scores, and so needs no warning.
func TestADrainedPodOfABasicGroupAvoidsASoftTaint(t *testing.T) {
	cluster := taintedNode("PreferNoSchedule") + nodeDoc("d1") + nodeDoc("e1") + podDoc("db-0", "StatefulSet", "e1", 1, 1, "") +
		basicGroup + trainPod("train-0", "d1", 100, "")
	const drain = "simulate --what-if node/d1=drain"
	runCases(t, []commandCase{
		{"the taint", cluster, "", drain, ExitYes, "train-0~2 +is placed on e1"},
		{"no taint", strings.Replace(cluster, taintedNode("PreferNoSchedule"), nodeDoc("c1"), 1), "", drain, ExitYes, "train-0~2 +is placed on c1"},
	})
	runSilentCases(t, []commandCase{{"no warning", cluster, "", drain, ExitYes, "not modelled"}})
}

func taintedNode(effect string) string {
	return strings.Replace(nodeDoc("c1"), "status:", "spec: {taints: [{key: spot, effect: "+effect+"}]}, status:", 1)
}

// The plugin keeps the members of a group that preempts to the library's plan. The expected warnings are model-labelled.
func TestThePluginsPlanGetsNoWarningAboutScores(t *testing.T) {
	const (
		soft     = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, labelSelector: {}, whenUnsatisfiable: ScheduleAnyway}]"
		affinity = "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: " +
			"[{weight: 1, preference: {matchExpressions: [{key: disk, operator: DoesNotExist}]}}]}}"
		otherNodes, otherVictims = "may choose other nodes|prefer other nodes", "evict other pods"
	)
	profile := func(args string) string { return withPluginArgs(t, args) + " -o wide" }
	plugin := profile("")
	packing := " --scheduler-config " + manifest(t, "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"+
		"profiles: [{plugins: {multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: Preemption}]}}, "+
		"pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}]}]")
	large := nodeAtNoon("c1", 8) + podDoc("web-1", "Deployment", "c1", 10, 4, "") + podDoc("web-2", "Deployment", "c1", 10, 4, "")
	halfFull := emptyNodes + podDoc("db-0", "StatefulSet", "a1", 1, 4, "")
	softTaint := strings.Replace(taintedNode("PreferNoSchedule"), "cpu: 4", "cpu: 1", 1)

	for _, question := range []string{"explain podgroup/train", "explain train-0", "explain --all-pending", "simulate"} {
		scored := fullNodes + large + gangOfTwo + trainPods(4, "", "train-0", "train-1")
		runSilentCases(t, []commandCase{{question + ": scores", scored, "", question + plugin, ExitYes, otherNodes}})
		runCases(t, []commandCase{{question + ": scores without the plugin", scored, "", question, ExitYes, otherVictims}})

		for name, c := range map[string]struct{ nodes, spec, flags string }{
			"a soft spread": {"", soft, plugin}, "an affinity": {"", affinity, plugin}, "a soft taint": {softTaint, "", plugin}, "a strategy": {"", "", packing},
		} {
			name, members := question+": "+name, c.nodes+trainPods(3, c.spec, "train-0", "train-1")
			runSilentCases(t, []commandCase{
				{name + ": a gang preempts", fullNodes + gangOfTwo + members, "", question + c.flags, ExitYes, otherNodes},
				{name + ": half a gang fits", halfFull + gangOfTwo + members, "", question + c.flags, ExitYes, otherNodes},
				{name + ": a basic group preempts", fullNodes + basicGroup + members, "", question + c.flags, ExitYes, otherNodes},
				{name + ": a gang that fits evicts nobody", emptyNodes + gangOfTwo + members, "", question + c.flags, ExitYes, otherVictims},
			})
			runCases(t, []commandCase{
				{name + ": a gang fits", emptyNodes + gangOfTwo + members, "", question + c.flags, ExitYes, otherNodes},
				{name + ": the minimum is bound first", halfFull + gangWithMinimum(1) + members, "", question + c.flags, ExitYes, otherVictims},
			})
		}
		shadowed := fullNodes + gangOfTwo + trainPods(3, soft, "train-0", "train-1")
		runCases(t, []commandCase{{question + ": shadow mode", shadowed, "", question + profile("shadow: true"), ExitYes, otherVictims}})
	}
}
