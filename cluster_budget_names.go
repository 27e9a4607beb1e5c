package preemption

import (
	"maps"
	"slices"
)

// A nameSet has the names of some pods under a PDB. While a large service is deleted, each update changes one of thousands of
// names. So changes are collected beside a sorted list, which is copied only when they have grown to a fixed part of it.
type nameSet struct {
	settled []string        // sorted, and never modified, so that clones can share it
	changes map[string]bool // true for a name that settled lacks, and false for one that it has in vain
}

func (s *nameSet) has(name string) bool {
	if has, changed := s.changes[name]; changed {
		return has
	}
	_, has := slices.BinarySearch(s.settled, name)
	return has
}

// set adds a name that the set lacks, or removes one that it has.
func (s *nameSet) set(name string, has bool) {
	if _, changed := s.changes[name]; changed {
		delete(s.changes, name)
		return
	}
	if s.changes == nil {
		s.changes = make(map[string]bool)
	}
	if s.changes[name] = has; len(s.changes) > len(s.settled)/64 {
		s.settled, s.changes = s.sorted(), nil
	}
}

// sorted returns the names. The list must not be modified.
func (s *nameSet) sorted() []string {
	if len(s.changes) == 0 {
		return slices.Clip(s.settled)
	}
	names, rest := make([]string, 0, len(s.settled)+len(s.changes)), s.settled
	for _, name := range slices.Sorted(maps.Keys(s.changes)) {
		at, _ := slices.BinarySearch(rest, name)
		if names, rest = append(names, rest[:at]...), rest[at:]; s.changes[name] {
			names = append(names, name)
		} else {
			rest = rest[1:]
		}
	}
	return slices.Clip(append(names, rest...))
}

func (s nameSet) clone() nameSet { return nameSet{s.settled, maps.Clone(s.changes)} }
