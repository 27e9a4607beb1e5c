package preemption

import "sync"

// A job of 1,000 pods is a potential victim on 1,000 nodes. A decision that read all its pods at each of them would
// take seconds. So a decision reads a group once, and remembers what it has learnt.

// A groupMemo has the answers to one question about groups, such as whether Eligible accepts them. It belongs to
// one pass of a decision, because the next pass may have another Eligible. The zero value is empty, and workers
// may share it.
type groupMemo[T any] struct {
	mutex   sync.Mutex
	answers map[*Victim]T
}

// smallGroup is the size up to which a victim is simply read again. Eligible then gets kube-scheduler's own calls.
const smallGroup = 4

// of returns the answer for a victim, and calls read if it is not known.
func (m *groupMemo[T]) of(v *Victim, read func(*Victim) T) T {
	if len(v.Pods) <= smallGroup {
		return read(v)
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	answer, known := m.answers[v]
	if known {
		return answer
	}
	if m.answers == nil {
		m.answers = make(map[*Victim]T)
	}
	answer = read(v)
	m.answers[v] = answer
	return answer
}

// splitBy divides a group's pods by where they run.
func splitBy[Place comparable](v *Victim, placeOf func(*Node) Place) map[Place]*Victim {
	parts := make(map[Place]*Victim)
	for i, n := range v.Nodes {
		place := placeOf(n)
		if parts[place] == nil {
			parts[place] = &Victim{Kind: v.Kind, Group: v.Group, Priority: v.Priority}
		}
		parts[place].join(v.Pods[i], n, v.Priority)
	}
	return parts
}
