package browser

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"example.com/preemption/playground/internal/situation"
)

// These tests hold each part of the page to the answer at its top.

func TestTheSimulationFollowsTheAnswer(t *testing.T) {
	b := open(t, "")
	b.click(t, `[data-node=""] [data-add]`)
	b.unfold(t, "play-part")
	b.do(t, until("play !== null"))
	b.want(t, `answer.headline.startsWith("web gets " + answer.node)`,
		`play.frames.find((f) => !f.like).pod === "web"`,
		`play.frames.findLast((f) => f.pod === "web").node === answer.node`)
}

func TestProtectedPodsStayInEveryStep(t *testing.T) {
	b, s := open(t, ""), situation.Presets()[0]
	s.Budget, s.Budgets = "respected", []situation.Budget{{Name: "search", Labels: map[string]string{"app": "search"}}}
	b.show(t, &s)
	protected := 0
	for b.click(t, "#first"); b.holds(t, `now.kind !== "choose"`); b.click(t, "#next") {
		b.want(t, `!document.querySelector('[data-node="node-2"] .gone')`,
			`now.verdict !== "refused" || !now.sums || $("sums").textContent.includes("too much")`)
		if b.holds(t, `$("step").textContent.endsWith("so it stays.")`) {
			protected++
		}
	}
	if protected != 2 {
		t.Errorf("%d steps say that a pod stays, want 2", protected)
	}
}

func TestThePageShowsThePrioritiesOfGroups(t *testing.T) {
	b, gang := open(t, ""), situation.Presets()[8]
	for i := range gang.Pending {
		gang.Pending[i].Priority = 1
	}
	b.show(t, &gang)
	b.want(t, "answer.victims.length > 0", inSight("groups"), `$("groups").innerText.includes("the gang job. Its priority is 50")`)
	b.show(t, &situation.Presets()[9])
	b.want(t, inSight("groups"), `$("groups").innerText.includes("The group a has the priority 0, and its pods are: a.")`)
	b.show(t, &situation.Presets()[0])
	b.want(t, `$("groups").innerText === ""`)
}

// wantEvictions wants the shown answer, the comparison's first row and the simulation's first preemption to evict one pod,
// or none, without violating a PDB.
func (b *tab) wantEvictions(t *testing.T, victim string) {
	t.Helper()
	b.exec(t, "drawComparison(); startPlay()")
	var row []string
	b.eval(t, `[...document.querySelectorAll("#compare .chosen td")].map((cell) => cell.textContent)`, &row)
	var simulated string
	b.eval(t, `play.frames.find((f) => / (preempts|claims) /.test(f.text)).text`, &simulated)
	headline := b.headline(t)
	agrees := strings.HasSuffix(headline, "1 pod has to go: "+victim+".") && row[1] == victim &&
		strings.Contains(simulated, "preempts "+victim+" for") && strings.HasSuffix(simulated, " 0 budget violations")
	if victim == "" {
		agrees = !strings.Contains(headline, "to go:") && strings.HasPrefix(row[1], "nobody") && strings.Contains(simulated, "claims")
	}
	if !agrees || row[3] != "0" || strings.Contains(headline, "violates") {
		t.Errorf("want %q evicted: the answer is %q, the comparison has %q, and the simulation %q", victim, headline, row, simulated)
	}
}

// With web, checkout has one running replica of two, while search has another one that runs.
func TestAPendingReplicaCountsInTheAnswer(t *testing.T) {
	b := open(t, "")
	b.click(t, `[data-pod="search-2"]`)
	b.set(t, `[data-field="priority"]`, "5000")
	b.click(t, `[data-pod="web"]`)
	b.set(t, `[data-field="owner"]`, "checkout")
	b.wantEvictions(t, "search-1")
}

// The youngest pod is of search, which would then lack two replicas of three. So the next youngest service gives one up.
func TestAnImportedPendingReplicaCountsInTheAnswer(t *testing.T) {
	s := situation.Situation{Release: "1.38", Rules: situation.Library, Pending: []situation.Pod{
		{Name: "search-new", Priority: 100, CPU: 1000, Owner: "ReplicaSet/search"}, {Name: "urgent", Priority: 1000, CPU: 1000},
	}}
	for _, service := range []string{"cart", "mail", "search"} {
		node := "node-" + service
		s.Nodes = append(s.Nodes, situation.Node{Name: node, CPU: 2000})
		for _, replica := range []string{"-1", "-2"} {
			s.Pods = append(s.Pods, situation.Pod{
				Name: service + replica, Node: node, Priority: 100, CPU: 1000, Start: int64(len(s.Pods) + 1), Owner: "ReplicaSet/" + service,
			})
		}
	}
	objects, err := s.Objects()
	if err != nil {
		t.Fatal(err)
	}
	b := open(t, "")
	b.paste(t, objects)
	b.wantEvictions(t, "mail-2")
}

// kube-scheduler charges the PDB for all three pods, but evicts one, which the PDB allows.
func TestAnOvercountIsNoViolation(t *testing.T) {
	b, s := open(t, ""), situation.Presets()[11]
	s.Pods[1].CPU, s.Pods[2].CPU = 1000, 2000
	for _, s.Rules = range []string{situation.Library, ""} {
		b.show(t, &s)
		b.wantEvictions(t, "shop-3")
	}
	b.want(t, `$("step").textContent.includes("The rules count 1 budget violation, because")`)
}

func TestATerminatingPodIsAwaitedAndNotEvicted(t *testing.T) {
	b := open(t, "")
	b.set(t, "#preset", "7")
	b.set(t, "#rules", situation.Library)
	b.click(t, `[data-pod="other-3"]`)
	b.set(t, `[data-field="priority"]`, "100")
	if got := b.headline(t); !strings.HasSuffix(got, "The pod waits for web-1 to terminate.") {
		t.Errorf("the answer is %q", got)
	}
	b.wantEvictions(t, "")
}

func TestTheProgramCompilesWithoutPendingPods(t *testing.T) {
	b := open(t, "")
	b.click(t, `[data-pod="web"]`)
	b.click(t, "#remove")
	b.click(t, `[data-export="program"]`)
	var program string
	b.eval(t, "$('exported').value", &program)
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(program), 0o666); err != nil {
		t.Fatal(err)
	}
	if output, err := exec.Command("go", "run", file).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s\n%s", err, output, program)
	}
}

func TestASituationShowsAPDBThatOnlyTheLibraryKeeps(t *testing.T) {
	b := open(t, "")
	b.set(t, "#preset", "11")
	const both = "The library: web gets node-1; 1 pod has to go: shop-2. kube-scheduler: web gets node-1; 2 pods have to go: shop-1, shop-3. That violates a PDB."
	if got := strings.Join(strings.Fields(b.text(t, "answers")), " "); got != both {
		t.Errorf("the page says %q", got)
	}
}
