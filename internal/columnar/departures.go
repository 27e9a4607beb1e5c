package columnar

import "slices"

// A Departure is a pod that will leave its node. Departures sort by their nodes.
type Departure uint64

// DepartureOf returns that of a pod, by its reference.
func DepartureOf(node int, ref int32) Departure { return Departure(node)<<32 | Departure(ref) }

// Node returns the index of its node.
func (d Departure) Node() int { return int(d >> 32) }

func (d Departure) ref() int32 { return int32(d) }

// HeldAfter returns the nodes where held pods leave too little for a query's demands, even after some departures. In a
// burst that is nearly every node with an earlier victim, because its own preemptor holds the room.
func (t *Table) HeldAfter(q *Query, all []Departure) (short NodeSet) {
	var departures []Departure
	for _, d := range all {
		if t.held.weakest[d.Node()] != 0 {
			departures = append(departures, d)
		}
	}
	if len(departures) == 0 {
		return nil
	}
	t.settle()
	slices.Sort(departures)
	for x := (search{Table: t, Query: q}); len(departures) > 0; {
		node, count := departures[0].Node(), 1
		for count < len(departures) && departures[count].Node() == node {
			count++
		}
		// A pod of a group is no resident by itself, so the row does not say what it frees.
		if t.rows[node].grouped == 0 && !x.fitsAfter(node, departures[:count]) {
			short.Set(node, true)
		}
		departures = departures[count:]
	}
	return short
}

func (x *search) fitsAfter(node int, departures []Departure) bool {
	var freed [MaxDimensions]int64
	r := &x.rows[node]
	for _, gone := range departures {
		i := len(r.residents) - 1 // victims are mostly among the least important
		for r.residents[i].ref != gone.ref() {
			i--
		}
		for _, d := range x.Demands {
			freed[d.Dim] = sum(freed[d.Dim], x.request(r, i, d.Dim))
		}
	}
	return !slices.ContainsFunc(x.Demands, func(d Demand) bool { return sum(x.free.at(node, d.Dim), freed[d.Dim]) < x.need(node, d) })
}
