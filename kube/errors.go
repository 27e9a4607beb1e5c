package kube

import (
	"errors"

	"example.com/preemption/kube/stable"
)

// An ObjectError says which object could not be converted. It wraps an aggregate
// of *field.Error, one for each field that is at fault.
type ObjectError stable.ObjectError

func (e *ObjectError) Error() string { return (*stable.ObjectError)(e).Error() }

// Unwrap returns what is wrong with the object.
func (e *ObjectError) Unwrap() error { return e.Err }

// ownError gives the ObjectErrors of package stable, single or joined, this package's type.
func ownError(err error) error {
	switch e := err.(type) {
	case *stable.ObjectError:
		return (*ObjectError)(e)
	case interface{ Unwrap() []error }:
		var errs []error
		for _, joined := range e.Unwrap() {
			errs = append(errs, ownError(joined))
		}
		return errors.Join(errs...)
	}
	return err
}

// own is ownError for a converter's results.
func own[T any](x T, err error) (T, error) { return x, ownError(err) }
