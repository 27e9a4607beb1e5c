package preemption

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// SetNamespace adds a namespace or replaces its labels. Only namespace selectors of pod affinity
// terms need them: a pod's namespace does not have to be known.
func (c *Cluster) SetNamespace(n *Namespace) error {
	if n == nil || n.Name == "" {
		return errors.New("preemption: namespace without a name")
	}
	c.ready()
	if c.namespaces == nil {
		c.namespaces = make(map[string]map[string]string)
	}
	c.namespaces[n.Name] = n.Labels
	return nil
}

// RemoveNamespace forgets the labels of a namespace. Its pods stay.
func (c *Cluster) RemoveNamespace(name string) error {
	if _, known := c.namespaces[name]; !known {
		return fmt.Errorf("preemption: namespace %s: there is no namespace of that name to remove", name)
	}
	delete(c.namespaces, name)
	return nil
}

// NamespaceLabels returns the labels of the known namespaces, by name. The maps must not be
// modified and are valid until the next update.
func (c *Cluster) NamespaceLabels() map[string]map[string]string { return c.namespaces }

func (c *Cluster) addNamespace(n *Namespace) error {
	if _, known := c.namespaces[n.Name]; known {
		return fmt.Errorf("preemption: namespace %s: there already is a namespace of that name", n.Name)
	}
	return c.SetNamespace(n)
}

func (c *Cluster) namespacesByName() []*Namespace {
	var list []*Namespace
	for _, name := range slices.Sorted(maps.Keys(c.namespaces)) {
		list = append(list, &Namespace{name, c.namespaces[name]})
	}
	return list
}
