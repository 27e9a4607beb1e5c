package dump

import (
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// defaultMarks are the annotations that make a StorageClass a default. One of them is enough.
var defaultMarks = []string{"storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"}

// IsDefaultStorageClass reports whether a class is marked as a default.
func IsDefaultStorageClass(class *storagev1.StorageClass) bool {
	return slices.ContainsFunc(defaultMarks, func(mark string) bool { return class.Annotations[mark] == "true" })
}

// mergeStorageClasses gives the manifest's StorageClasses the creation times and the default marks that they have once
// they are applied. The times matter because the newest of several defaults wins.
func (a *application) mergeStorageClasses() {
	existing, classes := a.before.Plugins.StorageClasses, a.others.Plugins.StorageClasses
	var newest time.Time
	for _, old := range existing {
		if old.CreationTimestamp.After(newest) {
			newest = old.CreationTimestamp.Time
		}
	}
	statesDefault := slices.ContainsFunc(classes, IsDefaultStorageClass)
	for _, class := range classes {
		old := Find(existing, "", class.Name)
		if old == nil || a.hookOf(class).replaces() || Forced(old, class) {
			class.CreationTimestamp = metav1.NewTime(newest.Add(time.Second))
			continue
		}
		class.CreationTimestamp = old.CreationTimestamp
		for _, mark := range defaultMarks {
			if old.Annotations[mark] != "true" || metav1.HasAnnotation(class.ObjectMeta, mark) {
				continue
			}
			stays, isCertain := markStays(old, mark, statesDefault)
			outcome := "lose"
			if stays {
				outcome = "keep"
				metav1.SetMetaDataAnnotation(&class.ObjectMeta, mark, "true")
			}
			if !isCertain {
				a.assumptions = append(a.assumptions, fmt.Sprintf("StorageClass %s is assumed to %s the annotation %s, which the manifest "+
					"lacks; it stays if it was set by hand, so state it as \"true\" or \"false\" to be sure", class.Name, outcome, mark))
			}
		}
	}
}

// markStays reports whether a class keeps a default mark that the manifest lacks. Tools remove a mark that their last
// manifest has set, and leave one that was set by hand. statesDefault says whether the manifest marks any class.
func markStays(old *storagev1.StorageClass, mark string, statesDefault bool) (stays, isCertain bool) {
	tool, recorded := toolOf(old)
	if tool == byKubectl && applyingManager(old) == "" {
		lastApplied := metadataOf(piece{json: []byte(old.Annotations[v1.LastAppliedConfigAnnotation])})
		return !metav1.HasAnnotation(*lastApplied, mark), recorded
	}
	hasOneManager := len(old.ManagedFields) == 1 // Then the tool itself has set the mark.
	if hasOneManager || managedByFlux(old) {     // Flux also undoes what kubectl has changed.
		return false, true
	}
	// The input does not show the last manifest. A mark that was set by hand is missing at every upgrade, but a chart
	// drops its own only once, usually to give it to another class.
	return !statesDefault, false
}
