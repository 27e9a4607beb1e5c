package preemption

import "slices"

// A sparse array has a value for each node or domain, and memory only near those that were set. A service of 30 pods must not
// allocate for 5,000 hosts in each decision. The zero value is empty.
type sparse[T any] struct {
	pages  []uint32 // 1 + the page's number in values
	values []T
}

const pageSize = 8

// From manyValues on, an array takes all its memory at once, because growing it would take longer than filling it.
const manyValues = 64 * pageSize

func (s *sparse[T]) get(i int32) (value T) {
	if page := uint32(i) / pageSize; int(page) < len(s.pages) && s.pages[page] != 0 {
		return s.values[(s.pages[page]-1)*pageSize+uint32(i)%pageSize]
	}
	return value
}

// entry is valid until the next call. Size is the length of the array.
func (s *sparse[T]) entry(i int32, size int) *T {
	if s.pages == nil {
		s.pages = make([]uint32, (size+pageSize-1)/pageSize)
	}
	page := &s.pages[i/pageSize]
	if *page == 0 {
		if len(s.values) == manyValues {
			s.values = slices.Grow(s.values, len(s.pages)*pageSize-manyValues)
		}
		s.values = append(s.values, make([]T, pageSize)...)
		*page = uint32(len(s.values) / pageSize)
	}
	return &s.values[(int32(*page)-1)*pageSize+i%pageSize]
}

// all yields the values that were set, and some zeros.
func (s *sparse[T]) all(yield func(int32, T) bool) {
	for at, page := range s.pages {
		for i := uint32(0); page != 0 && i < pageSize; i++ {
			if !yield(int32(at*pageSize)+int32(i), s.values[(page-1)*pageSize+i]) {
				return
			}
		}
	}
}

func (s *sparse[T]) isEmpty() bool { return s.pages == nil }
