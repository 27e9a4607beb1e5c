package dump

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// A dependency is an object of a manifest that a pod may name, and without which it then cannot run.
type dependency struct {
	identity
	object metav1.Object // only its metadata
}

// addDependency records an object if it is of a kind that pods depend on.
func (m *Manifest) addDependency(kind, namespace string, x metav1.Object) {
	switch kind {
	case "PriorityClass", "RuntimeClass":
		m.dependencies = append(m.dependencies, dependency{identity{kind, "", x.GetName()}, x})
	case "ServiceAccount", "ConfigMap", "Secret", "PersistentVolumeClaim":
		m.dependencies = append(m.dependencies, dependency{identity{kind, namespace, x.GetName()}, x})
	}
}

// is reports whether the dependency is that class.
func (d dependency) is(x metav1.Object) bool {
	switch x.(type) {
	case *schedulingv1.PriorityClass:
		return d.kind == "PriorityClass" && d.name == x.GetName()
	case *nodev1.RuntimeClass:
		return d.kind == "RuntimeClass" && d.name == x.GetName()
	}
	return false
}

// has reports whether the cluster has an object, and whether the input can tell.
func (c *Contents) has(id identity) (has, known bool) {
	switch id.kind {
	case "PriorityClass":
		return listHas(c, c.Cluster.PriorityClasses, id)
	case "RuntimeClass":
		return listHas(c, c.RuntimeClasses, id)
	case "PersistentVolumeClaim":
		return listHas(c, c.Plugins.PersistentVolumeClaims, id)
	}
	everyNamespaceHasIt := id.kind == "ServiceAccount" && id.name == "default"
	return everyNamespaceHasIt, everyNamespaceHasIt
}

func listHas[P metav1.Object](c *Contents, list []P, id identity) (has, known bool) {
	has = slices.ContainsFunc(list, func(x P) bool { return x.GetNamespace() == id.namespace && x.GetName() == id.name })
	return has, len(list) > 0 || c.Complete()
}

// dependenciesOf lists the objects without which a pod is not created or does not start.
func dependenciesOf(namespace string, p *v1.PodSpec) []identity {
	list := []identity{
		{"PriorityClass", "", p.PriorityClassName}, {"RuntimeClass", "", ptr.Deref(p.RuntimeClassName, "")},
		{"ServiceAccount", namespace, p.ServiceAccountName}, {"ServiceAccount", namespace, p.DeprecatedServiceAccount},
	}
	add := func(kind, name string, optional *bool) {
		if !ptr.Deref(optional, false) {
			list = append(list, identity{kind, namespace, name})
		}
	}
	for _, v := range p.Volumes {
		switch {
		case v.PersistentVolumeClaim != nil:
			add("PersistentVolumeClaim", v.PersistentVolumeClaim.ClaimName, nil)
		case v.ConfigMap != nil:
			add("ConfigMap", v.ConfigMap.Name, v.ConfigMap.Optional)
		case v.Secret != nil:
			add("Secret", v.Secret.SecretName, v.Secret.Optional)
		}
		for _, source := range ptr.Deref(v.Projected, v1.ProjectedVolumeSource{}).Sources {
			if x := source.ConfigMap; x != nil {
				add("ConfigMap", x.Name, x.Optional)
			}
			if x := source.Secret; x != nil {
				add("Secret", x.Name, x.Optional)
			}
		}
	}
	for _, c := range slices.Concat(p.InitContainers, p.Containers) {
		for _, source := range c.EnvFrom {
			if x := source.ConfigMapRef; x != nil {
				add("ConfigMap", x.Name, x.Optional)
			}
			if x := source.SecretRef; x != nil {
				add("Secret", x.Name, x.Optional)
			}
		}
		for _, variable := range c.Env {
			source := ptr.Deref(variable.ValueFrom, v1.EnvVarSource{})
			if x := source.ConfigMapKeyRef; x != nil {
				add("ConfigMap", x.Name, x.Optional)
			}
			if x := source.SecretKeyRef; x != nil {
				add("Secret", x.Name, x.Optional)
			}
		}
	}
	return list
}
