package admission

import (
	"encoding/json"
	"slices"

	v1 "k8s.io/api/core/v1"
)

// tolerations adds what every pod gets by default: to stay for five minutes on a node
// that is not ready or not reachable.
func (a *admission) tolerations() error {
	for _, key := range []string{v1.TaintNodeNotReady, v1.TaintNodeUnreachable} {
		covers := func(t v1.Toleration) bool {
			return (t.Key == key || t.Key == "") && (t.Effect == v1.TaintEffectNoExecute || t.Effect == "")
		}
		if !slices.ContainsFunc(a.pod.Spec.Tolerations, covers) {
			a.pod.Spec.Tolerations = append(a.pod.Spec.Tolerations, v1.Toleration{
				Key: key, Operator: "Exists", Effect: v1.TaintEffectNoExecute, TolerationSeconds: new(int64(300)),
			})
		}
	}
	return nil
}

// namespaceTolerations applies a namespace's default tolerations.
func (a *admission) namespaceTolerations(ns *v1.Namespace) error {
	text := ns.Annotations[tolerationsAnnotation]
	if text == "" {
		return nil
	}
	var list []v1.Toleration
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		a.note("namespace %s: annotation %s: %v: it was not applied", ns.Name, tolerationsAnnotation, err)
		return nil
	}
	a.tolerate(list)
	a.note("the default tolerations of namespace %s were applied", ns.Name)
	return nil
}

// Has reports whether the list has the toleration.
func Has(list []v1.Toleration, t v1.Toleration) bool {
	return slices.ContainsFunc(list, func(own v1.Toleration) bool { return own.MatchToleration(&t) })
}
