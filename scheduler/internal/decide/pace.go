package decide

import (
	"context"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	fwk "k8s.io/kube-scheduler/framework"
)

// A search for a group's victims takes seconds on a large cluster, and no other pod is scheduled meanwhile.
// So a group that is held back pauses between its searches. During the pause it only probes whether it fits
// without the unprotected pods. That needs no reprieve, which is the slow part of a plan.

const (
	// The searches of all held groups get 1/loopParts of the loop's time, and their probes get the same share.
	loopParts = 12
	// No pause is taken until those that are owed add up to pauseCredit, so a small cluster has none.
	pauseCredit = 3 * time.Second
)

// A ration limits the time that is spent on one kind of work.
type ration struct{ next time.Time }

func (r *ration) allows(now time.Time) bool { return !now.Before(r.next) }

// charge counts work that ends now and may use 1/parts of the time. With 12 parts, a second of work moves next by 12
// seconds. After an idle time, next starts from credit before the work began, so short work causes no pause.
func (r *ration) charge(began time.Time, parts int, credit time.Duration) {
	if earliest := began.Add(-credit); r.next.Before(earliest) {
		r.next = earliest
	}
	r.next = r.next.Add(time.Since(began) * time.Duration(parts))
}

// chargeGroup counts a group's attempt. The groups divide their part equally, so none waits for another's turn.
func (g *guard) chargeGroup(r *ration) {
	r.charge(g.now, loopParts*g.d.siblings.heldGroups(), pauseCredit)
}

// A pace is what a group keeps from one search to the next.
type pace struct {
	searches, probes ration
	wanted           sets.Set[types.UID] // the victims that kube-scheduler has last chosen, and the guard refused

	// The last search has had this answer.
	placement *fwk.PodGroupPostFilterResult
	status    *fwk.Status
}

// searchOrPause calls searchGroup, unless the group is held back and has used up its time.
func (g *guard) searchOrPause(ctx context.Context, t turn, group fwk.PodGroupInfo, schedule fwk.PodGroupSchedulingFunc,
	soFar progress) (*fwk.PodGroupPostFilterResult, *fwk.Status) {
	pace := &t.preemptor.pace
	charged := &pace.searches
	mustGiveUpRoom := t.hold.begun && !soFar.begun()
	if t.phase.protected() && !mustGiveUpRoom && !pace.searches.allows(g.now) {
		if !pace.probes.allows(g.now) {
			return t.pause()
		}
		charged, g.wanted = &pace.probes, pace.wanted
		if !g.probe(ctx, schedule) {
			g.chargeGroup(charged)
			return t.pause()
		}
	}
	pace.placement, pace.status = g.searchGroup(ctx, t, group, schedule, soFar)
	if t.preemptor.turn().phase.protected() {
		g.chargeGroup(charged)
	}
	return pace.placement, pace.status
}

// pause repeats the last answer. The group is tried again when it has time for that, whatever PDBs change.
func (t turn) pause() (*fwk.PodGroupPostFilterResult, *fwk.Status) {
	pace := &t.preemptor.pace
	h := hold{rules: t.hold.rules, begun: t.hold.begun, until: pace.searches.next}
	h.endBy(pace.probes.next)
	t.end(t.phase, h)
	if t.phase == phaseHeld {
		return t.giveUpRoom(fwk.NewStatus(fwk.Unschedulable, pace.status.Message()))
	}
	return pace.placement, pace.status
}

// probe reports whether the group fits without the pods that it may evict.
func (g *guard) probe(ctx context.Context, schedule fwk.PodGroupSchedulingFunc) bool {
	victims, err := g.potentialVictims(ctx)
	if err != nil {
		return true // the search reports it
	}
	var unprotected []*v1.Pod
	for i, rule := range g.classify(victims).rules {
		if rule == noRule {
			unprotected = append(unprotected, victims[i]...)
		}
	}
	return g.d.groupFitsWithout(ctx, schedule, unprotected)
}

// wantedFirst has the PDBs' allowances spent on the victims that are known to make room.
func (g *guard) wantedFirst(victims [][]*v1.Pod) [][]*v1.Pod {
	var wanted, others [][]*v1.Pod
	for _, pods := range victims {
		if g.wanted.Has(pods[0].UID) {
			wanted = append(wanted, pods)
		} else {
			others = append(others, pods)
		}
	}
	return slices.Concat(wanted, others)
}
