package schedule_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"example.com/preemption"
)

func team(name, parent string, gpus int64) *preemption.Queue {
	return &preemption.Queue{Name: name, Parent: parent, Guarantee: preemption.Resources{gpu: gpus}}
}

// gpusOf adds up the stored pods that pass a test, and are not terminating.
func (w *world) gpusOf(passes func(*preemption.Pod) bool) (gpus int64) {
	for _, p := range w.stored {
		if !isLeaving(p) && passes(p) {
			gpus += p.Requests[gpu]
		}
	}
	return gpus
}

// Lab fills the cluster first. It gives its smallest pods the highest priority, and runs one of them on each node.
func TestNoPrioritiesKeepATeamFromItsGuarantee(t *testing.T) {
	against := scheduler{
		queues: func(rng *rand.Rand) []*preemption.Queue {
			lab := 4 + rng.Int64N(12)
			return []*preemption.Queue{team("ads", "", 48-lab), team("lab", "", lab)}
		},
		prioritize: func(_ *world, p *preemption.Pod) {
			if p.Queue == "lab" {
				p.Priority = 8 - int32(p.Requests[gpu])
			}
		},
	}
	inLivelyWorlds(t, against, "worlds in which ads fits its guarantee", func(w *world) {
		for _, p := range w.pods() { // the replicas that every lively world begins with
			delete(w.stored, p.Name)
			w.must(w.cluster.RemovePod("", p.Name))
			for _, gpus := range []int64{1, 7} {
				own := p.Clone()
				own.Name, own.Queue, own.Requests[gpu] = fmt.Sprint(p.Name, "-", gpus), "lab", gpus
				own.UID = own.Name
				w.prioritize(w, own)
				w.add(own)
			}
		}
		// The judge knows only resources. And three stuck decisions would stop a pod by another promise.
		w.constrained, w.nothingEnds, w.busyCycles = false, false, 2+w.busyCycles/4
		clear(w.hanging)
		w.play(func() { clear(w.hanging) }).evictionsEnd()
		if w.gpusOf(func(p *preemption.Pod) bool { return p.Queue == "ads" }) > w.state.Queues[0].Guarantee[gpu] {
			return
		}
		w.count["worlds in which ads fits its guarantee"]++
		for _, p := range w.pods() {
			if p.Queue == "ads" && p.NodeName == "" && p.PreemptionPolicy != preemption.PreemptNever && w.borrowedRoomIsEnough(p) {
				w.Errorf("seed %d: %s stays pending", w.seed, p.Name)
			}
		}
	})
}

// borrowedRoomIsEnough reports whether a pod, with its gang, fits without some single pods of lab, such that lab keeps its
// whole guarantee. It places each member where that takes the fewest GPUs, so it may miss a plan.
func (w *world) borrowedRoomIsEnough(p *preemption.Pod) bool {
	needed, racks := w.needs(p)
	return slices.ContainsFunc(racks, func(rack string) bool {
		borrowed := w.gpusOf(func(o *preemption.Pod) bool { return o.Queue == "lab" && o.NodeName != "" }) - w.state.Queues[1].Guarantee[gpu]
		var costs []int64 // of one place on each node
		for _, n := range w.state.Nodes {
			if rack == "" || n.Labels["rack"] == rack {
				costs = append(costs, w.fewestGPUsToEvict(p, n))
			}
		}
		slices.Sort(costs)
		for _, cost := range costs[:min(int(needed), len(costs))] {
			borrowed -= cost
		}
		return borrowed >= 0 && int(needed) <= len(costs)
	})
}

func (w *world) fewestGPUsToEvict(p *preemption.Pod, n *preemption.Node) int64 {
	pods := slices.DeleteFunc(w.pods(), func(o *preemption.Pod) bool {
		return o.NodeName != n.Name || o.Queue != "lab" || o.Group != "" || isLeaving(o)
	})
	freeGPUs, freeMemory := w.free(n, always)
	fewest := int64(1000)
	for set := range 1 << len(pods) {
		var gpus, memory int64
		for i, o := range pods {
			if set>>i&1 == 1 {
				gpus, memory = gpus+o.Requests[gpu], memory+o.Requests["memory"]
			}
		}
		if freeGPUs+gpus >= p.Requests[gpu] && freeMemory+memory >= p.Requests["memory"] {
			fewest = min(fewest, gpus)
		}
	}
	return fewest
}

// The department gives each new job a higher priority than all before.
func TestNoPrioritiesLiftADepartmentsCap(t *testing.T) {
	rising := scheduler{
		queues: func(rng *rand.Rand) []*preemption.Queue {
			return []*preemption.Queue{team(department, "", 4+rng.Int64N(12)), team("ads", department, 8), team("lab", department, 8), team("web", "", 0)}
		},
		prioritize: func(w *world, p *preemption.Pod) {
			if p.Queue != "web" {
				p.Priority = 10 + int32(w.now.Sub(noon).Seconds())
			}
		},
	}
	inLivelyWorlds(t, rising, "evictions outside", func(w *world) {
		w.judge = func(d *preemption.Decision) {
			if d.Pods[0].Queue == "web" || !slices.ContainsFunc(d.Stop, func(p *preemption.Pod) bool { return p.Queue == "web" }) {
				return
			}
			w.count["evictions outside"]++
			changed := slices.Concat(d.Start, d.Stop, d.Nominated)
			use := w.gpusOf(func(p *preemption.Pod) bool {
				if i := slices.IndexFunc(changed, func(c *preemption.Pod) bool { return c.Name == p.Name }); i >= 0 {
					p = changed[i]
				}
				return p.Queue != "web" && !isLeaving(p) && p.NodeName+p.NominatedNode != ""
			})
			if most := w.state.Queues[0].Guarantee[gpu]; use > most {
				w.Errorf("seed %d: %v evict %v, although the department then has %d GPUs of %d", w.seed, d.Pods, d.Stop, use, most)
			}
		}
		w.play(nil)
	})
}

func TestACycleHardlyEverStopsAPodThatItHasStarted(t *testing.T) {
	for teams, percent := range map[int]int{1: 0, 2: 1, 3: 1} {
		t.Run(fmt.Sprint(teams, " teams"), func(t *testing.T) {
			sharing := scheduler{queues: func(rng *rand.Rand) (queues []*preemption.Queue) {
				for _, name := range []string{"ads", "lab", "ops"}[:teams] {
					queues = append(queues, team(name, "", 4+rng.Int64N(int64(64/teams))))
				}
				return queues
			}}
			count := inLivelyWorlds(t, sharing, "victims", func(w *world) {
				w.judge = func(d *preemption.Decision) {
					for _, p := range d.Stop {
						if p.Start.Equal(w.now) {
							w.count["at once"]++
							w.Logf("seed %d: after %v, %v evict %s", w.seed, w.now.Sub(noon), d.Pods, p)
						}
					}
				}
				w.busyCycles += 10
				w.play(nil)
			})
			if 100*count["at once"] > percent*count["victims"] {
				t.Errorf("%d of %d victims have started in the same cycle", count["at once"], count["victims"])
			}
		})
	}
}

// That holds unless a decision in between has freed room or quota, which can give a pod that had no chance a new one.
func TestACycleStopsNoBorrowerAndNoByPriorityPodThatItHasStarted(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "victims", func(w *world) {
		wasExposed := make(map[string]bool) // the pods that have started without a guarantee, since anything was last freed
		w.judge = func(d *preemption.Decision) {
			for _, p := range d.Stop {
				if p.Start.Equal(w.now) && wasExposed[p.Name] {
					w.Errorf("seed %d: after %v, %v evict %s", w.seed, w.now.Sub(noon), d.Pods, p)
				}
			}
		}
		w.afterStoring = func(d *preemption.Decision) {
			if len(d.Stop) > 0 || slices.ContainsFunc(d.Nominated, func(p *preemption.Pod) bool { return p.NominatedNode == "" }) {
				clear(wasExposed)
			}
			for _, p := range d.Start {
				q := w.queue(p.Queue)
				peers := w.gpusOf(func(o *preemption.Pod) bool {
					return o.Queue == p.Queue && o.NodeName != "" && o.Priority >= p.Priority
				})
				wasExposed[p.Name] = q == nil || q.ByPriority || q.Parent == "" && p.Requests[gpu] > 0 && peers > q.Guarantee[gpu]
			}
		}
		w.settings, w.constrained = 0, false
		w.play(nil)
	})
}

// isWithinLimits reports whether a team and its department can take so many more GPUs, beside their running and nominated pods.
func (w *world) isWithinLimits(team string, more int64) bool {
	for q := w.queue(team); q != nil; q = w.queue(q.Parent) {
		use := w.gpusOf(func(p *preemption.Pod) bool {
			return p.NodeName+p.NominatedNode != "" && (p.Queue == q.Name || w.queue(p.Queue).Parent == q.Name)
		})
		if limit, isLimited := q.Limit[gpu]; isLimited && use+more > limit {
			return false
		}
	}
	return true
}

// The platform refuses single requests, and reports that at once, later in the cycle or in a later one.
func TestNoDecisionLeavesATeamAboveItsLimit(t *testing.T) {
	inLivelyWorlds(t, scheduler{}, "stops taken back at the limit", func(w *world) {
		var recent []*preemption.Decision
		var since *preemption.Cluster
		check := func() {
			if i := slices.IndexFunc(w.teams, func(team string) bool { return !w.isWithinLimits(team, 0) }); i >= 0 {
				w.Fatalf("seed %d with %+v: after %v, %s is above a limit", w.seed, w.traits, w.now.Sub(noon), w.teams[i])
			}
		}
		w.afterStoring = func(d *preemption.Decision) {
			if since != w.cluster { // a restart forgets the decisions
				recent, since = nil, w.cluster
			}
			if check(); len(d.Start)+len(d.Stop) > 0 {
				recent = append(recent, d)
			}
			if len(recent) == 0 || !w.oneIn(3) {
				return
			}
			d = pick(w, recent[max(len(recent)-3, 0):]...)
			p := pick(w, slices.Concat(d.Start, d.Stop)...)
			if isLeaving(p) && !w.isWithinLimits(p.Queue, p.Requests[gpu]) {
				w.count["stops taken back at the limit"]++
			}
			if err := w.undo(d, p); !errors.Is(err, preemption.ErrStale) {
				w.must(err)
			}
			check()
		}
		w.behind = 0 // the platform's dates would differ from the cluster's
		w.play(w.checkRecords)
	})
}
