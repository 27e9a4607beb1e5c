package dump

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

func jsonPod(name, meta string) string {
	return `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"` + name + `"` + meta + "}}\n"
}

func yamlList(name string) string {
	return "apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Pod\n  metadata:\n    annotations:\n      cron: 'at: * &x'\n    name: " + name +
		"\nkind: List\nmetadata:\n  resourceVersion: \"\"\n"
}

func page(pod, token string) string {
	return `{"apiVersion":"v1","kind":"PodList","metadata":{"resourceVersion":"7","continue":"` + token + `"},"items":[` + jsonPod(pod, `,"labels":{"commit":"1e99999"}`) + "]}"
}

func utf16(text string, order unicode.Endianness, mark unicode.BOMPolicy) string {
	encoded, _ := unicode.UTF16(order, mark).NewEncoder().String(text) // valid UTF-8 always encodes
	return encoded
}

func zipped(text string) string {
	var b strings.Builder
	z := gzip.NewWriter(&b)
	_, _ = io.WriteString(z, text) // a Builder does not fail
	_ = z.Close()
	return b.String()
}

func podNames(c *Contents) string {
	var names []string
	for _, p := range c.Cluster.Pods {
		names = append(names, p.Name+p.Labels["version"])
	}
	return strings.Join(names, " ")
}

func TestFormsOfDumps(t *testing.T) {
	const logs = "==== START logs for container c of pod x/y ====\n---\n{\"kind\": 1\n\x00no line end==== END logs for container c of pod x/y ====\n"
	const noise = "Warning: v1 Endpoints is deprecated\nE0101 10:00:00.1 1 memcache.go:287] no metrics\n"
	for language, ab := range map[string][2]string{"JSON": {jsonPod("a", ""), jsonPod("b", "")}, "YAML": {yamlList("a"), yamlList("b")}, "both": {yamlList("a"), jsonPod("b", "")}} {
		a, b := ab[0], ab[1]
		for form, input := range map[string]string{
			"appended":            a + b,
			"twice":               a + b + a,
			"documents":           "---\n" + a + "...\n--- # next\n" + b,
			"a comment at a mark": a + "---# Source: b.yaml\n" + b,
			"CRLF":                strings.ReplaceAll(a+b, "\n", "\r\n"),
			"marks":               byteOrderMark + a + byteOrderMark + b,
			"UTF-16":              utf16(a, unicode.LittleEndian, unicode.UseBOM) + utf16(b, unicode.LittleEndian, unicode.UseBOM),
			"compressed UTF-16":   zipped(utf16(a+b, unicode.BigEndian, unicode.UseBOM)),
			"container logs":      a + logs + b + logs,
			"warnings":            noise + a + noise + b + "No resources found\n",
			"a script's log line": "+ kubectl get pods\n[INFO] collecting\n2026-01-01 10:00:00 start\n" + a + b,
		} {
			var c Contents
			if err := c.Read(strings.NewReader(input), "input"); err != nil || podNames(&c) != "a b" {
				t.Errorf("%s, %s: pods %q, %v", language, form, podNames(&c), err)
			}
		}
	}
}

func TestRefusedDumps(t *testing.T) {
	var archive strings.Builder
	if err := tar.NewWriter(&archive).WriteHeader(&tar.Header{Name: "pods.json"}); err != nil {
		t.Fatal(err)
	}
	const pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n"
	for _, tc := range [][2]string{
		{pod + pod, `duplicate key "apiVersion"`},
		{yamlList("a\n    name: b"), `duplicate key "name"`},
		{yamlList("a") + "items: []\n", `duplicate key "items"`},
		{jsonPod("a", `,"name":"b"`), `duplicate field "metadata.name"`},
		{`{"apiVersion":"v1","kind":"List","items":[],"items":[]}`, `duplicate key "items"`},
		{`{"apiVersion":"v1","kind":"List","items":{}}`, "must be an array"},
		{"{apiVersion: v1, kind: Pod}\n{apiVersion: v1, kind: Pod}\n", "text follows"},
		{zipped(archive.String()), "extract an archive"},
		{utf16(yamlList("a"), unicode.BigEndian, unicode.IgnoreBOM), "such as UTF-8"},
		{zipped(yamlList("a"))[:60], "truncated"},
		{"NAME   READY   STATUS\nweb    1/1     Running\n" + pod, "-o json"},
		{yamlList("a") + utf16(yamlList("b"), unicode.LittleEndian, unicode.UseBOM), "one encoding"},
		{utf16(jsonPod("a", ""), unicode.LittleEndian, unicode.UseBOM) + jsonPod("b", ""), "no Kubernetes object"},
		{"a: &a " + strings.Repeat("x", 1e5) + "\nb: [" + strings.Repeat("*a,", 1e3) + "]", "16 MiB"},
		{jsonPod(strings.Repeat("x", maxObjectBytes), ""), "3 MiB"},
		{strings.Repeat("---\napiVersion: x.io/v1\nkind: X\na: &a "+strings.Repeat("x", 1e5)+"\nb: ["+strings.Repeat("*a,", 100)+"]\n", 8), "64 MiB"},
		{page("a", "next"), "only a page"},
		{yamlList("a") + "  continue: next\n", "only a page"},
		{jsonPod("a", "") + `{"apiVersion":"v1","kind":"Status","status":"Failure","message":"timeout"}`, "incomplete"},
		{`{"apiVersion":"v1","kind":"Node","metadata":{"name":"a"},"status":{"allocatable":{"cpu":"1e999999999"}}}`, "exponent"},
		{`{"apiVersion":"v1","kind":"ResourceQuota","metadata":{"name":"a"},"spec":{"hard":{"cpu":1E-999999999}}}`, "exponent"},
		{jsonPod(`a\nb`, `,"uid":1`), `a\u000ab`},
		{strings.Repeat(zipped(strings.Repeat(" ", 1<<20)), 40), "250 times"},
	} {
		if err := new(Contents).Read(strings.NewReader(tc[0]), "input"); err == nil || !strings.Contains(err.Error(), tc[1]) {
			t.Errorf("%.80q: error %.200v, want %q", tc[0], err, tc[1])
		}
	}
	list := yamlList("a")
	for n := 1; n < strings.Index(list, "List")+len("List"); n++ {
		if err := new(Contents).Read(strings.NewReader(list[:n]), "input"); err == nil {
			t.Errorf("no error for the truncated list %q", list[:n])
		}
	}
}

func TestFailedListInDump(t *testing.T) {
	var c Contents
	const line = `Error from server (Forbidden): poddisruptionbudgets.policy is forbidden: User "a" cannot list resource "poddisruptionbudgets" in API group "policy"`
	if err := c.Read(strings.NewReader(yamlList("a")+line), "input"); err != nil || c.Require("poddisruptionbudgets") == nil || c.Require("pods") != nil {
		t.Errorf("error %v, warnings %q", err, c.Warnings())
	}
}

func TestAnswersOfTheAPIServer(t *testing.T) {
	var c Contents
	const denied = `{"apiVersion":"v1","kind":"Status","status":"Failure","reason":"Forbidden","details":{"group":"policy","kind":"poddisruptionbudgets"}}`
	if err := c.Read(strings.NewReader(page("a", "next")+page("b", "")+denied), "input"); err != nil || podNames(&c) != "a b" || !c.Unread("poddisruptionbudgets") {
		t.Errorf("pods %q, error %v, warnings %q", podNames(&c), err, c.Warnings())
	}
}

func TestBundle(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		file := filepath.Join(dir, "day1", name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	write("a.json", jsonPod("a", `,"uid":"u","resourceVersion":"10","labels":{"version":"-new"}`))
	write("ns/a.json", jsonPod("a", `,"uid":"u","resourceVersion":"9"`))
	write("ns/array.json", "["+jsonPod("b", "")+"]")
	write("ns/errors.json", `["forbidden"]`)
	write("ns/version.yaml", "version: 4\n")
	latest := filepath.Join(dir, "latest")
	if err := errors.Join(os.Symlink("day1", latest), os.Symlink("..", filepath.Join(dir, "day1/ns/loop"))); err != nil {
		t.Fatal(err)
	}
	for recursive, want := range map[bool][2]string{true: {"a-new b", "no Kubernetes objects: 2"}, false: {"a-new", "without -R: 1"}} {
		var c Contents
		if err := c.Files([]string{latest}, recursive, nil); err != nil || podNames(&c) != want[0] || !strings.Contains(fmt.Sprint(c.Warnings()), want[1]) {
			t.Errorf("recursive %v: pods %q, warnings %q, %v", recursive, podNames(&c), c.Warnings(), err)
		}
	}
	write("ns/cut.json", jsonPod("c", "")[:40])
	if err := new(Contents).Files([]string{latest}, true, nil); err == nil {
		t.Error("a truncated file was taken for a foreign one")
	}
}

func TestAFileInAnotherEncodingIsNotForeign(t *testing.T) {
	inUTF32 := func(order utf32.Endianness, mark utf32.BOMPolicy) string {
		encoded, _ := utf32.UTF32(order, mark).NewEncoder().String(yamlList("b")) // valid UTF-8 always encodes
		return encoded
	}
	for name, c := range map[string]struct {
		text    string
		foreign bool
	}{
		"UTF-16LE without a mark": {text: utf16(jsonPod("b", ""), unicode.LittleEndian, unicode.IgnoreBOM)},
		"UTF-16BE without a mark": {text: utf16(yamlList("b"), unicode.BigEndian, unicode.IgnoreBOM)},
		"UTF-32LE":                {text: inUTF32(utf32.LittleEndian, utf32.UseBOM)},
		"UTF-32BE":                {text: inUTF32(utf32.BigEndian, utf32.UseBOM)},
		"UTF-32 without a mark":   {text: inUTF32(utf32.LittleEndian, utf32.IgnoreBOM)},
		"no objects":              {text: utf16("version: 4\n", unicode.LittleEndian, unicode.IgnoreBOM), foreign: true},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "b.yaml"), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := new(Contents).Files([]string{dir}, false, nil); c.foreign != (err == nil) || err != nil && !strings.Contains(err.Error(), "such as UTF-8") {
			t.Errorf("%s: error %v", name, err)
		}
	}
}

// FuzzAgainstAPIMachinery: what both we and kubectl's decoder accept has the same objects.
func FuzzAgainstAPIMachinery(f *testing.F) {
	for _, seed := range []string{
		yamlList("a") + "---\n" + yamlList("b"), jsonPod("a", "") + jsonPod("b", ""),
		`{"items":[{"metadata":{"name":"a"}}],"kind":"PodList","apiVersion":"v1"}`,
		`{"items":[{}],"kind":"Pod","apiVersion":"v1"}`,
		"kind: PodList\napiVersion: v1\nitems:\n  - a: |+\n      - b\n\n# c\n  - &d {e: \"f\n  - g\"}\n  - *d\n",
		"kind: PodList\napiVersion: v1\nitems:\n  - a: |+\n ", "kind: Pod\napiVersion: v1\na: |\n  b",
		"kind: Pod\napiVersion: v1\n0: a\n0.0: b\n",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		var got, want []string
		skipped := false
		s := scanner{kept: fieldsKept, skip: func(place, string) { skipped = true }, emit: func(p piece) error {
			var x map[string]any
			if err := json.Unmarshal(p.json, &x); err != nil || p.kind == "" || p.version == "" {
				return errNoObject
			}
			got = append(got, flattened(x, p.version, p.kind)...)
			return nil
		}}
		if !utf8.Valid(in) || s.scan(bytes.NewReader(in)) != nil || skipped {
			return
		}
		for document := range bytes.SplitSeq(in, []byte("\n---")) {
			if _, err := yaml.YAMLToJSONStrict(document); err != nil && !utilyaml.IsJSONBuffer(in) || bytes.Contains(document, []byte("...")) {
				return // kubectl loses appended lists, and what follows an end marker
			}
		}
		for d := utilyaml.NewYAMLOrJSONDecoder(bytes.NewReader(in), 4096); ; {
			var x map[string]any
			if err := d.Decode(&x); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				return
			}
			if x != nil {
				want = append(want, flattened(x, "", "")...)
			}
		}
		slices.Sort(got)
		if slices.Sort(want); !slices.Equal(got, want) && !convertsByChance(in) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// convertsByChance reports whether kubectl's converter has several answers. Of keys that are one in
// JSON, such as 0 and 0.0, it keeps whichever a map yields last: the rarer in an eighth of the runs.
func convertsByChance(in []byte) bool {
	for document := range bytes.SplitSeq(in, []byte("\n---")) {
		first, _ := yaml.YAMLToJSON(document)
		for range 200 {
			if again, _ := yaml.YAMLToJSON(document); !bytes.Equal(again, first) {
				return true
			}
		}
	}
	return false
}
