package columnar

import (
	"slices"
	"sort"
)

// Sort puts residents of a node in the order of a row, most important first.
func (t *Table) Sort(node int, residents []Resident) {
	slices.SortFunc(residents, func(a, b Resident) int { return t.importance(node, b, a) })
}

// placeOf returns the index of the first resident of a node that is less important than x.
func (t *Table) placeOf(node int, x *Resident) int {
	return sort.Search(len(t.rows[node].residents), func(i int) bool { return t.against(node, i, x) < 0 })
}

// against compares the importance of resident i of a node with that of another one.
func (t *Table) against(node, i int, x *Resident) int {
	return t.importance(node, t.rows[node].resident(i), *x)
}
