package columnar

import (
	"cmp"
	"slices"
	"sort"
)

// maxLevels bounds the number of planes. As long as there are no more distinct
// priorities than that, each has a level of its own and the bounds are exact in
// priority; beyond it levels are ranges.
const maxLevels = 32

// Planes take room on every node, so there are not many more of them than a node
// has residents, but for a few.
const (
	levelsPerResident = 2
	fewestLevels      = 8
)

// A level is a range of priorities, from low to high. Levels are disjoint and
// ascending, and together with the gaps between them cover all priorities: a
// new priority in the gap below a level joins that level or founds its own.
//
// Invariants, but for stale rows, whose count alone is right at once: clean and late are
// exact, and prospects a little above. These, latest and recent may also go on counting some
// that have come to violate for sure. That only lowers bounds, and an evaluation reads the
// budgets themselves.
type level struct {
	low, high int32
	count     int // residents
	// clean is what is available on each node with all residents up to here gone
	// that may go without violating a budget.
	clean plane
	// prospects are what is available with the largest of those residents gone. Some levels
	// have none, and go by those of the next above (prospectsOf).
	prospects prospects
	// latest are the latest starts, latest first, of those of them that belong to
	// this level alone: several for the lowest level, where most searches end, one
	// for the others.
	latest plane
	// recent is what is available with those of the latest starts gone, one less than latest
	// keeps: with none in levels that keep one.
	recent prospects
	// late is the latest start of those of this level alone that surely violate.
	late plane
}

// lowestStarts is how many starts the lowest level keeps.
const lowestStarts = 8

// newStarts returns room for the starts of level k.
func (t *Table) newStarts(k int) (latest plane, recent prospects, late plane) {
	n := len(t.rows)
	if k == 0 {
		return newPlane(lowestStarts, n), newProspects(lowestStarts-1, t.dims, n), newPlane(1, n)
	}
	return newPlane(1, n), newProspects(0, t.dims, n), newPlane(1, n)
}

// prospectsOf returns the prospects that a level goes by: the first, second, third, fifth,
// ninth and so on, and the last, have their own. What more residents make available is a
// bound for those of a level below, and each level's own costs every update.
func (t *Table) prospectsOf(k int) *prospects {
	for t.levels[k].prospects.most == 0 {
		k++
	}
	return &t.levels[k].prospects
}

func (l *level) grow() {
	l.clean.grow()
	l.prospects.grow()
	l.recent.grow()
	l.latest.grow()
	l.late.grow()
	l.forget(l.late.nodes - 1)
}

// forget leaves a node without starts.
func (l *level) forget(node int) {
	l.latest.setAll(node, nil)
	l.late.set(node, 0, never)
}

// setAll takes the amounts of a node in the first dimensions, and never in others.
func (p *plane) setAll(node int, amounts []int64) {
	for d := range p.dims {
		if d < len(amounts) {
			p.set(node, d, amounts[d])
		} else {
			p.set(node, d, never)
		}
	}
}

// settle finds the extremes of the blocks in a range.
func (l *level) settle(from, to int) {
	l.clean.settle(from, to)
	l.prospects.settle(from, to)
	l.recent.settle(from, to)
	l.latest.settle(from, to)
	l.late.settle(from, to)
}

// loosen leaves the extremes of blocks to settle (true), or keeps them from now on.
func (l *level) loosen(loose bool) {
	l.clean.loose, l.prospects.loose, l.latest.loose, l.recent.loose, l.late.loose = loose, loose, loose, loose, loose
}

func (l *level) remove(node int) {
	l.clean.remove(node)
	l.prospects.remove(node)
	l.recent.remove(node)
	l.latest.remove(node)
	l.late.remove(node)
}

// levelOf returns the level that a priority belongs to; it must exist.
func (t *Table) levelOf(priority int32) int {
	return sort.Search(len(t.levels), func(i int) bool { return priority <= t.levels[i].high })
}

// levelFor returns the level that a priority belongs to, and makes it if there
// is room for one more.
func (t *Table) levelFor(priority int32) int {
	k := t.levelOf(priority)
	if k < len(t.levels) && t.levels[k].low <= priority {
		return k
	}
	if len(t.levels) < t.mostLevels {
		t.found(k, priority)
		return k
	}
	// No room: a neighbour becomes a wider range. Its planes hold for that as they are,
	// since no resident is in the gap yet.
	if k == len(t.levels) {
		k--
		t.levels[k].high = priority
	} else {
		t.levels[k].low = priority
	}
	return k
}

// found makes a level at place k. Nobody is in it yet, so what is available when
// it is evicted is what was available below it.
func (t *Table) found(k int, priority int32) {
	l := level{low: priority, high: priority, prospects: newProspects(0, t.dims, len(t.rows))}
	l.latest, l.recent, l.late = t.newStarts(k)
	if k == 0 {
		l.clean, l.prospects = t.free.clone(), newProspects(t.counted, t.dims, len(t.rows))
		for n := range t.rows {
			for d := Seat + 1; d < t.dims; d++ {
				l.prospects.set(n, d, t.free.at(n, d), nil)
				l.recent.set(n, d, t.free.at(n, d), nil)
			}
		}
	} else {
		below := &t.levels[k-1]
		l.clean = below.clean.clone()
		if k == len(t.levels) {
			l.prospects = below.prospects.clone()
		}
	}
	for n := range t.rows {
		l.forget(n)
	}
	t.levels = slices.Insert(t.levels, k, l)
	if k == 0 && len(t.levels) > 1 { // one less that is the lowest
		above := &t.levels[1]
		above.latest.dims, above.recent = slices.Clone(above.latest.dims[:1]), newProspects(0, t.dims, len(t.rows))
	}
	t.widenStale()
}

// relayIfSkewed lays the levels out anew where ranges have become lopsided. It
// does so at most once in as many updates as there are residents, so that the
// cost is constant an update.
func (t *Table) relayIfSkewed() {
	if len(t.levels) < t.mostLevels || t.churn <= t.residents {
		return
	}
	t.churn = 0
	for i := range t.levels {
		if l := &t.levels[i]; l.low < l.high && l.count > 4*t.residents/t.mostLevels {
			t.Relay()
			return
		}
	}
}

// Relay lays the levels out anew, so that each has about as many residents as
// any other, and computes every plane. It takes O(nodes × levels + residents).
func (t *Table) Relay() {
	// How many residents there are of each priority, and on one node.
	counts := make(map[int32]int)
	t.counted = fewCounted
	for i := range t.rows {
		for r, at := &t.rows[i], 0; at < len(r.priorities); {
			below := r.below(r.priorities[at])
			counts[r.priorities[at]] += below - at
			at = below
		}
		t.counted = min(max(t.counted, len(t.rows[i].priorities)), mostCounted)
	}
	type step struct {
		priority int32
		count    int
	}
	steps := make([]step, 0, len(counts))
	for p, n := range counts {
		steps = append(steps, step{p, n})
	}
	slices.SortFunc(steps, func(a, b step) int { return cmp.Compare(a.priority, b.priority) })
	// As many levels as rows are long, more or less. Priorities that share one are
	// neighbours, and each level but the last has its share of the residents at least: more
	// than residents divided by mostLevels, so that there are never more levels than that.
	t.levels = nil
	t.mostLevels = maxLevels
	if n := len(t.rows); n > 0 {
		t.mostLevels = min(max(levelsPerResident*t.residents/n, fewestLevels), maxLevels)
	}
	share := t.residents/t.mostLevels + 1
	var taken int // of the last level's
	for i, s := range steps {
		exact := len(steps) <= t.mostLevels
		if i == 0 || exact || taken >= share {
			n := len(t.rows)
			l := level{low: s.priority, clean: newPlane(t.dims, n)}
			l.latest, l.recent, l.late = t.newStarts(len(t.levels))
			t.levels = append(t.levels, l)
			taken = 0
		}
		l := &t.levels[len(t.levels)-1]
		l.high = s.priority
		l.count += s.count
		taken += s.count
	}

	for k := range t.levels {
		most := 0
		if k&(k-1) == 0 || k == len(t.levels)-1 {
			most = t.counted
		}
		t.levels[k].prospects = newProspects(most, t.dims, len(t.rows))
	}

	// Extremes of blocks are found once, when all is there.
	t.loosen(true)
	gathered := new([blockSize]gathering)
	for b := range t.blocks() {
		t.refreshBlock(b, gathered)
	}
	t.loosen(false)
}

func (t *Table) loosen(loose bool) {
	t.spentSum.loose, t.spentTops.loose = loose, loose
	for i := range t.levels {
		t.levels[i].loosen(loose)
	}
}
