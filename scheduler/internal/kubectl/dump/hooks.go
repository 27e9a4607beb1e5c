package dump

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A hook is what Helm's or Argo CD's annotations say about an object, in lower case and without
// dashes. It is zero for an ordinary object.
type hook struct {
	events, deletion string
	weight           int
}

func hookOf(annotations map[string]string) hook {
	events, deletion, weight := "helm.sh/hook", "helm.sh/hook-delete-policy", "helm.sh/hook-weight"
	if argo := "argocd.argoproj.io/"; annotations[argo+"hook"] != "" {
		events, deletion, weight = argo+"hook", argo+"hook-delete-policy", argo+"sync-wave"
	}
	plain := func(key string) string { return strings.ToLower(strings.ReplaceAll(annotations[key], "-", "")) }
	n, _ := strconv.Atoi(annotations[weight]) // 0 if there is none
	return hook{plain(events), plain(deletion), n}
}

// The events of hooks that run before the rest, after it, and at all.
var (
	early   = regexp.MustCompile(`\bpre(install|upgrade|sync)\b`)
	late    = regexp.MustCompile(`\bpost(install|upgrade|sync)\b`)
	created = regexp.MustCompile(`^$|(install|upgrade|sync)\b`)
)

// idleHook reports whether an object is a hook that neither an installation nor an upgrade creates.
func idleHook(p piece) bool {
	var annotations map[string]string
	if json.Unmarshal(lookUp(p.json, "metadata.annotations"), &annotations) != nil {
		return false
	}
	return !created.MatchString(hookOf(annotations).events)
}

// assignStages puts hooks before or after the other workloads, and CronJobs last, by schedule.
func (m *Manifest) assignStages() {
	type turn struct {
		phase, weight int
		name          string
	}
	turns := make([]turn, len(m.Workloads))
	for i, w := range m.Workloads {
		h := w.hook
		if w.Kind == "Pod" && h.events != "" && len(m.Workloads) > 1 { // only a Job's pods can finish
			job := &batchv1.Job{ObjectMeta: w.Templates[0].Pod.ObjectMeta}
			job.Spec.Template, job.Spec.BackoffLimit = *w.Templates[0].Pod, new(int32)
			*w = *WorkloadOf("batch/v1", "Job", job)
			w.Generated = true
		}
		switch {
		case w.Kind == "CronJob":
			turns[i] = turn{2, 0, w.schedule}
		case early.MatchString(h.events):
			turns[i] = turn{-1, h.weight, w.Name}
		case late.MatchString(h.events):
			turns[i] = turn{1, h.weight, w.Name}
		}
		w.Finishes, w.Required = w.Kind == "CronJob" || w.Kind == "Job" && h.events != "", turns[i].phase < 0
		w.Deleted = w.Finishes && strings.Contains(h.deletion, "hooksucceeded")
	}
	order := slices.Compact(slices.SortedFunc(slices.Values(append(turns, turn{})), func(a, b turn) int {
		return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.weight, b.weight), cmp.Compare(a.name, b.name))
	}))
	for i, w := range m.Workloads {
		w.Stage = slices.Index(order, turns[i])
	}
}

// deleteOldHooks deletes the Jobs and pods of the names of the manifest's hooks, as Helm and
// Argo CD do before they create them.
func (m *Manifest) deleteOldHooks(c *Contents) {
	for _, w := range m.Workloads {
		h := w.hook
		if h.events == "" || w.Generated || w.Kind != "Job" && w.Kind != "Pod" {
			continue
		}
		before := len(c.Jobs) + len(c.Cluster.Pods)
		isOld := func(kind, namespace, name string) bool {
			return kind == w.Kind && namespace == w.Namespace && name == w.Name
		}
		isOwned := func(p *v1.Pod) bool {
			owner := metav1.GetControllerOfNoCopy(p)
			return isOld("Pod", p.Namespace, p.Name) || owner != nil && isOld(owner.Kind, p.Namespace, owner.Name)
		}
		job, i := Find(c.Jobs, w.Namespace, w.Name), slices.IndexFunc(c.Cluster.Pods, isOwned)
		if job != nil && i >= 0 {
			w.Replaced = NewPrecedent(&job.Spec.Template, c.Cluster.Pods[i])
		}
		c.Jobs = slices.DeleteFunc(c.Jobs, func(j *batchv1.Job) bool { return isOld("Job", j.Namespace, j.Name) })
		c.Cluster.Pods = slices.DeleteFunc(c.Cluster.Pods, isOwned)
		if len(c.Jobs)+len(c.Cluster.Pods) == before {
			continue
		}
		m.replacedHooks.add(w.String())
		if h.deletion != "" && !strings.Contains(h.deletion, "beforehookcreation") {
			m.lingeringHooks.add(w.String())
		}
	}
}
