package statustext

import v1 "k8s.io/api/core/v1"

// A Gate lets the plugin ask a Decider whether a pod [KeepsWaiting]. The Decider embeds it, and gains no exported method.
type Gate struct{ closedTo func(*v1.Pod) bool }

// NewGate returns a gate that is closed to the pods that pass the test.
func NewGate(closedTo func(*v1.Pod) bool) Gate { return Gate{closedTo} }

func (g Gate) closed(pod *v1.Pod) bool { return g.closedTo(pod) }

// Gated reports whether the Gate that owner embeds keeps a pod out of the scheduling queue.
func Gated(owner interface{ closed(*v1.Pod) bool }, pod *v1.Pod) bool { return owner.closed(pod) }
