package dump

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Helm puts this annotation on the ordinary objects of a release, but not on its hooks.
const releaseAnnotation = "meta.helm.sh/release-name"

var installEvent, upgradeEvent = regexp.MustCompile(`\w+install\b`), regexp.MustCompile(`\w+upgrade\b`)

// An application is a manifest with the cluster that it is applied to.
type application struct {
	*Manifest
	before   Contents
	stored   []*Workload        // of the cluster
	chart    []*Workload        // of the manifest, with the hooks that are left out
	releases map[string]release // by name
}

// A release is what the input shows of a Helm release or an application of Argo CD.
type release struct {
	tool    string // byHelm, byArgoCD, or "" if nothing tells
	upgrade bool   // false for an installation
	exists  bool
}

// hookOf returns the hook of one of the manifest's objects, with only the events that take place.
// An installation leaves out upgrade hooks, and an upgrade leaves out install hooks.
func (a *application) hookOf(x metav1.Object) hook {
	if x.GetAnnotations()[helmHook] == "" && x.GetAnnotations()[argoHook] == "" {
		return hook{} // without a look at the cluster
	}
	r := a.releaseOf(x)
	h := hookOf(x, r.tool)
	switch {
	case r.tool == byArgoCD: // it runs both kinds on every sync
	case r.exists:
		h.events = installEvent.ReplaceAllString(h.events, "-")
	case !r.upgrade:
		h.events = upgradeEvent.ReplaceAllString(h.events, "-")
	}
	return h
}

// selectHooks leaves out the workloads that are hooks of events which do not take place.
func (a *application) selectHooks() {
	a.Workloads = nil
	for _, w := range a.chart {
		w.hook = a.hookOf(w.Object)
		if w.hook.isCreated() {
			a.Workloads = append(a.Workloads, w)
			continue
		}
		switch r := a.releaseOf(w.Object); {
		case !hookOf(w.Object, r.tool).isCreated():
			a.deselectedHooks.add(w.String())
		case r.exists:
			a.installHooks.add(w.String())
		default:
			a.upgradeHooks.add(w.String())
		}
	}
}

// assumedTool says that a hook follows Helm although Argo CD, which would run it at another time or
// never, may be in charge. It returns "" for any other workload.
func (a *application) assumedTool(w *Workload) string {
	if w.hook.events == "" || w.hook.byArgoCD || a.releaseOf(w.Object).tool != "" {
		return ""
	}
	other := hookOf(w.Object, byArgoCD)
	if w.Object.GetAnnotations()[argoHook] == "" || other.isCreated() && other.start().phase == w.hook.start().phase {
		return ""
	}
	return w.String() + " has different hook annotations for Helm and Argo CD; Helm's are followed, because no " +
		"workload shows that Argo CD manages the release"
}

// releaseName returns the name of an object's Helm release, or "" if the object does not tell.
func releaseName(x metav1.Object) string {
	return cmp.Or(x.GetLabels()["app.kubernetes.io/instance"], x.GetAnnotations()[releaseAnnotation])
}

// releaseOf returns the release of one of the manifest's objects.
func (a *application) releaseOf(x metav1.Object) release {
	name := releaseName(x)
	if r, known := a.releases[name]; known {
		return r
	}
	chart := slices.DeleteFunc(slices.Clone(a.chart), func(w *Workload) bool {
		own := releaseName(w.Object)
		return own != name && own != "" && name != ""
	})
	installed := a.installed(chart)
	r := release{exists: len(installed) > 0}
	// A manifest with nothing but upgrade hooks asks about an upgrade.
	r.upgrade = r.exists || !slices.ContainsFunc(chart, isInstalled)
	switch {
	case slices.ContainsFunc(installed, managedByArgoCD):
		r.tool = byArgoCD
	case slices.ContainsFunc(installed, managedByHelm):
		r.tool = byHelm
	}
	a.releases[name] = r
	return r
}

// isInstalled reports whether an installation creates the workload.
func isInstalled(w *Workload) bool {
	h := hookOf(w.Object, "")
	h.events = upgradeEvent.ReplaceAllString(h.events, "-")
	return h.isCreated()
}

// installed returns the cluster's objects that show a chart to be installed. Jobs, hooks and their
// pods do not show that, because they outlive helm uninstall.
func (a *application) installed(chart []*Workload) (list []metav1.Object) {
	hooks := map[identity]bool{}
	for _, w := range slices.Concat(chart, a.stored) {
		if w.Object.GetAnnotations()[helmHook] != "" {
			hooks[identity{w.Kind, w.Namespace, w.Name}] = true
		}
	}
	add := func(x metav1.Object, kind, name string) {
		itsRelease := releaseName(x)
		belongs := func(w *Workload) bool {
			return w.Namespace == x.GetNamespace() &&
				(w.Kind == kind && w.Name == name || itsRelease != "" && itsRelease == releaseName(w.Object))
		}
		if kind != "Job" && !hooks[identity{kind, x.GetNamespace(), name}] && slices.ContainsFunc(chart, belongs) {
			list = append(list, x)
		}
	}
	for _, w := range a.stored {
		if owner := metav1.GetControllerOfNoCopy(w.Object); owner != nil && owner.Kind == "Deployment" {
			add(w.Object, owner.Kind, owner.Name)
		} else {
			add(w.Object, w.Kind, w.Name)
		}
	}
	for _, p := range a.before.Cluster.Pods { // the input may lack the workloads
		kind, name := workloadOfPod(p)
		add(p, kind, name)
	}
	return list
}

// workloadOfPod goes by the pod alone. A pod without a controller counts as a Job, as hooks do.
func workloadOfPod(p *v1.Pod) (kind, name string) {
	owner := metav1.GetControllerOfNoCopy(p)
	if owner == nil {
		return "Job", p.Name
	}
	if name, cut := strings.CutSuffix(owner.Name, "-"+p.Labels[appsv1.DefaultDeploymentUniqueLabelKey]); cut {
		return "Deployment", name
	}
	return owner.Kind, owner.Name
}

// omitted returns the workloads that Helm would delete if the manifest were the whole chart.
func (a *application) omitted() (list []*Workload) {
	type namespacedRelease struct{ namespace, name string }
	releases := map[namespacedRelease]bool{}
	for _, w := range a.chart {
		name := cmp.Or(releaseName(w.Object), w.Object.GetLabels()["release"]) // the label of older charts
		if i := slices.IndexFunc(a.stored, w.isNamedLike); i >= 0 {
			name = cmp.Or(a.stored[i].Object.GetAnnotations()[releaseAnnotation], name)
		}
		releases[namespacedRelease{w.Namespace, name}] = true
	}
	for _, w := range a.stored {
		annotations := w.Object.GetAnnotations()
		ofRelease := managedByHelm(w.Object) && releases[namespacedRelease{w.Namespace, annotations[releaseAnnotation]}]
		// A ReplicaSet inherits the annotations of its Deployment.
		kept := annotations["helm.sh/resource-policy"] == "keep" || metav1.GetControllerOfNoCopy(w.Object) != nil
		if ofRelease && !kept && !slices.ContainsFunc(a.chart, w.isNamedLike) {
			list = append(list, w)
		}
	}
	return list
}
