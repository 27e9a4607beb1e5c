package e2e

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/command"
	"example.com/preemption/scheduler/internal/kubectl/schematest"
)

func ask[T any](t *testing.T, args ...string) *T {
	t.Helper()
	var out, errOut bytes.Buffer
	command.Run(t.Context(), append(args, "-o", "json"), genericiooptions.IOStreams{Out: &out, ErrOut: &errOut})
	answer := new(T)
	if err := json.Unmarshal(out.Bytes(), answer); err != nil {
		t.Fatalf("%v: %v: %s", args, err, &errOut)
	}
	schematest.Check(t, out.String())
	return answer
}

func exitCode(t *testing.T, args ...string) int {
	return command.Run(t.Context(), args, genericiooptions.IOStreams{Out: io.Discard, ErrOut: io.Discard})
}

func victimNames(t *testing.T, args ...string) []string {
	var out bytes.Buffer
	command.Run(t.Context(), append(args, "-o", "name"), genericiooptions.IOStreams{Out: &out, ErrOut: io.Discard})
	return slices.Sorted(strings.Lines(out.String()))
}

func tempFile(t *testing.T, content string) string {
	file := filepath.Join(t.TempDir(), "input")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// A prediction is what the commands say about a situation.
type prediction struct {
	outcome
	capacity int
	event    string
	victims  []string
}

// forecast asks all commands. The source flags name a dump or a live cluster.
func forecast(t *testing.T, r *recording, source ...string) prediction {
	q, flags := r.Question, append(source, "-n", namespace)
	add := func(value, flag, text string) {
		if value != "" {
			flags = append(flags, flag, text)
		}
	}
	add(q.Manifest, "--pod-file", tempFile(t, q.Manifest))
	add(q.Drain, "--what-if", "node "+q.Drain+"=drain")
	add(q.Fail, "--what-if", "nodes kubernetes.io/hostname="+q.Fail+"=fail")
	add(q.Profile, "--scheduler-config", tempFile(t, "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: ["+q.Profile+"]}"))
	with := func(args ...string) []string { return append(args, flags...) }

	simulation := ask[explanation.Simulation](t, with("simulate")...)
	if slices.ContainsFunc(simulation.Warnings, func(w string) bool { return strings.HasPrefix(w, "cannot list") }) {
		t.Errorf("warnings %q", simulation.Warnings)
	}
	p := simulated(r, simulation)
	if q.Capacity {
		c := ask[explanation.Capacity](t, with("capacity")...)
		p.capacity = c.Free + c.WithPreemption
	}
	args := with("explain")
	if q.Manifest == "" {
		args = append(args, "--all-pending")
	}
	if q.Manifest != "" {
		if explained, simulated := exitCode(t, args...), exitCode(t, with("simulate")...); explained != simulated {
			t.Errorf("explain exits with %d, and simulate with %d", explained, simulated)
		}
	}
	list := ask[explanation.List](t, args...)
	oneCycle := list.Kind == explanation.Kind && len(list.Workloads) == 0
	if q.Manifest != "" && !oneCycle {
		if explained, simulated := victimNames(t, args...), victimNames(t, with("simulate")...); !slices.Equal(explained, simulated) {
			t.Errorf("explain names the victims %q, and simulate %q", explained, simulated)
		}
	}
	if list.Kind == explanation.Kind {
		list.Items = append(list.Items, *ask[explanation.Explanation](t, args...))
	}
	for _, e := range list.Items {
		original, _, _ := strings.Cut(e.Pod.Name, "~")
		if _, ran := r.Before[original]; ran && q.Drain+q.Fail != "" {
			continue // recordings tell the own victims of pending and new pods only
		}
		if p.event = cmp.Or(p.event, e.Message); e.State != explanation.StateNoHelp {
			p.Placed[appOf(e.Pod.Name)]++
		}
		for _, v := range e.Victims {
			p.OwnVictims[appOf(v.Name)]++
		}
	}
	return p
}

func simulated(r *recording, x *explanation.Simulation) prediction {
	p := prediction{Victims: counts{}, Running: counts{}, Pending: counts{}, Placed: counts{}, OwnVictims: counts{}}
	states := map[string]string{}
	for pod := range r.Before {
		states[pod] = "running"
	}
	for _, pod := range x.Pods {
		states[pod.Name] = pod.State
		for range pod.Evictions {
			p.Victims[appOf(pod.Name)]++
			p.victims = append(p.victims, pod.Name)
		}
	}
	slices.Sort(p.victims)
	for pod, state := range states {
		if tally := map[string]counts{"running": p.Running, "pending": p.Pending}[state]; tally != nil {
			tally[appOf(pod)]++
		}
	}
	for _, w := range x.Workloads {
		if w.Failed {
			p.FailedJobs = append(p.FailedJobs, w.Name)
		}
	}
	for _, b := range x.BrokenBudgets {
		if b.Lasts {
			p.BrokenPDBs = append(p.BrokenPDBs, b.Name)
		}
	}
	return p
}

// check accepts any outcome that was observed.
func (p prediction) check(t *testing.T, r *recording) {
	if !slices.ContainsFunc(r.Outcomes, func(o outcome) bool { return reflect.DeepEqual(o, p.outcome) }) {
		t.Errorf("predicted %+v", p.outcome)
		for _, o := range r.Outcomes {
			t.Logf(" observed %+v", o)
		}
	}
	if want := r.Outcomes[0].Placed[r.Question.App]; r.Question.Capacity && p.capacity != want {
		t.Errorf("capacity %d, but %d pods ran", p.capacity, want)
	}
}

// fixedLater are recordings of upstream bugs that later patches fix. The rules of a release are
// those of its latest patch, so these must differ.
var fixedLater = []string{"v1.33.4/rule_sidecar_ports", "v1.34.3/rule_namespace_selector"}

func TestReplay(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join(*recordings, "*", "*.json.gz")) // the pattern is valid
	if len(files) < len(situations) {
		t.Fatalf("%d recordings for %d situations", len(files), len(situations))
	}
	total, right := map[bool]int{}, map[bool]int{}
	for _, file := range files {
		r, err := load(file)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(file), ".json.gz")
		repeatable := !slices.ContainsFunc(r.Outcomes, func(o outcome) bool { return !reflect.DeepEqual(o, r.Outcomes[0]) })
		total[repeatable]++
		if t.Run(filepath.Base(filepath.Dir(file))+"/"+name, func(t *testing.T) {
			p := forecast(t, r, "-f", tempFile(t, string(r.Dump)))
			if slices.Contains(fixedLater, strings.TrimPrefix(t.Name(), "TestReplay/")) {
				if slices.Equal(p.victims, r.Victims) {
					t.Errorf("victims %v, as before the fix", p.victims)
				}
				return
			}
			p.check(t, r)
			if strings.HasPrefix(name, "rule_") && (!slices.Equal(p.victims, r.Victims) || r.Event != "" && p.event != r.Event) {
				t.Errorf("victims and event\npredicted %v %q\n observed %v %q", p.victims, p.event, r.Victims, r.Event)
			}
		}) {
			right[repeatable]++
		}
	}
	t.Logf("predicted %d of %d situations whose runs agree, and an observed outcome in %d of the other %d", right[true], total[true], right[false], total[false])
}
