package dump

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// typed reports whether somebody may have written the object by hand, because it lacks what an API server gives to
// every object. Only then is an unknown word a mistake, since newer clusters have new kinds, fields and keywords.
func typed(x metav1.Object) bool { return x.GetUID() == "" || x.GetCreationTimestamp().Time.IsZero() }

// maxTypos keeps a generated dump with many mistakes from burying the answer.
const maxTypos = 10

// typos collects the typing mistakes that are warned of. A mistake that many objects share counts once.
type typos struct {
	first []typo
	more  int // that found no room in first
}

type typo struct {
	mistake string
	place   string // of the first object that has it
	repeats int
}

func (t *typos) add(p piece, x metav1.Object, mistake string) {
	switch i := slices.IndexFunc(t.first, func(y typo) bool { return y.mistake == mistake }); {
	case i >= 0:
		t.first[i].repeats++
	case len(t.first) == maxTypos:
		t.more++
	default:
		place := fmt.Sprintf("%v: %.60s %.200s", p.at, fullName("", p.kind), nameOf(x))
		t.first = append(t.first, typo{mistake: mistake, place: place})
	}
}

func (t *typos) warnings() (list []string) {
	for _, x := range t.first {
		text := x.place + ": " + x.mistake
		if x.repeats > 0 {
			text += fmt.Sprintf("; %d objects have this mistake", x.repeats+1)
		}
		list = append(list, text)
	}
	if t.more > 0 {
		list = append(list, fmt.Sprintf("further typing mistakes, which are shown once these are corrected: %d", t.more))
	}
	return list
}
