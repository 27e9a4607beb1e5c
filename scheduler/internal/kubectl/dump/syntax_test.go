package dump

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
)

// The mistake is in the line 2,003, behind more text than any buffer holds.
func TestASyntaxErrorNamesItsLine(t *testing.T) {
	start := `{"apiVersion": "v1", "kind": "List", "items": [` + "\n" + strings.Repeat(jsonPod("a", "")+",", 2000) +
		`{"apiVersion": "v1", "kind": "Pod",` + "\n"
	const want = "input: line 2003 (item 2001 of the list): this is not valid JSON: "
	for name, mistake := range map[string]string{
		"a missing colon":            `"spec" {}`,
		"a missing comma":            `"spec": {} "status": {}`,
		"a missing value":            `"spec": {"priority": }`,
		"a comma too many":           `"spec": {"containers": [{},]}`,
		"a name without quotes":      `spec: {}`,
		"a string without its end":   `"spec": {"nodeName": "a}`,
		"the wrong bracket":          `"spec": {"containers": [}}`,
		"a comment":                  `// spec`,
		"a word in a dropped field":  `"status": {"images": [none]}`,
		"an escape in a dropped one": `"spec": {"containers": [{"args": ["C:\data"]}]}`,
	} {
		text := start + mistake + "\n}\n]}\n"
		for _, in := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
			if _, err := cut(in); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%s: the error is %v, want %q", name, err, want)
			}
		}
	}
}

func TestARepeatedKeyIsReportedInItsOwnLine(t *testing.T) {
	if _, err := cut(strings.NewReader("{\"kind\": \"Pod\",\n\"kind\":\n\"Pod\"}")); err == nil || !strings.HasPrefix(err.Error(), "input: line 2: ") {
		t.Errorf("the error is %v, want one in line 2", err)
	}
}

// The API server accepts these strings, although strict JSON does not.
func TestInvalidUnicodeIsRead(t *testing.T) {
	for _, text := range []string{"caf\xe9", `\ud83d`} {
		got, err := cut(strings.NewReader(jsonPod("a", `,"selfLink":"`+text+`","annotations":{"`+text+`":"`+text+`"}`)))
		if err != nil || len(got) != 1 || strings.Count(got[0], text) != 2 {
			t.Errorf("%q gives %q, %v", text, got, err)
		}
	}
}

type endless byte

func (e endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = byte(e)
	}
	return len(p), nil
}

// The decoder holds a whole token, even of a dropped field, so the limit has to stop it.
func TestAnEndlessTokenIsRefused(t *testing.T) {
	for start, rest := range map[string]endless{
		`{"spec": "`: 'x', `{"status": {"images": "`: 'x', `{"spec": {"`: 'x', `{"spec": 1`: '1', `{"spec":`: ' ', `{"items": [{},`: '\n',
	} {
		in := &meter{in: io.MultiReader(strings.NewReader(start), rest)}
		if _, err := cut(in); !errors.Is(err, errTextTooLarge) || in.n > maxTextBytes+1<<20 {
			t.Errorf("%s: %v after %d bytes", start, err, in.n)
		}
	}
}

func TestAnArrayThatIsNoJSONMayBeForeign(t *testing.T) {
	for text, foreign := range map[string]bool{
		"[apiVersion, kind]\n":                          true,
		`[{"op": "remove", "path": "/apiVersion"},]`:    true,
		`{"items": [a, b], "apiVersion": "2"}`:          true,
		`[{"note": "x"}` + jsonPod("b", "") + "]":       false,
		"[" + jsonPod("b", "") + ",]":                   false,
		"[" + jsonPod("b", "") + jsonPod("c", "") + "]": false,
		"[" + jsonPod("b", ",") + "]":                   false,
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "b.yaml"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := new(Contents).Files([]string{dir}, false, nil); foreign != (err == nil) {
			t.Errorf("%s: the error is %v", text, err)
		}
	}
}
