package columnar

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// The cheapest preemption there can be evicts one pod of the lowest priority, and of two such
// the pod that started later wins. So the table keeps the youngest of these in order, and a
// search tries them before it looks at any block. docs/engine.md, "The youngest", has the proof.

// youngest lists residents of the lowest priority, the low end of the lowest level, by age.
//
// Invariant, but for stale rows: those are listed that are younger than rest and not spent.
// Rows that wait for long may have spent ones listed too.
type youngest struct {
	list    []youth
	rest    age // no resident that is left out for want of room is younger
	changes int // rows entered since the list was made
}

// A youth is one of them.
type youth struct {
	age
	available firstCodes // on its node with it gone
}

// firstCodes are amounts of the first dimensions behind the seats, in the code of prospects, a
// quarter of the word each. They leave out what there is of others.
type firstCodes uint64

const firstDims = 64 / codeBits

func (c *firstCodes) set(dim int, amount int64) {
	if dim != Seat && dim <= firstDims {
		shift := (dim - 1) * codeBits
		*c = *c&^(math.MaxUint16<<shift) | firstCodes(codeOf(amount))<<shift
	}
}

// An age orders residents as single victims: by the later start, then by the first node.
type age struct {
	start       int64
	node, index int32 // index: in the row; it has no part in the order
}

// oldest is older than every resident.
var oldest = age{start: never}

func (a age) younger(b age) bool { return a.start > b.start || a.start == b.start && a.node < b.node }

// searchYoungest evaluates the nodes on which one of the youngest makes up for all that is
// missing, until the others are too old. It reports whether no other node can be the best.
func (x *search) searchYoungest() (done bool) {
	var wanted firstCodes
	for _, d := range x.Demands {
		wanted.set(d.Dim, d.Amount)
	}
	for list := withEnough(x.youngest.list, wanted); len(list) > 0; list = withEnough(list[1:], wanted) {
		y := list[0].age
		if x.tooOld(y) {
			return true
		}
		if node := int(y.node); !NodeSet(x.closed).Has(node) && x.makesUp(&x.rows[node], node, int(y.index)) {
			x.Stats.Nodes++
			x.searchNode(node, 0, 0)
		}
	}
	return x.tooOld(x.youngest.rest)
}

// withEnough returns a list from the first on that has at least the codes wanted.
func withEnough(list []youth, wanted firstCodes) []youth {
	for i := range list {
		if ((list[i].available|codeSigns)-wanted)&codeSigns == codeSigns {
			return list[i:]
		}
	}
	return nil
}

// tooOld reports whether a single victim of the lowest priority and that age is worse than the
// best so far.
func (x *search) tooOld(a age) bool {
	bound := x.scoreOf(0, 0, 1, a.start)
	return x.worse(&bound, int(a.node))
}

// mostYoungest returns how long the list may be. It is worth the blocks that it spares a search,
// and updates have to move it.
func (t *Table) mostYoungest() int { return min(2*t.blocks(), 512) }

// enterYoungest lists the residents of a row in the place of those that were listed of it.
func (t *Table) enterYoungest(node int) {
	y, r := &t.youngest, &t.rows[node]
	y.changes++
	if r.young {
		y.list = slices.DeleteFunc(y.list, func(o youth) bool { return int(o.node) == node })
		r.young = false
	}
	for i := len(r.residents) - 1; i >= 0 && r.priorities[i] == t.levels[0].low; i-- {
		e := youth{age: age{r.residents[i].start, int32(node), int32(i)}}
		old := !e.younger(y.rest)
		if old && r.grouped == 0 {
			break // pods are in the order of their starts
		}
		if old || t.isSpent(&r.residents[i]) {
			continue
		}
		for d := Seat + 1; d < t.dims; d++ {
			e.available.set(d, t.free.at(node, d)+r.requests.at(i, d))
		}
		y.add(e, t.mostYoungest())
		r.young = true
	}
}

// add lists one more. If that is more than so many the oldest go, with all of their age.
func (y *youngest) add(e youth, most int) {
	y.list = slices.Insert(y.list, y.youngerThan(e.age), e)
	if len(y.list) > most {
		y.rest = y.list[most].age
		y.list = y.list[:y.youngerThan(y.rest)]
	}
}

// youngerThan returns how many of those listed are.
func (y *youngest) youngerThan(a age) int {
	return sort.Search(len(y.list), func(i int) bool { return !y.list[i].younger(a) })
}

// clear begins a list that has nobody in it and leaves nobody out.
func (y *youngest) clear() { *y = youngest{list: y.list[:0], rest: oldest} }

// remove follows an empty node that goes; those behind it move up.
func (y *youngest) remove(node int) {
	for i := range y.list {
		if int(y.list[i].node) > node {
			y.list[i].node--
		}
	}
	if int(y.rest.node) > node {
		y.rest.node--
	}
}

// redefine follows what nodes have of a dimension that no resident requests.
func (y *youngest) redefine(dim int, allocatable func(node int) int64) {
	for i := range y.list {
		y.list[i].available.set(dim, allocatable(int(y.list[i].node)))
	}
}

// refillYoungest makes the list anew if more than half of it has gone and there are others to
// take the place. It does so at most once in as many changes as there are nodes, so that the
// cost is constant a change.
func (t *Table) refillYoungest() {
	if y := &t.youngest; y.changes >= len(t.rows) && y.rest != oldest && len(y.list) < t.mostYoungest()/2 {
		t.findYoungest()
	}
}

// findYoungest makes the list anew. Starts must not be stale. Blocks and nodes with late ones
// come first, so that few rows have to be read.
func (t *Table) findYoungest() {
	y := &t.youngest
	if y.clear(); len(t.levels) == 0 {
		return
	}
	starts := &t.levels[0].latest.dims[0]
	blocks := make([]int, t.blocks())
	for b := range blocks {
		blocks[b] = b
	}
	slices.SortStableFunc(blocks, func(a, b int) int { return cmp.Compare(starts.peak[b], starts.peak[a]) })
	for _, b := range blocks {
		for mask := atLeastIn(t.free.lanesOf(b), &starts.cells[b], y.rest.start); mask != 0; {
			lane := latestLane(&starts.cells[b], mask)
			latest := age{start: starts.cells[b][lane], node: int32(b*blockSize + lane)}
			if !latest.younger(y.rest) {
				break
			}
			t.enterYoungest(int(latest.node))
			mask &^= 1 << lane
		}
	}
	y.changes = 0
}
