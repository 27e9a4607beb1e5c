// Package evictedfor writes and reads the values of Pod.EvictedFor, and has the rule that bounds a preemptor's harm by them.
// The library, the plugin and the module kube share it, so each of them understands the victims of the others.
package evictedfor

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A Preemptor stands for a pod. The victim's owner can read it, so it is a hash.
type Preemptor uint64

// A shorter UID may only count the runs of one pod.
const uuidLength = 36

// PreemptorNamed returns the Preemptor that stands for a pod. It leaves the name out wherever it can. A victim's event has its
// preemptor's UID, so with that a guess of the name could be confirmed.
func PreemptorNamed(namespace, name, uid string) Preemptor {
	if len(uid) >= uuidLength {
		return Preemptor(digest(uid))
	}
	return Preemptor(digest(namespace, name, uid))
}

func digest(parts ...string) uint64 {
	text := make([]byte, 0, 256)
	for _, part := range parts {
		text = append(binary.AppendUvarint(text, uint64(len(part))), part...)
	}
	h := fnv.New64a()
	h.Write(text)
	return h.Sum64()
}

// A value is one or two preemptors and then the decision, each in so many hexadecimal digits. Victims keep it across an upgrade.
const digits = 16

// Decision returns the value for the victims of one decision. The details have to tell it from the preemptor's others.
// A gang is named by its first and last member, so that replacing one member does not make it a new gang.
func Decision(first, last Preemptor, details ...string) string {
	var value []byte
	for _, p := range slices.Compact([]Preemptor{first, last}) {
		value = fmt.Appendf(value, "%0*x", digits, uint64(p))
	}
	return string(fmt.Appendf(value, "%0*x", digits, digest(details...)))
}

// PreemptorsOf returns none for a value that no decision has written.
func PreemptorsOf(value string) (named []Preemptor) {
	if len(value) != 2*digits && len(value) != 3*digits {
		return nil
	}
	for ; len(value) > digits; value = value[digits:] {
		p, err := strconv.ParseUint(value[:digits], 16, 64)
		if err != nil {
			return nil
		}
		named = append(named, Preemptor(p))
	}
	return named
}

const opening, closing = " (decision ", ")"

// Note returns the words that carry a value in the message of a Kubernetes condition, or "" for no value.
func Note(value string) string {
	if value == "" {
		return ""
	}
	return opening + value + closing
}

// InMessage returns the value of a message that has a [Note] anywhere, or else "".
func InMessage(message string) string {
	_, rest, _ := strings.CutLast(message, opening)
	if value, _, isClosed := strings.Cut(rest, closing); isClosed {
		return value
	}
	return ""
}

// Decisions are those of a pod or gang whose victims are not gone yet. Each value is true if one of its victims is stuck.
type Decisions map[string]bool

// Add takes note of a victim.
func (d Decisions) Add(value string, isStuck bool) { d[value] = d[value] || isStuck }

// Stuck counts the decisions that have a stuck victim.
func (d Decisions) Stuck() (n int) {
	for _, isStuck := range d {
		if isStuck {
			n++
		}
	}
	return n
}

// A preemptor whose victims hang evicts others. If those hang too, the cause is probably no node, but a clock or a controller.
const furtherDecisions = 2

// Refusal is the reason in the result of a preemptor whose decisions are used up.
const Refusal = "it evicts nobody more, because victims of three of its decisions are stuck, or because it has a stuck " +
	"victim and its workload has tried twice more: remove those pods, or correct the clock that dates them"

// AreUsedUp reports whether a pod or gang may evict nobody more. It may always make a first decision. While a victim of that
// is stuck, it shares two further ones with its siblings, or 14 replicas would clear 42 nodes. A sibling's further decision
// counts from when it is made, because otherwise all would make theirs before the first is stuck.
func (d Decisions) AreUsedUp(siblings iter.Seq[Decisions]) bool {
	further := d.Stuck() - 1
	if further < 0 || further >= furtherDecisions {
		return further > 0
	}
	ofSiblings := make(map[string]bool) // two members of another gang have the same decisions
	for other := range siblings {
		if other.Stuck() == 0 {
			continue
		}
		for _, value := range slices.Sorted(maps.Keys(other))[1:] { // any one may stand for the first
			ofSiblings[value] = true
		}
	}
	return further+len(ofSiblings) >= furtherDecisions
}
