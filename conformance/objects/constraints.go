package objects

import (
	"encoding/json"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"

	"example.com/preemption/internal/testkit/golden"
)

// constrain copies a pod's affinity and spread, which a case holds in the JSON of a PodSpec.
func constrain(spec *v1.PodSpec, p *golden.Pod) {
	if p.Affinity == nil && len(p.Spread) == 0 {
		return
	}
	text, err := json.Marshal(struct {
		Affinity *golden.Affinity          `json:"affinity"`
		Spread   []golden.SpreadConstraint `json:"topologySpreadConstraints"`
	}{p.Affinity, p.Spread})
	if err == nil {
		err = json.Unmarshal(text, spec)
	}
	if err != nil {
		panic(err) // the two types disagree
	}
}

// AddNamespaces puts the namespaces of a case into informers that are never started.
func AddNamespaces(factory informers.SharedInformerFactory, c *golden.Case) error {
	store := factory.Core().V1().Namespaces().Informer().GetStore()
	for _, n := range c.Namespaces {
		if err := store.Add(&v1.Namespace{Name: n.Name, Labels: n.Labels}); err != nil {
			return err
		}
	}
	return nil
}
