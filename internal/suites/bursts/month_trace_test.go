package bursts

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// An instance is a pod that a service wants to run for some time.
type instance struct {
	service    string
	units      int64   // of the one resource that counts
	from, till float64 // in seconds; an empty cell means before or after the trace
}

// A pool is the nodes for the instances of one role.
type pool struct {
	name, role string
	column     string // of the resource that counts
	nodeSize   int64
}

var pools = []pool{{"GPU nodes", "HN", "gpu_request", 8}, {"CPU nodes", "CN", "cpu_request", 192}}

// read returns the pool's instances from the text of disaggregated_DLRM_trace.csv.
func (p pool) read(text []byte) (instances []instance, _ error) {
	const advice = "pass disaggregated_DLRM_trace.csv as it is published, without compression"
	rows, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(text, []byte("\ufeff")))).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, advice)
	}
	for _, name := range []string{"role", "app_name", p.column, "creation_time", "deletion_time"} {
		if len(rows) == 0 || !slices.Contains(rows[0], name) {
			return nil, fmt.Errorf("there is no column %s: %s", name, advice)
		}
	}
	for i, row := range rows[1:] {
		cell := func(name string) string { return row[slices.Index(rows[0], name)] }
		if !slices.ContainsFunc(pools, func(known pool) bool { return known.role == cell("role") }) {
			return nil, fmt.Errorf("line %d: the role %q is unknown: %s", i+2, cell("role"), advice)
		}
		if cell("role") != p.role {
			continue
		}
		units, badUnits := strconv.ParseUint(cell(p.column), 10, 31)
		from, badStart := strconv.ParseFloat(cmp.Or(cell("creation_time"), "0"), 64)
		till, badEnd := strconv.ParseFloat(cmp.Or(cell("deletion_time"), "Inf"), 64)
		if err := errors.Join(badUnits, badStart, badEnd); err != nil {
			return nil, fmt.Errorf("line %d: %w: %s", i+2, err, advice)
		}
		instances = append(instances, instance{cell("app_name"), int64(units), from, till})
	}
	if len(instances) == 0 {
		return nil, fmt.Errorf("no instance has the role %s: %s", p.role, advice)
	}
	return instances, nil
}

func TestTraceIsReadOrRefused(t *testing.T) {
	const heading = "role,app_name,gpu_request,creation_time,deletion_time\n"
	got, err := pools[0].read([]byte(heading + "HN,web,1,,\nCN,api,0,1,2\nHN,web,2,30.5,90\n"))
	check(t, err)
	if want := []instance{{"web", 1, 0, math.Inf(1)}, {"web", 2, 30.5, 90}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for text, want := range map[string]string{
		"": "no column role", heading: "no instance", heading + "HN,web,one,,": "line 2", heading + "hn,web,1,,": "unknown",
	} {
		if _, err := pools[0].read([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives the error %v, want one with %q", text, err, want)
		}
	}
}
