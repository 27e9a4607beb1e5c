package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"example.com/preemption/internal/testkit/controlplane"
)

const (
	soakSteps   = 100
	soakStep    = 250 * time.Millisecond
	soakRunTime = 3 * time.Second
	// soakRecovery is how soon after the last fault every preemptor that could run has to. It covers a
	// victim that is passed over and a back-off twice, and is far below kube-scheduler's own retry.
	soakRecovery = 90 * time.Second
	keepLabel    = "example.com/never-evict"
)

// TestSoak has preemptors come and go among drains, labels, a crash, SIGTERM, and evictions that fail,
// hang, are throttled or are denied. No protected pod may be evicted. Once the faults stop, every
// preemptor that could run has to, and without the protections the gauges have to return to zero.
// Before all that, it checks that no evictions are wasted when they fail, when a higher pod arrives in the
// middle of a round, and when a second scheduler refills the node. SOAK_SEED chooses another run.
func TestSoak(t *testing.T) {
	seed, err := strconv.Atoi(cmp.Or(os.Getenv("SOAK_SEED"), "1"))
	if err != nil {
		t.Fatalf("SOAK_SEED: %v", err)
	}
	s := newSoak(t, seed)
	s.siege()
	s.overtake("")
	s.overtake("besieged")
	s.refill()
	s.populate()
	s.restart((*controlplane.Process).Stop)
	for step := range soakSteps {
		switch step {
		case soakSteps / 3:
			s.restart((*controlplane.Process).Stop)
		case 2 * soakSteps / 3:
			s.restart((*controlplane.Process).Terminate)
		case soakSteps - 4: // so that the last faults leave something to recover from
			s.burst()
		}
		s.disturb(step)
		if s.midRound.Swap(false) {
			s.pod(podSpec{name: fmt.Sprint("urgent-overtaker-", step), priority: 200, cpu: 1})
		}
		s.kubelet()
		time.Sleep(soakStep)
	}
	s.locked(func() { s.calm = true })
	recovery := s.settle("every preemptor that could run to do so", func([]v1.Pod) bool { return true })

	s.locked(s.liftProtections)
	s.settle("no pod to be held back or nominated", func(pods []v1.Pod) bool {
		nominated := func(p v1.Pod) bool { return p.Spec.NodeName == "" && p.Status.NominatedNodeName != "" }
		return !slices.ContainsFunc(pods, nominated) && slices.Equal(s.gauges(), []string{"0", "0"})
	})
	s.scheduler.Stop()
	s.locked(func() {
		t.Logf("seed %d: %d evictions judged, %d answers disturbed, recovery in %v",
			seed, s.judged, s.disturbed, recovery.Round(time.Second))
		if s.judged < 10 {
			t.Errorf("only %d evictions", s.judged)
		}
	})
}

type soak struct {
	*cluster
	plan      *burst
	random    *rand.Rand
	scheduler *controlplane.Process
	port      string
	midRound  atomic.Bool // an eviction hangs, which is the time for a higher pod

	// mu orders the scheduler's evictions and the changes of protection, so that the judge knows the
	// cluster at each eviction.
	mu                sync.Mutex
	answers           *rand.Rand
	calm              bool
	denied            map[string]bool // the pods whose eviction admission denies
	judged, disturbed int
}

func newSoak(t *testing.T, seed int) *soak {
	s := &soak{cluster: startCluster(t), plan: newBurst(seed), denied: map[string]bool{},
		random: rand.New(rand.NewPCG(uint64(seed), 1)), answers: rand.New(rand.NewPCG(uint64(seed), 2))}
	s.StartControllers(t, "disruption")
	return s
}

// populate fills the cluster with the seed's nodes, pods and PDBs.
func (s *soak) populate() {
	// The Eviction API serves no pod under two PDBs, and only that API is safe beside a drain.
	s.plan.pdbs = slices.DeleteFunc(s.plan.pdbs, func(pdb burstPDB) bool { return pdb.key != "app" })
	for _, node := range s.plan.nodes {
		s.node(node, nodeCPU)
	}
	for _, p := range s.plan.pods {
		s.pod(p)
		s.denied[p.name] = s.random.IntN(8) == 0
	}
	for _, pdb := range s.plan.pdbs {
		s.pdb(pdb.value, map[string]string{pdb.key: pdb.value}, pdb.healthy, pdb.minAvailable)
	}
	s.onDelete.Store(new(s.answer))
}

func (s *soak) locked(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

// restart ends the scheduler, if there is one, and waits for the next.
func (s *soak) restart(end func(*controlplane.Process)) {
	if s.scheduler != nil {
		end(s.scheduler)
	}
	// Only the best set is sure to be found wherever the judge finds one.
	config := sample(s.t, append(slices.Clone(respected),
		"# neverEvict", "neverEvict", "# minRunTime: 10m", fmt.Sprint("minRunTime: ", soakRunTime))...)
	s.port = controlplane.FreePorts(s.t, 1)[0]
	s.scheduler = s.start("", config, "--leader-elect=false", "--secure-port="+s.port,
		"--authorization-always-allow-paths=/metrics")
	s.await("the scheduler's metrics", func() bool { return s.gauges() != nil })
}

// disturb makes one seeded change.
func (s *soak) disturb(step int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	pods := s.client.CoreV1().Pods(namespace)
	kind, cpu, pick := s.random.IntN(20), 1+s.random.IntN(4), s.random.IntN(math.MaxInt32)
	one := func(prefix string, test func(v1.Pod) bool, do func(name string) error) {
		if names := s.names(prefix, test); len(names) > 0 {
			// A PDB may refuse a drain, and the scheduler may be faster.
			if err := do(names[pick%len(names)]); !apierrors.IsTooManyRequests(err) && !apierrors.IsNotFound(err) {
				s.check(err)
			}
		}
	}
	remove := func(name string) error { return pods.Delete(s.t.Context(), name, metav1.DeleteOptions{}) }
	switch {
	case kind < 4:
		s.pod(podSpec{name: fmt.Sprint("urgent-new-", step), priority: 100 * (1 + pick%2), cpu: cpu})
	case kind < 11:
		labels := map[string]string{"app": fmt.Sprint("a", pick%6)}
		s.pod(podSpec{name: fmt.Sprint("pod-new-", step), priority: 10, cpu: 1 + cpu/3, labels: labels})
	case kind < 12:
		one("urgent", func(p v1.Pod) bool { return p.Spec.NodeName == "" }, remove)
	case kind < 15:
		one("urgent", running, remove)
	case kind < 18:
		one("pod", running, func(name string) error { return s.label(name, `{"`+keepLabel+`": "true"}`) })
	case kind < 19:
		one("pod", kept, func(name string) error { return s.label(name, `{"`+keepLabel+`": null}`) })
	default:
		one("pod", running, func(name string) error {
			return pods.EvictV1(s.t.Context(), &policyv1.Eviction{Namespace: namespace, Name: name})
		})
	}
}

func (s *soak) burst() {
	for _, p := range s.plan.preemptors {
		s.pod(p)
	}
}

func kept(pod v1.Pod) bool { return pod.Labels[keepLabel] != "" }

func (s *soak) liftProtections() {
	pdbs := s.client.PolicyV1().PodDisruptionBudgets(namespace)
	s.check(pdbs.DeleteCollection(s.t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	s.plan.pdbs = nil
	for _, name := range s.names("", func(p v1.Pod) bool { return kept(p) && running(p) }) {
		s.check(s.label(name, `{"`+keepLabel+`": null}`))
	}
}

// kubelet starts bound pods and ends terminating ones. It returns the pods that it has found.
func (s *soak) kubelet() []v1.Pod {
	s.mu.Lock()
	defer s.mu.Unlock()
	pods := s.pods()
	for _, pod := range pods {
		if pod.DeletionTimestamp != nil && rand.IntN(4) == 0 {
			s.finish(pod)
		}
		s.startIfBound(pod)
	}
	return pods
}

// answer handles one of the scheduler's deletions or evictions.
func (s *soak) answer(w http.ResponseWriter, pod string, forward func(http.ResponseWriter)) {
	const faults = 7
	fault, denied := faults, false
	s.locked(func() {
		if !s.calm {
			fault, denied = s.answers.IntN(3*faults), s.denied[pod]
		}
		if denied || fault < faults {
			s.disturbed++
		}
	})
	switch {
	case denied:
		http.Error(w, `admission webhook "soak" denied the request`, http.StatusForbidden)
	case fault == 0:
		failAsWebhook(w)
	case fault == 1:
		throttle(w, "10")
	case fault == 2: // the answer is lost
		s.judge(pod, func() { forward(httptest.NewRecorder()) })
		http.Error(w, "injected", http.StatusInternalServerError)
	case fault == 3:
		s.midRound.Store(true)
		time.Sleep(2 * time.Second)
		s.judge(pod, func() { forward(w) })
	case fault == 4: // the label overtakes the request
		s.locked(func() { _ = s.label(pod, `{"`+keepLabel+`": "true"}`) }) // the pod may be gone
		s.judge(pod, func() { forward(w) })
	case fault == 5:
		throttle(w, "1")
	case fault == 6: // the request is cut off
		s.judge(pod, func() { s.chargeOnly(pod, forward) })
		http.Error(w, "injected", http.StatusInternalServerError)
	default:
		s.judge(pod, func() { forward(w) })
	}
}

// judge reports a request that evicts a protected pod.
func (s *soak) judge(name string, request func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	pods := s.client.CoreV1().Pods(namespace)
	before, err := pods.List(context.Background(), metav1.ListOptions{})
	if err != nil {
		s.t.Error(err)
		return
	}
	request()
	i := slices.IndexFunc(before.Items, func(p v1.Pod) bool { return p.Name == name && running(p) })
	if after, err := pods.Get(context.Background(), name, metav1.GetOptions{}); i < 0 || err == nil && running(*after) {
		return
	}
	s.judged++
	victim := before.Items[i]
	if kept(victim) {
		s.t.Errorf("%s is evicted with the label of neverEvict", name)
	}
	start := victim.Status.StartTime
	if _, bound := podutil.GetPodCondition(&victim.Status, v1.PodScheduled); start == nil {
		start = &bound.LastTransitionTime
	}
	if age := time.Since(start.Time); age < soakRunTime {
		s.t.Errorf("%s is evicted after %v", name, age)
	}
	ready := slices.DeleteFunc(before.Items, func(p v1.Pod) bool { return !podutil.IsPodReady(&p) })
	for _, pdb := range s.plan.pdbs {
		if podutil.IsPodReady(&victim) && victim.Labels[pdb.key] == pdb.value && pdb.count(ready) <= pdb.minAvailable {
			s.t.Errorf("%s is evicted, one of %d ready pods under minAvailable: %d", name, pdb.count(ready), pdb.minAvailable)
		}
	}
}

// settle waits until, for two seconds, no pod terminates, no pending pod could run, and also holds. It
// returns how long that took to begin.
func (s *soak) settle(what string, also func([]v1.Pod) bool) time.Duration {
	s.t.Helper()
	const quiet = 2 * time.Second
	began, unsettled := time.Now(), time.Now()
	controlplane.Await(s.t, soakRecovery+quiet, what, func() bool {
		pods := s.kubelet()
		terminating := slices.ContainsFunc(pods, func(p v1.Pod) bool { return p.DeletionTimestamp != nil })
		if terminating || s.couldRun(pods) > 0 || !also(pods) {
			unsettled = time.Now()
		}
		return time.Since(unsettled) > quiet
	})
	return unsettled.Sub(began)
}

// couldRun counts the pending pods for which the labels and the Eviction API allow some victims. A
// PDB's status, unlike its pods, shows what an eviction that a label has overtaken was charged.
func (s *soak) couldRun(pods []v1.Pod) int {
	now, pods := burst{nodes: s.plan.nodes}, slices.Clone(pods)
	for _, pdb := range s.plan.pdbs {
		live, err := s.client.PolicyV1().PodDisruptionBudgets(namespace).Get(s.t.Context(), pdb.value, metav1.GetOptions{})
		s.check(err)
		pdb.minAvailable = pdb.count(pods) - int(live.Status.DisruptionsAllowed)
		now.pdbs = append(now.pdbs, pdb)
	}
	for i := range pods {
		if kept(pods[i]) {
			pods[i].Spec.Priority = new(int32(math.MaxInt32))
		}
	}
	return now.couldRun(pods, true)
}

var gaugeValue = regexp.MustCompile(`(?m)^preemption_plugin_held_back_(?:pods|oldest_seconds)\{.*\} (\S+)$`)

// gauges returns the values of the plugin's gauges, or nil if the scheduler does not answer.
func (s *soak) gauges() (values []string) {
	// The scheduler signs its own certificate.
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport, Timeout: time.Minute}).Get("https://127.0.0.1:" + s.port + "/metrics")
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	s.check(err)
	for _, match := range gaugeValue.FindAllSubmatch(body, -1) {
		values = append(values, string(match[1]))
	}
	return values
}
