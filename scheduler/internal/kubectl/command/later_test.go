package command

import (
	"fmt"
	"testing"
)

func TestLaterVictimsOfAManifest(t *testing.T) {
	// The new pod of api evicts web-a, whose replacement evicts batch-1 for good.
	api := func(cpu int) string {
		return workloadDoc("Deployment", "api", "", templateOf("api", cpu, "nodeSelector: {kubernetes.io/hostname: a1}"))
	}
	cluster := emptyNodes + api(1) + podDoc("api-a", "Deployment", "a1", 100, 1, "") +
		podDoc("web-a", "Deployment", "a1", 50, 3, "") + podDoc("batch-1", "Deployment", "b1", 1, 4, "")
	crowded := emptyNodes
	for i := range 4 {
		crowded += podDoc(fmt.Sprint("a-", i), "Job", "a1", 1, 1, "") + podDoc(fmt.Sprint("b-", i), "Job", "b1", 1, 1, "")
	}
	const fields = "explain -o jsonpath={.kind},{.victims[*].name},{.otherVictims[*].name},{.workloads[1].name},{.workloads[1].pending};"
	runCases(t, []commandCase{
		{
			name:    "the text",
			cluster: cluster, manifest: api(3),
			args: "explain", code: ExitYes,
			want: "web-a.*for replacements: default/batch-1.*lack pods:\n  - Deployment default/batch: 0/2",
		},
		{
			name:    "the names",
			cluster: cluster, manifest: api(3),
			args: "explain -o name", code: ExitYes,
			want: "^pod/web-a\npod/batch-1\n.*Warning: Deployment default/batch lacks pods",
		},
		{
			name:    "JSON keeps its kind",
			cluster: cluster, manifest: api(3),
			args: fields, code: ExitYes, want: "^Explanation,web-a,batch-1,batch,1;",
		},
		{
			name:     "a list does not shorten the victims",
			cluster:  crowded,
			manifest: workloadDoc("Deployment", "api", "replicas: 2,", templateOf("api", 4, "")),
			args:     "explain", code: ExitYes, want: `(default/a-\d, ){3}default/a-\d`,
		},
	})
}

func TestHarmWithoutTheManifest(t *testing.T) {
	pending := podDoc("urgent-a", "Deployment", "", 500, 4, "")
	busy := fullNodes + pending // urgent-a evicts db-0
	replicated := emptyNodes + pending + podDoc("db-a", "Deployment", "a1", 1, 4, "") + podDoc("db-b", "Deployment", "b1", 1, 4, "")
	harmless, large := deploymentOf("web", 2, 0, ""), workloadDoc("Deployment", "web", "", templateOf("web", 4, ""))
	// kube-scheduler evicts the two small pods here, and the policy best the big one.
	uneven := nodeDoc("a1") + podDoc("urgent-a", "Deployment", "", 500, 2, "") + podDoc("big-a", "Deployment", "a1", 1, 2, "") +
		podDoc("small-a", "Deployment", "a1", 1, 1, "") + podDoc("small-b", "Deployment", "a1", 1, 1, "")
	pdb := pdbDoc("db", "minAvailable: 1", 0)
	const strict = "simulate --fail-on-outage"
	const marks = "simulate -o jsonpath={.victimsWithoutManifest[*].name},{.degraded[?(@.withoutManifest)].name},{.workloads[?(@.downWithoutManifest)].name};"
	runCases(t, []commandCase{
		{
			name:    "a harmless manifest keeps the exit code",
			cluster: busy, manifest: harmless,
			args: strict, code: ExitNo,
			want: `db \(also without the manifest\).*Also evicted without the manifest: default/db-0\..*wants 1\. Also without the manifest`,
		},
		{
			name:    "explain marks the victims too",
			cluster: busy, manifest: harmless,
			args: "explain", code: ExitYes, want: "Also evicted without the manifest: default/db-0",
		},
		{
			name:    "the manifest adds a victim of its own",
			cluster: busy, manifest: large,
			args: marks, code: ExitYes, want: "^db-0,db,db;",
		},
		{
			name:    "an outage that the manifest makes worse",
			cluster: replicated, manifest: large,
			args: marks, code: ExitYes, want: "^db-a,,;",
		},
		{
			name:    "a PDB of the manifest changes the victim",
			cluster: busy, manifest: harmless + pdb,
			args: marks + " --budgets respected", code: ExitYes, want: "^,,;",
		},
		{
			name:    "a change to a PDB of the manifest",
			cluster: busy, manifest: harmless + pdb,
			args: marks + " --what-if 'budget db=1'", code: ExitYes, want: "^db-0,db,db;",
		},
		{
			name:    "a drain happens in both runs",
			cluster: fullNodes, manifest: harmless,
			args: marks + " --what-if node/a1=drain", code: ExitNo, want: "^,db,db;",
		},
		{
			name:    "the policy holds in both runs",
			cluster: uneven, manifest: harmless,
			args: marks + " --victims best", code: ExitYes, want: "^big-a,big,big;",
		},
	})
	runSilentCases(t, []commandCase{
		{
			name:    "the manifest is the only cause",
			cluster: fullNodes, manifest: large,
			args: strict, code: ExitNo, want: "without the manifest",
		},
		{
			name:    "there is no manifest",
			cluster: busy,
			args:    strict, code: ExitNo, want: "without the manifest",
		},
	})
}
