package dump

import (
	"bytes"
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
			stays, isCertain := markStays(old, mark)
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

// appliesClassesFirst reports whether the manifest updates a StorageClass that Flux or Argo CD manages. Unlike kubectl,
// those tools sort a manifest by kind, so its classes come before its claims.
func (a *application) appliesClassesFirst() bool {
	return slices.ContainsFunc(a.others.Plugins.StorageClasses, func(class *storagev1.StorageClass) bool {
		old := Find(a.before.Plugins.StorageClasses, "", class.Name)
		return old != nil && (managedByFlux(old) || managedByArgoCD(old))
	})
}

// markStays reports whether a class keeps a default mark that the manifest lacks. A tool removes a mark that its last
// manifest has set, and leaves one that was set by hand. Without a record, this assumes what it does for a workload's
// fields: only Helm, Flux and Argo CD remove the mark.
func markStays(old *storagev1.StorageClass, mark string) (stays, isCertain bool) {
	tool, recorded := toolOf(old)
	switch {
	case tool == byKubectl && applyingManager(old) == "":
		lastApplied := metadataOf(piece{json: []byte(old.Annotations[v1.LastAppliedConfigAnnotation])})
		return !metav1.HasAnnotation(*lastApplied, mark), recorded
	case managedByFlux(old): // Flux also undoes what kubectl has changed.
		return false, true
	}
	setByHand := slices.ContainsFunc(old.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return ownsAnnotation(entry, mark) && !ownsRequiredField(entry) // The tool has set the required fields.
	})
	return setByHand, len(old.ManagedFields) > 0
}

func ownsAnnotation(entry metav1.ManagedFieldsEntry, name string) bool {
	return entry.FieldsV1 != nil && bytes.Contains(entry.FieldsV1.GetRawBytes(), []byte(`"f:`+name+`"`))
}
