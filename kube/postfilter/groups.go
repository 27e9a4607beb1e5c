package postfilter

import (
	"reflect"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// triedGroups holds the pods of the atomic groups that have been a candidate by themselves.
//
// Suppose that a job runs on 1,000 nodes, and that evicting it makes room on the first. An outline lists only the
// job's pods on its own node, so the other 999 look cheaper than that candidate. But a node that needs one of those
// pods loses the whole job too, and cannot be better.
type triedGroups map[types.UID]bool

// note takes a candidate. One that violates a PDB proves nothing, because kube-scheduler's count also depends on
// the node's other pods.
func (t triedGroups) note(victims []*v1.Pod, violations int) {
	if violations == 0 && isOneAtomicGroup(victims) {
		for _, pod := range victims {
			t[pod.UID] = true
		}
	}
}

// areNeededOn reports whether a node cannot free enough without a pod of these groups.
func (t triedGroups) areNeededOn(node *fullNode, outlines outliner) bool {
	others := outlines
	others.mayEvict = func(preemptor, pod *v1.Pod) bool { return !t[pod.UID] && outlines.mayEvict(preemptor, pod) }
	return len(t) > 0 && others.shortage(node) != nil
}

// isOneAtomicGroup reports whether a node's victims are one pod group of one priority. A victim on another node
// shows that the group is only evicted whole.
func isOneAtomicGroup(victims []*v1.Pod) bool {
	first, group := victims[0], groupOf(victims[0])
	elsewhere := func(p *v1.Pod) bool { return p.Spec.NodeName != first.Spec.NodeName }
	differs := func(p *v1.Pod) bool {
		return p.Namespace != first.Namespace || groupOf(p) != group || priorityOf(p) != priorityOf(first)
	}
	return group != "" && slices.ContainsFunc(victims, elsewhere) && !slices.ContainsFunc(victims, differs)
}

// groupOf returns spec.schedulingGroup.podGroupName, or "". The package also has to compile with releases of
// Kubernetes that lack this field.
func groupOf(pod *v1.Pod) string {
	group := reflect.Indirect(reflect.ValueOf(&pod.Spec).Elem().FieldByName("SchedulingGroup"))
	if group.Kind() != reflect.Struct {
		return ""
	}
	name := reflect.Indirect(group.FieldByName("PodGroupName"))
	if name.Kind() != reflect.String {
		return ""
	}
	return name.String()
}
