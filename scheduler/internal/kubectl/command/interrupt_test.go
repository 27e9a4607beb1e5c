package command

import (
	"context"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"
)

// An interruptedContext is cancelled once it has been asked a number of times.
type interruptedContext struct {
	context.Context
	cancel    context.CancelFunc
	asksToEnd atomic.Int64
}

func (c *interruptedContext) Err() error {
	if c.asksToEnd.Add(-1) == 0 {
		c.cancel()
	}
	return c.Context.Err()
}

// The members never start, so only a second simulation shows that they compete.
func TestAnInterruptionLosesNoWarningSilently(t *testing.T) {
	volumes := claimKinds[1]
	cluster := nodeAtNoon("a1", 4) + dueAt("11:00:00", podOrBare("old-0", "", "a1", 10, 4, "")) + gangOfTwo +
		volumes.class + volumes.offer("a1", 1) + volumes.pods(2)
	for asks, interrupted := int64(1), true; interrupted; asks++ {
		ctx := &interruptedContext{}
		ctx.Context, ctx.cancel = context.WithCancel(t.Context())
		ctx.asksToEnd.Store(asks)
		var answer strings.Builder
		streams := genericiooptions.IOStreams{In: strings.NewReader(cluster), Out: &answer, ErrOut: io.Discard}
		code := Run(ctx, shellWords("simulate -f - -o json"), streams)
		if code != ExitError && !strings.Contains(answer.String(), "compete for volumes") {
			t.Fatalf("an interruption at step %d gives the exit code %d without the warning", asks, code)
		}
		interrupted = ctx.Context.Err() != nil
		ctx.cancel()
	}
}
