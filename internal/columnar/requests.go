package columnar

import "slices"

// MaxDimensions is how many dimensions, seats included, a table may have.
const MaxDimensions = 8

// requests are what the residents of a row request.
type requests struct {
	amounts []int64 // resident×width + dim-1

	// width is how many dimensions, the seats not counted, there are requests of: of
	// those beyond none in the row requests anything. So a dimension that is new to
	// the table changes the rows of those alone that request some of it.
	width int
}

// at returns what resident i requests of a dimension that is not the seats.
func (q *requests) at(i, dim int) int64 {
	if dim > q.width {
		return 0
	}
	return q.amounts[i*q.width+dim-1]
}

// sum returns what all residents request of a dimension that is not the seats.
func (q *requests) sum(dim int) (sum int64) {
	for i := dim - 1; dim <= q.width && i < len(q.amounts); i += q.width {
		sum += q.amounts[i]
	}
	return sum
}

// of appends what resident i requests, in all dimensions of the row.
func (q *requests) of(i int, amounts []int64) []int64 {
	return append(amounts, q.amounts[i*q.width:(i+1)*q.width]...)
}

// endLike reports whether the last so many residents of two rows request the same.
func (q *requests) endLike(o *requests, residents int) bool {
	n := residents * q.width
	return q.width == o.width && slices.Equal(q.amounts[len(q.amounts)-n:], o.amounts[len(o.amounts)-n:])
}

// insert makes the amounts, one for each dimension of the row, those of resident i; the
// residents from there on move up.
func (q *requests) insert(i int, amounts []int64) {
	q.amounts = slices.Insert(q.amounts, i*q.width, amounts...)
}

// drop takes those of resident i out.
func (q *requests) drop(i int) { q.amounts = slices.Delete(q.amounts, i*q.width, (i+1)*q.width) }

// add changes what resident i requests of one dimension.
func (q *requests) add(i, dim int, delta int64) { q.amounts[i*q.width+dim-1] += delta }

// widen makes room for more dimensions, of which none of so many residents requests
// anything.
func (q *requests) widen(width, residents int) {
	all := make([]int64, 0, residents*width)
	for i := range residents {
		all = append(q.of(i, all), make([]int64, width-q.width)...)
	}
	q.amounts, q.width = all, width
}
