package e2e

import (
	"flag"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/admission"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

var playAll = flag.Bool("all", false, "play all situations live, except the races")

// TestLive asks a live cluster, with the shipped ClusterRole, and then lets it happen.
func TestLive(t *testing.T) {
	c := startCluster(t)
	c.Kubectl(t, "", "apply", "-f", "../../../cmd/kubectl-preemption/clusterrole.yaml")
	c.Kubectl(t, "", "create", "clusterrolebinding", "operator", "--clusterrole=kubectl-preemption", "--user=operator")
	c.Kubectl(t, "", "create", "rolebinding", "viewer", "-n", namespace, "--clusterrole=view", "--user=viewer")
	names := []string{"pdb_cascade", "zonal_disk_victim", "job_backoff_limit_zero", "dra_preemptor"}
	if *playAll {
		names = slices.DeleteFunc(slices.Sorted(maps.Keys(situations)), regexp.MustCompile(`^(pdb_burst|rolling_update|rule_)`).MatchString)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			r := c.build(t, situations[name])
			p := forecast(t, r, "--kubeconfig", c.Kubeconfig, "--as", "operator")
			c.play(r)
			p.check(t, r)

			var told []string
			for _, x := range ask[explanation.History](t, "who", "-n", namespace, "--kubeconfig", c.Kubeconfig, "--as", "viewer").Preemptions {
				if x.Node != "" && x.Preemptor != nil && x.Preemptor.Name != "" {
					told = append(told, x.Victim.Name)
				}
			}
			if slices.Sort(told); !slices.Equal(told, r.Victims) {
				t.Errorf("who names node and preemptor for %v, want %v", told, r.Victims)
			}
		})
	}
	t.Run("admission", c.compareAdmission)
	t.Run("finished pods", c.compareFinishedPods)
	t.Run("refusals", c.compareRefusals)
	t.Run("server-side apply", c.compareServerSideApply)
	t.Run("a switch to Recreate", c.compareSwitchToRecreate)
}

// compareRefusals predicts that Pod Security refuses a workload's pods, and then reads that from
// the reports of the real controllers.
func (c *cluster) compareRefusals(t *testing.T) {
	c.t = t
	c.clean()
	c.nodes("a1", 4)
	live := []string{"-n", namespace, "--kubeconfig", c.Kubeconfig, "--as", "operator"}
	lacks := func(name string, args ...string) string {
		for _, w := range ask[explanation.List](t, append(args, live...)...).Workloads {
			if w.Name == name && w.NotCreated == 1 {
				return w.Reason
			}
		}
		return ""
	}
	c.Kubectl(t, "", "label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted")
	defer c.Kubectl(t, "", "label", "namespace", namespace, "pod-security.kubernetes.io/enforce-")
	web := deploy("web", "low", 1).with("hostPID: true,")
	_, predicted, _ := strings.Cut(lacks("web", "explain", "--pod-file", tempFile(t, web.String())), "namespace "+namespace+": ")
	if predicted == "" {
		t.Fatal("the pod is predicted to be admitted")
	}
	c.await("admission to see the label", func() bool {
		p := &v1.Pod{Name: "p", Spec: v1.PodSpec{Containers: []v1.Container{{Name: "a", Image: "x"}}}}
		_, err := c.client.CoreV1().Pods(namespace).Create(t.Context(), p, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err != nil
	})
	for kind, resource := range map[string]string{"Deployment": "deploy", "StatefulSet": "sts", "DaemonSet": "ds", "Job": "job"} {
		a := web.as(kind, "")
		a.name = resource
		c.apply(a.String())
		c.await(kind+" to report the predicted violations", func() bool {
			reason := lacks(a.name, "explain", resource+"/"+a.name)
			return strings.Contains(reason, "FailedCreate") && strings.HasSuffix(reason, predicted)
		})
	}
	pdb := object("policy/v1 PodDisruptionBudget", "none", "spec: {minAvailable: 1, selector: {matchLabels: {app: deploy}}}")
	findings := ask[explanation.Audit](t, append([]string{"audit", "--pod-file", tempFile(t, pdb+"\n---\n"+deploy("deploy", "low", 1).String())}, live...)...).Findings
	for _, id := range []string{"budget-allows-nothing", "pods-refused"} {
		if !slices.ContainsFunc(findings, func(f explanation.Finding) bool { return f.ID == id }) {
			t.Errorf("no %s in %+v", id, findings)
		}
	}
}

// compareAdmission compares new pods with a server-side dry run.
func (c *cluster) compareAdmission(t *testing.T) {
	c.t = t
	c.clean()
	settings := []string{
		object("v1 LimitRange", "defaults", "spec: {limits: [{type: Container, default: {memory: 2Gi}, max: {ephemeral-storage: 1Gi}}]}"),
		object("node.k8s.io/v1 RuntimeClass", "kata", "handler: kata, overhead: {podFixed: {cpu: 250m}}, scheduling: {nodeSelector: {kata: x}}"),
		object("scheduling.k8s.io/v1 PriorityClass", "normal", "value: 7, globalDefault: true"),
	}
	c.apply(settings...)
	c.await("admission to see the settings", func() bool {
		p := &v1.Pod{Name: "p", Spec: v1.PodSpec{Containers: []v1.Container{{Name: "a", Image: "x"}}}}
		p, err := c.client.CoreV1().Pods(namespace).Create(t.Context(), p, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err == nil && p.Spec.PriorityClassName != "" && p.Spec.Containers[0].Resources.Limits != nil
	})
	const term = "topologyKey: zone, labelSelector: {}, matchLabelKeys: [revision, absent]"
	for _, spec := range []string{
		"containers: [{name: a, image: x}]",
		"containers: [{name: a, image: x, resources: {limits: {cpu: 2}}}], initContainers: [{name: b, image: x}]",
		"containers: [{name: a, image: x, ports: [{containerPort: 80}]}], hostNetwork: true, runtimeClassName: kata",
		"containers: [{name: a, image: x, resources: {limits: {memory: 1Gi}}}], resources: {limits: {cpu: 8, memory: 4Gi}}",
		"containers: [{name: a, image: x}], resources: {limits: {cpu: 8, memory: 4Gi}}",
		"containers: [{name: a, image: x}], affinity: {podAntiAffinity: {" + required + ": [{" + term + ", mismatchLabelKeys: [team]}]}}",
		"containers: [{name: a, image: x}], topologySpreadConstraints: [{" + term + ", maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]",
	} {
		manifest := "apiVersion: v1\nkind: Pod\nmetadata: {name: p, labels: {revision: b, team: c}}\nspec: {" + spec + "}"
		var want v1.Pod
		c.check(yaml.Unmarshal([]byte(c.Kubectl(t, manifest, "create", "-n", namespace, "--dry-run=server", "-o", "yaml", "-f", "-")), &want))
		want.Spec.Priority, want.Spec.PreemptionPolicy = nil, nil // package kube resolves them from the class

		contents := &dump.Contents{Namespace: namespace}
		c.check(contents.Read(strings.NewReader(strings.Join(append(settings, manifest), "\n---\n")), "manifest"))
		release, _ := situation.Rules(c.Version)
		got, err := admission.Admit(contents.Cluster.Pods[0], contents, release, nil, t.Logf)
		c.check(err)
		if diff := gocmp.Diff(want.Spec, got.Spec); diff != "" {
			t.Errorf("%s (-API server +ours):\n%s", spec, diff)
		}
	}
}
