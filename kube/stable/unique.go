package stable

import (
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
)

// Node autoscalers read these annotations to learn whether they may evict a pod.
const (
	safeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	doNotDisrupt = "karpenter.sh/do-not-disrupt"
)

// unique reports whether the other pods of a pod's controller may be unable to do its work. That is assumed
// for an unknown kind, because operators and workflow engines tend to give each pod a role of its own.
func unique(p *v1.Pod) bool {
	switch safe := p.Annotations[safeToEvict]; {
	case safe == "false", safe == "on-completion", forbidsDisruption(p.Annotations[doNotDisrupt]):
		return true
	case safe == "true":
		return false
	}
	switch kind := ownerOf(p).Kind; kind {
	case "", "ReplicaSet", "ReplicationController", "CloneSet", "Pod", "DaemonSet", "Node":
		return false
	default:
		return !strings.HasSuffix(kind, "Job")
	}
}

// forbidsDisruption reads Karpenter's annotation, which may also say for how long after the pod's start it
// holds. The conversion has no clock, so a duration counts even when it is over.
func forbidsDisruption(value string) bool {
	if value == "" { // most pods, for which ParseDuration would allocate an error
		return false
	}
	duration, err := time.ParseDuration(value)
	return value == "true" || err == nil && duration > 0
}
