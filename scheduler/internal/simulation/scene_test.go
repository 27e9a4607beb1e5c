package simulation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/scheduler/plugin"
)

const (
	stockArgs = "stock"
	plainArgs = "{budgets: Respected}"
	waitArgs  = "{budgets: Respected, waitForTerminating: 1m}"
	never     = 9999.0
)

func profileWith(t testing.TB, args string) config.KubeSchedulerProfile {
	stock, own := trouble{}.profiles(t)
	if args == stockArgs {
		return stock
	}
	for i, c := range own.PluginConfig {
		if c.Name == plugin.Name {
			own.PluginConfig[i].Args = &runtime.Unknown{Raw: []byte(args)}
		}
	}
	return own
}

func service(name string, priority int32, milliCPU, grace int64) *workload {
	return &workload{name: name, kind: "ReplicaSet", priority: priority, milliCPU: milliCPU, graceSeconds: grace, scheduler: v1.DefaultSchedulerName}
}

// fill adds a node that is just large enough for one pod of each workload. Pods that are added later are younger.
func (p *play) fill(pool string, workloads ...*workload) *node {
	n := &node{name: fmt.Sprint("node", len(p.nodes))}
	n.labels = map[string]string{"pool": pool, v1.LabelHostname: n.name}
	for _, w := range workloads {
		n.milliCPU += w.milliCPU
	}
	p.addNode(n)
	for _, w := range workloads {
		p.addOldPod(w, n, 24*time.Hour-time.Duration(len(p.pods))*time.Second)
	}
	return n
}

// end deletes a pod without replacing it. It is gone after so many seconds.
func (p *play) end(name string, seconds float64) {
	grace := time.Duration(p.workloadOf(p.pods[name]).graceSeconds) * time.Second
	p.note(name, "deleted")
	p.updatePod(name, func(pod *v1.Pod) { pod.DeletionTimestamp = &metav1.Time{Time: now().Add(grace)} })
	if seconds != never {
		p.in(seconds, func() { p.removePod(name) })
	}
}

func (p *play) in(seconds float64, do func()) {
	p.after(time.Duration(seconds*float64(time.Second)), do)
}

// pendingFor returns the seconds from a pod's creation to its binding.
func (p *play) pendingFor(name string) float64 {
	var created, bound float64
	fmt.Sscanf(p.history[name][0], "%fs", &created)
	for _, line := range p.history[name] {
		if strings.Contains(line, "runs on") {
			return 0
		}
		if strings.Contains(line, "bound to") {
			fmt.Sscanf(line, "%fs", &bound)
			return bound - created
		}
	}
	return never
}

// longestPending returns the longest such time among the pods whose names begin so.
func (p *play) longestPending(prefix string) (longest float64) {
	for name := range p.history {
		if strings.HasPrefix(name, prefix) {
			longest = max(longest, p.pendingFor(name))
		}
	}
	return longest
}

// A scene builds a cluster, and returns what happens once the scheduler runs.
type scene func(*play) (begin func())

// play calls judge twelve minutes later.
func (s scene) play(t *testing.T, args string, judge func(*play)) {
	s.playWith(t, profileWith(t, args), judge)
}

func (s scene) playWith(t *testing.T, profile config.KubeSchedulerProfile, judge func(*play)) {
	var begin func()
	stage(t, trouble{}, 0, profile, func(p *play) { begin = s(p) }, func(p *play) {
		time.Sleep(10 * time.Second)
		p.locked(begin)
		time.Sleep(12 * time.Minute)
		p.locked(func() { judge(p) })
	})
}

// wantLikeStock plays a scene with DefaultPreemption and with the plugin. With both, each pod whose name begins so has to be
// bound within the limit. The plugin may evict no more pods than DefaultPreemption.
func (s scene) wantLikeStock(t *testing.T, args, prefix string, seconds float64) {
	t.Helper()
	victims := map[string]int{}
	for _, args := range []string{stockArgs, args} {
		s.play(t, args, func(p *play) {
			victims[args] = len(p.victims)
			longest := p.longestPending(prefix)
			t.Logf("%s: %d victims, and a pod of %s is pending for %.0f s", args, victims[args], prefix, longest)
			if longest > seconds || victims[args] > victims[stockArgs] {
				t.Errorf("want at most %.0f s and %d victims:\n%s", seconds, victims[stockArgs], p.story())
			}
		})
	}
}
