package schedule_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// scatteredIn returns the figures of a refusal's remark on idle devices, after the name of the device.
func scatteredIn(refusal string) string {
	_, remark, _ := strings.Cut(refusal, "; enough ")
	remark, _, _ = strings.Cut(remark, ";")
	return strings.Replace(remark, " is idle, but scattered", "", 1)
}

// Three nodes have 8 GPUs, 1,000 handles and 32 cores each. Their pods use 1, 1 and 4 GPUs, and 500 handles each. Only the
// first two nodes share a zone.
func TestARefusalSaysThatIdleDevicesAreScattered(t *testing.T) {
	const handles = "rdma"
	one := func(requests preemption.Resources) func(*platform) {
		return func(s *platform) {
			p := sized(0, "new-0", 0, "")
			p.Requests = requests
			s.add(p)
		}
	}
	whole := one(preemption.Resources{gpu: 8})
	gang := func(group preemption.PodGroup, gpus ...int64) func(*platform) {
		return func(s *platform) {
			group.Name, group.DisruptionMode = "new", preemption.DisruptAll
			s.must(s.SetPodGroup(&group))
			for i, amount := range gpus {
				s.add(inGroup("new", sized(amount, fmt.Sprint("new-", i), 0, "")))
			}
		}
	}
	changingN2 := func(add func(*platform), change func(*preemption.Node)) func(*platform) {
		return func(s *platform) {
			n := *s.Node("n2")
			change(&n)
			s.must(s.UpdateNode(&n))
			add(s)
		}
	}
	onlyInZoneA := func(s *platform) {
		whole(s)
		notB := preemption.Requirement{Key: "zone", Operator: preemption.SelectorNotIn, Values: []string{"b"}}
		s.change("new-0", func(p *preemption.Pod) {
			p.Constraints = &preemption.Constraints{NodeAffinity: []preemption.NodeSelectorTerm{{MatchExpressions: []preemption.Requirement{notB}}}}
		})
	}
	const ofAll, ofTwo = "gpu: 18 in all, at most 7 on one node, and a pod needs 8", "gpu: 14 in all, at most 7 on one node, and a pod needs 8"
	anywhere, inZone := preemption.PodGroup{}, preemption.PodGroup{Within: "zone"}
	for name, tt := range map[string]struct {
		add  func(*platform)
		want string
	}{
		"a whole node":    {whole, ofAll},
		"a cordon":        {changingN2(whole, func(n *preemption.Node) { n.Unschedulable = true }), ofTwo},
		"a taint":         {changingN2(whole, func(n *preemption.Node) { n.Taints = []preemption.Taint{{Key: "own", Effect: preemption.NoSchedule}} }), ofTwo},
		"a node affinity": {onlyInZoneA, ofTwo},
		"a nominee": {func(s *platform) {
			s.stop(s.Pod("", "on-n2"))
			s.add(sized(8, "first", 0, ""))
			whole(s)
		}, ofTwo},
		"too few are idle":   {gang(anywhere, 8, 8, 8), ""},
		"cores are missing":  {one(preemption.Resources{gpu: 4, preemption.CPU: 32}), ""},
		"handles":            {one(preemption.Resources{gpu: 1, handles: 600}), "rdma: 1500 in all, at most 500 on one node, and a pod needs 600"},
		"GPUs, with handles": {one(preemption.Resources{gpu: 8, handles: 1}), ofAll},
		"too few handles": {func(s *platform) {
			s.change("on-n0", func(p *preemption.Pod) { p.Requests = preemption.Resources{gpu: 1, handles: 1000} })
			s.change("on-n1", func(p *preemption.Pod) { p.Requests = preemption.Resources{gpu: 1, handles: 1000} })
			one(preemption.Resources{gpu: 8, handles: 600})(s)
		}, ""},
		"a gang":     {gang(anywhere, 5, 5, 5), "gpu: 18 in all, with room for 2 pods of 5, and it needs 3"},
		"a launcher": {gang(anywhere, 0, 8, 8), ofAll},
		"two sizes":  {gang(anywhere, 4, 4, 4, 5), "gpu: 18 in all, with room for 3 pods of 4, and it needs 4"},
		"the larger is required": {func(s *platform) {
			gang(preemption.PodGroup{MinCount: 2}, 8, 1)(s)
			s.change("new-0", func(p *preemption.Pod) { p.Required = true })
		}, ofAll},
		"the larger first":   {gang(anywhere, 5, 4, 4, 4), "gpu: 18 in all, with room for 3 pods of 4, and it needs 4"},
		"three large pods":   {gang(anywhere, 1, 5, 5, 5), "gpu: 18 in all, with room for 2 pods of 5, and it needs 3"},
		"both are scattered": {one(preemption.Resources{gpu: 8, handles: 600}), ofAll},
		"a launcher that may go anywhere": {func(s *platform) {
			gang(anywhere, 0, 8)(s)
			s.change("new-1", func(p *preemption.Pod) { p.NodeSelector = map[string]string{"zone": "a"} })
		}, ofTwo},
		"a role for each zone": {func(s *platform) {
			gang(anywhere, 8, 8)(s)
			s.change("new-0", func(p *preemption.Pod) { p.NodeSelector = map[string]string{"zone": "a"} })
			s.change("new-1", func(p *preemption.Pod) { p.NodeSelector = map[string]string{"zone": "b"} })
		}, ofAll},
		"an elastic gang": {gang(preemption.PodGroup{MinCount: 1}, 8, 8, 8), ofAll},
		"one zone":        {gang(inZone, 4, 4, 4), "gpu: 18 in all, with room for 2 pods of 4 in one zone, and it needs 3"},
		"a node without a zone": {
			changingN2(gang(inZone, 4, 4, 4), func(n *preemption.Node) { n.Labels = nil }),
			"gpu: 14 in all, with room for 2 pods of 4 in one zone, and it needs 3",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlatform(t, 0)
			for i, gpus := range []int64{1, 1, 4} {
				node := fmt.Sprint("n", i)
				s.addNode(node, "aab"[i:][:1], preemption.Resources{gpu: 8, handles: 1000, preemption.CPU: 32})
				p := withCores(1, sized(gpus, "on-"+node, 0, node))
				p.Requests[handles] = 500
				s.add(p)
			}
			tt.add(s)
			if s.play(time.Second); !strings.HasPrefix(s.refusal["new-0"], mustWait) || scatteredIn(s.refusal["new-0"]) != tt.want {
				t.Errorf("got %q, want a wait with the figures %q", s.refusal["new-0"], tt.want)
			}
		})
	}
}

// The pod b costs no search, because it is larger than a. Then c starts, and d is as large as b.
func TestEachRefusalHasItsOwnFigures(t *testing.T) {
	s := newPlatform(t, 2)
	s.teams(team("ads", "", 0), team("lab", "", 16))
	s.add(of("lab", "x", 0, 2, "n0"), of("lab", "y", 0, 2, "n1"))
	s.add(of("ads", "a", 0, 7, ""), of("ads", "b", 0, 8, ""), of("ads", "c", 0, 1, ""), of("ads", "d", 0, 8, ""))
	s.play(time.Second)
	for name, want := range map[string]string{
		"a": "gpu: 12 in all, at most 6 on one node, and a pod needs 7",
		"b": "gpu: 12 in all, at most 6 on one node, and a pod needs 8",
		"d": "gpu: 11 in all, at most 6 on one node, and a pod needs 8",
	} {
		if got := s.refusal[name]; scatteredIn(got) != want {
			t.Errorf("%s is told %q, want the figures %q", name, got, want)
		}
	}
}

// Each pod tolerates another taint, so no two are known to have the same nodes.
func TestTheFiguresAreLeftOutBeforeACycleGetsQuadratic(t *testing.T) {
	s := newPlatform(t, 2)
	s.add(sized(1, "x", 0, "n0"), sized(1, "y", 0, "n1"))
	for i := range 65 {
		p := sized(8, fmt.Sprintf("new-%02d", i), 0, "")
		p.Tolerations = []preemption.Toleration{{Key: p.Name, Operator: preemption.TolerationExists}}
		s.add(p)
	}
	if s.play(time.Second); scatteredIn(s.refusal["new-63"]) == "" || s.refusal["new-64"] != mustWait {
		t.Errorf("the last two are told %q and %q, want figures only in the first", s.refusal["new-63"], s.refusal["new-64"])
	}
}

// The judge counts the cluster's pods anew at each refusal, also of a pod that costs no search, and after changes in the loop.
func TestTheFiguresOfIdleGPUsAreTrue(t *testing.T) {
	inLivelyWorlds(t, scheduler{undoes: true}, "scattered", func(w *world) {
		w.judge = func(d *preemption.Decision) {
			first, group := d.Pods[0], new(preemption.PodGroup)
			if i := slices.IndexFunc(w.state.PodGroups, func(g *preemption.PodGroup) bool { return g.Name == first.Group }); i >= 0 {
				group = w.state.PodGroups[i]
			}
			want := ""
			if d.Cause == preemption.RefusalMustWait || d.Cause == preemption.RefusalOverGuarantee {
				if group.MinCount > 0 || group.Parent != "" {
					return
				}
				want = w.idleFiguresFor(first, int64(len(d.Pods)), group.Within)
			}
			if scatteredIn(d.Refusal) != want {
				w.Fatalf("seed %d: %v are told %q, want the figures %q", w.seed, d.Pods, d.Refusal, want)
			}
			if want != "" {
				w.count["scattered"]++
			}
		}
		w.busyCycles = 15
		w.play(nil)
	})
}

// idleFiguresFor is about so many equal pods.
func (w *world) idleFiguresFor(p *preemption.Pod, pods int64, within string) string {
	size := p.Requests[gpu]
	if size == 0 {
		return ""
	}
	var sum, most, mostPlaces int64
	places := make(map[string]int64)
	for _, n := range w.cluster.Nodes() {
		if n.Unschedulable || cmp.Or(p.NodeSelector["rack"], n.Labels["rack"]) != n.Labels["rack"] {
			continue
		}
		idle := n.Allocatable[gpu]
		for _, other := range slices.Concat(w.cluster.PodsOn(n), w.cluster.NominatedTo(n.Name)) {
			idle = max(idle-other.Requests[gpu], 0)
		}
		places[n.Labels[within]] += idle / size
		sum, most, mostPlaces = sum+idle, max(most, idle), max(mostPlaces, places[n.Labels[within]])
	}
	if sum < pods*size || mostPlaces >= pods {
		return ""
	}
	if most < size {
		return fmt.Sprintf("gpu: %d in all, at most %d on one node, and a pod needs %d", sum, most, size)
	}
	room := fmt.Sprint(mostPlaces, " pods of ", size)
	if mostPlaces == 1 {
		room = fmt.Sprint("1 pod of ", size)
	}
	if within != "" {
		room += " in one " + within
	}
	return fmt.Sprintf("gpu: %d in all, with room for %s, and it needs %d", sum, room, pods)
}
