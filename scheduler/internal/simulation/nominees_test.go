package simulation

import (
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
)

// These tests are about nominees that kube-scheduler lists, but will not try.

// addGated creates a pod with a scheduling gate, and nominates it as another component would.
func (p *play) addGated(w *workload, n *node) {
	w.spec = func(spec *v1.PodSpec) { spec.SchedulingGates = []v1.PodSchedulingGate{{Name: "example.com/quota"}} }
	p.updatePod(p.addPod(w), func(pod *v1.Pod) { pod.Status.NominatedNodeName = n.name })
}

// A finalizer holds db for good. The new pod of api arrives at second 31, when half of db's room is free.
func TestADeletedNomineeKeepsNoRoomFromAHigherPod(t *testing.T) {
	for name, deletedAt := range map[string]float64{"before its room is free": 20, "just before": 30.5, "while api waits": 32} {
		t.Run(name, func(t *testing.T) {
			growingDB(func(p *play, _ *workload) {
				p.in(31, func() { p.terminate(p.pods["api-01"]) })
				p.in(deletedAt, func() { p.end("db-01", never) })
			}).wantWithin(t, "api", 2.5)
		})
	}
}

func TestAGatedNomineeKeepsNoRoomFromAHigherPod(t *testing.T) {
	for name, c := range map[string]struct{ freeAt, within float64 }{"the room is free": {1, 1}, "it comes free": {20, 16}} {
		t.Run(name, func(t *testing.T) {
			scene(func(p *play) func() {
				n := p.fill("a", service("old", 2000, 1000, 30))
				p.fill("a", service("api", 2000, 1000, 60))
				p.fill("a", service("batch", 0, 1000, 5))
				return func() {
					p.addGated(service("db", 1000, 1000, 30), n)
					p.end("old-01", c.freeAt)
					p.in(5, func() { p.terminate(p.pods["api-01"]) })
				}
			}).wantWithin(t, "api", c.within)
		})
	}
}

// The room of db is free, but db is gated. Its equal web waits on the same node, and has to keep its nomination.
func TestNobodyStepsAsideForAGatedNominee(t *testing.T) {
	var nominated string
	scene(func(p *play) func() {
		n := p.fill("a", service("old", 1000, 1000, 30), service("web", 1000, 1000, 30))
		return func() {
			p.addGated(service("db", 1000, 1000, 30), n)
			p.end("old-01", 1)
			p.in(5, func() { p.terminate(p.pods["web-01"]) })
			p.in(20, func() { nominated = p.pods["web-02"].Status.NominatedNodeName })
		}
	}).wantWithin(t, "web", 31)
	if nominated == "" {
		t.Error("web has stepped aside")
	}
}

// api evicts a pod, and then takes the last of the node's 110 places. No other pod is nominated.
func TestAPodIsNotKeptOutByItsOwnNomination(t *testing.T) {
	cycles := map[string]int{}
	for _, args := range []string{plainArgs, pageArgs} {
		scene(func(p *play) func() {
			p.fill("a", append(slices.Repeat([]*workload{service("tiny", 5000, 0, 30)}, 109), service("batch", 0, 1000, 5))...)
			return func() { p.addPod(service("api", 2000, 1000, 30)) }
		}).playWith(t, withSlowCycles(profileWith(t, args)), func(p *play) { cycles[args] = len(p.cycles) })
	}
	if cycles[pageArgs] > cycles[plainArgs] {
		t.Errorf("api needs %d cycles, and %d without waitForTerminating", cycles[pageArgs], cycles[plainArgs])
	}
}

// The scheduler drops db from its queue when it finds it deleted, and then lists that nominee without a spec. db would have had
// the last of the node's 110 places.
func TestADroppedNomineeKeepsNoPlace(t *testing.T) {
	scene(func(p *play) func() {
		p.fill("a", append(slices.Repeat([]*workload{service("tiny", 5000, 0, 30)}, 109), service("old", 1000, 1000, 30))...)
		p.fill("a", service("api", 2000, 1000, 60))
		return func() {
			p.end("old-01", 30)
			p.addPod(service("db", 1000, 1000, 30))
			p.in(20, func() { p.end("db-01", never) })
			p.in(35, func() { p.terminate(p.pods["api-01"]) })
		}
	}).wantWithin(t, "api", 1)
}
