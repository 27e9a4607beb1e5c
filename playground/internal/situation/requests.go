package situation

import (
	"errors"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"

	"example.com/preemption"
)

// need is an amount of each resource that the page shows. Its memory is in bytes.
type need struct{ cpu, memory, gpu, pods int64 }

func (a need) mebibytes() float64 { return float64(a.memory) / bytesInAMeBi }

func (a need) plus(b need) need {
	return need{a.cpu + b.cpu, a.memory + b.memory, a.gpu + b.gpu, a.pods + b.pods}
}

func (a need) max(b need) need {
	return need{max(a.cpu, b.cpu), max(a.memory, b.memory), max(a.gpu, b.gpu), max(a.pods, b.pods)}
}

// requests is what the scheduler counts: the sum of the containers and sidecars,
// or the most that an init container takes beside the sidecars before it, and the
// overhead. From 1.34 the pod's own requests replace those of its containers.
func (s *spec) requests(release preemption.Release) (need, []string, error) {
	var other []string
	var errs []error
	read := func(r resources) need {
		n, more, err := r.read()
		other, errs = append(other, more...), append(errs, err)
		return n
	}
	var all, sidecars, peak need
	for _, c := range s.Containers {
		all = all.plus(read(c.Resources.defaulted()))
	}
	for _, c := range s.InitContainers {
		n := read(c.Resources.defaulted())
		if c.RestartPolicy == "Always" {
			sidecars, all = sidecars.plus(n), all.plus(n)
			peak = peak.max(sidecars)
			continue
		}
		peak = peak.max(sidecars.plus(n))
	}
	all = all.max(peak)
	if own := s.Resources.Requests; !release.Before(preemption.Release134) {
		if _, stated := own["cpu"]; stated {
			all.cpu = read(own).cpu
		}
		if _, stated := own["memory"]; stated {
			all.memory = read(own).memory
		}
	}
	return all.plus(read(s.Overhead)), other, errors.Join(errs...)
}

// defaulted returns the requests as the API server would store them: a limit stands in for a missing one.
func (r requirements) defaulted() resources {
	all := resources{}
	maps.Copy(all, r.Limits)
	maps.Copy(all, r.Requests)
	return all
}

// read takes the amounts that the page shows, rounded up as the scheduler does,
// and names the others.
func (r resources) read() (n need, other []string, err error) {
	keys := make([]string, 0, len(r))
	for key := range r {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	for _, key := range keys {
		switch text := string(r[key]); key {
		case "cpu":
			n.cpu, err = quantity(text, 1000)
		case "memory":
			n.memory, err = quantity(text, 1)
		case GPU:
			n.gpu, err = quantity(text, 1)
		case "pods":
			n.pods, err = quantity(text, 1)
		default:
			var v int64
			if v, err = quantity(text, 1); v > 0 {
				other = append(other, key)
			}
		}
		if max(n.cpu, n.gpu, n.pods) > mostExact {
			err = tooMuch(r[key])
		}
		if err != nil {
			return n, other, fmt.Errorf("%s: %w", key, err)
		}
	}
	return n, other, nil
}

var (
	number   = regexp.MustCompile(`^(\+?[0-9]{0,19}(?:\.[0-9]{0,18})?(?:[eE][+-]?[0-9]{1,2})?)([a-zA-Z]{0,2})$`)
	suffixes = map[string]*big.Rat{
		"n": big.NewRat(1, 1e9), "u": big.NewRat(1, 1e6), "m": big.NewRat(1, 1000), "": big.NewRat(1, 1),
		"k": big.NewRat(1e3, 1), "M": big.NewRat(1e6, 1), "G": big.NewRat(1e9, 1), "T": big.NewRat(1e12, 1),
		"P": big.NewRat(1e15, 1), "E": big.NewRat(1e18, 1),
		"Ki": big.NewRat(1<<10, 1), "Mi": big.NewRat(1<<20, 1), "Gi": big.NewRat(1<<30, 1), "Ti": big.NewRat(1<<40, 1),
		"Pi": big.NewRat(1<<50, 1), "Ei": big.NewRat(1<<60, 1),
	}
)

// quantity reads a Kubernetes quantity such as 250m, .5, 8Gi or 1e3, times a
// factor and rounded up.
func quantity(s string, times int64) (int64, error) {
	parts := number.FindStringSubmatch(s)
	if parts == nil || suffixes[parts[2]] == nil {
		return 0, fmt.Errorf("%q is not a quantity", s)
	}
	v, ok := new(big.Rat).SetString(parts[1])
	if !ok {
		return 0, fmt.Errorf("%q is not a quantity", s)
	}
	v.Mul(v, suffixes[parts[2]])
	v.Mul(v, big.NewRat(times, 1))
	up := new(big.Int).Add(v.Num(), new(big.Int).Sub(v.Denom(), big.NewInt(1)))
	up.Quo(up, v.Denom())
	if !up.IsInt64() {
		return 0, tooMuch(s)
	}
	return up.Int64(), nil
}

// mostExact is the largest whole number that the page's JavaScript is sure to keep as it is.
const mostExact = 1 << 53

func tooMuch(amount any) error {
	return fmt.Errorf("%v is more than the page can count: lower it", amount)
}
