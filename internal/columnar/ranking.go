package columnar

import (
	"math"
	"math/bits"

	"example.com/preemption/internal/cover"
	"example.com/preemption/internal/score"
)

// A Ranking lists the nodes of an [Outlook] by the least that some room can cost there, and equal ones in their order. It looks
// into a block only once that might have the next node.
type Ranking struct {
	outlook *Outlook
	demands []Demand
	blocks  []rankedBlock
}

// A Prospect is a node, and a cost that its victims are not below.
type Prospect struct {
	Node  int
	Least cover.Cost
}

type rankedBlock struct {
	first Prospect   // until the block is opened, this has its first node and the bound of its peaks
	rest  []Prospect // nil until then
}

// Rank returns the ranking for so many pods with these demands on one node.
func (o *Outlook) Rank(demands []Demand, pods int) *Ranking {
	r := &Ranking{outlook: o, demands: appendTimes(nil, demands, pods)}
	for block := range blocksOf(o.fields.nodes) {
		if least, possible := (outlookAt{o, block, peaks}).least(r.demands); possible {
			r.blocks = append(r.blocks, rankedBlock{first: Prospect{block * blockSize, least}})
		}
	}
	return r
}

func appendTimes(list, demands []Demand, pods int) []Demand {
	for _, d := range demands {
		list = append(list, Demand{d.Dim, d.Amount * int64(pods)})
	}
	return list
}

// AppendOptions appends the least that one, two and up to so many pods with these demands can cost on a node.
func (o *Outlook) AppendOptions(options []cover.Option, node int, demands []Demand, most int) []cover.Option {
	var buffer [MaxDimensions]Demand
	for pods := 1; pods <= most; pods++ {
		least, possible := outlookAt{o, node / blockSize, node % blockSize}.least(appendTimes(buffer[:0], demands, pods))
		if !possible {
			break
		}
		options = append(options, cover.Option{Count: pods, Cost: least})
	}
	return options
}

// IsEmpty reports true only if no node is left.
func (r *Ranking) IsEmpty() bool { return len(r.blocks) == 0 }

// Peek returns the next node that is not closed, or false if no other may have the room.
func (r *Ranking) Peek(closed NodeSet) (Prospect, bool) {
	for len(r.blocks) > 0 {
		i := r.firstBlock()
		b := &r.blocks[i]
		switch {
		case b.rest == nil:
			r.open(b, closed)
		case !closed.Has(b.first.Node):
			return b.first, true
		}
		r.advance(i)
	}
	return Prospect{}, false
}

// Pop is Peek, and moves on.
func (r *Ranking) Pop(closed NodeSet) (Prospect, bool) {
	next, found := r.Peek(closed)
	if found {
		r.advance(r.firstBlock())
	}
	return next, found
}

func (p *Prospect) precedes(o *Prospect) bool {
	order := p.Least.Compare(o.Least)
	return order < 0 || order == 0 && p.Node < o.Node
}

func (r *Ranking) firstBlock() (first int) {
	for i := range r.blocks {
		if r.blocks[i].first.precedes(&r.blocks[first].first) {
			first = i
		}
	}
	return first
}

func (r *Ranking) open(b *rankedBlock, closed NodeSet) {
	block := b.first.Node / blockSize
	mask := r.outlook.openIn(block, r.demands) &^ closed.block(block)
	b.rest = make([]Prospect, 0, bits.OnesCount64(mask))
	for ; mask != 0; mask &= mask - 1 {
		lane := bits.TrailingZeros64(mask)
		least, _ := outlookAt{r.outlook, block, lane}.least(r.demands)
		b.rest = append(b.rest, Prospect{block*blockSize + lane, least})
	}
}

// advance replaces a block's first node by the best of the rest, or drops the block.
func (r *Ranking) advance(i int) {
	b, best := &r.blocks[i], 0
	if len(b.rest) == 0 {
		*b, r.blocks = r.blocks[len(r.blocks)-1], r.blocks[:len(r.blocks)-1]
		return
	}
	for j := range b.rest {
		if b.rest[j].precedes(&b.rest[best]) {
			best = j
		}
	}
	last := len(b.rest) - 1
	b.first, b.rest[best], b.rest = b.rest[best], b.rest[last], b.rest[:last]
}

// An outlookAt reads the fields of one node, or the peaks of its block.
type outlookAt struct {
	*Outlook
	block, lane int
}

const peaks = -1

func (o outlookAt) get(field int) int64 {
	if o.lane == peaks {
		return o.fields.dims[field].peak[o.block]
	}
	return o.fields.dims[field].cells[o.block][o.lane]
}

// least returns a cost that no way to meet the demands is below, or false if there is none. It counts only the pods on the node.
//
// What the departures leave missing takes at least n victims, because none is larger than the largest. More victims weigh at
// least n+1 of the lowest priority. Of exactly n, only so many can be below the top that they still make up what is missing,
// together with others of the largest size. The sum is least with that many. The others then have the top priority, and the
// earliest of m such pods started no later than the m-th latest. What n victims cannot free has to come from departures.
//
// The proof uses each field only as an upper limit, so it holds for the peaks of a block too.
func (o outlookAt) least(demands []Demand) (cover.Cost, bool) {
	victims := int64(0)
	for _, d := range demands {
		f := amountsOf(d.Dim)
		if o.get(f+roomAtMost) < d.Amount {
			return cover.Cost{}, false
		}
		victims = max(victims, divideUp(d.Amount-o.get(f+roomAfter), o.get(f+largestVictim)))
	}
	least, lower := cover.Nothing, min(victims, o.get(lowerPods))
	for _, d := range demands {
		f := amountsOf(d.Dim)
		freed := product(victims, o.get(f+largestVictim))
		least.Waits = max(least.Waits, divideUp(max(d.Amount-o.get(f+roomNow), 0)-freed, o.get(f+largestDeparture)))
		if smallerBy := o.get(f+largestVictim) - o.get(f+largestLower); lower > 0 && smallerBy > 0 && freed < math.MaxInt64 {
			if missing := d.Amount - o.get(f+roomAfter); missing > 0 {
				lower = min(lower, (freed-missing)/smallerBy)
			}
		}
	}
	if victims == 0 {
		return least, true
	}
	lightest := score.Weight(int32(-o.get(lowestNegated)))
	least.Sum, least.Count = lower*lightest+(victims-lower)*score.Weight(int32(o.terms.Top)), victims
	if victims > lower {
		least.Start = o.get(latestStarts + int(min(victims-lower, outlookStarts)) - 1)
	}
	if more := (victims + 1) * lightest; more < least.Sum {
		least = cover.Cost{Sum: more, Count: victims + 1, Start: score.Never}
	}
	if o.devices != nil {
		o.weigh(&least, demands)
	}
	return least, true
}

// weigh adds the devices to a bound, for victims that are just as many.
func (o outlookAt) weigh(least *cover.Cost, demands []Demand) {
	h, alone := o.devices, Heaviest
	switch {
	case least.Count > 1:
		least.Devices = h.Least(least.Count, demands, func(dim int) int64 { return o.get(amountsOf(dim) + roomAfter) })
		return
	case o.lane == peaks:
		alone = h.lightestOf(h.shapes.byBlock[o.block], Heaviest, func(s *Shape) bool {
			return s.enoughWithout(s.lanes, demands, &o.fields, func(dim int) int { return amountsOf(dim) + roomAfter }, o.block) != 0
		})
	default:
		alone = h.Alone(o.block*blockSize+o.lane, demands, func(_, dim int) int64 { return o.get(amountsOf(dim) + roomAfter) }, Heaviest)
	}
	if least.Devices = alone.Devices; least.Start != score.Never { // a victim below the top has no start that counts
		least.Start = min(least.Start, alone.Start)
	}
}

// product multiplies two amounts that are not negative, and stops at the largest.
func product(a, b int64) int64 {
	if high, low := bits.Mul64(uint64(a), uint64(b)); high == 0 && low <= math.MaxInt64 {
		return int64(low)
	}
	return math.MaxInt64
}
