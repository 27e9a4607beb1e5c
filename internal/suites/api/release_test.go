package api_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"example.com/preemption"
	"example.com/preemption/internal/testkit/replay"
)

func TestParseRelease(t *testing.T) {
	good := map[string]preemption.Release{
		"": preemption.ReleaseNewest, "1.36": preemption.Release136, "v1.36": preemption.Release136, "1.37.2": preemption.Release137,
		"v1.37.12": preemption.Release137, "1.38": preemption.Release138, "v1.38.0-beta.0": preemption.Release138, "v1.36.1+k3s1": preemption.Release136,
		"1.32": preemption.Release132, "v1.33.5-eks-113cf36": preemption.Release133, "v1.34.1-gke.1829001": preemption.Release134, "1.35": preemption.Release135,
	}
	for s, want := range good {
		if got, err := preemption.ParseRelease(s); got != want || err != nil {
			t.Errorf("ParseRelease(%q) = %v, %v; want %v", s, got, err, want)
		}
	}
	for _, s := range []string{"1.31", "1.99", "1.3", "1.360", "1.36.", "1.36.x", "1.36.1x", "1.36x", "1.36-1", "1. 36", "1.+36", "01.36", "2.36", "vv1.36", "v", "37", " 1.37", "1.37 "} {
		if got, err := preemption.ParseRelease(s); err == nil {
			t.Errorf("ParseRelease(%q) = %v, want an error", s, got)
		}
	}
}

func TestReleases(t *testing.T) {
	known := preemption.Releases()
	if got, want := fmt.Sprint(known), "[1.32 1.33 1.34 1.35 1.36 1.37 1.38]"; got != want {
		t.Errorf("Releases() = %v, want %v", got, want)
	}
	for i, r := range known[1:] {
		if !known[i].Before(r) || r.Before(known[i]) || preemption.ReleaseNewest.Before(r) {
			t.Errorf("Before does not put %v after %v and at most at the newest", r, known[i])
		}
	}
	// From 1.35 on every release has recorded answers to be held to.
	if recorded := slices.Sorted(maps.Values(replay.Releases)); !slices.Equal(slices.Sorted(slices.Values(known[3:])), recorded) {
		t.Errorf("Releases() = %v, recorded are answers of %v", known, recorded)
	}
	if newest := known[len(known)-1]; newest.String() != preemption.ReleaseNewest.String() {
		t.Errorf("the last release is %v, the newest %v", newest, preemption.ReleaseNewest)
	}
}

func TestReleaseString(t *testing.T) {
	for r, want := range map[preemption.Release]string{
		preemption.ReleaseNewest: "1.38", preemption.Release136: "1.36", preemption.Release137: "1.37", preemption.Release138: "1.38", 200: "Release(200)",
	} {
		if got := r.String(); got != want {
			t.Errorf("Release(%d).String() = %q, want %q", uint8(r), got, want)
		}
	}
}
