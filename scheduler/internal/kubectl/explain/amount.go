package explain

import (
	"slices"
	"strconv"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"example.com/preemption"
)

// Amount writes an amount of a resource exactly, as Kubernetes does.
func Amount(name string, n int64) string {
	switch name {
	case preemption.CPU:
		return resource.NewMilliQuantity(n, resource.DecimalSI).String()
	case preemption.Memory, preemption.EphemeralStorage:
		return resource.NewQuantity(n, resource.BinarySI).String()
	}
	return resource.NewQuantity(n, resource.DecimalSI).String()
}

// A Unit writes the amounts that a sentence compares. Requests are rounded up and what is free is
// rounded down, so a shortage never looks like enough.
type Unit struct {
	size   int64
	suffix string
}

var (
	mebibytes  = Unit{1 << 20, "Mi"}
	megabytes  = Unit{1e6, "M"}
	largeUnits = []Unit{{1 << 40, "Ti"}, {1e12, "T"}, {1 << 30, "Gi"}, {1e9, "G"}}
)

// UnitFor chooses the unit in which to compare a request with other amounts of its resource.
func UnitFor(name string, request int64, others ...int64) Unit {
	exact := func(u Unit) bool {
		return u.divides(request) && !slices.ContainsFunc(others, func(n int64) bool { return !u.divides(n) })
	}
	if name == preemption.CPU {
		if cores := (Unit{1000, ""}); exact(cores) {
			return cores
		}
		return Unit{1, "m"}
	}
	// The name of an extended resource does not say whether it counts bytes, but its size does.
	inBytes := name == preemption.Memory || name == preemption.EphemeralStorage ||
		strings.HasPrefix(name, v1.ResourceHugePagesPrefix) || request >= megabytes.size
	if !inBytes {
		return Unit{1, ""}
	}
	for _, u := range largeUnits {
		// From 100 units on, rounding loses less than 1% of the request.
		if exact(u) || u.divides(request) && request/u.size >= 100 {
			return u
		}
	}
	if megabytes.divides(request) && !mebibytes.divides(request) {
		return megabytes
	}
	return mebibytes
}

func (u Unit) divides(n int64) bool { return n%u.size == 0 }

// Down writes an amount that is free. An overcommitted node has none.
func (u Unit) Down(n int64) string { return u.bounded("", n) }

// bounded writes a free amount after words such as "at most ". One that rounds to nothing is not called 0.
func (u Unit) bounded(words string, n int64) string {
	if 0 < n && n < u.size {
		return "less than " + u.times(1)
	}
	return words + u.times(n/u.size)
}

// Up writes an amount that is requested or missing.
func (u Unit) Up(n int64) string {
	if u.divides(n) {
		return u.Down(n)
	}
	return u.times(n/u.size + 1)
}

func (u Unit) times(n int64) string {
	if n <= 0 {
		return "0"
	}
	return strconv.FormatInt(n, 10) + u.suffix
}

// Rounded rewrites a result of [Amount] for people, with [Unit.Up] or [Unit.Down].
func Rounded(name, amount string, round func(Unit, int64) string) string {
	q, err := resource.ParseQuantity(amount)
	if err != nil || name == preemption.CPU {
		return amount
	}
	return round(UnitFor(name, q.Value()), q.Value())
}
