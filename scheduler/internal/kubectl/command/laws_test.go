package command

import (
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.com/preemption/internal/testkit/size"
	"example.com/preemption/scheduler/explanation"
	"example.com/preemption/scheduler/internal/kubectl/schematest"
)

var (
	firstDump = flag.Int("first-dump", 0, "the first seed of TestLawsOnRandomDumps")
	dumps     = flag.Int("dumps", size.Of(640, 3000), "how many seeds it tries")
)

func TestLawsOnRandomDumps(t *testing.T) {
	for seed := *firstDump; seed < *firstDump+*dumps; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			d := newRandomDump(seed)
			defer func() {
				if t.Failed() {
					t.Logf("the dump%s:\n%s", d.whatIf, d.text)
				}
			}()
			played := validAnswer[explanation.Simulation](t, d, "simulate")
			checkCausesOfSimulation(t, d, played)
			checkSharing(t, d, played)
			checkQueue(t, d, played)
			switch {
			case d.whatIf != "":
				checkPlayedPod(t, d, played)
			case len(d.members) > 0:
				checkGroup(t, d, played)
			default:
				checkSinglePod(t, d, played)
			}
		})
	}
}

// validAnswer wants an answer that is no error and matches the schema. With ample claims it must not warn of competition.
func validAnswer[T any](t *testing.T, d *randomDump, question string) *T {
	t.Helper()
	code, stdout, stderr := run([]byte(d.text), shellWords(question+d.whatIf+" -f - -o json")...)
	answer := new(T)
	if err := json.Unmarshal([]byte(stdout), answer); err != nil || code == ExitError {
		t.Fatalf("%s fails: %s", question, stderr)
	}
	schematest.Check(t, stdout)
	if (d.claims == nil || d.ample) && strings.Contains(stdout, "compete") {
		t.Errorf("%s warns of competition, although nothing is scarce", question)
	}
	return answer
}

func warnsOfCompetition(warnings []string) bool {
	return slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, "compete") })
}

func checkCause(t *testing.T, question, pod, cause string) {
	t.Helper()
	if cause == "" || strings.HasSuffix(cause, " ") {
		t.Errorf("%s gives %s the cause %q", question, pod, cause)
	}
}

// checkState wants a cause for a pod or group that gets no node.
func checkState(t *testing.T, question, name, state, stateReason, cause string) {
	t.Helper()
	switch state {
	case explanation.StateNoHelp:
		checkCause(t, question, name, cause)
	case explanation.StateNotTried:
		checkCause(t, question, name, stateReason)
	}
}

func checkCausesOfSimulation(t *testing.T, d *randomDump, played *explanation.Simulation) {
	running := 0
	for _, p := range played.Pods {
		if p.State == "running" && slices.Contains(d.members, p.Name) {
			running++
		}
	}
	for _, p := range played.Pods {
		if p.State != "running" && p.State != "departed" {
			checkCause(t, "simulate", p.Name, p.Cause)
		}
		if running < d.minimum && strings.Contains(p.Cause, "beyond the gang's minimum") {
			t.Errorf("%d members run of at least %d, but the cause for %s is %q", running, d.minimum, p.Name, p.Cause)
		}
	}
}

// checkSharing wants a warning if more members run on a node, or wait for it as planned, than it has devices or volumes.
// A nomination that a member has in the dump is no plan of ours.
func checkSharing(t *testing.T, d *randomDump, played *explanation.Simulation) {
	if d.claims == nil || warnsOfCompetition(played.Warnings) {
		return
	}
	planned, wanted := map[string]bool{}, map[string]int{}
	for _, e := range played.Events {
		if e.Kind == "placed" || e.Kind == "preempts" {
			planned[e.Pod.Name] = true
		}
	}
	for _, p := range played.Pods {
		if p.Node != "" && p.State != "terminating" && planned[p.Now] && slices.Contains(d.members, p.Name) {
			wanted[p.Node]++
		}
	}
	for node, count := range wanted {
		if count > d.offers[node] {
			t.Errorf("%d members share the %d %s of node %s without a warning", count, d.offers[node], d.claims.name, node)
		}
	}
}

// finalNode returns the node on which a pod or its replacement runs at the end, or "".
func finalNode(played *explanation.Simulation, name string) string {
	original, _, _ := strings.Cut(name, "~")
	for _, p := range played.Pods {
		if p.Name == original && p.State == "running" {
			return p.Node
		}
	}
	return ""
}

// evictedNames returns a sorted set of the victims that are not terminating yet.
func evictedNames(victims []explanation.Victim, others ...explanation.Reference) (names []string) {
	for _, v := range victims {
		if !v.Terminating {
			names = append(names, v.Name)
		}
	}
	for _, v := range others {
		names = append(names, v.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// checkQueue wants --all-pending to tell what simulate does, and to give its causes in the text too.
func checkQueue(t *testing.T, d *randomDump, played *explanation.Simulation) {
	const question = "explain --all-pending"
	list := validAnswer[explanation.List](t, d, question)
	if warnsOfCompetition(list.Warnings) != warnsOfCompetition(played.Warnings) {
		t.Errorf("%s warns %q, but simulate %q", question, list.Warnings, played.Warnings)
	}
	var victims []explanation.Victim
	var listed, helpless []string
	for _, e := range list.Items {
		victims, listed = append(victims, e.Victims...), append(listed, e.Pod.Name)
		checkState(t, question, e.Pod.Name, e.State, e.StateReason, e.Cause)
		if want := finalNode(played, e.Pod.Name); e.Node != want {
			t.Errorf("%s puts %s on %q, but simulate on %q", question, e.Pod.Name, e.Node, want)
		}
		if e.State == explanation.StateNoHelp {
			helpless = append(helpless, e.Pod.Name)
		}
	}
	for _, p := range list.LeftOut {
		listed = append(listed, p.Name)
		checkCause(t, question, p.Name, p.Reason)
	}
	for _, name := range slices.Concat(d.members, d.singles) {
		if !slices.Contains(listed, name) {
			t.Errorf("%s does not list %s", question, name)
		}
	}
	_, want := course(*played)
	if got := evictedNames(victims, list.OtherVictims...); !slices.Equal(got, slices.Compact(want)) {
		t.Errorf("%s evicts %q, but simulate %q", question, got, want)
	}
	if len(helpless) == 0 {
		return
	}
	_, text, _ := run([]byte(d.text), shellWords(question+d.whatIf+" -f - -o wide")...)
	_, causes, _ := strings.Cut(text, "Workloads that lack pods")
	for _, name := range helpless {
		if workload, _, _ := strings.Cut(name, "-"); !strings.Contains(causes, "default/"+workload) {
			t.Errorf("%s prints no cause for %s:\n%s", question, name, text)
		}
	}
}

// checkPlayedPod is for a drain or a failure, with which explain POD tells how the pod ends.
func checkPlayedPod(t *testing.T, d *randomDump, played *explanation.Simulation) {
	name := oneOf(d, slices.Concat(d.members, d.singles)...)
	e := validAnswer[explanation.Explanation](t, d, "explain "+name)
	checkState(t, "explain POD", name, e.State, e.StateReason, e.Cause)
	if want := finalNode(played, name); e.Node != want {
		t.Errorf("explain %s puts it on %q, but simulate on %q", name, e.Node, want)
	}
	if len(d.members) == 0 {
		return
	}
	for _, e := range validAnswer[explanation.List](t, d, "explain podgroup/train").Items {
		checkState(t, "explain podgroup", e.Pod.Name, e.State, e.StateReason, e.Cause)
		if want := finalNode(played, e.Pod.Name); e.Node != want {
			t.Errorf("explain podgroup puts %s on %q, but simulate on %q", e.Pod.Name, e.Node, want)
		}
	}
}

// firstMoves returns the first node that each pod gets or claims at the start, and the victims of the pods that are named.
func firstMoves(played *explanation.Simulation, names []string) (nodes map[string]string, victims []string) {
	nodes = map[string]string{}
	for _, e := range played.Events {
		switch {
		case e.At > 0:
		case (e.Kind == "placed" || e.Kind == "preempts") && nodes[e.Pod.Name] == "":
			nodes[e.Pod.Name] = e.Node
		case e.Kind == "evicted" && slices.Contains(names, e.By.Name):
			victims = append(victims, e.Pod.Name)
		}
	}
	slices.Sort(victims)
	return nodes, victims
}

// checkGroup compares the answer for a group with that for a member. If no other pod is pending, it is also how simulate begins.
func checkGroup(t *testing.T, d *randomDump, played *explanation.Simulation) {
	name := oneOf(d, d.members...)
	group := validAnswer[explanation.GroupExplanation](t, d, "explain podgroup/train")
	member := validAnswer[explanation.Explanation](t, d, "explain "+name)
	checkState(t, "explain podgroup", "train", group.State, group.StateReason, group.Cause)
	checkState(t, "explain POD", name, member.State, member.StateReason, member.Cause)
	if group.State == explanation.StateNotTried && !strings.HasSuffix(group.StateReason, member.StateReason) {
		t.Errorf("the group is not tried because %q, but %s because %q", group.StateReason, name, member.StateReason)
	}
	nodes, victims := firstMoves(played, d.members)
	assigned := map[string]string{}
	for _, a := range group.Assignments {
		assigned[a.Name] = a.Node
		if len(d.singles) == 0 && a.Node != "" && a.Node != nodes[a.Name] {
			t.Errorf("the group puts %s on %q, but simulate on %q", a.Name, a.Node, nodes[a.Name])
		}
	}
	if assigned[name] != member.Node {
		t.Errorf("the group puts %s on %q, but its own answer on %q", name, assigned[name], member.Node)
	}
	got := evictedNames(group.Victims)
	if own := evictedNames(member.Victims); member.State == explanation.StatePreempts && !slices.Equal(own, got) {
		t.Errorf("the group evicts %q, but %s evicts %q", got, name, own)
	}
	if len(d.singles) == 0 && !slices.Equal(got, victims) {
		t.Errorf("the group evicts %q, but simulate begins with %q", got, victims)
	}
}

// checkSinglePod compares the answer for the only pending pod with how simulate begins.
func checkSinglePod(t *testing.T, d *randomDump, played *explanation.Simulation) {
	name := d.singles[0]
	e := validAnswer[explanation.Explanation](t, d, "explain "+name)
	checkState(t, "explain POD", name, e.State, e.StateReason, e.Cause)
	if len(d.singles) > 1 {
		return
	}
	nodes, victims := firstMoves(played, d.singles)
	if got := evictedNames(e.Victims); !slices.Equal(got, victims) {
		t.Errorf("%s evicts %q, but simulate begins with %q", name, got, victims)
	}
	fits, preempts := slices.Contains(e.FitNodes, nodes[name]), e.Outcome == explanation.Preempt && e.Node == nodes[name]
	if getsNode := e.Outcome == explanation.Fits || e.Outcome == explanation.Preempt; getsNode && !fits && !preempts {
		t.Errorf("%s gets node %q of %q, but in simulate %q", name, e.Node, e.FitNodes, nodes[name])
	}
}
