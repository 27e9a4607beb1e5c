package dump

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const argoSyncOptions, fluxForce = "argocd.argoproj.io/sync-options", "kustomize.toolkit.fluxcd.io/force"

// AlwaysForced reports whether Argo CD deletes and creates the object on every sync, even if it is
// unchanged.
func AlwaysForced(x metav1.Object) bool {
	return hasSyncOption(x, "Force=true") && hasSyncOption(x, "Replace=true")
}

// Forced reports whether Argo CD or Flux deletes the old object and creates x, instead of updating it.
func Forced(old, x metav1.Object) bool {
	// Force=true alone is kubectl apply --force, which does not go with server-side apply.
	byArgoCD := hasSyncOption(x, "Force=true") && !hasSyncOption(x, "ServerSideApply=true")
	return AlwaysForced(x) || (byArgoCD || hasFluxForce(x) || hasFluxForce(old)) && changesImmutable(old, x)
}

func hasSyncOption(x metav1.Object, option string) bool {
	options := strings.Split(x.GetAnnotations()[argoSyncOptions], ",")
	return slices.ContainsFunc(options, func(o string) bool { return strings.TrimSpace(o) == option })
}

func hasFluxForce(x metav1.Object) bool {
	return strings.EqualFold(x.GetAnnotations()[fluxForce], "enabled") || strings.EqualFold(x.GetLabels()[fluxForce], "enabled")
}

// ForcedWarning is the format of the warning about a forced workload.
const ForcedWarning = "%s is deleted and created again, because Argo CD or Flux is told to force it"

// deleteForcedPods deletes the bare pods that the manifest replaces. The new pod has the same name,
// so it is created only once the old one is gone.
func (m *Manifest) deleteForcedPods(c *Contents) {
	for _, w := range m.Workloads {
		pod, isPod := w.Object.(*v1.Pod)
		if !isPod {
			continue
		}
		if old := Find(c.Cluster.Pods, pod.Namespace, pod.Name); old != nil && Forced(old, pod) {
			c.deleteEarlierRun(w)
			m.assumptions = append(m.assumptions, fmt.Sprintf(ForcedWarning, w))
		}
	}
}
