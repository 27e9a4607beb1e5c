package dump

import (
	"cmp"
	"time"

	v1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// An Event is one of either version of the API, as far as it matters.
type Event struct {
	Reason, Note string
	Reporter     string // the component that wrote it
	Host         string // the node of the kubelet that wrote it
	When         time.Time
	Regarding    v1.ObjectReference
	Related      *v1.ObjectReference
}

// events stores events of one API group in their common form.
func events[T any, P object[T]](convert func(P) Event) store {
	return store{
		read: func(c *Contents, p piece) error {
			x := P(new(T))
			if err := c.decode(p, x); err != nil {
				return err
			}
			e := convert(x)
			c.noteOrder(e, p.at)
			// Other events only date the dump, so the latest of a run is enough.
			if last := len(c.Events) - 1; last >= 0 && !e.matters() && !c.Events[last].matters() {
				if e.When.After(c.Events[last].When) {
					c.Events[last] = e
				}
				return nil
			}
			c.Events = append(c.Events, e)
			return checkCount(len(c.Events))
		},
		set: func(c *Contents, objects []runtime.Object) {
			for _, x := range objects {
				c.Events = append(c.Events, convert(x.(P)))
			}
		},
		apply:    func(_, _ *Contents, _ func(metav1.Object) presence) {},
		existing: func(_, _ *Contents) []metav1.Object { return nil },
	}
}

// OfPreemption reports whether a scheduler or kubelet wrote the event about a victim.
func (e *Event) OfPreemption() bool { return e.Reason == "Preempted" || e.Reason == "Preempting" }

// FailedCreate is the reason of the events and conditions by which a controller reports that the
// API server refuses its pods.
const FailedCreate = "FailedCreate"

func (e *Event) matters() bool { return e.OfPreemption() || e.Reason == FailedCreate }

func coreEvent(e *v1.Event) Event {
	x := Event{
		Reason: e.Reason, Note: e.Message, Reporter: cmp.Or(e.ReportingController, e.Source.Component),
		Regarding: e.InvolvedObject, Related: e.Related, Host: cmp.Or(e.Source.Host, e.ReportingInstance),
	}
	last := time.Time{}
	if e.Series != nil {
		last = e.Series.LastObservedTime.Time
	}
	x.When = latestOf(last, e.LastTimestamp.Time, e.EventTime.Time, e.FirstTimestamp.Time, e.CreationTimestamp)
	return x
}

func newEvent(e *eventsv1.Event) Event {
	x := Event{
		Reason: e.Reason, Note: e.Note, Reporter: cmp.Or(e.ReportingController, e.DeprecatedSource.Component),
		Regarding: e.Regarding, Related: e.Related, Host: cmp.Or(e.DeprecatedSource.Host, e.ReportingInstance),
	}
	last := time.Time{}
	if e.Series != nil {
		last = e.Series.LastObservedTime.Time
	}
	x.When = latestOf(last, e.DeprecatedLastTimestamp.Time, e.EventTime.Time, e.DeprecatedFirstTimestamp.Time, e.CreationTimestamp)
	return x
}

// latestOf returns the latest time that an event speaks of; when it was stored
// counts only if there is none.
func latestOf(series, last, at, first time.Time, stored metav1.Time) time.Time {
	t := series
	for _, x := range []time.Time{last, at, first} {
		if x.After(t) {
			t = x
		}
	}
	if t.IsZero() {
		return stored.Time
	}
	return t
}
