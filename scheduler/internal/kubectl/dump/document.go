package dump

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"regexp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
)

// A document is a YAML document being read. The items of a list are converted one by
// one, because a YAML parser needs many times the memory of its input. From the first
// item that does not stand alone, the rest is converted as a whole.
type document struct {
	*scanner
	start place
	rest  []byte          // all but the converted items
	keys  map[string]bool // at the margin
	items int             // converted so far
	held  backlog
	// itemErr is why an item could not be converted alone.
	itemErr error
}

func (s *scanner) document() error {
	d := &document{scanner: s, start: s.at(), keys: map[string]bool{}}
	for {
		line, err := s.peekLine()
		if err != nil {
			return err
		}
		key := ""
		if m := yamlKey.FindSubmatch(line); m != nil {
			key = string(m[1])
		}
		if len(line) == 0 || isMarker(line) || bytes.HasPrefix(line, []byte(logsStart)) || d.appended(line, key) {
			return d.finish()
		}
		d.keys[key] = true
		opensList := string(bytes.TrimRight(line, " \r\n")) == "items:"
		if d.rest, err = s.appendLine(d.rest); err != nil {
			return cmp.Or(d.itemErr, err)
		}
		if opensList && !d.keys["items:"] {
			d.keys["items:"] = true
			if err := d.splitItems(); err != nil {
				return err
			}
		}
	}
}

// appended reports whether the line starts the output of another kubectl command.
func (d *document) appended(line []byte, key string) bool {
	if !d.keys["apiVersion"] || !d.keys["kind"] {
		return false
	}
	if !d.keys["items"] {
		return key == "" && diagnostic.Match(line) || (key == "apiVersion" || line[0] == '{') && d.objectEnds()
	}
	return key == "apiVersion" || key == "kind" && bytes.HasPrefix(d.rest, []byte("kind:")) ||
		line[0] == '{' && d.items > 0 && d.itemErr == nil || diagnostic.Match(line) || table.Match(line)
}

// objectEnds reports whether a single object is complete where other output starts. Handwritten
// objects without a separator stay an error: kubectl apply would drop all but the last.
func (d *document) objectEnds() bool {
	next, _ := d.in.Peek(1 << 6) // shorter at the end of the input
	return bytes.HasPrefix(d.rest, []byte("apiVersion:")) && d.keys["metadata"] && (listStart.Match(next) || storedObject.Match(d.rest))
}

var (
	listStart    = regexp.MustCompile(`^(apiVersion: \S+\s+items:|\{)`)
	storedObject = regexp.MustCompile(`(?m)^  (uid|resourceVersion): `)
)

// splitItems converts the items that follow for as long as they stand alone.
func (d *document) splitItems() error {
	if _, anchors, err := d.toJSON(d.rest); err != nil || anchors {
		return nil // finish reports what is wrong
	}
	var item []byte
	var at place
	for indent := -1; ; {
		line, err := d.peekLine()
		if err != nil {
			return err
		}
		text := bytes.TrimLeft(line, " ")
		depth, trimmed := len(line)-len(text), bytes.TrimSpace(text)
		blank := len(line) > 0 && (len(trimmed) == 0 || trimmed[0] == '#')
		if !blank && (indent < 0 || depth <= indent) {
			another := startsWithWord(text, "-") && (indent < 0 || depth == indent)
			if indent < 0 && !another || !another && depth > 0 {
				d.rest = append(d.rest, item...)
				return nil
			}
			if indent >= 0 {
				if alone, err := d.convertItem(item, at); err != nil || !alone || !another {
					return err
				}
			}
			item, indent, at = item[:0], depth, place{d.source, d.line, d.items + 1}
		}
		if item, err = d.appendLine(item); err != nil {
			return err
		}
	}
}

// convertItem emits an item that stands alone, and adds any other to the rest.
func (d *document) convertItem(text []byte, at place) (alone bool, err error) {
	data, anchors, err := d.toJSON(text)
	if err != nil {
		d.itemErr = fmt.Errorf("%v: %w", at, err)
	}
	if err != nil || anchors {
		d.rest = append(d.rest, text...)
		return false, nil
	}
	d.items++
	if line, _ := d.peekLine(); len(line) == 0 && d.truncated() {
		return false, d.truncation() // rather than what the last item lacks
	}
	return true, d.stream(readerOf(data), at, func(p piece) error {
		p.at = at
		return d.held.pass(p, d.emit)
	}).next(true)
}

// truncated reports whether this is a list as kubectl prints it, without its last lines.
func (d *document) truncated() bool {
	return d.keys["apiVersion"] && d.keys["items"] && !d.keys["kind"]
}

func (d *document) truncation() error {
	return fmt.Errorf(`%v: the list does not end with "kind: List", so it is truncated: dump it again`, d.start)
}

// finish converts what is left.
func (d *document) finish() error {
	if d.truncated() {
		return d.truncation()
	}
	data, _, err := d.toJSON(d.rest)
	switch {
	case err != nil:
		return cmp.Or(d.itemErr, fmt.Errorf("%v: %w", d.start, err))
	case string(data) == "null":
		return nil
	case data[0] != '{' && (data[0] != '[' || !d.arrays):
		return fmt.Errorf("%v: %.40q is %w: want an object or a list with a kind", d.start, d.rest, errNoObject)
	}
	if d.items > 0 {
		var list metav1.TypeMeta
		if err := json.UnmarshalCaseSensitivePreserveInts(data, &list); err != nil {
			return fmt.Errorf("%v: %w", d.start, shortened(err))
		}
		if list.APIVersion == "v1" && !isList(list.APIVersion, list.Kind) {
			return d.truncation()
		}
		if err := d.held.release(list.APIVersion, list.Kind, d.emit); err != nil {
			return err
		}
	}
	return d.stream(readerOf(data), d.start, func(p piece) error {
		if p.at.item == 0 && d.items > 0 {
			return nil // the emptied list itself
		}
		p.at.item += d.items
		return d.emit(p)
	}).next(d.arrays)
}

func readerOf(data []byte) *bufio.Reader { return bufio.NewReader(bytes.NewReader(data)) }
