package preemption

import (
	"errors"
	"fmt"
	"slices"
)

// All returns a filter that takes a pod if all the filters do. They are asked in
// order and the first refusal is returned unchanged.
func All(filters ...Filter) Filter { return all(slices.Clone(filters)) }

type all []Filter

func (all) Name() string { return "All" }

func (a all) Prepare(preemptor *Pod, view View) (Prepared, error) {
	var prepared preparedAll
	for i, f := range a {
		if f == nil {
			return nil, fmt.Errorf("filter %d is nil", i)
		}
		p, err := f.Prepare(preemptor, view)
		if err != nil {
			return nil, &FilterError{Filter: f.Name(), Err: err}
		}
		prepared = prepared.with(f, p, preemptor, view)
	}
	if len(prepared) == 0 {
		return nil, nil
	}
	return prepared, nil
}

var errNoCode = errors.New("its status has reasons but no code, which would count as a fit: set Code to Unschedulable or Unresolvable")

// withCode turns a filter's answer into an error if it is a refusal that lacks its code.
func withCode(status Status, err error) (Status, error) {
	if err == nil && status.Code == Fits && len(status.Reasons) > 0 {
		return Status{}, fmt.Errorf("%s: %w", status.Reasons[0], errNoCode)
	}
	return status, err
}

// FilterError says which filter of several failed.
type FilterError struct {
	Filter string
	Err    error
}

func (e *FilterError) Error() string { return "filter " + e.Filter + ": " + e.Err.Error() }

// Unwrap returns the filter's own error.
func (e *FilterError) Unwrap() error { return e.Err }

type namedPrepared struct {
	name string
	Prepared
}

type preparedAll []namedPrepared

// with adds what a filter's Prepare returned, and puts the filter's preFilter in front.
func (a preparedAll) with(f Filter, p Prepared, preemptor *Pod, view View) preparedAll {
	if rule, ok := f.(nodeFilter); ok && rule.preFilter != nil {
		if first := rule.preFilter(preemptor, view); first != nil {
			a = slices.Insert(a, 0, namedPrepared{f.Name(), first})
		}
	}
	if p != nil {
		a = append(a, namedPrepared{f.Name(), p})
	}
	return a
}

func (a preparedAll) Monotone() bool {
	for _, p := range a {
		if !monotone(p.Prepared) {
			return false
		}
	}
	return true
}

// monotone reports whether p declares itself so.
func monotone(p Prepared) bool {
	m, ok := p.(MonotoneFilter)
	return ok && m.Monotone()
}

func (a preparedAll) Begin(node *Node) (DryRun, error) {
	run := &allRun{}
	run.steps = run.few[:0]
	for i, p := range a {
		d, err := p.Begin(node)
		if err != nil {
			return nil, &FilterError{p.name, err}
		}
		if d != (fitsEverywhere{}) { // which need not be asked, nor told
			run.steps = append(run.steps, namedRun{p.name, i, d})
		}
	}
	return run, nil
}

type namedRun struct {
	name string
	at   int // its filter's place
	DryRun
}

type allRun struct {
	steps   []namedRun
	few     [2]namedRun // memory for as many as there mostly are
	refused DryRun      // the member that refused last, nil if none did
	tests   int         // how often it was asked whether the preemptor fits
	// visible, if set, returns those pods of a victim that the filters can see from a node.
	visible func(*Victim, *Node) *Victim
}

// fitTests returns how often a dry run of [All] has been asked whether the preemptor fits.
func fitTests(d DryRun) int {
	if r, ok := d.(*allRun); ok {
		return r.tests
	}
	return 0
}

func (r *allRun) Add(p *Pod, on *Node) error {
	for i := range r.steps {
		s := &r.steps[i]
		if err := s.Add(p, on); err != nil {
			return &FilterError{s.name, err}
		}
	}
	return nil
}

func (r *allRun) Remove(p *Pod, on *Node) error {
	for i := range r.steps {
		s := &r.steps[i]
		if err := s.Remove(p, on); err != nil {
			return &FilterError{s.name, err}
		}
	}
	return nil
}

func (r *allRun) Fits() (status Status, err error) {
	r.tests++
	for i := range r.steps {
		s := &r.steps[i]
		if status, err = withCode(s.Fits()); err != nil {
			return Status{}, &FilterError{s.name, err}
		}
		if status.Code != Fits {
			if status.Filter == "" {
				status.Filter = s.name
			}
			r.refused = s.DryRun
			return
		}
	}
	return Status{}, nil
}

// takes is Fits without saying why not.
func (r *allRun) takes() (bool, error) {
	r.tests++
	for i := range r.steps {
		s := &r.steps[i]
		if x, ok := s.DryRun.(*resourcesRun); ok {
			if !x.takes() {
				r.refused = x
				return false, nil
			}
			continue
		}
		status, err := withCode(s.Fits())
		if err != nil {
			return false, &FilterError{s.name, err}
		}
		if status.Code != Fits {
			r.refused = s.DryRun
			return false, nil
		}
	}
	return true, nil
}

// finish tells the members that the dry run is over.
func (r *allRun) finish() {
	for i := range r.steps {
		finish(r.steps[i].DryRun)
	}
}

// finish tells a dry run that it is over, or will go on with every pod in place, so that the
// next can have its memory.
func finish(d DryRun) {
	if r, ok := d.(interface{ finish() }); ok {
		r.finish()
	}
}

func (r *allRun) withoutQuirks() {
	for i := range r.steps {
		withoutQuirks(r.steps[i].DryRun)
	}
}

// withoutQuirks has a dry run, from which no pod is removed yet, answer as it will once the victims
// are gone, even where kube-scheduler's does not.
func withoutQuirks(d DryRun) {
	if r, ok := d.(interface{ withoutQuirks() }); ok {
		r.withoutQuirks()
	}
}

// nodeLocal reports whether all the filters are known to ignore the pods of other nodes.
func nodeLocal(p Prepared) bool {
	switch p := p.(type) {
	case preparedAll:
		return !slices.ContainsFunc(p, func(x namedPrepared) bool { return !nodeLocal(x.Prepared) })
	case *preparedResources, *preparedPorts, preparedNodeFilter, fitsEverywhere:
		return true
	}
	return false
}

// seesOneNode reports whether no filter can notice a victim on another node than the one that it is asked about.
func seesOneNode(p Prepared) bool {
	switch p := p.(type) {
	case preparedAll:
		return !slices.ContainsFunc(p, func(x namedPrepared) bool { return !seesOneNode(x.Prepared) })
	case NodeOnlyFilter, preparedFunc, preparedPodsFilter:
		return true
	}
	return nodeLocal(p)
}

// Shortfalls details the last refusal, if the member that refused does.
func (r *allRun) Shortfalls() []Shortfall { return shortfalls(r.refused) }

// Cause is that of the member that refused last.
func (r *allRun) Cause() Cause { return causeOf(Status{Code: Unschedulable}, r.refused) }

// prepare readies the filters for a decision; the result is never nil.
func prepare(filters []Filter, preemptor *Pod, view View) (Prepared, error) {
	p, err := all(filters).Prepare(preemptor, view)
	if err != nil {
		return nil, preparationError(preemptor, err)
	}
	if p == nil {
		return preparedAll{}, nil
	}
	return p, nil
}

func preparationError(p *Pod, err error) error {
	return fmt.Errorf("preemption: pod %s: prepare: %w", p, err)
}
