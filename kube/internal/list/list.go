// Package list collects the errors of converting lists of objects.
package list

import (
	"errors"
	"fmt"
)

// Nil returns an error that names the elements which are nil.
func Nil[T any](kind string, list []*T) error {
	var errs []error
	for i, x := range list {
		if x == nil {
			errs = append(errs, fmt.Errorf("kube: %s %d of the list is nil", kind, i))
		}
	}
	return errors.Join(errs...)
}

// Collect adds x to the list, or err to the errors if there is one.
func Collect[T any](list []T, x T, errs []error, err error) ([]T, []error) {
	if err != nil {
		return list, append(errs, err)
	}
	return append(list, x), errs
}

// Join is errors.Join, but keeps the errors of joined ones on one level.
func Join(errs ...error) error {
	var flat []error
	for _, err := range errs {
		if joined, ok := err.(interface{ Unwrap() []error }); ok {
			flat = append(flat, joined.Unwrap()...)
		} else {
			flat = append(flat, err)
		}
	}
	return errors.Join(flat...)
}
