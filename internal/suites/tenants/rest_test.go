package tenants

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.com/preemption"
)

// Without the rank rule, the teams in these scenes would evict each other for ever.

// The guarantees add up to the capacity. Only the node of urgent helps low, and middle then takes over that nomination.
func TestNoCircleOnAWholeCluster(t *testing.T) {
	wantRest(t, cluster(t, nodes(8, 8, 8), teams(8, 16),
		pod("urgent", "ads", 1000, 8, "n0"), pod("small", "ads", 0, 1, "n1"),
		pod("serve-1", "web", 1000, 2, "n1"), pod("train-1", "web", 0, 4, "n1"),
		pod("serve-2", "web", 1000, 2, "n2"), pod("train-2", "web", 0, 4, "n2"),
		pod("low", "web", 0, 4, ""), pod("middle", "web", 100, 8, ""),
	), "urgent")
}

// Three pods need n2. In each round a gang of 16 GPUs is evicted only for a claim, and restarts where it was.
func TestNoCircleInANodePool(t *testing.T) {
	wantRest(t, cluster(t, nodes(8, 8, 4, 5), teams(16, 8),
		in("gang", pod("gang-0", "ads", 0, 8, "n0")), in("gang", pod("gang-1", "ads", 0, 8, "n1")),
		only("n2", pod("urgent", "ads", 1000, 4, "n2")), pod("train", "web", 0, 5, "n3"),
		only("n2", pod("low", "web", 0, 1, "")), only("n2", pod("middle", "web", 100, 4, "")),
	), "urgent", "gang-0")
}

// A node is lost. Each gang evicts a teammate, would borrow, and so loses its nomination to the other team's victim.
func TestNoCircleOfNominatedGangs(t *testing.T) {
	wantRest(t, cluster(t, nodes(8, 8, 8, 8), teams(24, 16),
		pod("ads-1", "ads", 0, 5, "n2"), pod("web-1", "web", 0, 3, "n2"),
		pod("ads-2", "ads", 0, 5, "n3"), pod("web-2", "web", 0, 3, "n3"),
		pod("ads-single", "ads", 100, 8, "n0"), pod("web-single", "web", 0, 8, ""),
		in("a", pod("ads-gang-0", "ads", 1000, 8, "")), in("a", pod("ads-gang-1", "ads", 1000, 8, "")),
		in("w", pod("web-gang-0", "web", 200, 8, "")), in("w", pod("web-gang-1", "web", 200, 8, "")),
	))
}

// Only one of the two urgent pods of ads borrows. If the large pod of web could evict both, they would reclaim in turn.
func TestNoCircleOfTwoUrgentPods(t *testing.T) {
	wantRest(t, cluster(t, nodes(8, 7), teams(4, 7),
		only("n1", pod("urgent-1", "ads", 3, 3, "")), only("n1", pod("urgent-2", "ads", 3, 3, "")), only("n0", pod("middle", "ads", 2, 4, "n0")),
		only("n1", pod("huge", "web", 2, 6, "n1")), only("n1", pod("large", "web", 1, 5, "")),
		only("n0", pod("small-1", "web", 1, 1, "n0")), only("n0", pod("small-2", "web", 0, 1, "n0")),
	), "urgent-1")
}

// Ads and web are each guaranteed 4 GPUs, also where the node has only 7.
func TestNoCircleOnOneNode(t *testing.T) {
	for _, gpus := range []int64{7, 8} {
		wantRest(t, cluster(t, nodes(gpus), teams(4, 4),
			pod("ads-small", "ads", 1, 1, "n0"), pod("ads-middle", "ads", 0, 3, "n0"), pod("ads-large", "ads", 2, 4, ""),
			pod("web-small", "web", 1, 1, "n0"), pod("web-middle", "web", 0, 3, ""), pod("web-large", "web", 2, 4, ""),
		))
	}
}

// The PDB of small exposes urgent. So small has to count against the claim of urgent too, or that would take the node back.
func TestNoCircleBesideAProtectedTeammate(t *testing.T) {
	c := cluster(t, nodes(8, 8, 8), teams(8, 16),
		pod("urgent", "ads", 1000, 8, "n0"), pod("small", "ads", 0, 1, "n1"),
		pod("serve-1", "web", 1000, 2, "n1"), pod("train-1", "web", 0, 4, "n1"),
		pod("serve-2", "web", 1000, 2, "n2"), pod("train-2", "web", 0, 4, "n2"),
		pod("low", "web", 0, 4, ""), pod("middle", "web", 100, 8, ""),
	)
	protect(t, c, 0, "small")
	wantRest(t, c, "small")
}

// play asks about the pending pods every 30 seconds, the highest priority first. A victim is pending again in the next
// pass. It returns the evictions in the last half of 40 passes.
func play(t *testing.T, c *preemption.Cluster) (late []string) {
	t.Helper()
	for pass := range 40 {
		var queue [][]*preemption.Pod
		for _, p := range c.State().Pods {
			if p.Termination != preemption.NotTerminating {
				check(t, c.RemovePod("", p.Name))
				p = p.Clone()
				p.UID, p.NodeName, p.NominatedNode = fmt.Sprint(p.Name, "/", pass), "", ""
				p.Start, p.Termination = time.Time{}, preemption.NotTerminating
				check(t, c.AddPod(p))
			}
			i := slices.IndexFunc(queue, func(job []*preemption.Pod) bool { return p.Group != "" && job[0].Group == p.Group })
			switch p = c.Pod("", p.Name); {
			case p.NodeName != "":
			case i >= 0:
				queue[i] = append(queue[i], p)
			default:
				queue = append(queue, []*preemption.Pod{p})
			}
		}
		slices.SortFunc(queue, func(a, b []*preemption.Pod) int {
			return cmp.Or(cmp.Compare(b[0].Priority, a[0].Priority), cmp.Compare(a[0].Name, b[0].Name))
		})
		for _, job := range queue {
			r := decide(t, c, job...)
			for _, cleared := range r.ClearNominations { // as in examples/jobqueue, a gang loses its whole reservation
				for _, p := range slices.Concat(queue...) {
					if p.Group != "" && p.Group == cleared.Group && p.Group != job[0].Group {
						check(t, c.Nominate(p, ""))
					}
				}
			}
			if pass >= 20 && len(r.Delete) > 0 {
				late = append(late, job[0].Name+" evicts "+names(r.Delete))
			}
			for _, a := range r.Assignments {
				if r.Outcome == preemption.OutcomeFits {
					bound := a.Pod.Clone()
					bound.NodeName, bound.Start = a.Node.Name, noon.Add(time.Duration(pass)*30*time.Second)
					check(t, c.UpdatePod(bound))
				}
			}
		}
	}
	return late
}

// wantRest wants the evictions to end, and these pods to run then.
func wantRest(t *testing.T, c *preemption.Cluster, running ...string) {
	t.Helper()
	if late := play(t, c); len(late) > 0 {
		t.Fatalf("%d plans still evict after ten minutes: %s", len(late), strings.Join(late[:min(len(late), 4)], ", "))
	}
	for _, name := range running {
		if c.Pod("", name).NodeName == "" {
			t.Errorf("%s is pending; want it to run", name)
		}
	}
}
