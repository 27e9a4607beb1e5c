// Package evictedfor writes and reads the values of Pod.EvictedFor, and has the rule that bounds a preemptor's harm by them.
// The library, the plugin and the module kube share it, so each of them understands the victims of the others.
package evictedfor

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"strconv"
	"strings"
)

// A Preemptor stands for a pod. The victim's owner can read it, so it is a hash, and the pod's UID keeps a guess of the
// name from being confirmed.
type Preemptor uint64

// PreemptorNamed returns the Preemptor that stands for a pod.
func PreemptorNamed(namespace, name, uid string) Preemptor {
	return Preemptor(digest(namespace, name, uid))
}

func digest(parts ...string) uint64 {
	text := make([]byte, 0, 256)
	for _, part := range parts {
		text = append(binary.AppendUvarint(text, uint64(len(part))), part...)
	}
	sum := sha256.Sum256(text)
	return binary.BigEndian.Uint64(sum[:])
}

// A value is the preemptor and the decision, each in so many hexadecimal digits. Victims keep it across an upgrade.
const digits = 16

// Decision returns the value for the victims of one decision. The details have to tell it from the preemptor's others.
func (p Preemptor) Decision(details ...string) string {
	return fmt.Sprintf("%0*x%0*x", digits, uint64(p), digits, digest(details...))
}

// PreemptorOf reports false for a value that no decision has written.
func PreemptorOf(value string) (Preemptor, bool) {
	if len(value) != 2*digits {
		return 0, false
	}
	p, err := strconv.ParseUint(value[:digits], 16, 64)
	return Preemptor(p), err == nil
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
	if further < 0 {
		return false
	}
	for other := range siblings {
		if further >= furtherDecisions {
			break
		}
		if other.Stuck() > 0 {
			further += len(other) - 1
		}
	}
	return further >= furtherDecisions
}
