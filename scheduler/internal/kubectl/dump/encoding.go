package dump

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const bufferSize = 1 << 16

// plainText returns the input decompressed and as UTF-8.
func plainText(r io.Reader) (*bufio.Reader, error) {
	raw := &meter{in: r}
	in := bufio.NewReaderSize(raw, bufferSize)
	if start, _ := in.Peek(2); string(start) == "\x1f\x8b" {
		z, err := gzip.NewReader(in)
		if err != nil {
			return nil, err
		}
		in = bufio.NewReaderSize(&meter{in: z, compressed: raw}, bufferSize)
	}
	return bufio.NewReaderSize(transform.NewReader(in, unicode.BOMOverride(transform.Nop)), bufferSize), nil
}

func readError(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: the input is truncated; copy or dump it again", err)
	}
	return err
}
