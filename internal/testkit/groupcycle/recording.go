package groupcycle

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// The recording has an answer for each seed of this range.
const (
	FirstSeed = 26_600_000
	Seeds     = 1000
)

// StaleSpreads are the seeds for which kube-scheduler works with a stale minimum of a spread, and so evicts other pods than
// the library. The root's suite excuses them, and scheduler/internal/wholecycle checks that this is the cause.
var StaleSpreads = []uint64{26600837, 26600935}

// RecordingFile is the path of the recording, from the root of the repository.
const RecordingFile = "testdata/group-cycle.txt"

const header = "# The answers of kube-scheduler, written by go -C scheduler test ./internal/wholecycle -run Group -rewrite\n" +
	"# Each line has a seed, the number of members that were bound, and the victims.\n"

// A Record is kube-scheduler's answer in the world of a seed.
type Record struct {
	Seed uint64
	Answer
}

// WriteRecording replaces the file.
func WriteRecording(path string, records []Record) error {
	text := bytes.NewBufferString(header)
	for _, r := range records {
		fmt.Fprint(text, r.Seed, r.Bound)
		for _, name := range r.Victims {
			fmt.Fprint(text, " ", name)
		}
		fmt.Fprintln(text)
	}
	return os.WriteFile(path, text.Bytes(), 0o644)
}

// ReadRecording returns the records in the order of their seeds. It is an error if a seed is missing.
func ReadRecording(path string) ([]Record, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var records []Record
	for line := range strings.Lines(strings.TrimPrefix(string(text), header)) {
		seed := FirstSeed + uint64(len(records))
		fields := strings.Fields(line)
		if len(fields) < 2 || fields[0] != fmt.Sprint(seed) {
			return nil, fmt.Errorf("%s has %q in place of the answer for seed %d: record it again", path, line, seed)
		}
		bound, err := strconv.Atoi(fields[1])
		if err != nil {
			return nil, fmt.Errorf("%s: seed %d: %w", path, seed, err)
		}
		records = append(records, Record{Seed: seed, Answer: Answer{Bound: bound, Victims: fields[2:]}})
	}
	if len(records) != Seeds {
		return nil, fmt.Errorf("%s has %d answers instead of %d: record it again", path, len(records), Seeds)
	}
	return records, nil
}
