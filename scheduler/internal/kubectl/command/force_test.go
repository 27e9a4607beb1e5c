package command

import "testing"

const (
	argoReplaces = "annotations: {argocd.argoproj.io/sync-options: 'Force=true, Replace=true'}"
	fluxForces   = "annotations: {kustomize.toolkit.fluxcd.io/force: enabled}"
)

func TestForceAnnotations(t *testing.T) {
	options := func(list string) string { return "annotations: {argocd.argoproj.io/sync-options: '" + list + "'}" }
	for _, c := range []struct {
		name, inCluster, inManifest string
		refused                     bool
	}{
		{name: "Force and Replace", inManifest: argoReplaces},
		{name: "Force alone", inManifest: options("Force=true")},
		{name: "the annotation of Flux", inManifest: fluxForces},
		{name: "the label of Flux", inManifest: "labels: {kustomize.toolkit.fluxcd.io/force: Enabled}"},
		{name: "Flux reads the existing object too", inCluster: fluxForces},
		{name: "no mark", refused: true},
		{name: "Replace alone", inManifest: options("Replace=true"), refused: true},
		{name: "Force with server-side apply", inManifest: options("Force=true,ServerSideApply=true"), refused: true},
		{name: "Flux takes only the value enabled", inManifest: "labels: {kustomize.toolkit.fluxcd.io/force: 'true'}", refused: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			job := func(marks string, cpu int) string {
				return workloadDoc("Job", "m, "+marks, "", templateOf("m", cpu, ""))
			}
			web := func(marks, app string) string {
				return workloadDoc("Deployment", "web, "+marks, "selector: {matchLabels: {app: "+app+"}},", templateOf(app, 4, ""))
			}
			class, raised := priorityClass("c, "+c.inCluster, 0, ""), priorityClass("c, "+c.inManifest, 9, "")
			cases := []commandCase{
				{
					name:    "the value of a class",
					cluster: fullNodes + class, manifest: raised + apiOf("Deployment", "", "c"),
					args: "simulate", code: ExitYes, want: "^1 pod started, 1 evicted",
				},
				{
					name:    "the template of a Job",
					cluster: emptyNodes + withStatus(job(c.inCluster, 1), "succeeded: 1"), manifest: job(c.inManifest, 2),
					args: "simulate", code: ExitYes, want: "^1 pod started.*told to force",
				},
				{
					name:     "a selector",
					cluster:  nodeDoc("a1") + web(c.inCluster, "web") + podDoc("web-a", "Deployment", "a1", 100, 4, ""),
					manifest: web(c.inManifest, "shop"),
					args:     "simulate", code: ExitYes, want: "^1 pod started.*down at once: Deployment default/web",
				},
			}
			if c.refused {
				for i := range cases {
					cases[i].code, cases[i].want = ExitError, "would be refused"
				}
			}
			runCases(t, cases)
		})
	}
}

func TestForcedWorkloads(t *testing.T) {
	of := func(kind, marks, spec string, cpu int) string {
		return workloadDoc(kind, "web, "+marks, spec, templateOf("web", cpu, ""))
	}
	running := func(kind string) string {
		return nodeDoc("a1") + of(kind, "", "", 3) + podDoc("web-0", kind, "a1", 100, 3, "")
	}
	finished := emptyNodes + withStatus(of("Job", "", "", 1), "succeeded: 1")
	stuck := emptyNodes + of("StatefulSet", "", "", 9) + podDoc("web-0", "StatefulSet", "", 100, 9, "")
	batch := nodeDoc("b1") + podDoc("batch-1", "Deployment", "b1", 1, 3, "")
	bare := nodeDoc("a1") + doc("v1 Pod", "p", podSpec(0, 3, "nodeName: a1"))
	claims := func(size, defaults string) string {
		return "volumeClaimTemplates: [{metadata: {name: v}, spec: {resources: {requests: {storage: " + size + "}}, " + defaults + "}}],"
	}
	withClaims := nodeDoc("a1") + of("StatefulSet", "", claims("1Gi", "volumeMode: Filesystem"), 3) + podDoc("web-0", "StatefulSet", "a1", 100, 3, "")
	runCases(t, []commandCase{
		{
			name:    "the defaults of a claim template are no change",
			cluster: withClaims, manifest: of("StatefulSet", fluxForces, claims("1024Mi", ""), 3),
			args: "simulate", code: ExitYes, want: "^0 pods started.*is unchanged",
		},
		{
			name:    "Flux does not run an unchanged Job again",
			cluster: finished, manifest: of("Job", fluxForces, "", 1),
			args: "simulate", code: ExitYes, want: "^0 pods started.*is unchanged",
		},
		{
			name:    "Argo CD runs an unchanged Job again",
			cluster: finished, manifest: of("Job", argoReplaces, "", 1),
			args: "simulate", code: ExitYes, want: "^1 pod started",
		},
		{
			name:    "the new Job preempts while the old pod terminates",
			cluster: running("Job") + batch, manifest: of("Job", fluxForces, "", 2),
			args: "simulate", code: ExitYes, want: "^1 pod started, 1 evicted, 1 moved",
		},
		{
			name:    "Flux rolls a new template out as usual",
			cluster: running("Deployment"), manifest: of("Deployment", fluxForces, "", 2),
			args: "simulate", code: ExitNo, want: "1 left pending",
		},
		{
			name:    "Argo CD deletes the old pods of a Deployment first",
			cluster: running("Deployment"), manifest: of("Deployment", argoReplaces, "", 2),
			args: "simulate", code: ExitYes, want: "^1 pod started",
		},
		{
			name:    "Argo CD replaces a DaemonSet",
			cluster: running("DaemonSet"), manifest: of("DaemonSet", argoReplaces, "", 3),
			args: "simulate", code: ExitYes, want: "^1 pod started",
		},
		{
			name:    "a pending pod does not block a replaced StatefulSet",
			cluster: stuck, manifest: of("StatefulSet", fluxForces, "serviceName: new,", 1),
			args: "simulate", code: ExitYes, want: "^1 pod started",
		},
		{
			name:    "Flux replaces a bare pod with other requests",
			cluster: bare, manifest: doc("v1 Pod", "p, "+fluxForces, podSpec(0, 4, "")),
			args: "explain", code: ExitYes, want: "It fits.*told to force",
		},
		{
			name:    "more replicas replace nothing",
			cluster: running("Job"), manifest: of("Job", argoReplaces, "", 3),
			args: "simulate --replicas 1", code: ExitNo, want: "1 left pending",
		},
		{
			name:    "audit accepts a forced Job",
			cluster: running("Job"), manifest: of("Job", fluxForces, "", 2),
			args: "audit", code: ExitYes, want: "no finding",
		},
	})
}
