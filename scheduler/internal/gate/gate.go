// Package gate lets the plugin's PreEnqueue ask a Decider about a pod, without an exported method of the Decider.
package gate

import v1 "k8s.io/api/core/v1"

// A Gate keeps some pods out of the scheduling queue. The Decider embeds it.
type Gate struct{ closedTo func(*v1.Pod) bool }

// New returns a gate that is closed to the pods that pass the test.
func New(closedTo func(*v1.Pod) bool) Gate { return Gate{closedTo} }

func (g Gate) closed(pod *v1.Pod) bool { return g.closedTo(pod) }

// IsClosed reports whether the Gate that owner embeds keeps a pod out.
func IsClosed(owner interface{ closed(*v1.Pod) bool }, pod *v1.Pod) bool { return owner.closed(pod) }
