package columnar

import (
	"math"
	"math/rand/v2"
	"testing"
)

// Codes come in the order of their amounts, and tell apart what differs by more than a
// five hundredth.
func TestCodesAreInOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 9))
	for range 200_000 {
		a := r.Int64() >> r.IntN(63)
		b := a + r.Int64N(min(a/100+2, math.MaxInt64-a))
		if codeOf(a) > codeOf(b) || codeOf(a) == codeOf(b) && b-a > a/512 {
			t.Fatalf("codes of %d and %d are %d and %d", a, b, codeOf(a), codeOf(b))
		}
	}
	for amount, want := range map[int64]uint16{math.MinInt64: 0, -1: 0, 0: 0, 1: 1, 1023: 1023, 1024: 1024, 1025: 1024, 1026: 1025} {
		if got := codeOf(amount); got != want {
			t.Errorf("the code of %d is %d, want %d", amount, got, want)
		}
	}
	if codeOf(math.MaxInt64) >= 1<<15 {
		t.Error("the largest amount takes more than 15 bits")
	}
}

// A comparison of all lanes is that of one after another.
func TestCodesAreComparedAsOneByOne(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 10))
	for range 20_000 {
		var c codes
		var all [blockSize]uint16
		span := []int{2, 100, 1 << 15}[r.IntN(3)]
		most := uint16(0)
		for lane := range all {
			all[lane] = uint16(r.IntN(span))
			most = max(most, all[lane])
			c.set(lane, uint16(r.IntN(1<<15))) // written over
		}
		for lane, code := range all {
			c.set(lane, code)
		}
		want, enough := uint16(r.IntN(span)), uint64(0)
		for lane, code := range all {
			if c.at(lane) != code {
				t.Fatalf("lane %d holds %d, want %d", lane, c.at(lane), code)
			}
			if code >= want {
				enough |= 1 << lane
			}
		}
		if got := c.atLeast(want); got != enough || c.max() != most {
			t.Fatalf("%v at least %d: %x, want %x; the largest is %d, want %d", all, want, got, enough, c.max(), most)
		}
	}
}

// How many it takes is found exactly, but for amounts that are as good as the same.
func TestFewest(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 20_000 {
		all, largest, unit := randomAmounts(r)
		p := newProspects(mostCounted, 2, 1)
		free := (r.Int64N(200) - 100) * unit
		p.set(0, 1, free, largest)
		amount := free + int64(1+r.IntN(2000))*unit
		if amount <= 0 {
			continue
		}
		exact := func(amount int64) int {
			have := free
			for n, x := range all[:min(len(all), mostCounted)] {
				if have += x; have >= amount {
					return n + 1
				}
			}
			return mostCounted + 1
		}
		got := p.fewest(0, 1, amount)
		if got > exact(amount) || got < exact(amount-amount/512) {
			t.Fatalf("%v, %d free: fewest for %d = %d, want %d", all, free, amount, got, exact(amount))
		}
	}
}
