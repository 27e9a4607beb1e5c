package situation

import (
	"context"
	"slices"

	"example.com/preemption"
)

// A Variant is the decision under other rules.
type Variant struct {
	Name    string   `json:"name"` // in the words of the page's controls
	Outcome string   `json:"outcome"`
	Node    string   `json:"node,omitempty"`
	Evicted []string `json:"evicted,omitempty"`
	// Violations of the decision.
	Violations int `json:"violations"`

	situation *Situation
}

// Compare decides under the situation's own rules, under the other ones, with each other setting, and as each release of
// kube-scheduler would.
func (s *Situation) Compare(ctx context.Context) ([]Variant, error) {
	var variants []Variant
	for _, other := range s.variations() {
		name := other.nameOfRules()
		if slices.ContainsFunc(variants, func(earlier Variant) bool { return earlier.Name == name }) {
			continue
		}
		d, err := other.Decide(ctx)
		if err != nil {
			return nil, err
		}
		variants = append(variants, Variant{name, d.Outcome, d.Node, d.evicted, d.Violations, other})
	}
	return variants, nil
}

func (s *Situation) variations() []*Situation {
	all := []*Situation{s, s.underOtherRules(), s.withoutSettings()}
	vary := func(change func(*Situation)) {
		other := s.withoutSettings()
		change(other)
		all = append(all, other)
	}
	if s.Rules != Library { // the library has these by default
		vary(func(other *Situation) {
			if other.Gang != nil {
				other.Gang.Best = true
			} else {
				other.Victims = "best"
			}
		})
		vary(func(other *Situation) { other.Budget = "exact" })
	}
	vary(func(other *Situation) { other.Budget = "respected" })
	for _, release := range preemption.Releases() {
		vary(func(other *Situation) { other.Rules, other.Release = "", release.String() })
	}
	return all
}

func (s *Situation) nameOfRules() string {
	name := "kube-scheduler " + s.Release
	if s.Rules == Library {
		name = "the library"
	}
	if s.Victims == "best" {
		name += ", Victims best"
	}
	name += map[string]string{"exact": ", Budgets counted exactly", "respected": ", Budgets respected"}[s.Budget]
	if s.Gang != nil && s.Gang.Best {
		name += ", Gang's placement best"
	}
	return name
}
