package replay

import (
	"flag"
	"math"
	"slices"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/size"
)

var (
	firstSeed = flag.Uint64("seed", 225_000_000, "the first seed of BenchmarkReplay")
	seeds     = flag.Uint64("seeds", 1, "how many seeds BenchmarkReplay adds up")
)

type ruleSet string

const (
	kubeScheduler ruleSet = "kube-scheduler" // with its sample
	withTime      ruleSet = "default"
	withoutTime   ruleSet = "default-without-time"
)

// sum adds up the counts of some seeds.
func (s scene) sum(t testing.TB, rules ruleSet, first, seeds uint64) counts {
	sum, waits := counts{}, []int{}
	for seed := range seeds {
		s.play(t, first+seed, rules, sum, &waits)
	}
	slices.Sort(waits)
	sum["wait p99 s"] = float64(waits[len(waits)*99/100])
	return sum
}

// wantNoMoreHarm fails if the default has clearly more outages or failed workflows than kube-scheduler's rules. Such counts
// vary by about their square root, so three times that is clear.
func wantNoMoreHarm(t testing.TB, got, stock counts) {
	for _, harm := range []string{"outages", "failed workflows"} {
		if got[harm] > stock[harm]+3*math.Sqrt(got[harm]+stock[harm]) {
			t.Errorf("%.0f %s, but %.0f under kube-scheduler's rules", got[harm], harm, stock[harm])
		}
	}
}

// BenchmarkReplay reports what each scene loses under each set of rules. The time only matters where pods hang or clocks are
// wrong, so only those scenes are played without it too.
func BenchmarkReplay(b *testing.B) {
	for _, s := range scenes {
		all := []ruleSet{kubeScheduler, withTime}
		if s.slow+s.hanging+s.ahead+s.controlPlaneBehind > 0 {
			all = append(all, withoutTime)
		}
		sums := map[ruleSet]counts{}
		for _, rules := range all {
			b.Run(s.name+"/"+string(rules), func(b *testing.B) {
				for b.Loop() {
					sums[rules] = s.sum(b, rules, *firstSeed, *seeds)
				}
				for name, n := range sums[rules] {
					b.ReportMetric(math.Round(n), strings.ReplaceAll(name, " ", "-"))
				}
				if stock := sums[kubeScheduler]; stock != nil {
					wantNoMoreHarm(b, sums[rules], stock)
				}
			})
		}
	}
}

// These are some hours of the scenes in which a rule of the default can misjudge.
func TestTheDefaultDoesNoMoreHarm(t *testing.T) {
	for _, s := range scenes {
		if !slices.Contains([]string{"backlog", "rollouts", "cron-agents", "clock-control-plane"}, s.name) {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			s.hours = size.ByLevel(2, 6, 24)
			got, stock := s.sum(t, withTime, 1, 1), s.sum(t, kubeScheduler, 1, 1)
			wantNoMoreHarm(t, got, stock)
			if stock["victims"] == 0 {
				t.Error("nobody is evicted")
			}
		})
	}
}
