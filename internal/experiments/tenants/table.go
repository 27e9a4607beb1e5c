package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"example.com/preemption/internal/trace"
)

// This file finds a table in a CSV file, in the ways that spreadsheets save one.

// mostBytes limits a file after unzipping, because it is held in memory.
const mostBytes = 128 << 20

// notCSV matches a zero byte, as in UTF-16, workbooks and archives, and a line that ends in a bare carriage return.
var notCSV = regexp.MustCompile("\x00|\r[^\n]")

// readText returns the text of a file in UTF-8, which is compressed if its name ends in .gz.
func readText(name string, file io.Reader) (string, error) {
	unzipped, err := trace.Unzipped(name, file)
	if err != nil {
		return "", err
	}
	data, err := io.ReadAll(io.LimitReader(unzipped, mostBytes+1))
	switch {
	case err != nil:
		return "", err
	case len(data) > mostBytes:
		return "", fmt.Errorf("it has more than %d MiB; leave out other columns, or replay a shorter period", mostBytes>>20)
	case notCSV.Match(data):
		return "", errors.New("its encoding or its line ends are not those of CSV in UTF-8; save the sheet as \"CSV UTF-8\", " +
			"or end a gzipped file's name in .gz")
	}
	return strings.TrimPrefix(string(data), "\ufeff"), nil
}

// A column is known by any of its headings. Messages use the first.
type column struct {
	headings []string
	fallback string // a further heading, which counts only if the file has none of the others
	optional bool
}

// matches ignores the letter case, spaces and punctuation, so "Submit time" is submit_time.
func (c *column) matches(heading string) bool {
	return slices.ContainsFunc(c.headings, func(h string) bool { return bare(h) == bare(heading) })
}

func bare(heading string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}

// A table reads the rows below a header.
type table struct {
	rows       *csv.Reader
	header     []string
	headerLine int
	skipped    string
	places     map[*column]int // in the header
	row        []string        // the current one
}

// mostTitleLines is how far down the header is looked for, not counting empty lines.
const mostTitleLines = 100

// findTable takes for the header the first line that, with some separator, has all required columns. The heading
// skipped is never one of them.
func findTable(text string, columns []*column, skipped string) (*table, error) {
	closest := &table{headerLine: 1}
	for number, titles := 1, 0; text != "" && titles < mostTitleLines; number++ {
		line, rest, _ := strings.Cut(text, "\n")
		text = rest
		if bare(line) == "" {
			continue
		}
		titles++
		for _, separator := range ",;\t|" {
			// A title need not be valid CSV, so an error only means that this is not the header.
			header, _ := newReader(line, separator).Read()
			t := &table{rows: newReader(rest, separator), header: header, headerLine: number, skipped: skipped}
			t.locate(columns)
			if t.missing(columns) == nil {
				return t, t.checkUnique(columns)
			}
			if len(t.places) > len(closest.places) {
				closest = t
			}
		}
	}
	if len(closest.places) == 0 {
		return nil, fmt.Errorf("line 1: there is no header; begin the file with %s", exampleHeader(columns))
	}
	return nil, fmt.Errorf("line %d: the header lacks a column; add one named %s",
		closest.headerLine, strings.Join(closest.missing(columns).headings, " or "))
}

func newReader(text string, separator rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	// Trimming would also swallow the tab that ends an empty cell.
	r.Comma, r.FieldsPerRecord, r.TrimLeadingSpace = separator, -1, separator != '\t'
	return r
}

func exampleHeader(columns []*column) string {
	var headings []string
	for _, c := range columns {
		if !c.optional {
			headings = append(headings, c.headings[0])
		}
	}
	return strings.Join(headings, ",")
}

func (t *table) locate(columns []*column) {
	t.places = make(map[*column]int)
	for _, c := range columns {
		i := slices.IndexFunc(t.header, func(heading string) bool { return t.isHeadingOf(c, heading) })
		if i < 0 && c.fallback != "" {
			i = slices.IndexFunc(t.header, func(heading string) bool { return bare(heading) == bare(c.fallback) })
		}
		if i >= 0 {
			t.places[c] = i
		}
	}
}

func (t *table) isHeadingOf(c *column, heading string) bool {
	return c.matches(heading) && bare(heading) != t.skipped
}

func (t *table) has(c *column) bool {
	_, found := t.places[c]
	return found
}

// missing returns the first required column that the header lacks, or nil.
func (t *table) missing(columns []*column) *column {
	for _, c := range columns {
		if !c.optional && !t.has(c) {
			return c
		}
	}
	return nil
}

func (t *table) checkUnique(columns []*column) error {
	for i, heading := range t.header {
		for _, c := range columns {
			if first := t.places[c]; i != first && (t.isHeadingOf(c, heading) || t.has(c) && bare(heading) == bare(t.header[first])) {
				return fmt.Errorf("line %d, column %d: %q means the same as %q in column %d; remove or rename one",
					t.headerLine, i+1, heading, t.header[first], first+1)
			}
		}
	}
	return nil
}

// ignored returns the headings of the columns that are not read.
func (t *table) ignored() (headings []string) {
	read := make(map[int]bool)
	for _, place := range t.places {
		read[place] = true
	}
	for i, heading := range t.header {
		if !read[i] && isFilled(heading) {
			headings = append(headings, strings.TrimSpace(heading))
		}
	}
	return headings
}

func isFilled(cell string) bool { return strings.TrimSpace(cell) != "" }

// next goes to the next row that is not empty. After the last one it returns io.EOF.
func (t *table) next() error {
	for {
		row, err := t.rows.Read()
		if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
			return fmt.Errorf("line %d, column %d: %w; put the cell in quotes, and double the quotes inside it",
				t.headerLine+syntax.StartLine, len(row)+1, syntax.Err)
		}
		if err != nil {
			return err
		}
		t.row = row
		for i := len(t.header); i < len(row); i++ {
			if isFilled(row[i]) {
				return fmt.Errorf("line %d, column %d: %q has no heading; put a cell in quotes if it contains %q",
					t.line(), i+1, row[i], t.rows.Comma)
			}
		}
		if slices.ContainsFunc(row, isFilled) {
			return nil
		}
	}
}

// line returns the number of the current row's line in the file.
func (t *table) line() int {
	line, _ := t.rows.FieldPos(0)
	return t.headerLine + line
}

// cell returns a cell of the current row. It is empty if the row ends before it.
func (t *table) cell(c *column) string {
	if t.places[c] >= len(t.row) {
		return ""
	}
	return strings.TrimSpace(t.row[t.places[c]])
}

// reject returns an error that says where a cell is, what it has, and what is wrong with that.
func (t *table) reject(c *column, problem string) error {
	return fmt.Errorf("line %d, column %d (%s): %q %s",
		t.line(), t.places[c]+1, strings.TrimSpace(t.header[t.places[c]]), t.cell(c), problem)
}
