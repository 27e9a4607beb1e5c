package dump

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
)

// The tools that apply manifests. They differ in how they find the fields to remove.
const (
	byKubectl    = "kubectl apply"
	byServerSide = "server-side apply"
	byHelm       = "Helm"
	byArgoCD     = "Argo CD" // only for hooks; it applies in one of the first two ways
)

// AppliedTo returns what an existing workload of the same built-in kind becomes when w is applied
// with the tool that manages it.
func (w *Workload) AppliedTo(old *Workload) (*Workload, error) {
	if w.Object == old.Object {
		return w, nil
	}
	tool, recorded := toolOf(old.Object)
	if manager := applyingManager(old.Object); manager != "" {
		// This fails on a field that is newer than the schema, which --validate=false lets through.
		if merged, err := applyOnServer(w.json, old.Object, manager); err == nil {
			return w.becomes(merged, byServerSide), w.checkStrategy(merged)
		}
		tool, recorded = byServerSide, false
	}
	merged := builtinWorkloads[w.APIVersion+" "+w.Kind]()
	if err := applyOnClient(w.json, old.Object, merged); err != nil {
		return nil, fmt.Errorf("%s cannot be applied to the existing one: %w", w, shortened(err))
	}
	result := w.becomes(merged, tool)
	spec := &result.Templates[0].Pod.Spec
	reduced := withoutDropped(spec, &w.Templates[0].Pod.Spec)
	settings, autoscaled := droppedSettings(result.Object, w.Object), w.autoscaled || scaledByController(old.Object)
	if autoscaled {
		settings = slices.DeleteFunc(settings, func(name string) bool { return name == "replicas" })
	}
	switch fields := strings.Join(append(settings, droppedFields(spec, reduced)...), ", "); {
	case recorded || fields == "":
	case tool == byKubectl:
		result.Assumption = fmt.Sprintf("%s is assumed to keep these fields, which the manifest lacks: %s; "+
			"server-side apply may remove them, and a dump with --show-managed-fields tells", w, fields)
	default:
		*spec = *reduced
		resetSettings(merged, w.Object, autoscaled)
		result = w.becomes(merged, tool)
		result.Assumption = fmt.Sprintf("%s is assumed to remove these fields from %s, because the manifest lacks "+
			"them: %s; they stay if somebody else has set them", tool, w, fields)
	}
	return result, nil
}

// checkStrategy refuses a Deployment that switches to Recreate and keeps its rollingUpdate. Server-side
// apply does not remove that field if the API server has set it by default.
func (w *Workload) checkStrategy(merged metav1.Object) error {
	d, ok := merged.(*appsv1.Deployment)
	if !ok || d.Spec.Strategy.Type != appsv1.RecreateDeploymentStrategyType || d.Spec.Strategy.RollingUpdate == nil {
		return nil
	}
	return fmt.Errorf("%s would be refused: server-side apply keeps its spec.strategy.rollingUpdate, which the "+
		"strategy Recreate forbids; change the strategy with kubectl patch first", w)
}

func (w *Workload) becomes(merged metav1.Object, tool string) *Workload {
	merged.SetNamespace(w.Namespace)
	result := *w
	result.Assumption = ""
	result.Object, result.Templates, result.AppliedBy = merged, WorkloadOf(w.APIVersion, w.Kind, merged).Templates, tool
	return &result
}

// toolOf tells from an object's marks which tool applies it, and whether the object records all
// that decides which fields that tool removes. Helm keeps its record in a Secret, which is not read.
func toolOf(x metav1.Object) (tool string, recorded bool) {
	switch {
	case managedByHelm(x):
		return byHelm, false
	case x.GetAnnotations()[v1.LastAppliedConfigAnnotation] != "": // also for what helm template printed
		return byKubectl, true
	case managedByFlux(x) || managedByArgoCD(x):
		return byServerSide, false
	case x.GetLabels()["app.kubernetes.io/managed-by"] == "Helm":
		return byHelm, false
	}
	return byKubectl, len(x.GetManagedFields()) > 0
}

// managedByHelm is false once Argo CD has taken a release over, although Helm's annotation stays.
func managedByHelm(x metav1.Object) bool {
	return x.GetAnnotations()[releaseAnnotation] != "" && !managedByArgoCD(x)
}

func managedByFlux(x metav1.Object) bool {
	return x.GetLabels()["kustomize.toolkit.fluxcd.io/name"] != ""
}

func managedByArgoCD(x metav1.Object) bool {
	return x.GetAnnotations()["argocd.argoproj.io/tracking-id"] != "" ||
		x.GetLabels()["argocd.argoproj.io/instance"] != ""
}

var requiredInSpec = regexp.MustCompile(`"f:(selector|restartPolicy)"`)

// ownsRequiredField reports whether a manager has set a field that every manifest states: a workload's selector, a Job's
// restartPolicy, a RuntimeClass's handler or a StorageClass's provisioner. A controller that sets only a few fields has
// not, even if one of them is a label with such a name.
func ownsRequiredField(entry metav1.ManagedFieldsEntry) bool {
	if entry.FieldsV1 == nil {
		return false
	}
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) // Anything but an object owns no field.
	return fields["f:handler"] != nil || fields["f:provisioner"] != nil || requiredInSpec.Match(fields["f:spec"])
}

// applyingManager returns the field manager that applies the object's manifest on the server, or "".
func applyingManager(x metav1.Object) string {
	for _, entry := range x.GetManagedFields() {
		if entry.Operation == metav1.ManagedFieldsOperationApply && ownsRequiredField(entry) {
			return entry.Manager
		}
	}
	return ""
}

var builtinSchemas = sync.OnceValue(func() managedfields.TypeConverter {
	return applyconfigurations.NewTypeConverter(scheme.Scheme)
})

// applyOnServer runs the API server's own merge. Like Flux, it takes over conflicting fields.
func applyOnServer(written []byte, old metav1.Object, manager string) (metav1.Object, error) {
	var manifest unstructured.Unstructured
	if err := manifest.UnmarshalJSON(written); err != nil {
		return nil, err
	}
	kind, types := manifest.GroupVersionKind(), scheme.Scheme
	fields, err := managedfields.NewDefaultFieldManager(builtinSchemas(), types, types, types, kind,
		kind.GroupVersion(), "", nil)
	if err != nil {
		return nil, err
	}
	live := old.(runtime.Object).DeepCopyObject()
	live.GetObjectKind().SetGroupVersionKind(kind)
	merged, err := fields.Apply(live, &manifest, manager, true)
	if err != nil {
		return nil, err
	}
	return merged.(metav1.Object), nil
}

// applyOnClient is kubectl apply's three-way merge. It decodes the result into merged.
func applyOnClient(manifest []byte, old, merged metav1.Object) error {
	current, err := json.Marshal(old)
	if err != nil {
		return err
	}
	fields, err := strategicpatch.NewPatchMetaFromStruct(merged)
	if err != nil {
		return err
	}
	lastApplied := []byte(old.GetAnnotations()[v1.LastAppliedConfigAnnotation])
	patch, err := strategicpatch.CreateThreeWayMergePatch(lastApplied, manifest, current, fields, true)
	if err == nil {
		current, err = strategicpatch.StrategicMergePatchUsingLookupPatchMeta(current, patch, fields)
	}
	if err == nil {
		err = (&Contents{}).decode(piece{json: current}, merged)
	}
	return err
}
