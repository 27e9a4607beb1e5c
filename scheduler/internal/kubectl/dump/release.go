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

var installEvent, upgradeEvent = regexp.MustCompile(`\w+install\b`), regexp.MustCompile(`\w+upgrade\b`)

// selectHooks leaves out the upgrade hooks of a Helm release that is being installed, and the
// install hooks of one that is being upgraded.
func (m *Manifest) selectHooks(c *Contents) {
	var selected []*Workload
	for _, w := range m.Workloads {
		w.hook = hookOf(w.Object.GetAnnotations())
		if !installEvent.MatchString(w.hook.events) && !upgradeEvent.MatchString(w.hook.events) {
			selected = append(selected, w)
			continue
		}
		skipped := &m.upgradeHooks
		switch chart, installed := m.releaseOf(w, c); {
		case slices.ContainsFunc(installed, managedByArgoCD): // it runs both kinds on every sync
		case len(installed) > 0:
			w.hook.events, skipped = installEvent.ReplaceAllString(w.hook.events, "-"), &m.installHooks
		case slices.ContainsFunc(chart, isInstalled): // otherwise the question is about upgrade hooks alone
			w.hook.events = upgradeEvent.ReplaceAllString(w.hook.events, "-")
		}
		if created.MatchString(w.hook.events) {
			selected = append(selected, w)
		} else {
			skipped.add(w.String())
		}
	}
	m.Workloads = selected
}

// isInstalled reports whether an installation creates the workload.
func isInstalled(w *Workload) bool {
	events := hookOf(w.Object.GetAnnotations()).events
	return events == "" || installEvent.MatchString(events)
}

// releaseName returns the name of an object's Helm release, or "" if the object does not tell.
func releaseName(x metav1.Object) string {
	return cmp.Or(x.GetLabels()["app.kubernetes.io/instance"], x.GetAnnotations()["meta.helm.sh/release-name"])
}

// releaseOf returns the manifest's workloads that may belong to the release of a hook, and the
// cluster's objects that show the release to exist. Jobs and their pods do not show that, because
// those of hooks outlive helm uninstall.
func (m *Manifest) releaseOf(hook *Workload, c *Contents) (chart []*Workload, installed []metav1.Object) {
	release := releaseName(hook.Object)
	for _, w := range m.Workloads {
		if name := releaseName(w.Object); name == release || name == "" || release == "" {
			chart = append(chart, w)
		}
	}
	add := func(x metav1.Object, kind, name string) {
		itsRelease := releaseName(x)
		belongs := func(w *Workload) bool {
			return w.Namespace == x.GetNamespace() &&
				(w.Kind == kind && w.Name == name || itsRelease != "" && itsRelease == releaseName(w.Object))
		}
		if kind != "Job" && slices.ContainsFunc(chart, belongs) {
			installed = append(installed, x)
		}
	}
	for _, w := range c.Workloads() {
		add(w.Object, w.Kind, w.Name)
	}
	for _, p := range c.Cluster.Pods { // the input may lack the workloads
		kind, name := workloadOfPod(p)
		add(p, kind, name)
	}
	return chart, installed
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
