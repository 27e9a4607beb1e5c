package main

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"example.com/preemption"
	"example.com/preemption/internal/trace"
)

const (
	header    = "submit,team,gpus,duration,priority\n"
	cleanFile = header + "60,ads,16,3600,5\n90,007,0.5,1.5,-1\n"
)

func gzipped(text string) string {
	var file bytes.Buffer
	w := gzip.NewWriter(&file)
	w.Write([]byte(text))
	w.Close()
	return file.String()
}

func inUTF16(text string, order binary.AppendByteOrder) string {
	var file []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		file = order.AppendUint16(file, unit)
	}
	return string(file)
}

func TestSpreadsheetsGiveTheSameJobs(t *testing.T) {
	want := []submission{
		{name: "row 2", team: "ads", priority: 5, gpus: 16_000, at: time.Unix(60, 0), duration: time.Hour},
		{name: "row 3", team: "007", priority: -1, gpus: 500, at: time.Unix(90, 0), duration: 1500 * time.Millisecond},
	}
	replace := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(cleanFile) }
	for name, file := range map[string]string{
		"clean":           cleanFile,
		"jobs.csv.gz":     gzipped(cleanFile),
		"semicolons":      replace(",", ";", ".", ","),
		"tabs":            replace(",", "\t\t"),
		"bars":            replace(",", "|"),
		"spaces":          replace(",", " , "),
		"quotes":          replace("ads", `"ads"`, "team", `"team"`, "0.5", `"0,5"`),
		"Windows":         "\ufeff" + replace("\n", "\r\n"),
		"empty rows":      replace("\n", "\n,,,,\n\n \n"),
		"empty columns":   replace("\n", ",,\n"),
		"a title":         "sep=,\nJobs by team; \"GPUs\n,,,,\n" + cleanFile,
		"other headings":  replace("submit", "Submit Time", "team", "QUEUE", "gpus", "num_gpu", "duration", "Seconds"),
		"units":           replace("submit", "Submit (s)", "duration", "duration_seconds"),
		"dates":           replace("\n60", "\n1970-01-01 00:01", "\n90", "\n1970-01-01T01:01:30+01:00"),
		"another order":   "id,priority,duration,gpus,team,submit\nx,-1,1.5,0.5,007,90\ny,5,3600,16.0,ads,60",
		"exponents":       replace("3600", "3.6E+03"),
		"a job of no GPU": cleanFile + "0,web,0,10,0\n",
	} {
		got, err := readJobFile(name, strings.NewReader(file))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		same := func(a, b submission) bool {
			return a.name == b.name && a.shape == b.shape && a.at.Equal(b.at) && a.duration == b.duration
		}
		if !slices.EqualFunc(got.jobs, want, same) {
			t.Errorf("%s: the jobs are %v, want %v", name, got.jobs, want)
		}
	}
}

func TestTimesAsDatabasesExportThem(t *testing.T) {
	for cell, want := range map[string]string{
		"2024-03-04 11:00:00":                "11:00:00",
		"2024-03-04 11:00:00+00":             "11:00:00",
		"2024-03-04 11:00:00.25-06":          "17:00:00.25",
		"2024-03-04 11:00:00+05:30":          "05:30:00",
		"2024-03-04 11:00:00 UTC":            "11:00:00",
		"2024-03-04 11:00:00 GMT":            "11:00:00",
		"2024-03-04T11:00:00Z":               "11:00:00",
		"2024-03-04T11:00:00+0100":           "10:00:00",
		"2024-03-04T11:00+01:00":             "10:00:00",
		"2024-03-04 11:00:00.000 -0800":      "19:00:00",
		"2024-03-04 11:00:00.0000000 +01:00": "10:00:00",
	} {
		f, err := readJobFile("jobs.csv", strings.NewReader(header+cell+",ads,1,60,0"))
		check(t, err)
		if got := f.jobs[0].at.UTC().Format(time.RFC3339Nano); got != "2024-03-04T"+want+"Z" {
			t.Errorf("%s is read as %s, want %s in UTC", cell, got, want)
		}
	}
}

func TestNotesSayWhatWasNotRead(t *testing.T) {
	f, err := readJobFile("jobs.csv", strings.NewReader("submit,team,gpus,duration,prio\n45352.375,a,1,1,5\n0,a,0,1,5\n"))
	check(t, err)
	want := []string{
		"The file has no column of priorities, so all jobs have the same.",
		`These columns are ignored: ["prio"].`,
		"Jobs without GPUs are left out. The file has 1.",
		"Warning: the submit times are read as seconds, but look like a spreadsheet's day numbers.",
		"If they are dates, format the column like 2024-01-31 09:00:00 and save the file again.",
	}
	if !slices.Equal(f.notes(), want) {
		t.Errorf("the notes are %q, want %q", f.notes(), want)
	}
}

func TestTeamsIgnoreTheLetterCase(t *testing.T) {
	f, err := readJobFile("jobs.csv", strings.NewReader(cleanFile+"100,ADS,1,1,0\n"))
	check(t, err)
	if team := f.jobs[2].team; team != "ads" {
		t.Errorf("the team is %q, want ads", team)
	}
}

func TestQueueIsTheTeamOnlyIfItHasNames(t *testing.T) {
	const helios = "job_id,user,vc,gpu_num,cpu_num,submit_time,duration,queue\n1,u1,vcA,8,32,2020-06-09 09:00:00,14400,0\n" +
		"2,u2,vcB,4,32,2020-06-09 09:01:00,14400,7\n3,u2,vcB,0,32,2020-06-09 09:02:00,14400,\n"
	for file, want := range map[string]string{
		helios: "vcA 8000, vcB 4000, ",
		strings.Replace(helios, "vc,", "team,", 1):                    "vcA 8000, vcB 4000, ",
		"submit,vc,gpus,duration,queue\n0,vcA,1,60,ads\n":             "ads 1000, ",
		"submit,vc,gpu_num,gpus,duration,team\n0,vcA,2,1,60,7\n":      "7 1000, ",
		"submit;vc;gpus;duration;Queue\n0;vcA;1;60;00:00:07\n":        "vcA 1000, ",
		strings.Replace(helios, "vc,", "type,", 1):                    `line 1, column 8: "queue" has numbers`,
		"submit,gpus,duration,queue\n0,1,6,1.5\n0,1,6,2\n0,1,6,NaN\n": `line 1, column 4: "queue" has numbers`,
		"submit,team,gpus,duration,queue\n0,ads,1,60,search\n":        `"queue" means the same as "team"`,
		"submit,vc,gpus,duration,VC\n0,ads,1,60,search\n":             `"VC" means the same as "vc"`,
	} {
		f, err := readJobFile("jobs.csv", strings.NewReader(file))
		got := ""
		if err != nil {
			got = err.Error()
		} else {
			for _, j := range f.jobs {
				got += fmt.Sprint(j.team, " ", j.gpus, ", ")
			}
		}
		if got != want && (err == nil || !strings.Contains(got, want)) {
			t.Errorf("%sis read as %s, want %s", file, got, want)
		}
	}
}

func TestGuaranteesIgnoreTheLetterCase(t *testing.T) {
	node := &preemption.Node{Allocatable: preemption.Resources{trace.GPU: 8 * wholeGPU}}
	w, g := &workload{nodes: []*preemption.Node{node}, teams: []batchTeam{{name: "ads"}, {name: "Search"}}}, guarantees{}
	if err := errors.Join(g.add("ADS=5,search=3"), g.applyTo(w)); err != nil || listGuarantees(w.teams) != "ads=5,Search=3" {
		t.Errorf("the guarantees are %s, with error %v", listGuarantees(w.teams), err)
	}
	if err := g.add("Ads=1"); err == nil || !strings.Contains(err.Error(), "named twice") {
		t.Errorf("a second spelling gives the error %v, want one that the team is named twice", err)
	}
}

func TestErrorsSayWhere(t *testing.T) {
	for _, c := range []struct{ file, want string }{
		{"", "line 1: there is no header; begin the file with submit,team,gpus,duration"},
		{"0,ads,1,60\n", "there is no header"},
		{"PK\x03\x04\x14\x00", `save the sheet as "CSV UTF-8"`},
		{inUTF16(cleanFile, binary.LittleEndian), `save the sheet as "CSV UTF-8"`},
		{strings.ReplaceAll(cleanFile, "\n", "\r"), "its line ends"},
		{gzipped(cleanFile), "end a gzipped file's name in .gz"},
		{"Jobs\nsubmit;team;gpus;duration (min)\n", "line 2: the header lacks a column; add one named duration or"},
		{"submit,team,gpus,duration,Queue\n", `line 1, column 5: "Queue" means the same as "team"`},
		{header, "line 1: no job with GPUs"},
		{"Jobs\n\n" + header + "\n0,ads,many,60,0\n", `line 5, column 3 (gpus): "many" is not valid`},
		{header + "0,ads,-1,60,0", "line 2, column 3"},
		{header + "0,ads,NaN,60,0", "line 2, column 3"},
		{header + "0,ads,8.5,60,0", "whole GPUs for several nodes"},
		{header + "0,ads,0.0001,60,0", "at least 0.001 GPUs"},
		{header + "0,,1,60,0", `line 2, column 2 (team): "" is empty`},
		{header + "0,a\x1b[0m,1,60,0", "control character"},
		{header + "0,ads,1", "line 2, column 4"},
		{header + "0,ads,0,5,60,0", `line 2, column 6: "0" has no heading`},
		{header + `0,ads,1,"3,600",0`, "may be thousands"},
		{"submit;team;gpus;duration\n0;ads;1;3.600", "may be thousands"},
		{header + "0,ads,1,99999999,0", "from 0 to 31536000"},
		{header + "0,ads,1,60,", `line 2, column 5 (priority): "" is empty`},
		{header + "0,ads,1,60,0.5", "line 2, column 5"},
		{header + "0,ads,1,60,2000000000", "line 2, column 5"},
		{header + "01/02/2024 09:00,ads,1,60,0", "a time such as 2024-01-31 09:00:00"},
		{header + "2024-03-04 11:00:00 CST,ads,1,60,0", `line 2, column 1 (submit): "2024-03-04 11:00:00 CST" names a zone`},
		{header + "2024-03-04 11:00:00 UTC+1,ads,1,60,0", "write only its offset"},
		{header + "2024-03-04 11:00:00 PM,ads,1,60,0", "a time such as"},
		{header + "2024-02-30 11:00:00 UTC,ads,1,60,0", "a time such as"},
		{header + "1.7E+09,ads,1,60,0", "line 2, column 1"},
		{header + "1700000000000,ads,1,60,0", "line 2, column 1"},
		{cleanFile + "2024-01-31 09:00:00,ads,1,60,0", "more than ten years from the time on line 2"},
		{cleanFile + "0,\"ads,1,60,0\n0,ads,1,60,0\n", "line 4, column 2"},
		{cleanFile + "Total,,16.5,3601.5,\n", "line 4, column 1"},
	} {
		if _, err := readJobFile("jobs.csv", strings.NewReader(c.file)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: the error is %v, want it to contain %q", c.file, err, c.want)
		}
	}
}

func TestTruncatedGzipIsAnError(t *testing.T) {
	if _, err := readJobFile("jobs.csv.gz", strings.NewReader(gzipped(cleanFile)[:40])); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the error is %v, want an unexpected end", err)
	}
}
