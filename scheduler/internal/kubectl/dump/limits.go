package dump

import (
	"errors"
	"fmt"
	"io"
)

// Limits on the input. The largest supported cluster has 5,000 nodes and 150,000
// pods, and the API server accepts no object above 3 MiB.
const (
	MaxReplicas = 200_000 // pods that one question may create

	maxPerKind     = 500_000
	maxObjectBytes = 3 << 20  // of a decoded object, as compact JSON
	maxTextBytes   = 16 << 20 // of any object as written, aliases expanded
	maxAliasBytes  = 64 << 20 // that aliases add to one source
	maxHeldBytes   = 1 << 30  // of items that wait for the kind of their list
	maxInputBytes  = 8 << 30  // of one source, decompressed
	maxCompression = 250      // ratio, beyond the first freeBytes
	freeBytes      = 32 << 20
)

var (
	errTooLarge     = errors.New("too large")
	errTextTooLarge = fmt.Errorf("%w: the limit for one object, with its YAML aliases expanded, is %d MiB; write a long list with kubectl get -o json", errTooLarge, maxTextBytes>>20)
)

// A meter counts the bytes read and fails beyond the limits.
type meter struct {
	in         io.Reader
	n          int64
	compressed *meter // of the same data before decompression, or nil
}

func (m *meter) Read(p []byte) (int, error) {
	switch {
	case m.n > maxInputBytes:
		return 0, fmt.Errorf("%w: the limit for one input is %d GiB; dump only the kinds that --help lists", errTooLarge, maxInputBytes>>30)
	case m.compressed != nil && m.n > freeBytes && m.n > maxCompression*m.compressed.n:
		return 0, fmt.Errorf("%w: it expands more than %d times; if it really is a dump, decompress it first", errTooLarge, maxCompression)
	}
	n, err := m.in.Read(p)
	m.n += int64(n)
	return n, err
}
