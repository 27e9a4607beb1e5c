// Package api tests the root package through its exported names, with hand-written cases. It
// consists of tests alone.
package api
