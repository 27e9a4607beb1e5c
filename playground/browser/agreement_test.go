package browser

import (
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
