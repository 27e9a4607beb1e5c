package scenario

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestInvisibleCharacters(t *testing.T) {
	const selection = `
select node=n1 h prio=100 cpu=2
----
removed   a b  fits
reprieve  a    stays  (breaks web)
reprieve  b    goes: cpu 6/4
found     b    violations=0
`
	const text = `# A comment must not swallow the lines after it.
cluster
node n1 cpu=4
pod a on=n1 prio=10 cpu=2 app=web
pod b on=n1 prio=20 cpu=2
pdb web app=web allowed=0
----
` + selection + selection
	for name, saved := range map[string]string{
		"LF":                  text,
		"CRLF":                strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":                  strings.ReplaceAll(text, "\n", "\r"),
		"mixed line ends":     strings.Replace(text, "\n", "\r\n", 7),
		"byte order mark":     "\ufeff" + text,
		"trailing whitespace": strings.ReplaceAll(text, "\n", " \t\n"),
		"a line of spaces":    strings.ReplaceAll(text, "\n\n", "\n  \n"),
		"all together":        "\ufeff" + strings.ReplaceAll(text, "\n", " \r\n"),
	} {
		t.Run(name, func(t *testing.T) {
			f, err := Parse("test.txt", saved)
			if err != nil {
				t.Fatal(err)
			}
			outputs := run(t, saved)
			var lines []int
			for i, b := range f.Blocks {
				lines = append(lines, b.Line())
				if outputs[i] != b.Want {
					t.Errorf("line %d prints %q, want %q", b.Line(), outputs[i], b.Want)
				}
			}
			if diff := cmp.Diff([]int{2, 9, 16}, lines); diff != "" {
				t.Errorf("lines of the directives (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(text, f.Format(outputs)); diff != "" {
				t.Errorf("rewritten (-want +got):\n%s", diff)
			}
		})
	}
}
