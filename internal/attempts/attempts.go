// Package attempts lets the project's tests see which attempt has decided for a gang, and skip one.
package attempts

import "context"

// A Hook names attempts as gang_strategy.go does.
type Hook struct {
	Skip   string
	Winner string // it made the plan of the latest pass or subset, or proved or explained its refusal
}

type key struct{}

// With returns a context whose decisions use a hook.
func With(ctx context.Context, h *Hook) context.Context { return context.WithValue(ctx, key{}, h) }

// HookOf returns the context's hook, or one that nobody reads.
func HookOf(ctx context.Context) *Hook {
	if h, ok := ctx.Value(key{}).(*Hook); ok {
		return h
	}
	return new(Hook)
}
