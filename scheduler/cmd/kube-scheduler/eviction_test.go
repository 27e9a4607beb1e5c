package main

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/kube/stable"
)

// before runs a change once, while the scheduler's first request to remove a pod is on its way.
func (c *cluster) before(change func() error) {
	t := c.t
	var once sync.Once
	c.onDelete.Store(new(func(w http.ResponseWriter, _ string, forward func(http.ResponseWriter)) {
		once.Do(func() {
			if err := change(); err != nil {
				t.Error(err)
			}
		})
		forward(w)
	}))
}

func (c *cluster) label(pod, labels string) error {
	_, err := c.client.CoreV1().Pods(namespace).Patch(c.t.Context(), pod, types.MergePatchType, []byte(`{"metadata": {"labels": `+labels+`}}`), metav1.PatchOptions{})
	return err
}

func (c *cluster) makeUnready(pod string) {
	c.Kubectl(c.t, "", "patch", "pod", pod, "--subresource=status", "-p",
		`{"status": {"conditions": [{"type": "Ready", "status": "False"}]}}`)
}

// awaitPreempted waits for a terminating pod with preemption's condition and event. The condition has to name the decision.
func (c *cluster) awaitPreempted(name string) {
	c.t.Helper()
	c.await(name+" to be preempted", func() bool {
		return len(c.names(name, func(p v1.Pod) bool {
			victim, err := kube.Pod(&p, nil)
			return err == nil && victim.Termination == preemption.TerminatingByPreemption && victim.EvictedFor != ""
		})) > 0
	})
	c.awaitEvent(name, "Preempted by pod ")
}

// deny has admission deny requests about a pod, apart from a kubelet's deletion. Try makes one. Like many
// webhooks, it allows an eviction that it knows to be a dry run.
func (c *cluster) deny(operation, resource, pod string, try func(dryRun metav1.DeleteOptions) error) {
	c.Kubectl(c.t, fmt.Sprintf(`
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[3]s}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [%[1]s], resources: [%[2]s], resourceNames: [%[3]s]}
  validations:
  - expression: >-
      has(request.options.gracePeriodSeconds) && request.options.gracePeriodSeconds == 0 ||
      request.operation == 'CREATE' && request.dryRun
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[3]s}
spec: {policyName: %[3]s, validationActions: [Deny]}
`, operation, resource, pod), "create", "-f", "-")
	c.await("the admission policy", func() bool {
		err := try(metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}})
		return err != nil && strings.Contains(err.Error(), "denied request")
	})
}

// The scheduler has the shipped roles, and in the end those without pods/eviction.
func TestEvictions(t *testing.T) {
	c := startCluster(t)
	c.StartControllers(t, "disruption")
	config := sample(t, append(slices.Clone(respected), "# neverEvict", "neverEvict", "leaderElect: true", "leaderElect: false")...)
	const warning = "Allow the scheduler to create pods/eviction"
	const deadline = "the evictions have taken too long"
	// A pod of web can be preempted; the other runs where the preemptor does not fit.
	twoOfWeb := func(prefix string) {
		c.node("large", 2)
		c.node("small", 1)
		c.pod(podSpec{name: prefix + "-victim", node: "large", priority: 10, cpu: 1, labels: web})
		c.pod(podSpec{name: "batch", node: "large", priority: 20, cpu: 1})
		c.pod(podSpec{name: prefix + "-spare", node: "small", priority: 10, cpu: 1, labels: web})
		c.pdb("web", web, 2, 1)
	}
	large := podSpec{name: "urgent", priority: 100, cpu: 2}

	// Without a protection, kube-scheduler's own executor makes the requests.
	t.Run("a plain deletion", func(t *testing.T) {
		c.in(t).node("n", 1)
		c.pod(podSpec{name: "plain-victim", node: "n", priority: 10, cpu: 1})
		c.urgent("urgent")
		c.start("", sample(t, "leaderElect: true", "leaderElect: false"))
		c.awaitPreempted("plain-victim")
	})

	t.Run("a drain is faster", func(t *testing.T) {
		c.in(t)
		twoOfWeb("web")
		c.before(func() error {
			return c.client.CoreV1().Pods(namespace).EvictV1(t.Context(), &policyv1.Eviction{Namespace: namespace, Name: "web-spare"})
		})
		c.pod(large)
		scheduler := c.start("", config)
		c.awaitHeld("urgent", "1 "+protected)
		c.wantRunning("web-victim", 1)
		c.wantRunning("batch", 1)

		c.pod(podSpec{name: "web-new", node: "small", priority: 10, labels: web})
		c.awaitPreempted("web-victim")
		c.awaitRunning("urgent", 1)
		if out := scheduler.Output(); strings.Contains(out, "forbidden") || !strings.Contains(out, "The preemptor backs off") {
			t.Error("want a back-off, and no missing permission")
		}
	})

	// The Eviction API charges the PDB and then finds the conflict.
	t.Run("the victim changes", func(t *testing.T) {
		c.in(t)
		twoOfWeb("changed")
		c.before(func() error { return c.label("changed-victim", `{"other": "label"}`) })
		c.pod(large)
		c.start("", config)
		c.awaitPreempted("changed-victim")
	})

	// client-go would repeat the request after the ten seconds, without the round's knowledge.
	t.Run("no hidden retry", func(t *testing.T) {
		c.in(t)
		twoOfWeb("throttled")
		c.onDelete.Store(new(func(w http.ResponseWriter, _ string, _ func(http.ResponseWriter)) {
			w.Header().Set("Retry-After", "10")
			http.Error(w, "injected", http.StatusTooManyRequests)
		}))
		c.pod(large)
		scheduler := c.start("", config)
		c.await("a back-off", func() bool { return strings.Contains(scheduler.Output(), "The preemptor backs off") })
		if strings.Contains(scheduler.Output(), deadline) {
			t.Error("the request was repeated until the deadline")
		}
		c.node("new", 2)
		c.awaitRunning("urgent", 1)
		c.wantRunning("throttled", 2)
	})

	t.Run("the deadline", func(t *testing.T) {
		c.in(t)
		twoOfWeb("hanging")
		c.onDelete.Store(new(func(http.ResponseWriter, string, func(http.ResponseWriter)) { <-t.Context().Done() }))
		c.pod(large)
		scheduler := c.start("", config)
		c.await("the log to name the deadline", func() bool { return strings.Contains(scheduler.Output(), deadline) })
		c.node("new", 2)
		c.awaitRunning("urgent", 1)
		c.wantRunning("batch", 1)
	})

	// The first eviction is answered only when the preemptor runs on the new node.
	t.Run("a node is added during the evictions", func(t *testing.T) {
		c.in(t)
		twoOfWeb("early")
		var asked atomic.Bool
		placed := make(chan struct{})
		c.before(func() error {
			asked.Store(true)
			select {
			case <-placed:
			case <-t.Context().Done():
			}
			return nil
		})
		c.pod(large)
		c.start("", config)
		c.await("an eviction", asked.Load)
		c.node("new", 2)
		c.awaitRunning("urgent", 1)
		close(placed)
		c.awaitPreempted("early-victim")
		c.wantRunning("batch", 1)
	})

	t.Run("an unready victim is labelled", func(t *testing.T) {
		c.in(t)
		twoOfWeb("unready")
		c.makeUnready("unready-victim")
		c.before(func() error { return c.label("unready-victim", `{"example.com/never-evict": "true"}`) })
		c.pod(large)
		c.start("", config)
		c.awaitHeld("urgent", "1 Victims are protected by neverEvict")
		c.wantRunning("unready-victim", 1)
		c.check(c.label("unready-victim", `{"example.com/never-evict": null}`))
		c.awaitPreempted("unready-victim")
	})

	// An unready victim would be deleted, so admission sees only the dry run of its eviction.
	for _, state := range []string{"ready", "failing"} {
		t.Run("admission denies the eviction of a "+state+" pod", func(t *testing.T) {
			c.in(t)
			twoOfWeb(state)
			victim := state + "-victim"
			if state == "failing" {
				c.makeUnready(victim)
			}
			c.node("other", 2)
			c.pod(podSpec{name: "important-" + state, node: "other", priority: 30, cpu: 2})
			c.deny("CREATE", "pods/eviction", victim, func(dryRun metav1.DeleteOptions) error {
				return c.client.CoreV1().Pods(namespace).EvictV1(t.Context(), &policyv1.Eviction{
					Namespace: namespace, Name: victim, DeleteOptions: &dryRun})
			})
			c.pod(large)
			c.start("", config)
			c.awaitPreempted("important-" + state)
			c.awaitRunning("urgent", 1)
			c.wantRunning(victim, 1)
			c.wantRunning("batch", 1)
		})
	}

	t.Run("admission of deletions does not see an eviction", func(t *testing.T) {
		c.in(t)
		twoOfWeb("unseen")
		c.deny("DELETE", "pods", "unseen-victim", func(dryRun metav1.DeleteOptions) error {
			return c.client.CoreV1().Pods(namespace).Delete(t.Context(), "unseen-victim", dryRun)
		})
		c.pod(large)
		c.start("", config)
		c.awaitPreempted("unseen-victim")
	})

	t.Run("the label comes and goes", func(t *testing.T) {
		c.in(t).node("n", 1)
		c.pod(podSpec{name: "kept", node: "n", priority: 10, cpu: 1})
		c.before(func() error { return c.label("kept", `{"example.com/never-evict": "true"}`) })
		c.urgent("urgent")
		c.start("", config)
		c.awaitHeld("urgent", "1 Victims are protected by neverEvict.")
		if len(c.names("kept", func(p v1.Pod) bool { return running(p) && !stable.Preempted(&p) })) != 1 {
			t.Fatal("the protected pod is deleted, or keeps preemption's condition")
		}
		c.check(c.label("kept", "null"))
		c.awaitPreempted("kept")
	})

	t.Run("room is not kept for a victim that stays", func(t *testing.T) {
		c.in(t).node("n", 2)
		c.pod(podSpec{name: "young", node: "n", priority: 10, cpu: 1})
		c.pod(large)
		c.start("", strings.Replace(config, "# minRunTime", "minRunTime", 1))
		c.awaitHeld("urgent", "minRunTime")
		c.pod(podSpec{name: "small", priority: 10, cpu: 1})
		c.awaitHeld("small", "Insufficient cpu")
		c.check(c.label("young", `{"example.com/never-evict": "true"}`))
		c.awaitRunning("small", 1)
	})

	// An eviction is a creation, which admission forbids there. No controller empties the namespace.
	t.Run("a terminating namespace", func(t *testing.T) {
		c.in(t).node("n", 1)
		c.Kubectl(t, "", "create", "namespace", "old")
		c.Kubectl(t, "", "-n", "old", "run", "leftover", "--image=none", "--labels=app=old",
			`--overrides={"spec": {"nodeName": "n", "containers": [{"name": "c", "image": "none", "resources": {"requests": {"cpu": "1"}}}]}}`)
		c.Kubectl(t, "", "-n", "old", "patch", "pod", "leftover", "--subresource=status", "-p", `{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}`)
		c.Kubectl(t, "", "-n", "old", "create", "pdb", "old", "--selector=app=old", "--min-available=0")
		c.Kubectl(t, "", "-n", "old", "wait", "pdb/old", "--for=jsonpath={.status.disruptionsAllowed}=1", "--timeout=90s")
		c.Kubectl(t, "", "delete", "namespace", "old", "--wait=false")
		c.urgent("urgent")
		scheduler := c.start("", config)
		c.await("the victim to be preempted", func() bool {
			pod, err := c.client.CoreV1().Pods("old").Get(t.Context(), "leftover", metav1.GetOptions{})
			c.check(err)
			return pod.DeletionTimestamp != nil && stable.Preempted(pod)
		})
		c.Kubectl(t, "", "-n", "old", "delete", "pod", "leftover", "--force")
		if out := scheduler.Output(); strings.Contains(out, warning) || strings.Contains(out, "The preemptor backs off") {
			t.Error("want neither a back-off nor a missing permission")
		}
	})

	t.Run("without pods/eviction", func(t *testing.T) {
		c.in(t).Kubectl(t, "", "delete", "clusterrolebinding", "preemption-scheduler-eviction")
		for i := range 3 {
			c.node(fmt.Sprint("n", i), 1)
			c.pod(podSpec{name: fmt.Sprint("old-", i), node: fmt.Sprint("n", i), priority: 10, cpu: 1, labels: web})
			c.urgent(fmt.Sprint("urgent-", i))
		}
		c.pdb("web", web, 3, 1)
		scheduler := c.start("", config)
		c.awaitRunning("urgent", 2)
		c.awaitHeld("urgent", protected)
		c.wantRunning("old", 1)
		if n := strings.Count(scheduler.Output(), warning); n != 1 {
			t.Errorf("%d warnings, want one", n)
		}
	})
}
