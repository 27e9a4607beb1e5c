package promises

import (
	"fmt"
	"testing"
	"time"
)

func TestJudge(t *testing.T) {
	const s = time.Second
	job := &Batch{Name: "job", Pending: 2, Arrives: 10 * s, StartsWithin: 30 * s}
	huge := &Batch{Name: "huge", Pending: 1, NeverStarts: true}
	scene := &Scene{Batches: []*Batch{job, huge}, LeastVictims: 1, MostVictims: 2}
	type starts = map[*Batch][]time.Duration
	for _, c := range []struct {
		outcome Outcome
		want    string
	}{
		{Outcome{1, starts{job: {40 * s, 10 * s}}}, "<nil>"},
		{Outcome{2, starts{job: {10 * s, 10 * s, time.Hour}}}, "<nil>"}, // the third is a replacement
		{Outcome{0, starts{job: {10 * s, 10 * s}}}, "0 victims, want 1 to 2"},
		{Outcome{3, starts{job: {10 * s, 10 * s}}}, "3 victims, want 1 to 2"},
		{Outcome{1, starts{job: {10 * s}}}, "1 of 2 pods of job never start"},
		{Outcome{1, starts{job: {41 * s, 10 * s}}}, "job starts after 31s, want at most 30s"},
		{Outcome{1, starts{job: {10 * s, 10 * s}, huge: {s}}}, "1 pods of huge start, want none"},
	} {
		if got := fmt.Sprint(scene.Judge(c.outcome)); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
