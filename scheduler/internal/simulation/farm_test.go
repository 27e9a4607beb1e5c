//go:build unix

package simulation

// This file has invented GPU clusters, to which gangs are sent. The harms are counted from the pods' histories, and share no
// code with the plugin.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	scheduling "k8s.io/api/scheduling/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
)

const gangPriority = 5000

// A farm has nodes of 8 GPUs and 96 CPUs, in racks of eight and in three zones.
type farm struct {
	*play
	initial map[*workload]int // the ready pods of each service
	needed  map[*workload]int // minAvailable
	gangs   []*arrival
}

func newFarm(p *play) *farm {
	return &farm{play: p, initial: map[*workload]int{}, needed: map[*workload]int{}}
}

func (f *farm) machine(rack, zone int) *node {
	n := &node{name: fmt.Sprint("node", len(f.nodes)), milliCPU: 8 * milliCPUPerGPU}
	n.labels = map[string]string{v1.LabelHostname: n.name, "rack": fmt.Sprint("r", rack), "zone": fmt.Sprint("z", zone)}
	allocatable := cpu(96000)
	allocatable[v1.ResourcePods] = quantity(110)
	f.giveGPUs(n, allocatable)
	object := &v1.Node{Name: n.name, Labels: n.labels, Status: v1.NodeStatus{Allocatable: allocatable}}
	f.nodes = append(f.nodes, n)
	f.publishNew(object)
	return n
}

// gpuApp returns a workload whose pods need so many GPUs, and six CPUs for each. A pod without a GPU needs two CPUs.
func gpuApp(name, kind string, priority int32, gpus int64) *workload {
	w := service(name, priority, gpus*milliCPUPerGPU, 30)
	w.kind = kind
	w.spec = func(spec *v1.PodSpec) {
		requests := cpu(max(2000, 6000*gpus))
		if n, asked := spec.Containers[0].Resources.Requests[gpuName]; asked {
			requests[gpuName] = n
		}
		spec.Containers[0].Resources.Requests = requests
	}
	return w
}

func gpusOf(w *workload) int64 { return w.milliCPU / milliCPUPerGPU }

func alsoWith(w *workload, more func(*v1.PodSpec)) {
	before := w.spec
	w.spec = func(spec *v1.PodSpec) { before(spec); more(spec) }
}

// atomic puts the workload's future pods into a group that is evicted as a whole. Within may name a label of the nodes.
func (f *farm) atomic(w *workload, minCount int, within string) {
	w.group = &w.name
	group := &scheduling.PodGroup{Namespace: namespace, Name: w.name, UID: types.UID(w.name),
		Spec: scheduling.PodGroupSpec{Priority: &w.priority, DisruptionMode: &scheduling.DisruptionMode{All: &scheduling.AllDisruptionMode{}},
			SchedulingPolicy: scheduling.PodGroupSchedulingPolicy{Gang: &scheduling.GangSchedulingPolicy{MinCount: int32(minCount)}}}}
	if within != "" {
		group.Spec.SchedulingConstraints = &scheduling.PodGroupSchedulingConstraints{Topology: []scheduling.TopologyConstraint{{Key: within}}}
	}
	f.publishNew(group)
}

// runs adds an old pod of the workload to each node. Pods that are added later are younger.
func (f *farm) runs(w *workload, nodes ...*node) *workload {
	for _, n := range nodes {
		f.addOldPod(w, n, 24*time.Hour-time.Duration(len(f.pods))*time.Second)
	}
	if w.kind != "Job" {
		f.initial[w] = w.created
	}
	return w
}

func (f *farm) guard(w *workload, minAvailable int) {
	f.needed[w] = minAvailable
	f.addPDB(w, minAvailable)
}

// populate uses 85 to 100 % of the GPUs for services, atomic jobs and single Jobs. The lowest priority is base.
func (f *farm) populate(r *rand.Rand, nodes int, base int32) {
	free := make([]int64, nodes)
	for i := range nodes {
		f.machine(i/8, i%3)
		free[i] = 8
	}
	tiers, singles, guarded := pickFrom(r, "one", "services above jobs", "random"), pickFrom(r, 0.2, 0.5), pickFrom(r, 0.3, 0.7, 1)
	training, packed := pickFrom(r, 0.05, 0.15, 0.3), r.IntN(2) == 0
	type wish struct {
		*workload
		pods   int
		atomic bool
	}
	var wishes []wish
	for left := int64(float64(8*nodes) * pickFrom(r, 0.85, 0.95, 1)); left > 0; {
		name, w := fmt.Sprint("app", len(wishes)), wish{pods: 1}
		switch x := r.Float64(); {
		case x < training:
			w = wish{gpuApp(name, "Job", base, pickFrom[int64](r, 1, 2, 4, 8, 8)), pickFrom(r, 2, 2, 4, 4, 8, 16), true}
		case x < training+0.25:
			w.workload = gpuApp(name, "Job", base, pickFrom[int64](r, 1, 1, 2, 4, 8))
		default:
			w.workload = gpuApp(name, "ReplicaSet", base, pickFrom[int64](r, 0, 1, 1, 1, 2, 4))
			if r.Float64() >= singles {
				w.pods = pickFrom(r, 2, 2, 3, 4, 6, 10)
			}
		}
		switch {
		case w.kind != "Job" && r.IntN(25) == 0:
			w.priority = 2 * gangPriority
		case tiers == "random":
			w.priority += 100 * r.Int32N(3)
		case tiers != "one" && w.kind != "Job":
			w.priority += 100
		}
		if need := gpusOf(w.workload) * int64(w.pods); need <= min(left, int64(2*nodes)) {
			wishes, left = append(wishes, w), left-need
		}
	}
	slices.SortStableFunc(wishes, func(a, b wish) int { return cmp.Compare(b.milliCPU, a.milliCPU) })
	small := make([]int, nodes) // the pods without a GPU
	for _, w := range wishes {
		var chosen []int
		for range w.pods {
			order := r.Perm(nodes)
			if packed && w.milliCPU > 0 {
				slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(free[a], free[b]) })
			}
			if k := slices.IndexFunc(order, func(k int) bool { return free[k] >= gpusOf(w.workload) && (w.milliCPU > 0 || small[k] < 8) }); k >= 0 {
				chosen, free[order[k]] = append(chosen, order[k]), free[order[k]]-gpusOf(w.workload)
				if w.milliCPU == 0 {
					small[order[k]]++
				}
			}
		}
		if len(chosen) > 0 && w.atomic {
			f.atomic(w.workload, len(chosen), "")
		}
		age := 120 + r.IntN(3*24*3600)
		for _, k := range chosen {
			f.addOldPod(w.workload, f.nodes[k], time.Duration(age+r.IntN(120))*time.Second)
		}
		f.runs(w.workload)
		if r.Float64() < guarded && w.kind != "Job" && w.created > 1 {
			f.guard(w.workload, w.created-max(1, w.created/4))
		}
	}
}

// An arrival is a gang.
type arrival struct {
	name     string
	members  []string
	minCount int
	within   string
}

var gangShapes = []string{"plain", "launcher", "rack", "affinity", "zones", "hosts", "elastic"}

// arrive creates a gang. Its shape is one of gangShapes. For rack, TopologyAwareWorkloadScheduling has to be on.
func (f *farm) arrive(name, shape string, priority int32, workers int, gpus int64) *arrival {
	w, a := gpuApp(name, "Job", priority, gpus), &arrival{name: name, minCount: workers}
	own := &metav1.LabelSelector{MatchLabels: map[string]string{"app": name}}
	term := func(key string) []v1.PodAffinityTerm {
		return []v1.PodAffinityTerm{{TopologyKey: key, LabelSelector: own}}
	}
	alsoWith(w, func(spec *v1.PodSpec) {
		switch shape {
		case "affinity":
			spec.Affinity = &v1.Affinity{PodAffinity: &v1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: term("rack")}}
		case "hosts":
			spec.Affinity = &v1.Affinity{PodAntiAffinity: &v1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: term(v1.LabelHostname)}}
		case "zones":
			spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{TopologyKey: "zone", MaxSkew: 1, WhenUnsatisfiable: v1.DoNotSchedule, LabelSelector: own}}
		}
	})
	switch shape {
	case "launcher":
		a.minCount++
	case "elastic":
		a.minCount = (workers + 1) / 2
	case "rack":
		a.within = "rack"
	}
	f.atomic(w, a.minCount, a.within)
	if shape == "launcher" {
		launcher := gpuApp(name+"a", "Job", priority, 1)
		launcher.group = w.group
		a.members = append(a.members, f.addPod(launcher))
	}
	for range workers {
		a.members = append(a.members, f.addPod(w))
	}
	f.gangs = append(f.gangs, a)
	return a
}

// draw creates a gang of 2 to 64 workers, which need at most a quarter of the GPUs.
func (f *farm) draw(r *rand.Rand, shape string, priority int32) *arrival {
	for {
		workers, gpus, most := pickFrom(r, 2, 4, 8, 16, 32, 64), pickFrom[int64](r, 1, 2, 4, 8, 8), 2*len(f.nodes)
		if shape == "rack" || shape == "affinity" {
			most = min(most, 48)
		}
		if need := workers * int(gpus); need <= most && need >= min(16, most/4) && (shape != "hosts" || 2*workers <= len(f.nodes)) {
			return f.arrive(fmt.Sprint("gang", len(f.gangs)), shape, priority, workers, gpus)
		}
	}
}

// A toll is what some gangs have cost, and how long they have waited.
type toll struct {
	gangs, victims, gpus, outages, brokenPDBs, neverStarted, waitSeconds, processorSeconds float64
}

func (t *toll) add(more toll) {
	*t = toll{t.gangs + more.gangs, t.victims + more.victims, t.gpus + more.gpus, t.outages + more.outages, t.brokenPDBs + more.brokenPDBs,
		t.neverStarted + more.neverStarted, t.waitSeconds + more.waitSeconds, t.processorSeconds + more.processorSeconds}
}

func (t toll) meanWait() float64 { return t.waitSeconds / max(1, t.gangs-t.neverStarted) }

func (f *farm) judge() (t toll) {
	changes := map[*workload][]readyChange{}
	for name, history := range f.history {
		w, victim := f.workloads[name[:strings.LastIndex(name, "-")]], f.victims[name]
		if bound, isBound := firstNote(history, "bound to"); isBound && (victim == nil || healthy(victim)) {
			changes[w] = append(changes[w], readyChange{bound + startTime.Seconds() - 0.11, 1}) // the history has tenths
		}
		if victim == nil {
			continue
		}
		t.victims, t.gpus = t.victims+1, t.gpus+float64(gpusOf(w))
		if evicted, _ := firstNote(history, "evicted"); healthy(victim) {
			changes[w] = append(changes[w], readyChange{evicted, -1})
		}
	}
	var d damage
	for w, ready := range f.initial {
		if ready > 0 {
			d.addService(ready, f.needed[w], changes[w])
		}
	}
	t.outages, t.brokenPDBs = d.outages, d.brokenPDBs
	for _, a := range f.gangs {
		t.gangs++
		if wait, _ := f.waitOf(a); wait == never {
			t.neverStarted++
		} else {
			t.waitSeconds += wait
		}
	}
	return t
}

// waitOf returns the seconds until enough members are bound, and until all are. Each may be never.
func (f *farm) waitOf(a *arrival) (enough, all float64) {
	var waits []float64
	for _, name := range a.members {
		waits = append(waits, f.pendingFor(name))
	}
	slices.Sort(waits)
	return waits[a.minCount-1], waits[len(waits)-1]
}

// farmProfile turns the gates on, and has kube-scheduler's own scores.
func farmProfile(t *testing.T, args string, racks bool) config.KubeSchedulerProfile {
	featuregatetesting.SetFeatureGatesDuringTest(t, utilfeature.DefaultFeatureGate,
		featuregatetesting.FeatureOverrides{features.GenericWorkload: true, features.TopologyAwareWorkloadScheduling: racks})
	profile := profileWith(t, args)
	profile.Plugins.PreScore, profile.Plugins.Score = config.PluginSet{}, config.PluginSet{}
	return profile
}
