package columnar

// A NodeSet has a bit for each node, by blocks. Nodes beyond its end are not in it.
type NodeSet []uint64

// Has reports whether a node is in the set.
func (s NodeSet) Has(node int) bool { return s.block(node/blockSize)>>(node%blockSize)&1 != 0 }

// Set puts a node in or takes it out.
func (s *NodeSet) Set(node int, in bool) {
	for len(*s) <= node/blockSize {
		*s = append(*s, 0)
	}
	(*s)[node/blockSize] &^= 1 << (node % blockSize)
	if in {
		(*s)[node/blockSize] |= 1 << (node % blockSize)
	}
}

// Add puts in all nodes of another set.
func (s *NodeSet) Add(others NodeSet) {
	for b, nodes := range others {
		if b == len(*s) {
			*s = append(*s, 0)
		}
		(*s)[b] |= nodes
	}
}

func (s NodeSet) block(b int) uint64 {
	if b < len(s) {
		return s[b]
	}
	return 0
}
