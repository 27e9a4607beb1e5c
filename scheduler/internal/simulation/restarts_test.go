package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

// A tally is what a scheduler has cost the pods of the services.
type tally struct {
	victims, neverStarted int
	longestWait           float64 // in seconds, among the pods that have started
}

func (p *play) addTo(sum *tally) {
	sum.victims += len(p.victims)
	for _, pod := range p.podsWhere(preempts) {
		if pending(pod) {
			sum.neverStarted++
		} else {
			sum.longestWait = max(sum.longestWait, p.pendingFor(pod.Name))
		}
	}
}

// overlappingRestarts has three services with several replicas on each of six full nodes. Each service loses a pod every few
// seconds, and so do the tied ones, whose nodes have nobody to evict. Pods stop within their 30 seconds of grace.
func overlappingRestarts(seed uint64, complete func(*workload)) scene {
	return func(p *play) func() {
		random := rand.New(rand.NewPCG(seed, 2))
		batch := service("batch", 0, 1000, 30)
		batch.spec = func(spec *v1.PodSpec) { spec.NodeSelector = map[string]string{"kind": "shared"} }
		var services []*workload
		for i, size := range []int64{1000, 1000, 2000} {
			services = append(services, service(fmt.Sprint("web", i), preemptorPriority, size, 30))
			complete(services[i])
		}
		for i := range 6 {
			n := p.fill(fmt.Sprint(i%3), slices.Concat(services, services[:2], slices.Repeat([]*workload{batch}, 6))...)
			n.labels["kind"] = "shared"
		}
		for i := range 3 {
			db := service(fmt.Sprint("db", i), preemptorPriority, 1000, 30)
			db.nodeSelector = map[string]string{"kind": db.name}
			p.fill(fmt.Sprint(i), db).labels["kind"] = db.name
			services = append(services, db)
		}
		return func() {
			for _, w := range services {
				at, pause := 60*random.Float64(), 3+12*random.Float64()
				for _, old := range p.podsOf(w, healthy) {
					stops := 15 + 15*random.Float64()
					p.in(at, func() { p.end(old.Name, stops) })
					p.in(at+reactionTime.Seconds(), func() { p.addPod(w) })
					at += pause
				}
			}
		}
	}
}

func playRestarts(t *testing.T, args string, complete func(*workload)) (sum tally) {
	for seed := range 4 * *scale {
		overlappingRestarts(seed, complete).play(t, args, func(p *play) { p.addTo(&sum) })
	}
	t.Logf("%s: %+v", args, sum)
	return sum
}

func TestOverlappingRestarts(t *testing.T) {
	plain := func(*workload) {}
	stock, ours := playRestarts(t, stockArgs, plain), playRestarts(t, waitArgs, plain)
	if 4*ours.victims > stock.victims || ours.longestWait > stock.longestWait+30 || ours.neverStarted > 0 {
		t.Error("want at most a quarter of DefaultPreemption's victims, one more grace period, and all pods started")
	}
}

// A waiter goes elsewhere at once if its node is cordoned, fails or is deleted.
func TestAWaiterLeavesAClosedNode(t *testing.T) {
	resource := v1.SchemeGroupVersion.WithResource("nodes")
	for name, spec := range map[string]*v1.NodeSpec{
		"cordoned": {Unschedulable: true},
		"failed":   {Taints: []v1.Taint{{Key: v1.TaintNodeUnreachable, Effect: v1.TaintEffectNoSchedule}}},
		"deleted":  nil,
	} {
		t.Run(name, func(t *testing.T) {
			wantStart(t, func(p *play) func() {
				own, stored := p.fill("a", service("web", 1000, 1000, 60)), p.informed.Tracker()
				p.fill("a", service("batch", 0, 1000, 5))
				closeNode := func() error {
					node, err := stored.Get(resource, "", own.name)
					if err != nil || spec == nil {
						return stored.Delete(resource, "", own.name)
					}
					node.(*v1.Node).Spec = *spec
					return stored.Update(resource, node, "")
				}
				return func() {
					p.terminate(p.pods["web-01"])
					p.in(3, func() { p.publish(closeNode) })
				}
			}, "web", 10, 1)
		})
	}
}

func TestWaitersOfTwoProfilesKnowOfEachOther(t *testing.T) {
	scene(func(p *play) func() {
		other := profileWith(t, waitArgs)
		other.SchedulerName = "other"
		p.moreProfiles, p.lag = append(p.moreProfiles, other), time.Second/4
		for i := range 40 {
			w := service(fmt.Sprint("web", i), 1000, 1000, 30)
			if i >= 20 {
				w.scheduler = other.SchedulerName
			}
			p.fill("a", w, service(fmt.Sprint("batch", i), 0, 1000, 30))
		}
		return func() {
			for i := range 40 {
				p.in(float64(i)/1000, func() { p.terminate(p.pods[fmt.Sprint("web", i, "-01")]) })
			}
		}
	}).play(t, waitArgs, func(p *play) {
		if len(p.victims) > 0 || p.longestPending("web") > 35 {
			t.Errorf("%d victims:\n%s", len(p.victims), p.story())
		}
	})
}

// The victim of another pod takes ten minutes to stop on the waiters' node.
func TestWaitersStartOneByOneBesideAVictim(t *testing.T) {
	scene(func(p *play) func() {
		begin := oneByOne(1, 12, 20, 30)(p)
		p.updatePod("batch-01", func(pod *v1.Pod) {
			pod.DeletionTimestamp = new(now())
			pod.DeletionTimestamp.Time = time.Now().Add(10 * time.Minute)
			setCondition(pod, v1.DisruptionTarget, v1.PodReasonPreemptionByScheduler)
		})
		return begin
	}).play(t, waitArgs, func(p *play) {
		if len(p.victims) > 0 || p.longestPending("web") > 35 {
			t.Errorf("%d victims:\n%s", len(p.victims), p.story())
		}
	})
}

// An old pod has a claim that web lacks. Whether the claim exists does not matter for a pod that is bound.
func TestAWaiterLeavesTheRoomOfAPodWithAVolume(t *testing.T) {
	for victims, source := range []v1.VolumeSource{
		{EmptyDir: &v1.EmptyDirVolumeSource{}}, {PersistentVolumeClaim: &v1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}},
	} {
		scene(func(p *play) func() {
			db := service("db", 1000, 1000, 30)
			db.spec = func(spec *v1.PodSpec) { spec.Volumes = []v1.Volume{{Name: "data", VolumeSource: source}} }
			p.fill("a", db)
			p.fill("b", service("batch", 0, 1000, 5))
			return func() {
				p.end("db-01", 30)
				p.addPod(service("web", 1000, 1000, 30))
			}
		}).play(t, waitArgs, func(p *play) {
			if len(p.victims) != victims {
				t.Errorf("want %d victims:\n%s", victims, p.story())
			}
		})
	}
}
