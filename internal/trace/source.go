package trace

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// A Source is the folder that has the published files of the trace.
type Source string

// Generated stands for the generated sample, which needs no files.
const Generated Source = ""

// The published files, and how many rows they have. The experiments' flags rely on these sizes.
const (
	nodeFile, nodeCount = "openb_node_list_all_node.csv", 1523
	podFile, podCount   = "openb_pod_list_default.csv", 8152
)

// AddFlag defines the flag -trace, which sets the source.
func (s *Source) AddFlag(flags *flag.FlagSet) {
	flags.StringVar((*string)(s), "trace", "", "the `folder` with the CSV files of the openb trace (default: a generated sample)")
}

// String names the data for a report.
func (s Source) String() string {
	if s == Generated {
		return "a generated sample of a GPU cluster"
	}
	return "openb, a GPU cluster at Alibaba"
}

// read calls add for each row of a published file, or of the sample that stands in for it.
func (s Source) read(name string, sample []byte, wantRows int, add func(*row)) error {
	if s == Generated {
		return readTable(name+".gz", sample, add)
	}
	path := filepath.Join(string(s), name)
	file, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		path += ".gz"
		file, err = os.ReadFile(path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the folder %s has no %s; testdata/openb/README.md says where to get it", string(s), name)
	}
	if err != nil {
		return err
	}
	rows := 0
	err = readTable(path, file, func(r *row) {
		rows++
		add(r)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if rows != wantRows {
		return fmt.Errorf("%s has %d rows, but the published file has %d; download it again", path, rows, wantRows)
	}
	return nil
}
