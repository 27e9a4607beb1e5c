package browser

import (
	"testing"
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
