package promises

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"
)

// An Outcome is what a route has done in a scene. Its zero value is ready to use.
type Outcome struct {
	Victims int
	starts  map[*Batch][]time.Duration
}

// Started records that a pending pod of the batch was bound at a time of the scene.
func (o *Outcome) Started(b *Batch, at time.Duration) {
	if o.starts == nil {
		o.starts = map[*Batch][]time.Duration{}
	}
	o.starts[b] = append(o.starts[b], at)
}

// Judge returns each bound of the scene that the outcome breaks.
func (s *Scene) Judge(o Outcome) error {
	var errs []error
	if o.Victims < s.LeastVictims || o.Victims > s.MostVictims {
		errs = append(errs, fmt.Errorf("%d victims, want %d to %d", o.Victims, s.LeastVictims, s.MostVictims))
	}
	for _, b := range s.Batches {
		starts := slices.Sorted(slices.Values(o.starts[b]))
		switch {
		case b.NeverStarts && len(starts) > 0:
			errs = append(errs, fmt.Errorf("%d pods of %s start, want none", len(starts), b.Name))
		case b.StartsWithin == 0:
		case len(starts) < b.Pending:
			errs = append(errs, fmt.Errorf("%d of %d pods of %s never start", b.Pending-len(starts), b.Pending, b.Name))
		case starts[b.Pending-1]-b.Arrives > b.StartsWithin:
			errs = append(errs, fmt.Errorf("%s starts after %v, want at most %v", b.Name, starts[b.Pending-1]-b.Arrives, b.StartsWithin))
		}
	}
	return errors.Join(errs...)
}

// A Route plays a scene to its end, with default settings.
type Route func(*testing.T, *Scene) Outcome

// Check plays and judges each scene in a subtest.
func Check(t *testing.T, scenes []*Scene, play Route) {
	for _, s := range scenes {
		t.Run(s.Name, func(t *testing.T) {
			if err := s.Judge(play(t, s)); err != nil {
				t.Error(err)
			}
		})
	}
}
