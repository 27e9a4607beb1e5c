package dump

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const helmHook, argoHook = "helm.sh/hook", "argocd.argoproj.io/hook"

// A hook is what Helm's or Argo CD's annotations say about an object, in lower case and without
// dashes. It is zero for an ordinary object.
type hook struct {
	events, deletion string
	weight           int
	name             string
	byArgoCD         bool // Argo CD runs it, whichever annotations it has
}

// hookOf reads the annotations that a tool reads. Helm knows only its own, and Argo CD prefers its
// own. If the tool is unknown, Helm's come first.
func hookOf(x metav1.Object, tool string) hook {
	annotations := x.GetAnnotations()
	events, weight := helmHook, helmHook+"-weight"
	if annotations[argoHook] != "" && (tool == byArgoCD || tool == "" && annotations[helmHook] == "") {
		events, weight = argoHook, "argocd.argoproj.io/sync-wave"
	}
	if annotations[events] == "" {
		return hook{}
	}
	plain := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "")) }
	n, _ := strconv.Atoi(annotations[weight]) // 0 if there is none
	known, unknown := eventsOf(x, events)
	h := hook{
		events: plain(strings.Join(known, ",")), deletion: plain(annotations[events+"-delete-policy"]), weight: n,
		name: cmp.Or(x.GetName(), x.GetGenerateName()), byArgoCD: tool == byArgoCD || events == argoHook,
	}
	if len(known) == 0 || len(unknown) > 0 && !h.byArgoCD { // one unknown event makes Helm skip the object
		h.events = "-"
	}
	return h
}

// knownEvents has those of Helm 2 too, which older charts still name on purpose.
var knownEvents = map[string]*regexp.Regexp{
	helmHook: regexp.MustCompile(`(?i)^((pre|post)-(install|upgrade|delete|rollback)|test(-success|-failure)?|crd-install)$`),
	argoHook: regexp.MustCompile(`(?i)^((pre|post)(sync|delete)|sync|syncfail|skip)$`),
}

// eventsOf splits the annotation helmHook or argoHook.
func eventsOf(x metav1.Object, annotation string) (known, unknown []string) {
	if x.GetAnnotations()[annotation] == "" {
		return nil, nil
	}
	for event := range strings.SplitSeq(x.GetAnnotations()[annotation], ",") {
		if event = strings.TrimSpace(event); knownEvents[annotation].MatchString(event) {
			known = append(known, event)
		} else {
			unknown = append(unknown, event)
		}
	}
	return known, unknown
}

// The events of hooks that run before the rest, after it, and at all.
var (
	early   = regexp.MustCompile(`\bpre(install|upgrade|sync)\b`)
	late    = regexp.MustCompile(`\bpost(install|upgrade|sync)\b`)
	created = regexp.MustCompile(`^$|(install|upgrade|sync)\b`)
)

// isCreated is true for an ordinary object too.
func (h hook) isCreated() bool { return created.MatchString(h.events) }

// replaces reports whether an existing object of the hook's name is deleted first, which is the default.
func (h hook) replaces() bool {
	return h.events != "" && (h.deletion == "" || strings.Contains(h.deletion, "beforehookcreation"))
}

func (h hook) deletedOnSuccess() bool { return strings.Contains(h.deletion, "hooksucceeded") }

// idleHook reports whether an object is a hook that no tool creates for an installation or an upgrade.
func idleHook(x metav1.Object) bool {
	return !hookOf(x, byHelm).isCreated() && !hookOf(x, byArgoCD).isCreated()
}

// A turn is a moment of an installation or an upgrade. Ordinary objects are applied at the zero turn.
type turn struct {
	phase, weight int
	name          string
}

func (a turn) compare(b turn) int {
	return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.weight, b.weight), cmp.Compare(a.name, b.name))
}

// start returns when the hook is created.
func (h hook) start() turn {
	switch {
	case early.MatchString(h.events):
		return turn{-1, h.weight, h.name}
	case late.MatchString(h.events):
		return turn{1, h.weight, h.name}
	}
	return turn{}
}

// end returns when hook-succeeded deletes the hook. Helm waits for all hooks of the event, and Argo CD
// for the whole sync.
func (h hook) end() turn {
	if h.start().phase < 0 && !h.byArgoCD {
		return turn{}
	}
	return turn{phase: 1, weight: math.MaxInt}
}

// convertPodHooks makes Jobs of the hooks that are pods, because only a Job's pods can finish.
func (m *Manifest) convertPodHooks() {
	if len(m.Workloads) == 1 && len(m.dependencies) == 0 { // the question is about that pod
		return
	}
	for _, w := range m.Workloads {
		if h := w.hook; w.Kind == "Pod" && h.events != "" {
			job := &batchv1.Job{ObjectMeta: w.Templates[0].Pod.ObjectMeta}
			job.Spec.Template, job.Spec.BackoffLimit = *w.Templates[0].Pod, new(int32)
			*w = *WorkloadOf("batch/v1", "Job", job)
			w.Generated, w.hook = true, h
		}
	}
}

// assignStages puts hooks before or after the other workloads, and CronJobs last, by schedule.
func (m *Manifest) assignStages() {
	start := func(w *Workload) turn {
		if w.Kind == "CronJob" {
			return turn{phase: 2, name: w.schedule}
		}
		return w.hook.start()
	}
	turns := []turn{{}}
	for _, w := range m.Workloads {
		w.Finishes, w.Required = w.Kind == "CronJob" || w.Kind == "Job" && w.hook.events != "", start(w).phase < 0
		w.Deleted = w.hook.deletedOnSuccess()
		turns = append(turns, start(w))
		if w.Deleted && !w.Finishes {
			turns = append(turns, w.hook.end())
		}
	}
	slices.SortFunc(turns, turn.compare)
	turns = slices.Compact(turns)
	for _, w := range m.Workloads {
		w.Stage = slices.Index(turns, start(w))
		if w.Deleted && !w.Finishes {
			w.DeletedAt = slices.Index(turns, w.hook.end())
		}
	}
}
