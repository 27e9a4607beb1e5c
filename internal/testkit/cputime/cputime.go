// Package cputime adds the processor time to a benchmark's results. It varies less than the clock on a busy machine.
package cputime

import (
	"runtime"
	"testing"
	"time"
)

// Report starts to measure. The function that it returns reports the time for each iteration, on Unix only.
func Report(b *testing.B) (stop func()) {
	begun := used(b)
	return func() {
		if spent := used(b) - begun; spent > 0 {
			b.ReportMetric(float64(spent)/float64(b.N), "cpu-ns/op")
		}
	}
}

// A Sum adds up the time of the measured parts, for a benchmark that has to prepare each iteration.
type Sum time.Duration

// Add runs one measured part. It first collects the garbage of the preparation.
func (s *Sum) Add(b *testing.B, part func()) {
	runtime.GC()
	begun := used(b)
	part()
	*s += Sum(used(b) - begun)
}

// Report reports the sum as the function of that name does.
func (s Sum) Report(b *testing.B) { b.ReportMetric(float64(s)/float64(b.N), "cpu-ns/op") }
