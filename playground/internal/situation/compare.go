package situation

import (
	"context"
	"errors"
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
	if len(s.Pending) == 0 {
		return nil, errNothingPending
	}
	var variants []Variant
	for _, other := range s.variations() {
		v := Variant{Name: other.nameOfRules(), situation: other}
		if slices.ContainsFunc(variants, func(earlier Variant) bool { return earlier.Name == v.Name }) {
			continue
		}
		if err := v.decide(ctx); err != nil {
			return nil, err
		}
		variants = append(variants, v)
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

func (v *Variant) decide(ctx context.Context) error {
	s := v.situation
	e, err := s.Evaluator()
	if err != nil {
		return err
	}
	state, pending, err := s.State()
	if err != nil {
		return err
	}
	c, err := preemption.NewCluster(state)
	if err != nil {
		return err
	}
	if s.Gang != nil {
		g, planner := s.gang(pending)
		r, err := e.PreemptGroup(ctx, c, g, planner)
		if errors.Is(err, preemption.ErrGangRelease) {
			r, err = &preemption.GangResult{Outcome: preemption.OutcomeIneligible}, nil
		}
		if err != nil {
			return err
		}
		v.Outcome, v.Evicted, v.Violations, v.Node = r.Outcome.String(), namesOf(r.Victims), r.Violations, nodesOf(r)
		return nil
	}
	r, err := e.Preempt(ctx, c, first(pending))
	if err != nil {
		return err
	}
	v.Outcome, v.Evicted, v.Violations = r.Outcome.String(), namesOf(r.Victims), r.Violations
	if r.Node != nil {
		v.Node = r.Node.Name
	}
	return nil
}
