package simulation

import (
	"testing"
	"time"
)

// Each test here fails if kube-scheduler changes something that devices/upstream.go relies on.

func TestTheRefusalsOfDynamicResources(t *testing.T) {
	for message, kits := range map[string][]kit{lacksDevices: {wholeGPUs(1)}, "invalid resource pools": {wholeGPUs(1), invalidNICs}} {
		// An alternative is not counted beforehand, so the refusal is that of DynamicResources.
		scene := func(name, victims string) driverScene {
			return driverScene{victims: victims, play: func(s *site) {
				s.crowded(s.machine(kits[0]), some(1, "whole"), 10)
				s.install("node0", kits[1:]...)
				s.arrives(s.app(name, urgent, asAlternative(some(1, "whole"))))
				gpuPlay{s.play, t}.wantEvent(name, "1 "+message)
			}}
		}
		scene("hopeless", "").run(t, profileWith(t, stockArgs))
		scene("urgent", "a0").run(t, profileWith(t, "{}"))
	}
}

// DynamicResources would choose gpu0, which the nominee needs. Only the claim in memory makes it choose again.
func TestTheTrackerAcceptsAClaimInMemory(t *testing.T) {
	driverScene{victims: "low", play: func(s *site) {
		s.runs(s.app("low", 10, some(1, "whole", "index", 1)), s.machine(wholeGPUs(5)))
		s.arrives(s.app("urgent", urgent, some(2, "whole", "numa", 0).and("", some(1, "whole", "index", 1))))
		s.arrives(s.app("other", 5, some(1, "whole")))
		s.locked(func() {
			if got := s.claims["other-01-0"].Status.Allocation; got == nil || got.Devices.Results[0].Device != "gpu4" {
				t.Errorf("the other pod has got %v, want gpu4", got)
			}
		})
	}}.run(t, profileWith(t, "{}"))
}

func TestLaterPluginsSeeANodeThatIsRuledOut(t *testing.T) {
	driverScene{lasts: time.Second, play: func(s *site) {
		s.runs(s.app("low", 10), s.machine())
		s.arrives(s.app("hopeless", urgent, some(1, "whole")))
		gpuPlay{s.play, t}.wantEvent("hopeless", "1 Preemption is not helpful")
	}}.run(t, profileWith(t, "{}"))
}
