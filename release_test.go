package preemption_test

import (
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
	}
	for s, want := range good {
		if got, err := preemption.ParseRelease(s); got != want || err != nil {
			t.Errorf("ParseRelease(%q) = %v, %v; want %v", s, got, err, want)
		}
	}
	for _, s := range []string{"1.35", "1.39", "1.3", "1.360", "1.36.", "1.36.x", "1.36.1x", "1.36x", "1.36-1", "1. 36", "1.+36", "01.36", "2.36", "vv1.36", "v", "37", " 1.37", "1.37 "} {
		if got, err := preemption.ParseRelease(s); err == nil {
			t.Errorf("ParseRelease(%q) = %v, want an error", s, got)
		}
	}
}

// Every release has recorded answers to be held to.
func TestReleases(t *testing.T) {
	known := preemption.Releases()
	if recorded := slices.Sorted(maps.Values(replay.Releases)); !slices.Equal(known, recorded) {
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
