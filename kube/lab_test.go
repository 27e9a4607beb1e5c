package kube_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"example.com/preemption"
	"example.com/preemption/kube"
)

// A lab plays an API server, kubelets and controllers around the zero Evaluator, which decides every five seconds. The API
// server stamps creations and deletions, and a kubelet stamps starts, each by its own clock.
type lab struct {
	t       *testing.T
	tracker *kube.Tracker // nil builds a new cluster for each decision
	objects kube.Objects

	imitates bool // it decides as kube-scheduler

	// These say how far a clock is ahead. The scheduler's requests go to one API server, and all others may go to a second.
	schedulersServer, othersServer, kubelets time.Duration

	ends    map[string]time.Time
	hangs   map[string]bool // these pods never finish terminating
	evicted []string
	version int
}

const labGrace, labStep = 30 * time.Second, 5 * time.Second

// inLab runs a test with a tracker, and again with snapshots.
func inLab(t *testing.T, name string, test func(*lab)) {
	for _, route := range []string{"a tracker", "snapshots"} {
		t.Run(name+"/"+route, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &lab{t: t, ends: map[string]time.Time{}, hangs: map[string]bool{}}
				if route == "a tracker" {
					var err error
					l.tracker, err = kube.NewTracker(preemption.Release137)
					l.check(err)
				}
				test(l)
			})
		})
	}
}

func (l *lab) check(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// pod returns a pending pod of priority 0. Its owner is of that kind, and is named like the pod up to the last dash.
func (l *lab) pod(kind, name string, cpus int, age time.Duration) *v1.Pod {
	p, owner := podOn("", name, 0, "cpu", fmt.Sprint(cpus)), name[:strings.LastIndex(name, "-")]
	p.Labels, p.CreationTimestamp.Time = map[string]string{"app": owner}, time.Now().Add(l.othersServer-age)
	p.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: owner, Controller: new(true)}}
	return p
}

// node adds a node with pods that have run there since their creation.
func (l *lab) node(cpus int, pods ...*v1.Pod) {
	n := nodeWith(fmt.Sprint("n", len(l.objects.Nodes)), "cpu", fmt.Sprint(cpus), "pods", "110")
	l.objects.Nodes = append(l.objects.Nodes, n)
	l.announce(n)
	for _, p := range pods {
		l.start(p, n.Name, p.CreationTimestamp.Add(-l.othersServer))
	}
}

// webs adds nodes that each run one replica of web. The last is the youngest.
func (l *lab) webs(n int) {
	for i := range n {
		l.node(4, l.pod("ReplicaSet", fmt.Sprintf("web-%02d", i), 4, time.Duration(60-i)*time.Hour))
	}
}

func (l *lab) budget(b *policyv1.PodDisruptionBudget) {
	l.objects.PodDisruptionBudgets = append(l.objects.PodDisruptionBudgets, b)
	l.announce(b)
}

func (l *lab) imitateKubeScheduler() {
	l.imitates = true
	if l.tracker != nil {
		l.check(l.tracker.ImitateKubeScheduler())
	}
}

// restartTracker replaces the tracker by one that lists the nodes and pods.
func (l *lab) restartTracker() {
	var err error
	l.tracker, err = kube.NewTracker(preemption.Release137)
	l.check(err)
	for _, n := range l.objects.Nodes {
		l.tracker.OnAdd(n, true)
	}
	for _, p := range l.objects.Pods {
		l.tracker.OnAdd(p, true)
	}
}

func (l *lab) announce(o metav1.Object) {
	l.version++
	o.SetResourceVersion(fmt.Sprint(l.version))
	if l.tracker != nil {
		l.tracker.OnAdd(o, false)
	}
}

func (l *lab) put(p *v1.Pod) {
	if i := slices.IndexFunc(l.objects.Pods, func(old *v1.Pod) bool { return old.Name == p.Name }); i >= 0 {
		l.objects.Pods[i] = p
	} else {
		l.objects.Pods = append(l.objects.Pods, p)
	}
	l.announce(p)
}

func (l *lab) change(name string, change func(*v1.Pod)) {
	p := l.objects.Pods[slices.IndexFunc(l.objects.Pods, func(p *v1.Pod) bool { return p.Name == name })].DeepCopy()
	change(p)
	l.put(p)
}

func (l *lab) start(p *v1.Pod, node string, at time.Time) {
	p = p.DeepCopy()
	started := metav1.NewTime(at.Add(l.kubelets))
	p.Spec.NodeName, p.Status = node, v1.PodStatus{Phase: v1.PodRunning, StartTime: &started, Conditions: []v1.PodCondition{
		{Type: v1.PodScheduled, Status: v1.ConditionTrue, LastTransitionTime: started},
		{Type: v1.PodReady, Status: v1.ConditionTrue, LastTransitionTime: started},
	}}
	l.put(p)
}

// heartbeat is a kubelet's report about the first node.
func (l *lab) heartbeat() {
	n := l.objects.Nodes[0].DeepCopy()
	n.Status.Conditions = []v1.NodeCondition{{Type: v1.NodeReady, Status: v1.ConditionTrue, LastHeartbeatTime: metav1.NewTime(time.Now().Add(l.kubelets))}}
	n.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubelet", Time: new(metav1.NewTime(time.Now().Add(l.othersServer)))}}
	l.objects.Nodes[0] = n
	l.announce(n)
}

func (l *lab) evict(victim *preemption.Pod) {
	l.evicted, l.ends[victim.Name] = append(l.evicted, victim.Name), time.Now().Add(labGrace)
	l.change(victim.Name, func(p *v1.Pod) {
		p.DeletionTimestamp, p.DeletionGracePeriodSeconds = new(metav1.NewTime(time.Now().Add(l.schedulersServer+labGrace))), new(int64(labGrace.Seconds()))
		p.Status.Conditions = append(p.Status.Conditions,
			v1.PodCondition{Type: v1.DisruptionTarget, Status: v1.ConditionTrue, Reason: v1.PodReasonPreemptionByScheduler})
	})
	if o := victim.Owner; o.Kind == "ReplicaSet" {
		l.put(l.pod(o.Kind, fmt.Sprint(o.Name, "-r", l.version), int(victim.Requests[preemption.CPU]/1000), 0))
	}
}

// arrive creates urgent pods of 4 cpus, and plays for a time.
func (l *lab) arrive(n int, d time.Duration) {
	for range n {
		p := l.pod("ReplicaSet", fmt.Sprint("api-", l.version), 4, 0)
		*p.Spec.Priority = 1000
		l.put(p)
	}
	l.play(d)
}

func (l *lab) play(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(labStep) {
		if time.Now().Second()%20 == 10 {
			l.heartbeat()
		}
		l.objects.Pods = slices.DeleteFunc(l.objects.Pods, func(p *v1.Pod) bool {
			gone := p.DeletionTimestamp != nil && !time.Now().Before(l.ends[p.Name]) && !l.hangs[p.Name]
			if gone && l.tracker != nil {
				l.tracker.OnDelete(p)
			}
			return gone
		})
		pending := slices.DeleteFunc(slices.Clone(l.objects.Pods), func(p *v1.Pod) bool { return p.Spec.NodeName != "" || len(p.Spec.SchedulingGates) > 0 })
		slices.SortStableFunc(pending, func(a, b *v1.Pod) int { return cmp.Compare(*b.Spec.Priority, *a.Spec.Priority) })
		for _, p := range pending {
			l.decide(p)
		}
	}
}

func (l *lab) withCluster(f func(*preemption.Cluster)) {
	if l.tracker != nil {
		l.check(l.tracker.Err())
		l.tracker.Do(f)
		return
	}
	state, err := l.objects.State(preemption.Release137)
	l.check(err)
	if l.imitates {
		state = asKubeScheduler(state, &l.objects)
	}
	c, err := preemption.NewCluster(state)
	l.check(err)
	f(c)
}

func (l *lab) decide(p *v1.Pod) {
	var r *preemption.Result
	l.withCluster(func(c *preemption.Cluster) {
		var err error
		r, err = new(preemption.Evaluator).Preempt(l.t.Context(), c, c.Pod(p.Namespace, p.Name))
		l.check(err)
		l.check(c.Commit(r))
	})
	switch {
	case r.Outcome == preemption.OutcomeFits:
		l.start(p, r.Node.Name, time.Now())
	case r.Nomination == preemption.SetNomination:
		l.change(p.Name, func(p *v1.Pod) { p.Status.NominatedNodeName = r.Node.Name })
	}
	for _, victim := range r.Delete {
		l.evict(victim)
	}
}

// want checks the victims so far, and that each urgent pod has started.
func (l *lab) want(victims ...string) {
	l.t.Helper()
	if got, want := slices.Sorted(slices.Values(l.evicted)), slices.Sorted(slices.Values(victims)); !slices.Equal(got, want) {
		l.t.Errorf("the victims are %v, want %v", got, want)
	}
	for _, p := range l.objects.Pods {
		if *p.Spec.Priority > 0 && p.Spec.NodeName == "" {
			l.t.Errorf("%s has not started", p.Name)
		}
	}
}
