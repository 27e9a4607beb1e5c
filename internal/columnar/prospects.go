package columnar

import (
	"math"
	"math/bits"
	"slices"
)

// mostCounted is up to how many victims prospects tell apart, fewCounted where no node has
// more residents when the levels are laid out: others may come.
const (
	mostCounted = 24
	fewCounted  = 16
)

// prospects hold, for every node and every dimension but the seats, what is available with
// one, two, three and more of some residents gone, in their order: the largest first, or
// those that started the latest. Where that is short it takes more of them. Amounts are in a
// code of 15 bits, so that a block is compared in sixteen steps.
//
// Invariant: no code is less than that of the exact amount, and unless the prospects are
// loose a peak is the largest code of its block. So a bound that is computed from them is
// never too high.
type prospects struct {
	nodes int
	most  int        // residents
	dims  []prospect // the seats left out
	loose bool       // the peaks are left to settle
}

// A prospect is that of one dimension. What a block has with n residents gone is at
// block×most + n-1. The peaks are in codes again, by number and 64 blocks, so that a search
// that few blocks matter to goes by the others quickly.
type prospect struct {
	cells []codes
	peak  [][]codes
}

// codes are those of a block. Lane l is in word l%16, a quarter of which it takes.
type codes [codeWords]uint64

const (
	codeWords = blockSize / 4
	codeBits  = 16
	// codeSigns has the first bit of each quarter, which no code has.
	codeSigns = 0x8000_8000_8000_8000
	codeOnes  = 0x0001_0001_0001_0001
)

// codeOf maps amounts to 15 bits in their order: the ten leading digits, and where these
// are. What is not above zero is zero.
func codeOf(amount int64) uint16 {
	amount = max(amount, 0)
	shift := max(bits.Len64(uint64(amount))-10, 0)
	return uint16(shift<<9 + int(amount>>shift))
}

// placeOfCode returns in which word the code of a lane is, and from which bit on.
func placeOfCode(lane int) (word, shift uint) {
	return uint(lane) % codeWords, uint(lane) % blockSize / codeWords * codeBits
}

func (c *codes) at(lane int) uint16 {
	word, shift := placeOfCode(lane)
	return uint16(c[word] >> shift)
}

func (c *codes) set(lane int, code uint16) {
	word, shift := placeOfCode(lane)
	c[word] = c[word]&^(math.MaxUint16<<shift) | uint64(code)<<shift
}

func (c *codes) max() uint16 {
	// Word by word the larger of two quarters is kept, then the largest of the four.
	most := uint64(0)
	for _, w := range c {
		atLeast := ((most | codeSigns) - w) & codeSigns
		keep := atLeast - atLeast>>(codeBits-1) // all of these quarters
		most = most&keep | w&^keep
	}
	return max(uint16(most), uint16(most>>codeBits), uint16(most>>(2*codeBits)), uint16(most>>(3*codeBits)))
}

// atLeast returns which lanes hold at least that.
func (c *codes) atLeast(code uint16) (enough uint64) {
	// A subtraction takes the first bit of those quarters alone that are less. Lanes of one
	// word are sixteen apart, so the words' bits go side by side.
	want := uint64(code) * codeOnes
	for i := 0; i < codeWords; i += 4 {
		w := (*[4]uint64)(c[i:])
		enough = enough>>1 | ((w[0]|codeSigns)-want)&codeSigns
		enough = enough>>1 | ((w[1]|codeSigns)-want)&codeSigns
		enough = enough>>1 | ((w[2]|codeSigns)-want)&codeSigns
		enough = enough>>1 | ((w[3]|codeSigns)-want)&codeSigns
	}
	return enough
}

func newProspects(most, dims, nodes int) prospects {
	p := prospects{nodes: nodes, most: most, dims: make([]prospect, 0, dims)}
	for range dims - 1 {
		p.widen()
	}
	return p
}

// widen adds a dimension, of nothing.
func (p *prospects) widen() {
	blocks := blocksOf(p.nodes)
	d := prospect{make([]codes, blocks*p.most), make([][]codes, p.most)}
	for i := range d.peak {
		d.peak[i] = make([]codes, blocksOf(blocks))
	}
	p.dims = append(p.dims, d)
}

// settle finds the peaks of the blocks in a range, after lanes were written directly.
func (p *prospects) settle(from, to int) {
	for i := range p.dims {
		d := &p.dims[i]
		for b := from; b < to; b++ {
			for n := range d.peak {
				d.peak[n][b/blockSize].set(b%blockSize, d.cells[b*p.most+n].max())
			}
		}
	}
}

func (p *prospects) grow() {
	if p.nodes%blockSize == 0 {
		for i := range p.dims {
			d := &p.dims[i]
			d.cells = append(d.cells, make([]codes, p.most)...)
			for n := range d.peak {
				if p.nodes%(blockSize*blockSize) == 0 {
					d.peak[n] = append(d.peak[n], codes{})
				}
			}
		}
	}
	p.nodes++
}

// set takes what is free on a node in one dimension, and what those that go request, in
// their order.
func (p *prospects) set(node, dim int, free int64, requests []int64) {
	code, lane := codeOf(free), node%blockSize
	cells := p.dims[dim-1].cells[node/blockSize*p.most:][:p.most]
	for i := range cells {
		if i < len(requests) {
			free += requests[i]
			code = codeOf(free)
		}
		if p.loose {
			cells[i].set(lane, code)
		} else {
			p.put(node, dim, i+1, code)
		}
	}
}

// put changes one code, and the peak with it.
func (p *prospects) put(node, dim, n int, code uint16) {
	block, lane := node/blockSize, node%blockSize
	cell := p.of(block, dim, n)
	old := cell.at(lane)
	cell.set(lane, code)
	peak := &p.dims[dim-1].peak[n-1][block/blockSize]
	if was := peak.at(block % blockSize); code >= was {
		peak.set(block%blockSize, code)
	} else if old == was {
		peak.set(block%blockSize, cell.max())
	}
}

// copyFrom copies what others know of a node.
func (p *prospects) copyFrom(o *prospects, node int) {
	for d := 1; d <= len(p.dims); d++ {
		for n := 1; n <= p.most; n++ {
			p.put(node, d, n, o.of(node/blockSize, d, n).at(node%blockSize))
		}
	}
}

// remove drops a node; those behind it move up.
func (p *prospects) remove(node int) {
	last := p.nodes - 1
	p.nodes--
	n := blocksOf(p.nodes) * p.most
	for i := range p.dims {
		d := &p.dims[i]
		for c := range p.most {
			at := func(node int) (*codes, int) {
				return &d.cells[node/blockSize*p.most+c], node % blockSize
			}
			for k := node; k < last; k++ {
				to, lane := at(k)
				from, next := at(k + 1)
				to.set(lane, from.at(next))
			}
			cell, lane := at(last)
			cell.set(lane, 0)
		}
		d.cells = d.cells[:n]
		for i := range d.peak {
			if blocks := blocksOf(p.nodes); blocks%blockSize == 0 {
				d.peak[i] = d.peak[i][:blocks/blockSize]
			} else {
				d.peak[i][blocks/blockSize].set(blocks%blockSize, 0)
			}
		}
	}
	p.settle(node/blockSize, blocksOf(p.nodes))
}

// copyBlock copies what others know of a block.
func (p *prospects) copyBlock(o *prospects, block int) {
	from, to := block*p.most, (block+1)*p.most
	for i := range p.dims {
		copy(p.dims[i].cells[from:to], o.dims[i].cells[from:to])
	}
}

func (p *prospects) clone() prospects {
	c := *p
	c.dims = slices.Clone(p.dims)
	for i := range c.dims {
		d := &c.dims[i]
		d.cells, d.peak = slices.Clone(d.cells), slices.Clone(d.peak)
		for n := range d.peak {
			d.peak[n] = slices.Clone(d.peak[n])
		}
	}
	return c
}

// of returns what a block has with n gone, in one dimension.
func (p *prospects) of(block, dim, n int) *codes {
	return &p.dims[dim-1].cells[block*p.most+n-1]
}

// fewest returns how many of the node's residents it takes at least until so much is
// available in one dimension, one more than are told apart if these are not enough.
func (p *prospects) fewest(node, dim int, amount int64) int {
	n, want := 1, codeOf(amount)
	for n <= p.most && p.of(node/blockSize, dim, n).at(node%blockSize) < want {
		n++
	}
	return n
}
