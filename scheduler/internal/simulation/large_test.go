package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/scheduler/plugin"
)

// On so many nodes kube-scheduler looks at a random third, so it soon gets past a bad choice. The pods that
// cause the trouble are the youngest, which makes them the best victims of all.
const largeNodes = 300

// A situation is played on a large cluster. DefaultPreemption's result is a matter of chance, so it is only
// logged. The plugin has to reach the best that it could be: all preemptors start, and no PDB is violated.
type situation struct {
	name string
	// prepare adds the pods that cause the trouble. The rest of each node is then filled with jobs of one pod.
	prepare    func(*play)
	preemptors int           // each needs a whole node
	inSequence bool          // each ends before the next arrives; otherwise they arrive together
	within     time.Duration // all have to run by then
	hopeless   bool          // none can start
	evictions  int           // at most
	losses     int           // if not zero, the most pods that the workload "young" may lose
	onlyYoung  bool          // no other workload may lose any
}

var situations = []situation{
	// Without an owner, only the PDB speaks for these replicas.
	{name: "lagging-pdb", preemptors: 3, within: time.Minute, evictions: 3, losses: 1, prepare: func(p *play) {
		p.addPDB(p.addYoungest(3, workload{}), 2)
	}},
	{name: "service", preemptors: 3, within: time.Minute, evictions: 3, losses: 1, prepare: func(p *play) {
		p.addYoungest(3, workload{kind: "ReplicaSet", priority: jobPriority})
	}},
	{name: "job", preemptors: 7, inSequence: true, within: time.Minute, evictions: 7, losses: 1, prepare: func(p *play) {
		p.addYoungest(1, workload{kind: "Job", priority: jobPriority})
	}},
	{name: "denied", preemptors: 1, within: time.Minute, evictions: 1, prepare: func(p *play) {
		p.refuse(p.addYoungest(2, workload{}), 0, errDenied)
	}},
	// The first denial comes too late for the pod beside it, but no later one does.
	{name: "denied-beside-others", preemptors: 1, within: 2 * time.Minute, evictions: 2, prepare: func(p *play) {
		p.addYoungest(3, workload{name: "bystander", milliCPU: nodeCPU / 2, priority: 1})
		p.refuse(p.addYoungest(3, workload{milliCPU: nodeCPU / 2}), time.Second/5, errDenied)
	}},
	{name: "timeout", preemptors: 1, within: 2 * time.Minute, evictions: 1, prepare: func(p *play) {
		p.refuse(p.addYoungest(1, workload{}), 10*time.Second, errWebhook)
	}},
	{name: "timeout-halfway", preemptors: 1, within: 3 * time.Minute, evictions: 2, prepare: func(p *play) {
		p.addYoungest(1, workload{name: "bystander", milliCPU: nodeCPU / 2, priority: 1})
		p.refuse(p.addYoungest(1, workload{milliCPU: nodeCPU / 2}), 10*time.Second, errWebhook)
	}},
	{name: "general-outage", preemptors: 3, within: time.Minute, evictions: 3, onlyYoung: true, prepare: func(p *play) {
		p.addYoungest(3, workload{})
		p.refuseAll(20*time.Second, errWebhook)
	}},
	// In a minute the plugin comes to suspect every cheap victim.
	{name: "long-outage", preemptors: 3, within: 2 * time.Minute, evictions: 3, onlyYoung: true, prepare: func(p *play) {
		p.addYoungest(3, workload{})
		p.refuseAll(time.Minute, errWebhook)
	}},
	{name: "general-denial", preemptors: 3, within: time.Minute, evictions: 3, onlyYoung: true, prepare: func(p *play) {
		p.addYoungest(3, workload{})
		p.refuseAll(8*time.Second, errDenied)
	}},
	{name: "stuck", preemptors: 2, inSequence: true, within: 2 * time.Minute, evictions: 3, prepare: func(p *play) {
		p.addYoungest(1, workload{})
		p.nodes[0].hangs = true
	}},
	// The preemptor's only node is healthy, but a pod that somebody else has evicted is stuck there.
	{name: "stuck-after-a-drain", preemptors: 1, within: time.Minute, evictions: 1, prepare: func(p *play) {
		p.addOldPod(&workload{name: "drained", scheduler: v1.DefaultSchedulerName}, p.nodes[0], time.Hour)
		p.updatePod("drained-01", func(pod *v1.Pod) {
			pod.DeletionTimestamp = pod.Status.StartTime
			setCondition(pod, v1.DisruptionTarget, "EvictionByEvictionAPI")
		})
		p.onlyOn = p.nodes[0].labels
	}},
	{name: "rejected", preemptors: 1, within: 3 * time.Minute, evictions: 4, prepare: func(p *play) { p.addForeign(3) }},
	// The victim's replacement is back on the node before the preemptor's, and is the cheapest pod again.
	{name: "rejecting-kubelet", preemptors: 1, within: 2 * time.Minute, evictions: 2, losses: 1, prepare: func(p *play) {
		p.addYoungest(1, workload{kind: "ReplicaSet"})
		p.nodes[0].rejects, p.retryDelay = true, 20*time.Second
	}},
	// The first preemptor is rejected and does not return. The next, of another workload, takes an equally cheap node.
	{name: "kubelet-rejected-another", preemptors: 1, within: time.Minute, evictions: 2, losses: 1, prepare: func(p *play) {
		p.addYoungest(1, workload{nodeSelector: p.nodes[0].labels})
		p.addOldPod(&workload{name: "old", milliCPU: nodeCPU, graceSeconds: shortGrace, scheduler: v1.DefaultSchedulerName}, p.nodes[1], time.Hour)
		p.nodes[0].rejects, p.retryDelay = true, time.Hour
		p.addForbidden().nodeSelector = p.nodes[0].labels
	}},
	// Here the other nodes have only victims of a higher priority.
	{name: "forbidden-once", preemptors: 1, within: time.Minute, evictions: 2, onlyYoung: true, prepare: func(p *play) {
		p.addYoungest(1, workload{kind: "ReplicaSet"})
		p.addForbidden()
		p.retryDelay = time.Hour
	}},
	// The forbidden pod keeps returning, while three other preemptors come and go.
	{name: "forbidden-again", preemptors: 3, inSequence: true, within: time.Minute, evictions: 8, onlyYoung: true, prepare: func(p *play) {
		p.addYoungest(3, workload{kind: "ReplicaSet"})
		p.addForbidden()
		p.retryDelay = 15 * time.Second
	}},
	{name: "refilled", preemptors: 1, within: 3 * time.Minute, evictions: 4, prepare: func(p *play) {
		p.addForeign(3)
		p.earlyRefill = true
	}},

	// In these, another choice is no better. The back-offs of 10, 20, 40 and 80 seconds leave time for five tries.
	{name: "all-refilled", preemptors: 1, hopeless: true, within: 4 * time.Minute, evictions: 5, prepare: func(p *play) {
		p.addForeign(largeNodes)
		p.earlyRefill = true
	}},
	// A rejected pod's replacement has no back-off, so there is one try in each grace period.
	{name: "all-rejected", preemptors: 1, hopeless: true, within: time.Minute, evictions: 60 / shortGrace, prepare: func(p *play) {
		p.addForeign(largeNodes)
	}},
	// Each preemptor needs four victims.
	{name: "half-failing", preemptors: 10, within: 5 * time.Minute, evictions: 40, prepare: func(p *play) {
		for i := range 4 {
			p.addYoungest(30, workload{name: fmt.Sprint("small", i), milliCPU: nodeCPU / 4, nodeSelector: map[string]string{"pool": "none"}})
		}
		requests := map[string]uint64{}
		p.admit = func(pod *v1.Pod) (time.Duration, error) { // the order of the requests has no say
			requests[pod.Name]++
			chance := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(pod.Name))), requests[pod.Name]))
			return 0, []error{nil, errWebhook}[chance.IntN(2)]
		}
	}},
}

var (
	errDenied  = apierrors.NewBadRequest(`admission webhook "guard" denied the request`)
	errWebhook = apierrors.NewInternalError(errors.New("failed calling webhook"))
)

const jobPriority, shortGrace = 10, 5

// addYoungest completes a workload, and runs one of its pods on each of the first nodes.
func (p *play) addYoungest(pods int, w workload) *workload {
	w.name, w.milliCPU = cmp.Or(w.name, "young"), cmp.Or(w.milliCPU, nodeCPU)
	w.scheduler, w.graceSeconds = v1.DefaultSchedulerName, shortGrace
	for i, n := range p.nodes[:pods] {
		p.addOldPod(&w, n, time.Duration(1+i)*time.Minute)
	}
	return &w
}

// addForeign gives each of the first nodes a pod that another scheduler puts back there.
func (p *play) addForeign(pods int) {
	for i, n := range p.nodes[:pods] {
		w := &workload{name: "on-" + n.name, milliCPU: nodeCPU, graceSeconds: shortGrace, scheduler: secondScheduler, nodeSelector: n.labels}
		p.addOldPod(w, n, time.Duration(1+i)*time.Minute)
	}
}

// addForbidden adds a preemptor that every kubelet rejects. It arrives before the others.
func (p *play) addForbidden() *workload {
	w := &workload{name: "tuner", kind: "Job", priority: preemptorPriority, milliCPU: nodeCPU,
		scheduler: v1.DefaultSchedulerName, forbidden: true}
	p.after(time.Second, func() { p.addPod(w) })
	return w
}

// refuse has every request that would remove a pod of the workload fail after a delay.
func (p *play) refuse(w *workload, delay time.Duration, err error) {
	p.admit = func(pod *v1.Pod) (time.Duration, error) {
		if p.workloadOf(pod) == w {
			return delay, err
		}
		return 0, nil
	}
}

// refuseAll has every request that would remove a pod fail, for so long after the first.
func (p *play) refuseAll(outage time.Duration, err error) {
	began := sync.OnceValue(time.Now)
	p.admit = func(*v1.Pod) (time.Duration, error) {
		if time.Since(began()) < outage {
			return time.Second / 2, err
		}
		return 0, nil
	}
}

func (s situation) populate(p *play) {
	for i := range largeNodes {
		name := fmt.Sprint("node", i)
		p.addNode(&node{name: name, milliCPU: nodeCPU, labels: map[string]string{v1.LabelHostname: name}})
	}
	s.prepare(p)
	for i, n := range p.nodes {
		if free := p.free(n); free > 0 {
			job := &workload{name: fmt.Sprint("job", i), kind: "Job", priority: jobPriority, milliCPU: free,
				graceSeconds: shortGrace, scheduler: v1.DefaultSchedulerName}
			p.addOldPod(job, n, time.Duration(1+i)*time.Hour)
		}
	}
}

// A score is what a situation has come to.
type score struct{ started, evictions, losses, breaches int }

func (s situation) play(t *testing.T, profile config.KubeSchedulerProfile) (result score, story string) {
	stage(t, trouble{}, 0, profile, s.populate, func(p *play) {
		urgent := &workload{name: "urgent", priority: preemptorPriority, milliCPU: nodeCPU, scheduler: v1.DefaultSchedulerName, nodeSelector: p.onlyOn}
		waves, size := 1, s.preemptors
		if s.inSequence {
			waves, size = size, waves
		}
		for range waves {
			time.Sleep(3 * startTime) // the last victim's replacement starts
			result.started += p.runBriefly(urgent, size, s.within)
		}
		p.locked(func() {
			result.evictions, result.breaches, story = len(p.victims), len(p.breaches), p.story()
			for _, victim := range p.victims {
				if victim.Labels["app"] == "young" {
					result.losses++
				}
			}
		})
	})
	return result, story
}

// runBriefly creates pods, and removes them when all run or the time is over. It returns how many have run.
func (p *play) runBriefly(w *workload, pods int, limit time.Duration) (started int) {
	p.locked(func() {
		for range pods {
			p.addPod(w)
		}
	})
	for began := time.Now(); started < pods && time.Since(began) < limit; {
		time.Sleep(time.Second)
		p.locked(func() { started = len(p.podsOf(w, healthy)) })
	}
	p.locked(func() {
		for _, pod := range p.podsOf(w, preempts) {
			p.removePod(pod.Name)
		}
	})
	return started
}

// withoutArgs returns a copy of the profile in which the plugin has its default arguments.
func withoutArgs(profile config.KubeSchedulerProfile) config.KubeSchedulerProfile {
	profile = *profile.DeepCopy()
	profile.PluginConfig = slices.DeleteFunc(profile.PluginConfig, func(c config.PluginConfig) bool { return c.Name == plugin.Name })
	return profile
}

func TestWhereDefaultPreemptionSamples(t *testing.T) {
	for _, s := range situations {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			stock, policy := trouble{}.profiles(t)
			theirs, _ := s.play(t, stock)
			for name, profile := range map[string]config.KubeSchedulerProfile{"default": withoutArgs(policy), "policy": policy} {
				t.Run(name, func(t *testing.T) {
					ours, story := s.play(t, profile)
					t.Logf("%s, %s: the plugin %+v, DefaultPreemption %+v", s.name, name, ours, theirs)
					s.check(t, ours)
					if t.Failed() {
						t.Log(story)
					}
				})
			}
		})
	}
}

func (s situation) check(t *testing.T, ours score) {
	if !s.hopeless && ours.started < s.preemptors {
		t.Errorf("only %d of %d preemptors start within %v", ours.started, s.preemptors, s.within)
	}
	if ours.breaches > 0 {
		t.Errorf("%d pods are evicted against a PDB, or beside a stuck victim", ours.breaches)
	}
	if ours.evictions == 0 || ours.evictions > s.evictions {
		t.Errorf("%d pods are evicted, want 1 to %d", ours.evictions, s.evictions)
	}
	if s.onlyYoung && ours.losses < ours.evictions {
		t.Errorf("%d dearer pods are evicted", ours.evictions-ours.losses)
	}
	if s.losses > 0 && ours.losses > s.losses {
		t.Errorf("the youngest workload loses %d pods, want at most %d", ours.losses, s.losses)
	}
}

// The informers lag when an outage ends, so each pod decides again before it sees its own eviction.
func TestAPodKeepsTheRoomThatItHasJustCleared(t *testing.T) {
	_, policy := trouble{}.profiles(t)
	for _, lag := range []time.Duration{200, 400, 600, 800, 1000, 1200} {
		lag *= time.Millisecond
		s := situation{preemptors: 3, within: time.Minute, evictions: 3, onlyYoung: true, prepare: func(p *play) {
			p.addYoungest(3, workload{})
			p.refuseAll(20*time.Second, errWebhook)
			p.lag = lag
		}}
		t.Run(lag.String(), func(t *testing.T) {
			ours, _ := s.play(t, withoutArgs(policy))
			s.check(t, ours)
		})
	}
}
