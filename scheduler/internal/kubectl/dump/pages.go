package dump

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// pages follows lists that the API server sent in pages. The pages of one list share its
// kind and resource version, and only the last has no continue token.
type pages map[string]paged

type paged struct {
	at       place
	complete bool
}

// see takes a list without its items.
func (p pages) see(head *metav1.List, at place) {
	key := head.Kind + " " + head.ResourceVersion
	p[key] = paged{at, p[key].complete || head.Continue == ""}
}

// check returns an error if a list lacks its last page.
func (p pages) check() error {
	for _, key := range slices.Sorted(maps.Keys(p)) {
		if !p[key].complete {
			return fmt.Errorf("%v: the list is only a page of a longer one (metadata.continue is set): add the other pages, or dump it with kubectl get", p[key].at)
		}
	}
	return nil
}

// status takes the answer that an API server sends in place of a list.
func (c *Contents) status(p piece) error {
	var s metav1.Status
	if err := json.Unmarshal(p.json, &s); err != nil {
		return fmt.Errorf("%v: %w", p.at, shortened(err))
	}
	cause := fmt.Errorf("%v: the API server's error %.200q", p.at, cmp.Or(s.Message, string(s.Reason)))
	switch {
	case s.Status != metav1.StatusFailure:
	case s.Reason == metav1.StatusReasonNotFound:
		c.skippedLines.add(cause.Error())
	case s.Details != nil && s.Details.Kind != "":
		c.SetUnread(s.Details.Kind, cause)
	default:
		return fmt.Errorf("%w stands in place of objects, so the input is incomplete: dump it again", cause)
	}
	return nil
}
