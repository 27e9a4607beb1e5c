package command

import (
	"os"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"
)

func TestEscapeCodesNeedACapableTerminal(t *testing.T) {
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skipf("there is no pseudo-terminal: %v", err)
	}
	defer screen.Close()
	for _, c := range []struct {
		term, noColor string
		want          bool
	}{{"xterm", "", true}, {"dumb", "", false}, {"xterm", "1", false}} {
		t.Setenv("TERM", c.term)
		t.Setenv("NO_COLOR", c.noColor)
		if c.noColor == "" {
			os.Unsetenv("NO_COLOR")
		}
		o := newSource(genericiooptions.IOStreams{Out: screen, ErrOut: screen})
		if color, progress := o.text(nil).Color, o.progress.out != nil; color != c.want || progress != c.want {
			t.Errorf("%+v: colour is %t, and progress is %t", c, color, progress)
		}
	}
}
