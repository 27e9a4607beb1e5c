// Package dropped lets the project's tests hear of a plan that failed the library's last check.
// Users only see the next attempt's plan, so a test would not notice the fault otherwise.
package dropped

import "context"

type key struct{}

// Watch returns a context whose decisions call tell for every plan that they drop.
func Watch(ctx context.Context, tell func(search, reason string)) context.Context {
	return context.WithValue(ctx, key{}, tell)
}

// Report tells the context's watcher, if it has one.
func Report(ctx context.Context, search, reason string) {
	if tell, watched := ctx.Value(key{}).(func(search, reason string)); watched {
		tell(search, reason)
	}
}
