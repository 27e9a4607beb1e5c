// Package terminal keeps text from cluster objects from controlling a terminal.
package terminal

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A Writer escapes all control characters but line feeds and tabs. Everything that the
// command prints goes through one. The escapes are JSON's, so JSON keeps its meaning.
type Writer struct {
	// Raw is the underlying stream, for the command's own colors.
	Raw io.Writer
}

func (w Writer) Write(p []byte) (int, error) {
	if _, err := w.Raw.Write(escape(p, "\n\t")); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Raw returns the stream below w if w is a Writer, and otherwise w.
func Raw(w io.Writer) io.Writer {
	if escaping, ok := w.(Writer); ok {
		return escaping.Raw
	}
	return w
}

// Line escapes line feeds and tabs too, for text that must stay in one line or cell.
func Line(text string) string { return string(escape([]byte(text), "")) }

func escape(text []byte, except string) []byte {
	unsafe := func(r rune) bool {
		if ' ' <= r && r <= '~' {
			return false
		}
		return (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == utf8.RuneError) && !strings.ContainsRune(except, r)
	}
	var out []byte
	for i := bytes.IndexFunc(text, unsafe); i >= 0; i = bytes.IndexFunc(text, unsafe) {
		r, size := utf8.DecodeRune(text[i:])
		out, text = fmt.Appendf(out, `%s\u%04x`, text[:i], r), text[i+size:]
	}
	if out == nil {
		return text
	}
	return append(out, text...)
}
