// Package unpublished hands the library's back doors to the package library. The root imports this package, so it cannot name
// the root's types. Type inference supplies them, and the compiler checks each call.
package unpublished

// A Door is embedded in a type of the library, under a name that is not exported. It takes no memory. Rules is an empty
// struct of the library, whose methods the other packages may call.
type Door[Rules any] struct{}

func (Door[Rules]) open() (rules Rules) { return rules }

// Of returns the rules behind the door that a value embeds.
func Of[Rules any](value interface{ open() Rules }) Rules { return value.open() }
