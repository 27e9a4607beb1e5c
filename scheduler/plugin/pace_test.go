package plugin

import (
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

// Each gang is tried every second, as if the cluster kept changing. In virtual time a plan takes about as long as
// on 5,000 nodes, or a hundredth of that. The protection ends after half an hour.
func TestHeldGangsShareTheLoopAndStillStart(t *testing.T) {
	const held = 30 * time.Minute
	for name, protection := range map[string]struct {
		args Args
		end  func(*policyBench, setup)
	}{
		// The PDB's least important pod is too small to make room.
		"PDB": {Args{Budgets: BudgetsRespected}, func(b *policyBench, _ setup) { b.fatal(b.pdbs.Update(pdb("web", 2, 1))) }},
		"neverEvict": {Args{NeverEvict: selecting("web")}, func(b *policyBench, s setup) {
			b.replacePods(s.nodes, ready(s.pods[0].DeepCopy(), "other"), s.pods[1])
		}},
		"minRunTime": {Args{MinRunTime: held.String()}, func(*policyBench, setup) {}},
	} {
		for _, c := range []struct {
			gangs            int
			planTime, within time.Duration
		}{{1, 1500 * time.Millisecond, time.Minute}, {10, 1500 * time.Millisecond, time.Minute}, {1, 15 * time.Millisecond, 2 * time.Second}} {
			inVirtualTime(t, fmt.Sprintf("%s/%d gangs/%v", name, c.gangs, c.planTime), func(t *testing.T) {
				began, s := time.Now(), guarded()
				s.args, s.features.EnableGenericWorkload = protection.args, true
				s.nodes = []*v1.Node{node("n1", 2000), node("n2", 1000)}
				s.pods = []*v1.Pod{ready(pod("web-1", "n1", 10, 2000, began.Unix()), "web"), ready(pod("web-2", "n2", 5, 1000, began.Unix()), "web")}
				b := newPolicyBench(t, s)
				b.planTime = c.planTime
				var busy time.Duration
				try := func(member string) {
					started := time.Now()
					clear(b.nominated)
					b.scheduleGang(urgent(member))
					busy += time.Since(started)
				}
				for i := 0; time.Since(began) < held-10*time.Second; i++ {
					try(fmt.Sprint("member-", i%c.gangs))
					time.Sleep(time.Second / time.Duration(c.gangs))
				}
				share := busy.Seconds() / held.Seconds()
				if evicted := b.deleted(); share > 0.2 || len(evicted) > 0 {
					t.Errorf("the gangs take %.2f of the loop and evict %v, want at most a fifth and nobody", share, evicted)
				}

				// From now on only the plugin has a gang tried again.
				time.Sleep(held - time.Since(began))
				protection.end(b, s)
				for len(b.activated) > 0 {
					<-b.activated
				}
				for try("member-0"); len(b.deleted()) == 0 && time.Since(began) <= held+c.within; {
					select {
					case member := <-b.activated:
						if member == "member-0" {
							try(member)
						}
					case <-time.After(time.Second):
					}
				}
				late := time.Since(began) - held
				t.Logf("the share is %.3f, and the gang preempts %v after the protection's end", share, late)
				if late > c.within {
					t.Errorf("want at most %v", c.within)
				}
			})
		}
	}
}
