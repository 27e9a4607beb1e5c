package simulation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"

	"example.com/preemption/internal/testkit/size"
)

// The twin of a cluster has the same GPUs as an extended resource of its nodes.

func TestAPodEvictsTheSameAsInTheTwin(t *testing.T) {
	t.Run("by default", func(t *testing.T) { wantVictimsOfTheTwin(t, "{}", "{}") })
	t.Run("in shadow mode, as stock", func(t *testing.T) { wantVictimsOfTheTwin(t, "{shadow: true}", stockArgs) })
}

func wantVictimsOfTheTwin(t *testing.T, args, twinArgs string) {
	twin, own := profileWith(t, twinArgs), profileWith(t, args)
	for seed := range uint64(size.Of(16, 100)) * *scale {
		victimsWith := func(gpus gpuKind, profile config.KubeSchedulerProfile) (victims []string) {
			random := rand.New(rand.NewPCG(seed, 0))
			stage(t, trouble{gpus: gpus, budgets: true}, seed, profile, func(p *play) { p.populate(random) }, func(p *play) {
				p.locked(func() { p.addPreemptor(0, random) })
				time.Sleep(time.Minute)
				p.locked(func() {
					victims = slices.Sorted(maps.Keys(p.victims))
					if pending(p.pods["urgent0-01"]) {
						t.Errorf("seed %d, %s: the pod does not start\n%s", seed, gpus, p.story())
					}
				})
			})
			return victims
		}
		want := victimsWith(ofNodes, twin)
		for _, gpus := range []gpuKind{byClaims, ofClass} {
			if got := victimsWith(gpus, own); !slices.Equal(got, want) {
				t.Errorf("seed %d, %s: the victims are %v, want %v", seed, gpus, got, want)
			}
		}
	}
}

// Each kind of trouble is played with claims and in the twin, both times with the plugin.
func TestBurstsForDevicesBesideTheTwin(t *testing.T) {
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.GenericWorkload, true)
	var all []comparison
	for _, kind := range slices.Concat(troubles, groupTroubles) {
		_, profile := kind.profiles(t)
		for seed := range uint64(size.ByLevel(1, 2, 10)) * *scale {
			if kind.secondScheduler { // its stand-in allocates no devices
				break
			}
			t.Run(fmt.Sprint(kind.name, "/", seed), func(t *testing.T) {
				twin, own := kind, kind
				twin.gpus, own.gpus = ofNodes, []gpuKind{byClaims, ofClass}[seed%2]
				c := comparison{t.Name(), playSeed(t, twin, seed, profile), playSeed(t, own, seed, profile)}
				if len(kind.faults) == 0 { // otherwise the two meet different faults, and chance outweighs the difference
					all = append(all, c)
				}
				problems := c.problems(kind)
				// Under PDBs, chance decides who gets an allowance. There, problems finds a pod that could have started.
				if !kind.budgets && len(c.own.started) < len(c.stock.started) {
					problems = append(problems, "fewer preemptors start than in the twin")
				}
				if len(problems) > 0 {
					t.Errorf("%v\n\n%s", problems, c)
				}
			})
		}
	}
	twin, own := totalsOf(all)
	t.Logf("with devices %+v, in the twin %+v", own, twin)
	if ratio := own.ratioTo(twin); ratio < 0.9 || ratio > 1.1 {
		t.Error("want the twin's evictions within a tenth")
	}
}
