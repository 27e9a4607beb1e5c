package command

import "testing"

// The manifest's workload fills a1 and b1, and then its CronJob needs a node. A spare replica of search is
// evicted only if the workload's pods are unique.
func TestSimulatedPodsAreAsUniqueAsRealOnes(t *testing.T) {
	cluster := emptyNodes + nodeDoc("c1") + nodeDoc("d1") + startedOn(1, "search-1", "c1", 4) + startedOn(1, "search-2", "d1", 4)
	later := doc("batch/v1 CronJob", "urgent", `spec: {schedule: "@daily", jobTemplate: {spec: {template: `+templateOf("urgent", 4, "restartPolicy: Never")+"}}}")
	template := func(annotation string) string {
		return "{metadata: {labels: {app: w}, annotations: {" + annotation + "}}, " + podSpec(1, 4, "") + "}"
	}
	jobSet := func(annotation string) string {
		return doc("jobset.x-k8s.io/v1alpha2 JobSet", "w", "spec: {replicatedJobs: [{name: a, template: {spec: {parallelism: 2, template: "+template(annotation)+"}}}]}")
	}
	replicated := func(kind string) string { return doc(kind, "w", "spec: {replicas: 2, template: "+template("")+"}") }
	question := "simulate" + withPluginArgs(t, "")
	runCases(t, []commandCase{
		{"JobSet", cluster, jobSet("") + later, question, 0, "^pod/w-"},
		{"annotated JobSet", cluster, jobSet("karpenter.sh/do-not-disrupt: 4h") + later, question, 0, "^pod/search-"},
		{"DeploymentConfig", cluster, replicated("apps.openshift.io/v1 DeploymentConfig") + later, question, 0, "^pod/w-"},
		{"an unknown controller", cluster, replicated("example.com/v1 ShardSet") + later, question, 0, "^pod/search-"},
	})
}
