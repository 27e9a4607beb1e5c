package simulation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/apis/scheduling"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	frameworkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"

	"example.com/preemption/scheduler/devices"
	"example.com/preemption/scheduler/plugin"
)

const (
	// There are as many healthy nodes as preemptors, so each has a node however the others are placed.
	preemptors, mostHanging = 6, 2
	nodes, nodeCPU          = preemptors + mostHanging, 4000

	preemptorPriority = 1000

	informerLag  = 50 * time.Millisecond
	failoverTime = 15 * time.Second
	// quietTime is longer than the plugin's longest back-off and kube-scheduler's own retry.
	quietTime   = 6 * time.Minute
	longestPlay = 25 * time.Minute
)

// pool labels the nodes that preemptors can use.
var pool = map[string]string{"pool": "main"}

// A play is one seed of one kind of trouble, with one of the two schedulers.
type play struct {
	*cluster
	trouble
	profile config.KubeSchedulerProfile
	chance  *rand.Rand // for faults
	restart func()     // ends the scheduler's process

	// A situation may set these.
	admit        func(*v1.Pod) (time.Duration, error) // a webhook's delay and answer for the pod's removal
	onlyOn       map[string]string                    // the preemptors' node selector
	moreProfiles []config.KubeSchedulerProfile
	extender     *refusingExtender

	// These are for slowCycles.
	cycleTime time.Duration
	cycles    []*v1.Pod

	arrivalsBegan time.Time
	lastEviction  time.Time
	victims       map[string]*v1.Pod
	setbacks      map[string]int // how often each pod has lost its nomination
	outages       int            // evictions of the last pod that a workload has on any node
	breaches      []string       // the evictions that must not happen
	broken        []*workload    // the atomic groups that have lost a pod
	interrupted   []*workload    // those of them for which a request has failed since
}

// stage runs a scheduler in virtual time on the cluster that populate builds, until act returns.
func stage(t *testing.T, kind trouble, seed uint64, profile config.KubeSchedulerProfile, populate, act func(*play)) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(klog.NewContext(t.Context(), logr.Discard()))
		p := &play{cluster: newCluster(informerLag + kind.extraLag), trouble: kind, profile: profile, chance: rand.New(rand.NewPCG(seed, 1)),
			victims: map[string]*v1.Pod{}, setbacks: map[string]int{}}
		go func() {
			if err := p.inform(ctx); err != nil {
				t.Error(err)
			}
		}()
		if kind.gpus != noGPUs {
			p.useGPUs(kind.gpus)
		}
		p.locked(func() { populate(p) })
		time.Sleep(2 * startTime)
		go p.keepScheduling(ctx, t)
		act(p)
		stop()
		time.Sleep(time.Minute) // for the requests that are under way
	})
}

// playSeed has preemptors arrive at a full cluster, and returns when the evictions have ended.
func playSeed(t *testing.T, kind trouble, seed uint64, profile config.KubeSchedulerProfile) (result outcome) {
	random := rand.New(rand.NewPCG(seed, 0))
	stage(t, kind, seed, profile, func(p *play) { p.populate(random) }, func(p *play) {
		p.locked(func() { p.arrivalsBegan = time.Now() })
		longestGap := cmp.Or(kind.longestGap, 15*time.Second)
		for i := range preemptors {
			time.Sleep(time.Second/10 + time.Duration(random.Int64N(int64(longestGap))))
			p.locked(func() { p.addPreemptor(i, random) })
		}
		for !result.quiet && time.Since(p.began) < longestPlay {
			time.Sleep(10 * time.Second)
			p.locked(func() { result.quiet = p.quiet() })
		}
		p.locked(func() { result = p.outcome(result.quiet) })
	})
	return result
}

// quiet reports whether the evictions have ended. That is known sooner once all preemptors run.
func (p *play) quiet() bool {
	unstarted := func(pod *v1.Pod) bool {
		return preempts(pod) && pod.Status.Phase == v1.PodPending
	}
	if len(p.podsWhere(unstarted)) > 0 {
		return time.Since(p.lastEviction) > quietTime
	}
	return time.Since(p.lastEviction) > 2*startTime
}

// populate fills the nodes with the pods of twelve workloads, of which two thirds may have a PDB. A further
// node has room for some replacements, so that some PDBs recover.
func (p *play) populate(random *rand.Rand) {
	var workloads []*workload
	for i := range 12 {
		w := &workload{name: fmt.Sprintf("app%c", 'a'+i), priority: []int32{10, 10, 10, 20}[random.IntN(4)],
			milliCPU: 250 << (i % 4), graceSeconds: []int64{1, 30, 30}[random.IntN(3)], scheduler: v1.DefaultSchedulerName}
		if p.secondScheduler && i%2 == 0 {
			w.scheduler, w.graceSeconds = secondScheduler, 30 // or DefaultPreemption evicts them every second
		}
		if p.services {
			w.kind = "ReplicaSet"
		}
		if p.atomicVictims && i%3 == 0 { // these get no PDB
			p.addGroup(w, 1)
		}
		workloads = append(workloads, w)
	}
	for i := range nodes {
		n := &node{name: fmt.Sprint("node", i), milliCPU: nodeCPU, hangs: i < p.hanging}
		n.labels = labels.Merge(pool, labels.Set{v1.LabelHostname: n.name})
		p.addNode(n)
		for p.free(n) > 0 {
			w := workloads[random.IntN(len(workloads))]
			for replicas := 1 + random.IntN(4); replicas > 0 && p.free(n) >= w.milliCPU; replicas-- {
				p.addOldPod(w, n, time.Hour+time.Duration(random.IntN(1e5))*time.Second)
			}
		}
	}
	p.addNode(&node{name: fmt.Sprint("node", nodes), milliCPU: 1000 * random.Int64N(9)})
	for i, w := range workloads {
		if p.budgets && i%3 > 0 {
			p.addPDB(w, max(0, w.created-1-random.IntN(2)))
		}
	}
}

func (p *play) addOldPod(w *workload, n *node, age time.Duration) {
	name := p.addPod(w)
	p.note(name, "runs on "+n.name)
	p.allocateForOldPod(p.pods[name], n)
	p.updatePod(name, func(pod *v1.Pod) {
		pod.Spec.NodeName, pod.Status.Phase, pod.Status.StartTime = n.name, v1.PodRunning, &metav1.Time{Time: now().Add(-age)}
		pod.CreationTimestamp = *pod.Status.StartTime
		setCondition(pod, v1.PodReady, "")
	})
}

// addPreemptor gives each a higher priority than the last, so that it can take the room of the others.
func (p *play) addPreemptor(i int, random *rand.Rand) {
	w := &workload{name: fmt.Sprint("urgent", i), priority: preemptorPriority + int32(i), milliCPU: 1000 * (1 + random.Int64N(3)),
		graceSeconds: 30, scheduler: v1.DefaultSchedulerName, nodeSelector: pool}
	if p.critical && i%2 == 1 { // as a DaemonSet's pod, it has only one node
		w.priority, w.nodeSelector = scheduling.SystemCriticalPriority, map[string]string{v1.LabelHostname: fmt.Sprint("node", i)}
	}
	if p.gangs && i%3 == 0 {
		p.addGroup(w, 2)
		p.addPod(w)
	}
	p.addPod(w)
	p.lastEviction = time.Now() // the quiet time begins no earlier
}

// keepScheduling runs the scheduler, and a new one after each crash, until the context ends.
func (p *play) keepScheduling(ctx context.Context, t *testing.T) {
	recorderOf := func(string) events.EventRecorderLogger { return recorder{p.cluster} }
	registry := frameworkruntime.Registry{plugin.Name: plugin.New(plugin.Name), devices.Name: devices.New, firstFit{}.Name(): newFirstFit,
		slowCycles{}.Name(): p.newSlowCycles}
	for ctx.Err() == nil {
		process, crash := context.WithCancel(ctx)
		defer crash()
		p.locked(func() { p.restart = crash })
		c := &client{p.informed, p, process, crash}
		informers := scheduler.NewInformerFactory(c, 0, nil)
		s, err := scheduler.New(process, c, informers, nil, recorderOf, scheduler.WithProfiles(append(p.moreProfiles, p.profile)...), scheduler.WithParallelism(int32(*workers)),
			scheduler.WithFrameworkOutOfTreeRegistry(registry), scheduler.WithExtenders(p.extender.configuration()...))
		if err != nil {
			t.Error(err)
			return
		}
		p.extender.installIn(s)
		informers.Start(process.Done())
		informers.WaitForCacheSync(process.Done())
		if err := s.WaitForHandlersSync(process); err == nil {
			s.Run(process)
		}
		informers.Shutdown()
		time.Sleep(failoverTime)
	}
}

// story tells what has happened to each pod, except those that have only been running.
func (c *cluster) story() string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(c.history)) {
		if pod := c.pods[name]; pod == nil || !pod.CreationTimestamp.Time.Before(c.began) || len(c.history[name]) > 2 {
			lines = append(lines, name+": "+strings.Join(c.history[name], "; "))
		}
	}
	return strings.Join(lines, "\n")
}
