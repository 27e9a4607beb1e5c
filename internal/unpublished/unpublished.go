// Package unpublished lets the project's other packages call rules of the library that have no exported name. The library
// imports this package, so it cannot name the library's types. Type inference supplies them, and the compiler checks each call:
//
//	isStuck := unpublished.Of(cluster).StuckPods(cluster)
package unpublished

// A Door is embedded in a type of the library, under a name that is not exported. It takes no memory. Rules is an empty
// struct of the library, whose methods the other packages may call.
type Door[Rules any] struct{}

func (Door[Rules]) open() (rules Rules) { return rules }

// Of returns the rules behind the door that a value embeds.
func Of[Rules any](value interface{ open() Rules }) Rules { return value.open() }
