// Package imports compares the playground's importer with the module kube, on the project's recorded dumps. It needs no browser.
package imports

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.com/preemption"
	"example.com/preemption/kube"
	"example.com/preemption/playground/internal/situation"
)

// dumps returns the clusters that real API servers have answered with, and the imitations of managed ones.
func dumps(t *testing.T) map[string][]byte {
	const kubectl = "../../../scheduler/internal/kubectl/"
	recorded, _ := filepath.Glob(kubectl + "e2e/testdata/*/*.json.gz")
	managed, _ := filepath.Glob(kubectl + "command/testdata/clusters/*.json")
	found := make(map[string][]byte)
	for _, file := range append(recorded, managed...) {
		text, err := os.ReadFile(file)
		check(t, err)
		if strings.HasSuffix(file, ".gz") {
			unpacked, err := gzip.NewReader(bytes.NewReader(text))
			check(t, err)
			text, err = io.ReadAll(unpacked)
			check(t, err)
			var recording struct{ Dump json.RawMessage }
			check(t, json.Unmarshal(text, &recording))
			text = recording.Dump
		}
		found[strings.TrimPrefix(file, kubectl)] = text
	}
	return found
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func appendParsed[T any](t *testing.T, list *[]*T, item []byte) {
	*list = append(*list, new(T))
	check(t, json.Unmarshal(item, (*list)[len(*list)-1]))
}

func stateByKube(t *testing.T, dump []byte, release preemption.Release) preemption.ClusterState {
	var o kube.Objects
	for decoder := json.NewDecoder(bytes.NewReader(dump)); decoder.More(); {
		var list struct {
			Kind  string
			Items []json.RawMessage
		}
		check(t, decoder.Decode(&list))
		for _, item := range list.Items {
			head := struct{ Kind string }{strings.TrimSuffix(list.Kind, "List")}
			check(t, json.Unmarshal(item, &head))
			switch head.Kind {
			case "Node":
				appendParsed(t, &o.Nodes, item)
			case "Pod":
				appendParsed(t, &o.Pods, item)
			case "PodDisruptionBudget":
				appendParsed(t, &o.PodDisruptionBudgets, item)
			case "PriorityClass":
				appendParsed(t, &o.PriorityClasses, item)
			}
		}
	}
	state, err := o.State(release)
	check(t, err)
	for i, b := range o.PodDisruptionBudgets {
		state.DisruptionBudgets[i] = kube.DisruptionBudget(b) // the page takes each status as it is
	}
	return state
}

// lastPart drops the namespace that the page has put before a name.
func lastPart(name string) string { return name[strings.LastIndex(name, ".")+1:] }

// Each pod is read as kube reads it, or else the import has a note. The same holds for the decision under both rules.
func TestTheImportAgreesWithKube(t *testing.T) {
	pods, decisions := 0, 0
	for name, dump := range dumps(t) {
		t.Run(name, func(t *testing.T) {
			s, err := situation.Import(dump)
			check(t, err)
			got, err := s.State()
			check(t, err)
			pending := got.Pods[len(s.Pods):]
			want := stateByKube(t, dump, got.Release)
			hasNoteOn := func(word string) bool {
				return slices.ContainsFunc(s.Notes, func(note string) bool { return strings.Contains(note, word) })
			}
			for _, p := range want.Pods {
				i := slices.IndexFunc(got.Pods, func(q *preemption.Pod) bool { return q.Name == p.Name || q.Name == p.Namespace+"."+p.Name })
				if hasNoteOn("pod "+p.Name) || hasNoteOn("."+p.Name) {
					continue
				}
				if i < 0 {
					t.Fatalf("%s is missing", p)
				}
				pods++
				if q := got.Pods[i]; describe(q) != describe(p) {
					t.Errorf("%s is read as %s, but by kube as %s", p, describe(q), describe(p))
				}
			}
			if len(pending) == 0 || hasNoteOn("may differ") || hasNoteOn("resource ") || hasNoteOn("budget ") {
				return
			}
			for _, s.Rules = range []string{"", situation.Library} {
				decisions++
				compareDecisions(t, s, want, pending)
			}
		})
	}
	if t.Logf("%d pods and %d decisions", pods, decisions); pods < 200 || decisions < 30 {
		t.Error("too few were compared")
	}
}

func describe(p *preemption.Pod) string {
	return fmt.Sprint(p.Priority, p.Requests[preemption.CPU], p.Requests[preemption.Memory], p.Requests[situation.GPU], " ", p.NodeName, " ",
		p.NominatedNode, p.PreemptionPolicy, p.Termination, p.NotReady, p.Unique, p.Start.Unix(), " ", p.Owner.Kind, " ", lastPart(p.Owner.Name))
}

func compareDecisions(t *testing.T, s *situation.Situation, state preemption.ClusterState, pending []*preemption.Pod) {
	got, err := s.Decide(t.Context())
	check(t, err)
	decided := slices.MaxFunc(pending, func(a, b *preemption.Pod) int { return cmp.Compare(a.Priority, b.Priority) })
	var preemptor *preemption.Pod
	var pods []*preemption.Pod
	for _, p := range state.Pods {
		p = p.Clone()
		p.UID = p.Name // kube-scheduler leaves a tie to chance, and the page to the name
		if pods = append(pods, p); p.NodeName == "" && p.Name == lastPart(decided.Name) {
			preemptor = p
		}
	}
	state.Pods, state.AsKubeScheduler = pods, s.Rules != situation.Library
	c, err := preemption.NewCluster(state)
	check(t, err)
	r, err := new(preemption.Evaluator).Preempt(t.Context(), c, preemptor)
	check(t, err)
	var victims, want []string
	for _, name := range got.Victims {
		victims = append(victims, lastPart(name))
	}
	for _, v := range r.Victims {
		want = append(want, v.Pods[0].Name)
	}
	if got.Outcome != r.Outcome.String() || !slices.Equal(victims, want) {
		t.Errorf("under the rules %q the page says %s %v, and kube %s %v", s.Rules, got.Outcome, victims, r.Outcome, want)
	}
}
