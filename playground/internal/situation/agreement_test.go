package situation

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/seed"
	"example.com/preemption/internal/testkit/size"
)

// These tests hold the simulation, the comparison and the exports to the answer, after random edits.

// imported returns three full nodes with the two replicas of one service each, an urgent pod, and the further objects.
func imported(t *testing.T, title string, more ...string) Situation {
	var items []string
	for n, node := range []string{"a", "b", "c"} {
		items = append(items, nodeWith(node, `"cpu": "2"`))
		service := []string{"cart", "mail", "search"}[n]
		for i := range 2 {
			started := fmt.Sprintf(`"startTime": "2026-03-01T10:0%d:00Z", "conditions": [{"type": "Ready", "status": "True"}]`, 2*n+i)
			items = append(items, replicaOf(service, fmt.Sprint(service, "-", i), node, "", started))
		}
	}
	s := mustImport(t, slices.Concat(items, more, []string{podWith("urgent", "", oneCPU, `"priority": 1000,`)})...)
	s.Title = title
	return *s
}

func replicaOf(service, name, node, metadata, status string) string {
	metadata += fmt.Sprintf(`, "labels": {"app": %q}, "ownerReferences": [{"kind": "ReplicaSet", "name": %[1]q, "controller": true}]`, service)
	spec := fmt.Sprintf(`"nodeName": %q, "priority": 100, "containers": [{"resources": {%s}}]`, node, oneCPU)
	return objectWith("Pod", name, metadata, spec, status)
}

// beginnings are the built-in situations and some imported ones.
func beginnings(t *testing.T) []Situation {
	return append(Presets(),
		imported(t, "a pending replica", replicaOf("search", "search-new", "", "", "")),
		imported(t, "a nominated replica", replicaOf("mail", "mail-new", "", "", `"nominatedNodeName": "c"`)),
		imported(t, "a rollout under a PDB",
			nodeWith("d", `"cpu": "1"`), replicaOf("cart", "cart-old", "d", `, "deletionTimestamp": "2026-03-01T11:00:00Z"`, ""),
			objectWith("PodDisruptionBudget", "cart", "", `"maxUnavailable": 1, "selector": {"matchLabels": {"app": "cart"}}`, "")),
	)
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// edited returns a copy of the situation after up to six edits that the page offers. A third of the copies keep the
// situation's rules, and the others have the library's.
func edited(r *rand.Rand, s Situation) *Situation {
	s.Nodes, s.Budgets = slices.Clone(s.Nodes), slices.Clone(s.Budgets)
	s.Rules = oneOf(r, Library, Library, s.Rules)
	pods := slices.Concat(s.Pods, s.Pending)
	if r.IntN(2) == 0 {
		pods[len(pods)-1].Owner = oneOf(r, s.Pods...).Owner // A pending replica changes what its workload can spare.
	}
	for i := range r.IntN(6) {
		at, like, node := r.IntN(len(pods)), oneOf(r, pods...), &s.Nodes[r.IntN(len(s.Nodes))]
		if r.IntN(3) == 0 {
			at = len(pods) - 1 // Most pods run, but the pending ones matter most.
		}
		switch p := &pods[at]; r.IntN(11) {
		case 0:
			p.Priority = oneOf(r, 0, 100, 5000, like.Priority)
		case 1:
			p.Owner = oneOf(r, "", like.Owner, like.Owner)
		case 2:
			p.CPU, p.GPU = like.CPU*oneOf[int64](r, 1, 2), like.GPU
		case 3:
			p.Labels, p.Start, p.Grace = like.Labels, like.Start, oneOf[int64](r, 0, 30)
		case 4:
			p.Node = oneOf(r, "", "", node.Name)
		case 5:
			p.Never = !p.Never
		case 6:
			node.Cordoned = !node.Cordoned
		case 7:
			node.CPU = node.CPU * oneOf[int64](r, 1, 3) / 2
		case 8:
			s.Budgets = append(s.Budgets, Budget{Name: fmt.Sprint("budget-", i), Labels: like.Labels, Allowed: r.Int32N(3), Max: oneOf(r, "", "1")})
		case 9:
			pods = append(pods, Pod{Name: fmt.Sprint("new-", i), Priority: like.Priority, CPU: like.CPU, Labels: like.Labels, Owner: like.Owner})
		case 10:
			if len(pods) > 1 {
				pods = slices.Delete(pods, at, at+1)
			}
		}
	}
	s.Pods = slices.DeleteFunc(slices.Clone(pods), func(p Pod) bool { return p.Node == "" })
	s.Pending = slices.DeleteFunc(pods, func(p Pod) bool { return p.Node != "" })
	return &s
}

// A verdict is what a reader takes from the answer or from the simulation.
type verdict struct {
	Nodes, Evicted string
	Violates       bool
}

var (
	headlineNodes   = regexp.MustCompile(`^(?:\S+ (?:gets|fits on)|\d+ of \d+ members (?:get|fit on)) ([^;]+);`)
	headlineEvicted = regexp.MustCompile(`to go: (.*?)\.(?: |$)`)
	frameNode       = regexp.MustCompile(`(?:is placed on|claims|for a place on) ([^ ,]+)`)
	frameEvicted    = regexp.MustCompile(`preempts (.*) for a place on \S+ (\d+) budget`)
)

func verdictOfHeadline(headline string) (v verdict) {
	if m := headlineNodes.FindStringSubmatch(headline); m != nil {
		v.Nodes = m[1]
	}
	if m := headlineEvicted.FindStringSubmatch(headline); m != nil {
		v.Evicted = m[1]
	}
	v.Violates = strings.Contains(headline, "violates a PDB")
	return v
}

// firstVerdict reads the first decision, which has a frame for each pod that it gives a node, or else one that waits.
func firstVerdict(s *Situation, frames []Frame) (v verdict) {
	var nodes []string
	for _, f := range frames {
		if f.At == 0 && (f.Like == f.Pod || strings.Contains(f.Text, "loses its claim")) {
			continue
		}
		node := frameNode.FindStringSubmatch(f.Text)
		evicted := frameEvicted.FindStringSubmatch(f.Text)
		if node == nil || f.At > 0 || len(nodes) > 0 && (s.Gang == nil || evicted != nil && evicted[1] != v.Evicted) {
			break
		}
		nodes = append(nodes, node[1])
		if evicted != nil {
			v.Evicted, v.Violates = evicted[1], evicted[2] != "0"
		}
	}
	v.Nodes = strings.Join(slices.Compact(slices.Sorted(slices.Values(nodes))), ", ")
	return v
}

func TestTheSimulationBeginsWithTheAnswerAfterAnyEdits(t *testing.T) {
	cases, evictions := 0, 0
	for i, beginning := range beginnings(t) {
		t.Run(beginning.Title, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed.Value(), uint64(i)))
			for range size.Of(200, 1000) {
				s := edited(r, beginning)
				if len(s.Pending) == 0 {
					continue
				}
				cases++
				if checkAgreement(t, s).Evicted != "" {
					evictions++
				}
			}
		})
	}
	if t.Logf("%d of %d answers evict", evictions, cases); evictions < cases/3 {
		t.Error("too few answers evict")
	}
}

func checkAgreement(t *testing.T, s *Situation) verdict {
	d, err := s.Decide(t.Context())
	if err != nil {
		t.Fatalf("%v in:\n%s", err, s.Scenario())
	}
	want := verdictOfHeadline(d.Headline)
	play, err := s.Play(t.Context())
	if err != nil {
		t.Fatalf("%v in:\n%s", err, s.Scenario())
	}
	if got := firstVerdict(s, play.Frames); got != want {
		t.Fatalf("the answer is %q, but the simulation begins with %+v:\n%s%+v", d.Headline, got, s.Scenario(), play.Frames[:min(12, len(play.Frames))])
	}
	rows, err := s.Compare(t.Context())
	if err != nil {
		t.Fatalf("%v in:\n%s", err, s.Scenario())
	}
	if own := rows[0]; strings.Join(own.Evicted, ", ") != want.Evicted || own.Violations > 0 != want.Violates || want.Nodes != "" && own.Node != want.Nodes {
		t.Fatalf("the answer is %q, but the comparison begins with %+v:\n%s", d.Headline, own, s.Scenario())
	}
	checkScenario(t, s.Scenario(), d.Outcome, d.Victims)
	objects, err := s.Objects()
	if err != nil {
		t.Fatal(err)
	}
	again, err := Import([]byte(objects))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, s.Scenario())
	}
	if after, err := again.Decide(t.Context()); err != nil || after.Headline != d.Headline {
		t.Fatalf("the answer is %q, but the objects give %+v and %v:\n%s", d.Headline, after, err, s.Scenario())
	}
	return want
}

// All programs are files of one command, because linking takes a second.
func TestTheProgramBeginsWithTheAnswerAfterAnyEdits(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	var situations []*Situation
	for i, s := range beginnings(t) {
		r := rand.New(rand.NewPCG(seed.Value(), uint64(i)))
		situations = append(situations, &s)
		for range size.Of(3, 20) {
			situations = append(situations, edited(r, s))
		}
	}
	for _, s := range []Situation{lastReplica(), gang(), {Release: newestRelease}} {
		s.Pending = nil
		situations = append(situations, &s)
	}
	const separator = "=====\n"
	files := map[string]string{
		"go.mod": "module programs\n\ngo 1.27\n\nrequire example.com/preemption v0.0.0\n\nreplace example.com/preemption => " + strconv.Quote(root) + "\n",
	}
	calls := ""
	for i, s := range situations {
		program, err := s.Program()
		if err != nil {
			t.Fatalf("%v in:\n%s", err, s.Scenario())
		}
		files[fmt.Sprintf("program%d.go", i)] = strings.Replace(program, "func main()", fmt.Sprintf("func program%d()", i), 1)
		calls += fmt.Sprintf("program%d()\nfmt.Print(%q)\n", i, separator)
	}
	files["main.go"] = "package main\nimport \"fmt\"\nfunc main() {\n" + calls + "}\n"
	run := exec.Command("go", "run", "-mod=mod", ".")
	run.Dir = t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(run.Dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	output, err := run.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	printed := strings.Split(string(output), separator)
	for i, s := range situations {
		if len(s.Pending) == 0 {
			continue
		}
		d, err := s.Decide(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if rest, begins := strings.CutPrefix(printed[i], d.Explain()); !begins || rest != "" && d.Waiting == 0 {
			t.Errorf("%s: the program prints\n%s\nthe page shows\n%s", s.Title, printed[i], d.Explain())
		}
	}
	t.Logf("%d programs", len(situations))
}
