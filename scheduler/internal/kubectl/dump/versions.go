package dump

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
)

var (
	wellFormedVersion = regexp.MustCompile(`^v[1-9]\d*((alpha|beta)[1-9]\d*)?$`)
	prerelease        = regexp.MustCompile(`alpha|beta`)
)

// spelledKinds lists the kinds whose spelling is known. Those that are read come first, as the likeliest to be meant.
// A custom kind has no version.
var spelledKinds = sync.OnceValue(func() (list []schema.GroupVersionKind) {
	for _, k := range Kinds {
		list = append(list, schema.GroupVersionKind{Group: k.Group, Version: k.Versions[0], Kind: k.Name})
	}
	var others []schema.GroupVersionKind
	for gvk := range scheme.Scheme.AllKnownTypes() {
		if gvk.Version == "v1" {
			others = append(others, gvk)
		}
	}
	for name := range customKinds {
		others = append(others, schema.ParseGroupKind(name).WithVersion(""))
	}
	slices.SortFunc(others, func(a, b schema.GroupVersionKind) int { return strings.Compare(a.String(), b.String()) })
	return append(list, others...)
})

func isKnown(gvk schema.GroupVersionKind) bool {
	return byVersion(gvk) != nil || scheme.Scheme.Recognizes(gvk)
}

// mayBeCustom reports whether a custom resource can have the group: it needs a dot, and has no capitals.
func mayBeCustom(group string) bool {
	return strings.Contains(group, ".") && group == strings.ToLower(group)
}

// reservedLabel returns "apps" for apps.k8s.io. Only Kubernetes itself has such groups, and it does not reuse the
// kinds that are read.
func reservedLabel(group string) (label string, reserved bool) {
	label, domain, _ := strings.Cut(group, ".")
	return label, domain == "k8s.io" || domain == "kubernetes.io"
}

// mistyped reports whether the kind or its apiVersion is a typing mistake. It is false for what may be a custom
// resource, such as Longhorn's Node, and for a known kind in what may be an earlier or a later version.
func mistyped(gvk schema.GroupVersionKind) bool {
	if isKnown(gvk) {
		return false
	}
	likely := likelyKind(gvk)
	if likely.GroupKind() == gvk.GroupKind() {
		return likely.Version != "" && !wellFormedVersion.MatchString(gvk.Version)
	}
	return !likely.Empty() || !mayBeCustom(gvk.Group)
}

// likelyKind returns the known kind that was probably meant, with its present version. It may be empty.
func likelyKind(gvk schema.GroupVersionKind) schema.GroupVersionKind {
	label, reserved := reservedLabel(gvk.Group)
	anyGroup := !mayBeCustom(gvk.Group) || reserved && byKind(gvk.Kind) != nil
	similar := func(group string) bool {
		first, _, _ := strings.Cut(group, ".")
		return anyGroup || resembles(group, gvk.Group) || group == gvk.Group+".k8s.io" || reserved && first == label
	}
	for _, matches := range []func(k schema.GroupVersionKind) bool{
		func(k schema.GroupVersionKind) bool { return k.GroupKind() == gvk.GroupKind() },
		func(k schema.GroupVersionKind) bool {
			return k.Kind == gvk.Kind && similar(k.Group)
		},
		func(k schema.GroupVersionKind) bool { return k.Group == gvk.Group && resembles(k.Kind, gvk.Kind) },
		func(k schema.GroupVersionKind) bool { return anyGroup && resembles(k.Kind, gvk.Kind) },
	} {
		if i := slices.IndexFunc(spelledKinds(), matches); i >= 0 {
			return spelledKinds()[i]
		}
	}
	return schema.GroupVersionKind{}
}

// noSuchKind says that the object's kind is not known in its version, and what may have been meant.
func noSuchKind(p piece) string {
	text := fmt.Sprintf("no kind %.60q in version %.100q", p.kind, p.version)
	likely := likelyKind(p.gvk())
	if likely.Empty() {
		return text
	}
	likely.Version = cmp.Or(likely.Version, p.gvk().Version)
	return fmt.Sprintf("%s (did you mean %q in %q?)", text, likely.Kind, likely.GroupVersion())
}

func (p piece) gvk() schema.GroupVersionKind { return schema.FromAPIVersionAndKind(p.version, p.kind) }
