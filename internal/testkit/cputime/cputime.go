// Package cputime adds the processor time to a benchmark's results. It varies less than the clock on a busy machine.
package cputime

import "testing"

// Report starts to measure. The function that it returns reports the time for each iteration, on Unix only.
func Report(b *testing.B) (stop func()) {
	begun := used(b)
	return func() {
		if spent := used(b) - begun; spent > 0 {
			b.ReportMetric(float64(spent)/float64(b.N), "cpu-ns/op")
		}
	}
}
