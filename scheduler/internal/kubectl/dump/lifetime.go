package dump

import (
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A presence says what has become of one of the manifest's objects at some moment.
type presence int

const (
	present presence = iota
	notYet           // the cluster's object of that name, if there is one, is unchanged
	leftOut          // likewise, because it is a hook of another event
	deleted          // by hook-succeeded
)

// presenceFor says what the pods of a workload find of an object. A Job that is a hook must do with
// what precedes it, because the tool waits for it. Other controllers retry until the object is there.
func (a *application) presenceFor(w *Workload, x metav1.Object) presence {
	if _, isNamespace := x.(*v1.Namespace); isNamespace {
		return present // no hook could be created without it
	}
	h, now := a.hookOf(x), w.hook.start()
	start := h.start()
	if h.byArgoCD {
		start.name = "" // Argo CD applies the objects of one wave together
	}
	awaited := w.hook.events != "" && (w.Kind == "Job" || w.Kind == "Pod")
	switch {
	case !h.isCreated():
		return leftOut
	case h.deletedOnSuccess() && now.compare(h.end()) >= 0:
		return deleted
	case awaited && now.compare(start) < 0:
		return notYet
	}
	return present
}

// contentsWith returns the cluster with some of the manifest's objects applied.
func (a *application) contentsWith(state func(metav1.Object) presence) *Contents {
	return a.before.with(&a.others, state)
}

// with returns a copy of the contents to which some further objects have been applied.
func (c *Contents) with(objects *Contents, state func(metav1.Object) presence) *Contents {
	result := *c
	for i := range Kinds {
		Kinds[i].store.apply(&result, objects, state)
	}
	return &result
}

// findRulesInForce says which rules admit each of the manifest's claims. Unlike a controller's pod, a claim is created
// at once. So a LimitRange that comes after it does not bound it, and a later default class does not replace an old one.
func (a *application) findRulesInForce() {
	a.rulesInForce = map[identity]ClaimRules{}
	rules := &Contents{LimitRanges: a.others.LimitRanges}
	rules.Plugins.StorageClasses = a.others.Plugins.StorageClasses
	classesComeFirst := a.appliesClassesFirst()
	for _, claim := range a.Claims {
		id, own := claimIdentity(claim), a.hookOf(claim)
		earlier := a.rulesAbove[id]
		if classesComeFirst {
			earlier.StorageClasses = rules.Plugins.StorageClasses
		}
		state := func(x metav1.Object) presence {
			order := a.hookOf(x).start().compare(own.start())
			if order > 0 || order == 0 && !earlier.has(x) {
				return notYet
			}
			return a.presenceFor(&Workload{hook: own}, x)
		}
		inForce := a.before.with(rules, state)
		a.rulesInForce[id] = ClaimRules{inForce.LimitRanges, inForce.Plugins.StorageClasses}
	}
}

func (r ClaimRules) has(x metav1.Object) bool {
	switch x := x.(type) {
	case *v1.LimitRange:
		return slices.Contains(r.LimitRanges, x)
	case *storagev1.StorageClass:
		return slices.Contains(r.StorageClasses, x)
	}
	return false
}

// setSurroundings says which objects admit the pods of a workload, and which object they lack.
func (a *application) setSurroundings(w *Workload) {
	needed := map[identity]bool{}
	for _, t := range w.Templates {
		for _, id := range dependenciesOf(w.Namespace, &t.Pod.Spec) {
			needed[id] = true
		}
	}
	var unmet []dependency
	for _, d := range a.dependencies {
		// A chart may have an object twice, as a hook and as an ordinary one.
		provides := func(e dependency) bool { return e.identity == d.identity && a.presenceFor(w, e.object) == present }
		if needed[d.identity] && !slices.ContainsFunc(a.dependencies, provides) && !a.stillHas(w, d) {
			unmet = append(unmet, d)
		}
	}
	if w.hook.events == "" && len(unmet) == 0 {
		return
	}
	for _, d := range unmet {
		if w.Lacks == "" && !a.mayHave(w, d) {
			w.Lacks = a.whyMissing(w, d)
		}
	}
	for _, d := range unmet {
		if w.Lacks == "" && !a.hasSignOf(d.identity) {
			a.assumptions = append(a.assumptions, fmt.Sprintf("%s is assumed to find %s %s from an earlier release, but nothing "+
				"in the input uses it; if it is new, the pods do not start", w, d.kind, d.name))
		}
	}
	w.Surroundings = a.contentsWith(func(x metav1.Object) presence {
		// Even a pod that is refused needs its classes to be described.
		if slices.ContainsFunc(unmet, func(d dependency) bool { return d.is(x) }) {
			return present
		}
		return a.presenceFor(w, x)
	})
}

// stillHas reports whether the input shows an earlier version of the object, which has not been deleted.
func (a *application) stillHas(w *Workload, d dependency) bool {
	has, _ := a.before.has(d.identity)
	return has && a.presenceFor(w, d.object) != deleted
}

// mayHave assumes that an earlier release has left the object, if the input cannot tell.
func (a *application) mayHave(w *Workload, d dependency) bool {
	_, known := a.before.has(d.identity)
	return !known && a.releaseOf(w.Object).upgrade && !a.hookOf(d.object).deletedOnSuccess()
}

// hasSignOf reports whether something that has worked names the object, or the input is too poor to tell.
func (a *application) hasSignOf(id identity) bool {
	if len(a.stored) == 0 && (id.kind == "ConfigMap" || id.kind == "Secret") {
		return true // the environment of pods is not read
	}
	inTemplate := func(w *Workload) bool {
		job, isJob := w.Object.(*batchv1.Job)
		worked := !isJob || job.Status.Succeeded > 0
		return worked && slices.Contains(dependenciesOf(w.Namespace, &w.Templates[0].Pod.Spec), id)
	}
	inPod := func(p *v1.Pod) bool {
		return p.Status.Phase != v1.PodPending && slices.Contains(dependenciesOf(p.Namespace, &p.Spec), id)
	}
	return slices.ContainsFunc(a.stored, inTemplate) || slices.ContainsFunc(a.before.Cluster.Pods, inPod)
}

func (a *application) whyMissing(w *Workload, d dependency) string {
	why := "is created only after this hook has finished: make it a hook of the same event with a lower weight"
	switch a.presenceFor(w, d.object) {
	case leftOut:
		why = "is a hook of another event: add this event to its annotation"
	case deleted:
		why = "is a hook that has been deleted by then: remove hook-succeeded from its delete policy"
	}
	return fmt.Sprintf("its pods need the manifest's %s %s, which %s", d.kind, fullName("", d.name), why)
}
