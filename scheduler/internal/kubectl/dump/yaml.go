package dump

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"
)

// mayHaveAnchor errs on the side of yes.
var mayHaveAnchor = regexp.MustCompile(`(^|[^\w&])&[\w-]`)

// toJSON converts one YAML document with kubectl's converter, and reports whether it
// defines an anchor. That converter expands aliases without a bound on their size and
// ignores whatever follows the first node, so text that may have either is checked first.
func (s *scanner) toJSON(text []byte) (data []byte, anchors bool, err error) {
	if !bytes.HasSuffix(text, []byte("\n")) {
		text = append(text, '\n') // as kubectl does; a block scalar at the end keeps it
	}
	convert := yaml.YAMLToJSONStrict
	if s.validation == rejectNothing {
		convert = yaml.YAMLToJSON
	}
	if !isBlock(text) || bytes.IndexByte(text, '&') >= 0 && mayHaveAnchor.Match(text) {
		tree := yamlTree{sizes: map[*yamlv3.Node]int{}, validation: s.validation}
		if err := tree.check(text); err != nil {
			return nil, false, err
		}
		// The strict converter takes a key that overrides a merged one for a repetition.
		convert, anchors = yaml.YAMLToJSON, len(tree.sizes) > 0
	}
	if data, err = convert(text); err != nil {
		if m := alreadySet.FindStringSubmatch(err.Error()); m != nil {
			return nil, false, repeatedYAMLKey(m[1], s.validation)
		}
		return nil, false, shortened(err)
	}
	if anchors {
		if s.expanded += len(data) - len(text); s.expanded > maxAliasBytes {
			return nil, false, fmt.Errorf("%w: the limit for what the YAML aliases of one input add is %d MiB; write it without aliases", errTooLarge, maxAliasBytes>>20)
		}
	}
	return data, anchors, nil
}

var alreadySet = regexp.MustCompile(`key "?(.*?)"? already set in map`)

func repeatedKey(key string) error {
	return fmt.Errorf("duplicate key %.60q: remove the repeated key, or separate objects with a line of ---", key)
}

// repeatedYAMLKey mentions --validate=false only for a manifest, because that flag does not apply to dumps.
func repeatedYAMLKey(key string, v validation) error {
	if v == rejectUnknown {
		return fmt.Errorf("%w; with --validate=false the last value counts", repeatedKey(key))
	}
	return repeatedKey(key)
}

// isBlock reports whether text is a block collection at the margin with ordinary line
// breaks. Such a node extends to the end of the text.
func isBlock(text []byte) bool {
	for _, lineBreak := range []string{"\u0085", "\u2028", "\u2029", "\n%"} {
		if bytes.Contains(text, []byte(lineBreak)) {
			return false
		}
	}
	return (startsWithWord(text, "-") || yamlKey.Match(text[:min(len(text), 64)])) &&
		bytes.Count(text, []byte("\r")) == bytes.Count(text, []byte("\r\n"))
}

// A yamlTree checks a document without expanding its aliases.
type yamlTree struct {
	sizes      map[*yamlv3.Node]int // of anchored nodes, expanded
	validation validation
}

func (t yamlTree) check(text []byte) error {
	var root, next yamlv3.Node
	d := yamlv3.NewDecoder(bytes.NewReader(text))
	if err := d.Decode(&root); err != nil && !errors.Is(err, io.EOF) {
		return shortened(err)
	}
	if err := d.Decode(&next); !errors.Is(err, io.EOF) {
		return errors.New("text follows the end of the object: check the indentation, and separate objects with a line of ---")
	}
	_, err := t.size(&root)
	return err
}

func (t yamlTree) size(n *yamlv3.Node) (int, error) {
	total := 1 + len(n.Value) + t.sizes[n.Alias]
	keys := map[string]bool{}
	for i, child := range n.Content {
		if n.Kind == yamlv3.MappingNode && i%2 == 0 && child.Value != "<<" && t.validation != rejectNothing {
			if keys[child.Value] {
				return 0, repeatedYAMLKey(child.Value, t.validation)
			}
			keys[child.Value] = true
		}
		size, err := t.size(child)
		if err != nil {
			return 0, err
		}
		if total += size; total > maxTextBytes {
			return 0, errTextTooLarge
		}
	}
	if n.Anchor != "" {
		t.sizes[n] = total
	}
	return total, nil
}

// shortened is an error of a parser that may repeat what it could not read: its
// first line, as far as a terminal's goes.
func shortened(err error) error {
	const most = 160
	text, _, _ := strings.Cut(err.Error(), "\n")
	if runes := []rune(text); len(runes) > most {
		text = string(runes[:most]) + " ..."
	}
	return errors.New(text)
}
