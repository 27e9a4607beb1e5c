package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// The columns of a file of jobs.
var (
	submitColumn   = &column{headings: []string{"submit", "submit_time", "submission_time", "submit_s", "submit_seconds"}}
	teamColumn     = &column{headings: []string{"team", "queue"}, fallback: "vc"}
	gpusColumn     = &column{headings: []string{"gpus", "gpu", "num_gpu"}, fallback: "gpu_num"}
	durationColumn = &column{headings: []string{"duration", "seconds", "duration_s", "duration_seconds"}}
	priorityColumn = &column{headings: []string{"priority"}, optional: true}

	jobColumns = []*column{submitColumn, teamColumn, gpusColumn, durationColumn, priorityColumn}
)

// The limits catch times in the wrong unit, which would take hours to replay.
const (
	year         = 365 * 24 * time.Hour
	longestSpan  = 10 * year
	latestSubmit = 1e10 // seconds; a Unix time in milliseconds is larger
)

// A jobFile is what the file of -jobs says.
type jobFile struct {
	jobs          []submission // at least one, in the order of their arrival
	withoutGPUs   int          // jobs that are left out
	hasPriorities bool
	ignored       []string // the headings of other columns
}

// notes tell the user what was not read.
func (f *jobFile) notes() (notes []string) {
	if !f.hasPriorities {
		notes = append(notes, "The file has no column of priorities, so all jobs have the same.")
	}
	if len(f.ignored) > 0 {
		notes = append(notes, fmt.Sprintf("These columns are ignored: %q.", f.ignored))
	}
	if f.withoutGPUs > 0 {
		notes = append(notes, fmt.Sprintf("Jobs without GPUs are left out. The file has %d.", f.withoutGPUs))
	}
	if f.mayHaveDaySerials() {
		notes = append(notes, "Warning: the submit times are read as seconds, but look like a spreadsheet's day numbers.",
			"If they are dates, format the column like 2024-01-31 09:00:00 and save the file again.")
	}
	return notes
}

// mayHaveDaySerials reports whether the submit times could be unformatted dates of a spreadsheet,
// which counts days with fractions.
func (f *jobFile) mayHaveDaySerials() bool {
	const year2000, year2100 = 36_526, 73_051
	hasFraction := slices.ContainsFunc(f.jobs, func(j submission) bool { return j.at.Nanosecond() != 0 })
	return hasFraction && f.jobs[0].at.Unix() >= year2000 && f.jobs[len(f.jobs)-1].at.Unix() < year2100
}

func openJobFile(path string) (*jobFile, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	jobs, err := readJobFile(path, file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return jobs, nil
}

func readJobFile(name string, file io.Reader) (*jobFile, error) {
	text, err := readText(name, file)
	if err != nil {
		return nil, err
	}
	t, err := findJobTable(text)
	if err != nil {
		return nil, err
	}
	f := &jobFile{hasPriorities: t.has(priorityColumn), ignored: t.ignored()}
	for err = t.next(); err == nil; err = t.next() {
		j, err := readJob(t)
		switch {
		case err != nil:
			return nil, err
		case j.gpus == 0:
			f.withoutGPUs++
		case len(f.jobs) > 0 && j.at.Sub(f.jobs[0].at).Abs() > longestSpan:
			return nil, t.reject(submitColumn, fmt.Sprintf(
				"is more than ten years from the time on line %d; write all times in the same way", f.jobs[0].line))
		default:
			f.jobs = append(f.jobs, j)
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, err
	}
	if len(f.jobs) == 0 {
		return nil, fmt.Errorf("line %d: no job with GPUs follows the header; add a row for each job", t.headerLine)
	}
	slices.SortStableFunc(f.jobs, func(a, b submission) int { return a.at.Compare(b.at) })
	unifyTeams(f.jobs)
	nameByArrival(f.jobs)
	return f, nil
}

// findJobTable finds out first what a column named queue holds. In some files it names the teams, but in the Helios
// and Acme traces it has the seconds that each job waited.
func findJobTable(text string) (*table, error) {
	queueColumn := &column{headings: []string{"queue"}}
	t, err := findTable(text, []*column{submitColumn, queueColumn}, "")
	if err != nil || !hasMostlyNumbers(t, queueColumn) {
		return findTable(text, jobColumns, "")
	}
	place := t.places[queueColumn]
	t.skipped = "queue"
	t.locate(jobColumns)
	if !t.has(teamColumn) {
		return nil, fmt.Errorf("line %d, column %d: %q has numbers, which may be waiting times and not teams; "+
			"rename it to team if they are teams, or else add a column named team", t.headerLine, place+1, t.header[place])
	}
	return findTable(text, jobColumns, t.skipped)
}

// hasMostlyNumbers reads the rest of a table. It stops at a faulty row, which is reported when the jobs are read.
func hasMostlyNumbers(t *table, c *column) bool {
	numbers, names := 0, 0
	for t.next() == nil {
		switch cell := t.cell(c); {
		case decimal.MatchString(cell) || !strings.ContainsFunc(cell, unicode.IsLetter) && cell != "":
			numbers++
		case cell != "":
			names++
		}
	}
	return numbers > names
}

// nameByArrival names each job after the row that it would have in a sorted file with one row of headings.
// Names break ties between victims, so a title or the order of the rows must not change them.
func nameByArrival(jobs []submission) {
	for i := range jobs {
		jobs[i].name = fmt.Sprint("row ", i+2)
	}
}

// unifyTeams makes Ads and ads one team, under the spelling that comes first.
func unifyTeams(jobs []submission) {
	spellings := make(map[string]string)
	for i, j := range jobs {
		key := teamKey(j.team)
		spellings[key] = cmp.Or(spellings[key], j.team)
		jobs[i].team = spellings[key]
	}
}

// readJob reads the current row.
func readJob(t *table) (j submission, err error) {
	j.line, j.team = t.line(), t.cell(teamColumn)
	if j.at, err = readSubmitTime(t); err != nil {
		return j, err
	}
	if j.team == "" || strings.ContainsFunc(j.team, unicode.IsControl) {
		return j, t.reject(teamColumn, "is empty or has a control character; write the name of the job's team")
	}
	gpus, err := readNumber(t, gpusColumn, 0, mostNodes*nodeGPUs/wholeGPU, "a number of GPUs")
	if err != nil {
		return j, err
	}
	j.gpus = int64(math.Round(gpus * wholeGPU))
	if gpus > 0 && j.gpus == 0 || j.nodes() > 1 && j.gpus%wholeGPU != 0 {
		return j, t.reject(gpusColumn, "cannot be placed; give at least 0.001 GPUs, and whole GPUs for several nodes")
	}
	seconds, err := readNumber(t, durationColumn, 0, year.Seconds(), "a number of seconds")
	if err != nil {
		return j, err
	}
	j.duration = time.Duration(seconds * float64(time.Second))
	if t.has(priorityColumn) {
		j.priority, err = readPriority(t)
	}
	return j, err
}

func readPriority(t *table) (int32, error) {
	if t.cell(priorityColumn) == "" {
		return 0, t.reject(priorityColumn, "is empty; give every job a priority, such as 0, or remove the column")
	}
	// Kubernetes reserves the priorities above a billion for system-critical pods.
	priority, err := readNumber(t, priorityColumn, -1e9, 1e9, "a whole number")
	if err == nil && priority != math.Trunc(priority) {
		err = t.reject(priorityColumn, "has a fraction; write a whole number")
	}
	return int32(priority), err
}

// timeLayouts all begin with the year, because 01/02/2024 is January in some countries and February in others.
var timeLayouts = []string{
	"2006-01-02T15:04:05", "2006-01-02T15:04", time.DateTime, "2006-01-02 15:04", "2006/01/02 15:04:05", "2006/01/02 15:04",
}

// zoneLayouts spell out UTC and GMT. With the layout MST, time.Parse would take any name that it does not know for UTC.
var zoneLayouts = []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " Z07", " UTC", " GMT"}

// zoneName matches a last word such as CST or Europe/Paris, but not AM or PM.
var zoneName = regexp.MustCompile(` [A-Za-z/]{3}\S*$`)

func parseTime(text string) (at time.Time, isTime bool) {
	if !strings.Contains(text, ":") { // most files have seconds, for which trying every layout would be slow
		return time.Time{}, false
	}
	for _, zone := range zoneLayouts {
		for _, layout := range timeLayouts {
			if at, err := time.Parse(layout+zone, text); err == nil {
				return at, true
			}
		}
	}
	return time.Time{}, false
}

func readSubmitTime(t *table) (time.Time, error) {
	if at, isTime := parseTime(t.cell(submitColumn)); isTime {
		return at, nil
	}
	if _, isTime := parseTime(zoneName.ReplaceAllString(t.cell(submitColumn), "")); isTime {
		return time.Time{}, t.reject(submitColumn, "names a zone, which can be ambiguous; write only its offset, such as -06:00")
	}
	seconds, err := readNumber(t, submitColumn, 0, latestSubmit,
		"a time such as 2024-01-31 09:00:00, or a number of seconds")
	if err == nil && strings.ContainsAny(t.cell(submitColumn), "eE") {
		err = t.reject(submitColumn, "may have been rounded by days; write all its digits")
	}
	return time.UnixMilli(int64(math.Round(seconds * 1000))), err
}

var (
	decimal = regexp.MustCompile(`^[-+]?(\d+([.,]\d*)?|[.,]\d+)([eE][-+]?\d+)?$`)
	// maybeThousands matches 1,500 and 1.500, which are 1500 in some countries and 1.5 in others.
	maybeThousands = regexp.MustCompile(`^[-+]?[1-9]\d{0,2}[.,]\d{3}$`)
)

// readNumber reads a cell with a decimal point or comma. What says what the column holds.
func readNumber(t *table, c *column, least, most float64, what string) (float64, error) {
	text := t.cell(c)
	// Where commas separate the cells, a point is a decimal point.
	isPoint := t.rows.Comma == ',' && strings.Contains(text, ".")
	if maybeThousands.MatchString(text) && !isPoint {
		return 0, t.reject(c, "may be thousands or a fraction; leave out separators of thousands, or add a decimal place")
	}
	number, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	if err != nil || !decimal.MatchString(text) || number < least || number > most {
		return 0, t.reject(c, fmt.Sprintf("is not valid; write %s from %.0f to %.0f", what, least, most))
	}
	return number, nil
}
