package main

import (
	"fmt"

	"example.com/preemption"
)

// A service is a set of jobs whose PDB keeps a minimum of their tasks running. The nil service protects nothing.
type service struct {
	pdb              *preemption.PodDisruptionBudget
	minimum, running int
}

func newService(name string, minimum int) (*service, error) {
	selector := &preemption.Selector{MatchLabels: map[string]string{"service": name}}
	if err := selector.Validate(); err != nil { // such a PDB would protect nothing
		return nil, fmt.Errorf("service %q needs a name that is valid in a label: %w", name, err)
	}
	return &service{pdb: &preemption.PodDisruptionBudget{Name: name, Selector: selector}, minimum: minimum}, nil
}

func (s *service) labels() map[string]string {
	if s == nil {
		return nil
	}
	return s.pdb.Selector.MatchLabels
}

// addRunning keeps the PDB up to date, because the library never changes it. Disrupted is not needed here,
// because terminating jobs are never listed as victims.
func (s *service) addRunning(tasks int) {
	if s != nil {
		s.running += tasks
		s.pdb.Allowed = int32(max(s.running-s.minimum, 0))
	}
}
