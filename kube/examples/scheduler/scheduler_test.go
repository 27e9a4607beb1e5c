package main

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/controlplane"
	"example.com/preemption/kube/stable"
	"example.com/preemption/kube/stable/client"
)

// Three nodes are full and one is reserved. The victims are alike but for their owners.
const cluster = `
apiVersion: v1
kind: List
items:
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}
- {apiVersion: v1, kind: Node, metadata: {name: a}, status: {allocatable: {cpu: 2, pods: 9}}}
- {apiVersion: v1, kind: Node, metadata: {name: b}, status: {allocatable: {cpu: 2, pods: 9}}}
- {apiVersion: v1, kind: Node, metadata: {name: c}, status: {allocatable: {cpu: 2, pods: 9}}}
- {apiVersion: v1, kind: Node, metadata: {name: reserved, labels: {example.com/reserved-for: other}}, status: {allocatable: {cpu: 2, pods: 9}}}
- {apiVersion: v1, kind: Pod, metadata: {name: unowned-a}, spec: {nodeName: a, containers: &big [{name: c, image: x, resources: {requests: {cpu: 2}}}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: unowned-c}, spec: {nodeName: c, containers: *big}}
- apiVersion: v1
  kind: Pod
  metadata: {name: owned, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: job, uid: job, controller: true}]}
  spec: {nodeName: b, containers: *big}
- {apiVersion: v1, kind: Pod, metadata: {name: urgent}, spec: {schedulerName: test, priorityClassName: high, containers: *big}}
`

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestPreemptsAndBinds(t *testing.T) {
	plane := controlplane.Start(t)
	plane.Kubectl(t, cluster, "create", "-f", "-")
	config, err := clientcmd.BuildConfigFromFlags("", plane.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	admin := kubernetes.NewForConfigOrDie(config)
	get := func(name string) *v1.Pod {
		p, err := admin.CoreV1().Pods("default").Get(t.Context(), name, metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		return p
	}

	var deletions atomic.Int32
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodDelete && deletions.Add(1) == 1 {
				return nil, errors.New("the first eviction fails")
			}
			return next.RoundTrip(r)
		})
	})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	s, err := newScheduler(ctx, kubernetes.NewForConfigOrDie(config), options{name: "test"}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	version, err := admin.Discovery().ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	s.tracker.Do(func(c *preemption.Cluster) {
		if !strings.HasPrefix(version.GitVersion, "v"+c.Release().String()) {
			t.Errorf("it follows %s on a server of %s", c.Release(), version.GitVersion)
		}
	})
	go s.run(ctx)

	controlplane.Await(t, time.Minute, "the victim to terminate", func() bool { return get("owned").DeletionTimestamp != nil })
	if p := get("urgent"); p.Status.NominatedNodeName != "b" || p.Spec.NodeName != "" {
		t.Errorf("while its victim terminates the pod is nominated to %q and bound to %q", p.Status.NominatedNodeName, p.Spec.NodeName)
	}
	victim, err := stable.Pod(preemption.ReleaseNewest, get("owned"), nil)
	if err != nil {
		t.Fatal(err)
	}
	plane.Kubectl(t, "", "delete", "pod", "owned", "--force") // there is no kubelet to finish it
	controlplane.Await(t, time.Minute, "the pod to be bound", func() bool { return get("urgent").Spec.NodeName == "b" })

	// Evicting the victim again is no error, and spares a new pod of its name.
	plane.Kubectl(t, "", "run", "owned", "--image=x")
	if err := client.Evict(ctx, admin, victim, victim); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"unowned-a", "unowned-c", "owned"} {
		if p := get(name); p.DeletionTimestamp != nil || len(p.Status.Conditions) > 0 {
			t.Errorf("%s was evicted: %v", name, p.Status.Conditions)
		}
	}
}
