package dump

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

const bufferSize = 1 << 16

// archives are the formats that are recognized in order to be refused.
var archives = []struct {
	offset      int
	magic, name string
}{
	{257, "ustar\x00", "tar"}, {257, "ustar  \x00", "tar"}, {0, "PK\x03\x04", "zip"}, {0, "\xfd7zXZ", "xz"},
	{0, "\x28\xb5\x2f\xfd", "zstd"}, {4, "1AY&SY", "bzip2"}, {0, "7z\xbc\xaf", "7z"},
}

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
	head, err := in.Peek(512)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, readError(err)
	}
	for _, a := range archives {
		if len(head) > a.offset && bytes.HasPrefix(head[a.offset:], []byte(a.magic)) {
			return nil, fmt.Errorf("this is a %s archive: extract it, then pass the directory with -R -f", a.name)
		}
	}
	if e := wideEncoding(head); e != nil {
		in = bufio.NewReaderSize(e.NewDecoder().Reader(in), bufferSize)
	}
	return in, nil
}

// wideEncoding detects UTF-16 and UTF-32 by a byte order mark, or UTF-16 by the zero
// bytes of its first two characters. It returns nil for UTF-8.
func wideEncoding(head []byte) encoding.Encoding {
	if len(head) < 4 {
		return nil
	}
	switch h := string(head[:4]); {
	case h == "\xff\xfe\x00\x00" || h == "\x00\x00\xfe\xff":
		return utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
	case h[:2] == "\xff\xfe" || h[0] != 0 && h[1] == 0 && h[3] == 0:
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case h[:2] == "\xfe\xff" || h[0] == 0 && h[1] != 0 && h[2] == 0:
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	}
	return nil
}

func readError(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: the input is truncated; copy or dump it again", err)
	}
	return err
}
