package preemption

import (
	"cmp"
	"container/heap"
	"slices"

	"example.com/preemption/internal/quota"
	"example.com/preemption/internal/reclaim"
)

// This file says whose turn it is in [Cluster.Schedule]. Whoever could evict a pod goes before it, or that pod would start only
// to be evicted. Within a team that is the higher priority, and between teams the better claim.

// A line has the applicants that have not had their turn.
type line struct {
	cluster *Cluster
	updates uint64 // of the cluster when the line was made
	turns   turnHeap
	claims  claimJudge

	// These were read at the update usedAt. Over is, by queue and then resource, its use minus its guarantee.
	usedAt uint64
	tree   *quota.Tree
	over   []int64
}

// A teamLine has the applicants of one queue, the highest priority first.
type teamLine struct {
	queue   string
	waiting []*applicant
	// unclaimed is how many at its head are known to have no claim.
	unclaimed int
	// turn is never later than that of its next applicant, because claims only weaken until the line notices free quota.
	turn turn
}

type turn struct {
	stage stage
	place int // of the applicant among all, by priority and arrival
}

type stage uint8

const (
	withStrictClaim stage = iota // it fits its team's guarantee beside all teammates, or needs no claim
	withOtherClaim
	beforeAClaim // it has no claim, but a lower teammate that has one has to wait for it
	withoutClaim
)

var earliestTurn = turn{place: -1}

func (t turn) compare(o turn) int {
	return cmp.Or(cmp.Compare(t.stage, o.stage), cmp.Compare(t.place, o.place))
}

func newLine(c *Cluster, pending []*Pod) *line {
	l := &line{cluster: c, updates: c.updates, claims: claimJudge{cluster: c}}
	var t *teamLine
	teams := make(map[string]*teamLine)
	for _, a := range c.applicantsOf(pending) {
		if queue := a.pods[0].Queue; t == nil || t.queue != queue {
			if t = teams[queue]; t == nil {
				t = &teamLine{queue: queue, turn: turn{place: a.place}}
				teams[queue], l.turns = t, append(l.turns, t) // they come in order, so this is a heap
			}
		}
		a.team, t.waiting = t, append(t.waiting, a)
	}
	return l
}

// next takes the applicant whose turn it is out of the line. It returns nil if none is left.
func (l *line) next() *applicant {
	c := l.cluster
	for len(l.turns) > 0 {
		l.noticeFreeQuota()
		t := l.turns[0]
		if len(t.waiting) == 0 {
			heap.Pop(&l.turns)
			continue
		}
		i, stage := l.nextOf(t)
		a := t.waiting[i]
		t.turn = turn{stage, a.place}
		if heap.Fix(&l.turns, 0); l.turns[0] != t {
			continue
		}
		copy(t.waiting[1:], t.waiting[:i])
		if t.waiting, t.turn = t.waiting[1:], earliestTurn; i < t.unclaimed {
			t.unclaimed--
		}
		if l.updates == c.updates || a.catchUp(c) {
			a.gang = c.gangOf(a)
			a.borrows = len(c.queues.list) > 0 && l.claims.borrows(a.asGang(c))
			return a
		}
	}
	return nil
}

// nextOf returns the index and the stage of a team's next applicant. One with a claim passes the equals that have none. It passes
// a higher teammate only if the stay rule will protect it. That needs the team to stay within its guarantee until the teammate
// has decided, which is sure only if there is just one, and it has one turn.
func (l *line) nextOf(t *teamLine) (int, stage) {
	if len(l.cluster.queues.list) == 0 {
		return 0, withStrictClaim
	}
	for ; t.unclaimed < len(t.waiting); t.unclaimed++ {
		i, a := t.unclaimed, t.waiting[t.unclaimed]
		footing := l.claims.footingOf(a.asGang(l.cluster))
		switch first := t.waiting[0]; {
		case footing == reclaim.NoClaim:
		case footing == reclaim.StrictClaim && (first.priority == a.priority || t.waiting[1].priority == a.priority && !first.group.elastic()):
			return i, withStrictClaim
		case first.priority == a.priority:
			return i, withOtherClaim
		default:
			return 0, beforeAClaim
		}
	}
	return 0, withoutClaim
}

// noticeFreeQuota judges a team's applicants again if its queue, or one above that, has more of its guarantee left.
func (l *line) noticeFreeQuota() {
	c := l.cluster
	if l.usedAt == c.updates {
		return
	}
	u, hasGrown := c.queues.usage, false
	l.usedAt = c.updates
	reconsiderBelow := func(q int) {
		for _, t := range l.turns {
			if q == quota.None || u.Contains(q, c.queueIndexOf(t.queue)) {
				t.unclaimed, t.turn, hasGrown = 0, earliestTurn, true
			}
		}
	}
	if l.tree != u.Tree {
		l.tree, l.over = u.Tree, nil
		reconsiderBelow(quota.None)
	}
	if u.Tree != nil {
		resources, isFirst := len(u.Resources()), l.over == nil
		if isFirst {
			l.over = make([]int64, u.Len()*resources)
		}
		for i, was := range l.over {
			if l.over[i] = u.OverGuarantee(i/resources, i%resources); l.over[i] < was && !isFirst {
				reconsiderBelow(i / resources)
			}
		}
	}
	if hasGrown {
		heap.Init(&l.turns)
	}
}

func (c *Cluster) queueIndexOf(name string) int {
	q, _ := c.queues.usage.Find(name)
	return q
}

// askAgainForTheRest gives the members that a gang has started without another turn, because they may evict.
func (l *line) askAgainForTheRest(a *applicant) {
	if len(a.pods) == 1 {
		return
	}
	if rest := keep(a.pods, func(p *Pod) bool { return l.cluster.pending(p) != nil }); 0 < len(rest) && len(rest) < len(a.pods) {
		t := a.team // it is still at the top of the heap
		i, _ := slices.BinarySearchFunc(t.waiting, a.place, func(x *applicant, place int) int { return cmp.Compare(x.place, place) })
		a.pods, t.waiting, t.unclaimed = rest, slices.Insert(t.waiting, i, a), min(t.unclaimed, i)
	}
}

// A turnHeap has the team with the earliest turn first.
type turnHeap []*teamLine

func (h turnHeap) Len() int           { return len(h) }
func (h turnHeap) Less(i, j int) bool { return h[i].turn.compare(h[j].turn) < 0 }
func (h turnHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *turnHeap) Push(t any)        { *h = append(*h, t.(*teamLine)) }

func (h *turnHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
