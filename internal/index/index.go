// Package index finds things that have numbers by two names: a namespace and a
// name in it. It also counts things by number.
package index

import (
	"bytes"
	"hash/maphash"
	"iter"
	"math/bits"
)

// None is the number of nothing.
const None = -1

// An Index is a hash table of numbers with a tag of 32 bits each, one behind the other in
// the order of their tags, more or less. It keeps no names: who asks compares them, and is
// asked to do so only where the tag agrees, so that what is not meant is hardly ever looked
// at. That makes it a fifth of the size of a map by name, and a look-up touches little
// memory that is not in the caches: mostly one line.
//
// The hash differs from process to process. Nothing that a caller sees depends on
// it but which others Within yields. The zero value is an empty index.
//
// Invariant: from the slot where a tag belongs to the one that has its number, none is
// empty. Some always are.
type Index struct {
	seed  maphash.Seed
	slots []slot
	// parts are the bits of the namespace, by number. One that is not in use keeps those
	// that it had.
	parts []byte
	count int
}

// A slot is empty, or has a number.
type slot struct {
	next int32 // the number plus one, zero for none
	tag  Key
}

// A Key stands for two names: eight bits of a hash of the namespace, above 24 of one of
// both names. Few others have it too.
type Key uint32

// New returns an index with room for so many.
func New(size int) Index {
	return Index{seed: maphash.MakeSeed(), slots: make([]slot, size+size/2+8), parts: make([]byte, 0, size)}
}

// Find returns the number added under these names, None if there is none. Is tells
// whether a number is theirs.
func (x *Index) Find(namespace, name string, is func(number int32) bool) int32 {
	if len(x.slots) == 0 {
		return None
	}
	return x.FindKey(x.Key(namespace, name), is)
}

// FindKey is Find for names of that key. The index is one made by New, as for AddKey.
func (x *Index) FindKey(key Key, is func(number int32) bool) int32 {
	for i := x.home(key); ; i = after(i, len(x.slots)) {
		if s := x.slots[i]; s.next == 0 || s.tag == key && is(s.next-1) {
			return s.next - 1
		}
	}
}

// Add files a number, which is that of no other thing, under names that none is
// filed under. Numbers are small: the list is as long as the largest.
func (x *Index) Add(namespace, name string, number int32) {
	if len(x.slots) == 0 {
		*x = New(0)
	}
	x.AddKey(x.Key(namespace, name), number)
}

// AddKey is Add for names of that key.
func (x *Index) AddKey(key Key, number int32) {
	if x.count >= len(x.slots)-len(x.slots)/8 {
		x.grow()
	}
	for len(x.parts) <= int(number) {
		x.parts = append(x.parts, 0)
	}
	x.parts[number] = key.part()
	x.put(slot{number + 1, key})
	x.count++
}

// put puts a number into the first slot from where it belongs that is empty.
func (x *Index) put(s slot) {
	i := x.home(s.tag)
	for x.slots[i].next != 0 {
		i = after(i, len(x.slots))
	}
	x.slots[i] = s
}

// RemoveKey undoes Add, or AddKey.
func (x *Index) RemoveKey(key Key, number int32) {
	hole := x.home(key)
	for x.slots[hole].next != number+1 {
		hole = after(hole, len(x.slots))
	}

	// Those behind it move up, so that none is behind a slot that is empty.
	for i := after(hole, len(x.slots)); x.slots[i].next != 0; i = after(i, len(x.slots)) {
		if mayMove(x.home(x.slots[i].tag), hole, i, len(x.slots)) {
			x.slots[hole] = x.slots[i]
			hole = i
		}
	}
	x.slots[hole] = slot{}
	x.count--
}

// Within yields, in ascending order, the numbers that may be of a namespace: all
// that are, and a few others, numbers no longer in use among them. It reads a byte a
// number.
func (x *Index) Within(namespace string) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		if len(x.parts) == 0 {
			return
		}
		part := x.Key(namespace, "").part()
		for n := 0; ; n++ {
			i := bytes.IndexByte(x.parts[n:], part)
			if n += i; i < 0 || !yield(int32(n)) {
				return
			}
		}
	}
}

// Clone returns an independent copy.
func (x *Index) Clone() Index {
	room := make([]byte, 0, len(x.parts)+len(x.parts)/32+1) // so that the first that comes does not move all
	return Index{x.seed, append([]slot(nil), x.slots...), append(room, x.parts...), x.count}
}

// grow makes half as many slots again. Where a number belongs follows from its tag alone, so
// no name is looked at, and in the same order as before, so that memory is gone through
// once.
func (x *Index) grow() {
	old := x.slots
	x.slots = make([]slot, len(old)+len(old)/2)
	for _, s := range old {
		if s.next != 0 {
			x.put(s)
		}
	}
}

// namespacePart are the bits of a tag that only the namespace has a say in.
const namespacePart = 0xff << 24

func (k Key) part() byte { return byte(k >> 24) }

// Key returns the key of two names, the tag that they are filed with.
func (x *Index) Key(namespace, name string) Key {
	h := maphash.String(x.seed, namespace)
	both := bits.RotateLeft64(h, 29) ^ maphash.String(x.seed, name)
	return Key(h)&namespacePart | Key(both)&^namespacePart
}

// home returns the slot where a tag belongs. The part of both names comes first, since many
// may be of one namespace.
func (x *Index) home(tag Key) int { return spot(bits.RotateLeft32(uint32(tag), 8), len(x.slots)) }

// Tables here are lists in which things come in the order of their hashes, more or less: each
// in the first slot from its own on that was empty, the first of all after the last.

// spot returns the slot of so many that is a hash's own: as far from the first as the hash is
// from zero.
func spot(hash uint32, slots int) int { return int(uint64(hash) * uint64(slots) >> 32) }

// after returns the slot behind one of so many.
func after(i, slots int) int {
	if i++; i < slots {
		return i
	}
	return 0
}

// mayMove reports whether what is in slot i may go to a hole before it: if its own slot is not
// between them.
func mayMove(own, hole, i, slots int) bool {
	distance := func(from int) int {
		if i < from {
			return i + slots - from
		}
		return i - from
	}
	return distance(own) >= distance(hole)
}
