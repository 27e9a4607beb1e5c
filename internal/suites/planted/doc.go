// Package planted tests the plans for jobs of several roles, in clusters that are too large for an integer program. It
// consists of tests alone.
//
// A test first places a job on the empty cluster, and then fills all nodes so that this placement has few victims. That
// planted plan need not be the best one, but BestPlacement must not be much worse. The tests state the filters
// themselves, so neither the planted plan nor the check of an answer relies on the library.
package planted
