package dump

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A scanner splits one source into objects. The source is a sequence of JSON values
// and YAML documents, with whatever else kubectl printed between them.
type scanner struct {
	source string
	kept   *keep // nil keeps all fields
	emit   func(piece) error
	// endList, if not nil, is told of each list after its items.
	endList func(head *metav1.List, at place)
	// skip is told each line that is passed over, except comments and container logs.
	skip func(at place, line string)
	// arrays reads a top-level JSON array as a list, as support bundles have them.
	arrays bool
	// validation decides on repeated YAML keys. With rejectNothing the last of them wins.
	validation validation

	in   *bufio.Reader
	line int
	// expanded counts the bytes that YAML aliases have added.
	expanded int
	// versioned reports that the source mentions an apiVersion near its start, even in UTF-16 or UTF-32.
	versioned bool
}

const (
	byteOrderMark = "\xef\xbb\xbf"
	logsStart     = "==== START logs for "
	logsEnd       = "==== END logs for "
)

var (
	// diagnostic matches what kubectl and its credential plugins write to stderr.
	diagnostic = regexp.MustCompile(`^((?i:warning|warn|error|info|debug): |[IWEF]\d{4} \d\d:|Error from server|No resources found|Unable to connect|\{"(level|ts|time)":)`)
	// prose matches the start of any other log line, unless yamlKey does too.
	prose   = regexp.MustCompile(`^([\w$+=\x1b]|\[[A-Za-z\d][^,\]]*\][ :$#])`)
	yamlKey = regexp.MustCompile(`^([a-z_][\w./-]*|Kind|A(?i:piVersion)) *:(\s|$)`)
	table   = regexp.MustCompile(`^((NAMESPACE|NAME|LAST SEEN)\s+[A-Z]{3}|Name:\s{2,})`)

	errNoObject = errors.New("no Kubernetes object")
)

func (s *scanner) at() place { return place{source: s.source, line: s.line} }

func (s *scanner) scan(r io.Reader) (err error) {
	if s.in, err = plainText(r); err != nil {
		s.versioned = true // unreadable, so it may hold anything
		return fmt.Errorf("%s: %w", s.source, err)
	}
	head, _ := s.in.Peek(1 << 12)
	s.line, s.versioned = 1, bytes.Contains(bytes.ReplaceAll(head, []byte{0}, nil), []byte("apiVersion"))
	for {
		if more, err := s.seekData(); err != nil || !more {
			return err
		}
		if head, _ := s.in.Peek(1 << 8); isJSON(head) {
			values := s.stream(s.in, s.at(), s.emit)
			err = values.next(s.arrays)
			s.line = values.line
		} else {
			err = s.document()
		}
		if err != nil {
			return err
		}
	}
}

func (s *scanner) stream(in *bufio.Reader, at place, emit func(piece) error) *stream {
	return &stream{in: in, line: at.line, source: s.source, kept: s.kept, endList: s.endList, emit: emit}
}

// seekData advances to the next value or document and reports whether there is one.
func (s *scanner) seekData() (bool, error) {
	var stray error // unknown text is tolerated only above data
	for {
		line, err := s.peekLine()
		if err != nil || len(line) == 0 {
			return false, cmp.Or(err, stray)
		}
		switch text := bytes.TrimSpace(line); {
		case isMarker(line):
			_, _ = s.in.Discard(len("---")) // peeked
			continue
		case len(text) == 0 && line[len(line)-1] != '\n':
			_, _ = s.in.Discard(len(line)) // data may follow on this line
			continue
		case len(text) == 0 || text[0] == '#' || bytes.HasPrefix(line, []byte("%YAML")):
		case bytes.HasPrefix(line, []byte(logsStart)):
			if err := s.skipLogs(string(text[len(logsStart)-1:])); err != nil {
				return false, err
			}
			continue
		case table.Match(line):
			return false, fmt.Errorf("%v: this is a table or description that kubectl prints for people: run kubectl get with -o json or -o yaml", s.at())
		case diagnostic.Match(line):
			s.skip(s.at(), string(text))
		case prose.Match(line) && !yamlKey.Match(line) && !bytes.Contains(line, []byte(`"apiVersion"`)):
			if stray == nil {
				stray = fmt.Errorf("%v: %.60q is %w: want the output of kubectl get with -o json or -o yaml", s.at(), text, errNoObject)
			}
			s.skip(s.at(), string(text))
		default:
			return true, nil
		}
		if _, err := s.appendLine(nil); err != nil {
			return false, err
		}
	}
}

// skipLogs passes over the logs of one container in kubectl cluster-info dump.
func (s *scanner) skipLogs(container string) (err error) {
	start, end := s.at(), []byte(logsEnd+strings.TrimSpace(container))
	for line := []byte(nil); !bytes.Contains(line, end); {
		if line, err = s.appendLine(line[:0]); err != nil {
			return err
		}
		if len(line) == 0 {
			return fmt.Errorf("%v: these logs never end: the input is truncated; dump it again", start)
		}
	}
	return nil
}

// peekLine returns the start of the next line, which is empty at the end of the input.
func (s *scanner) peekLine() ([]byte, error) {
	// Each of several concatenated files may have a mark.
	if mark, _ := s.in.Peek(len(byteOrderMark)); string(mark) == byteOrderMark {
		_, _ = s.in.Discard(len(mark))
	}
	line, err := s.in.Peek(1 << 10)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%v: %w", s.at(), readError(err))
	}
	if i := bytes.IndexByte(line, '\n'); i >= 0 {
		line = line[:i+1]
	}
	if bytes.IndexByte(line, 0) >= 0 {
		return nil, fmt.Errorf("%v: binary data: extract an archive and pass its directory with -R -f, "+
			"or save the text in one encoding, such as UTF-8", s.at())
	}
	if i := bytes.IndexByte(line, '\r'); i >= 0 && !isJSON(line) && len(bytes.TrimSpace(line[i:])) > 0 {
		return nil, fmt.Errorf("%v: a line ends in a bare carriage return: convert the line endings to LF or CRLF", s.at())
	}
	return line, nil
}

// appendLine consumes the next line and appends it to text.
func (s *scanner) appendLine(text []byte) ([]byte, error) {
	for {
		part, err := s.in.ReadSlice('\n')
		switch text = append(text, part...); {
		case len(text) > maxTextBytes:
			return nil, fmt.Errorf("%v: %w", s.at(), errTextTooLarge)
		case err == nil || errors.Is(err, io.EOF):
			s.line++
			return text, nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return nil, fmt.Errorf("%v: %w", s.at(), readError(err))
		}
	}
}

// isMarker reports whether the line starts or ends a YAML document. Unlike YAML, kubectl needs no space before a comment.
func isMarker(line []byte) bool {
	return startsWithWord(line, "---") || bytes.HasPrefix(line, []byte("---#")) || startsWithWord(line, "...")
}

func startsWithWord(line []byte, word string) bool {
	rest, ok := bytes.CutPrefix(line, []byte(word))
	return ok && (len(rest) == 0 || strings.IndexByte(" \t\r\n", rest[0]) >= 0)
}

// isJSON reports whether what starts so is JSON. The fields of YAML that starts
// with a bracket have no quotes.
func isJSON(head []byte) bool {
	head = bytes.TrimLeft(head, " \t\r\n")
	if len(head) == 0 || head[0] != '{' {
		return len(head) > 0 && head[0] == '['
	}
	head = bytes.TrimLeft(head[1:], " \t\r\n")
	return len(head) == 0 || head[0] == '"' || head[0] == '}'
}
