package podcycle

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"
)

// The project's recording has the worlds of this range of seeds.
const (
	FirstSeed = 27_000_000
	Seeds     = 200
)

// An Outcome says how an attempt has ended. The first five are named as the library's.
type Outcome string

const (
	Fits       Outcome = "fits"
	Preempt    Outcome = "preempt"
	Waiting    Outcome = "waiting"
	Ineligible Outcome = "ineligible"
	Unhelpful  Outcome = "unhelpful"
	Failed     Outcome = "error"
	Dropped    Outcome = "dropped" // the pod has been deleted, so kube-scheduler does not try it
)

// An Attempt is one scheduling cycle.
type Attempt struct {
	At      time.Duration
	Pod     string
	Outcome Outcome
	Node    string   // to which the pod is bound or nominated afterwards
	Victims []string // sorted, with those that terminate already
	Cleared []string // sorted
}

// String returns the attempt's line in a recording. Two attempts agree if their lines do.
func (a Attempt) String() string {
	return fmt.Sprintf("%d;%s;%s;%s;%s;%s", a.At.Milliseconds(), a.Pod, a.Outcome, a.Node, strings.Join(a.Victims, " "), strings.Join(a.Cleared, " "))
}

// A Record has all attempts of kube-scheduler in the world of a seed.
type Record struct {
	Seed     uint64
	Attempts []Attempt
}

func recordingPath(root string) string {
	return cmp.Or(os.Getenv("POD_CYCLE"), root+"testdata/pod-cycle.txt.gz")
}

// WriteRecording replaces the recording. Each seed has a line, which those of its attempts follow.
func WriteRecording(t *testing.T, root string, records []Record) {
	var packed bytes.Buffer
	text, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	check(t, err)
	for _, r := range records {
		fmt.Fprintln(text, r.Seed)
		for _, a := range r.Attempts {
			fmt.Fprintln(text, a)
		}
	}
	check(t, text.Close())
	check(t, os.WriteFile(recordingPath(root), packed.Bytes(), 0o644))
}

// ReadRecording is given the path of the repository's root, which ends in a slash.
func ReadRecording(t *testing.T, root string) (records []Record) {
	packed, err := os.ReadFile(recordingPath(root))
	check(t, err)
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	check(t, err)
	text, err := io.ReadAll(unpacked)
	check(t, err)
	for line := range strings.Lines(string(text)) {
		f := strings.Split(strings.TrimSpace(line), ";")
		number, err := strconv.ParseUint(f[0], 10, 64)
		switch {
		case err == nil && len(f) == 1:
			records = append(records, Record{Seed: number})
		case err == nil && len(f) == 6 && len(records) > 0:
			last, at := &records[len(records)-1], time.Duration(number)*time.Millisecond
			last.Attempts = append(last.Attempts, Attempt{at, f[1], Outcome(f[2]), f[3], strings.Fields(f[4]), strings.Fields(f[5])})
		default:
			t.Fatalf("%s: %q is neither a seed nor an attempt: record it again", recordingPath(root), line)
		}
	}
	return records
}

func check(t *testing.T, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}
