// Package redact takes the names of other namespaces out of the library's reasons. Whoever may read a pod or its events
// reads those reasons too, and may have no access to any other namespace.
package redact

import (
	"regexp"
	"slices"

	"example.com/preemption"
)

// ForeignPDB takes the place of a reason that names a PDB of another namespace.
const ForeignPDB = "Victims are protected by a disruption budget in another namespace"

// rules has each reason of the library that names a namespaced object. A name ends before the sentence's full stop.
var rules = []struct {
	reason *regexp.Regexp
	hidden string // a template of [regexp.Regexp.Expand]
}{
	{regexp.MustCompile(preemption.ReasonProtectedBy + `(?P<namespace>[^/ ]*)/[^ ,;]*[^ ,;.]`), ForeignPDB},
	{regexp.MustCompile(`(Victims would be more than \d+) of \S+ in namespace (?P<namespace>[^ ,;.]*)`), "$1 of a workload in another namespace"},
}

// Text returns a reason, or a message made of reasons, as the readers of a namespace may see it.
func Text(text, namespace string) string {
	for _, rule := range rules {
		text = rule.reason.ReplaceAllStringFunc(text, func(reason string) string {
			if rule.reason.ReplaceAllString(reason, "$namespace") == namespace {
				return reason
			}
			return rule.reason.ReplaceAllString(reason, rule.hidden)
		})
	}
	return text
}

// Reasons applies [Text] to the reasons of one node, and drops those that have become repetitions.
func Reasons(reasons []string, namespace string) (visible []string) {
	for _, reason := range reasons {
		if reason = Text(reason, namespace); !slices.Contains(visible, reason) {
			visible = append(visible, reason)
		}
	}
	return visible
}
