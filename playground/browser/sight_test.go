package browser

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"example.com/preemption/playground/internal/situation"
)

// These tests are about what the user has to see.

// inSight is the condition that an element is wholly within the window.
func inSight(id string) string {
	return fmt.Sprintf("((box) => box.height > 0 && box.top > -1 && box.bottom < innerHeight + 1)($(%q).getBoundingClientRect())", id)
}

func TestANewFormAndARefusalAreInSight(t *testing.T) {
	b := open(t, "")
	b.set(t, "#count", "8")
	for _, screen := range []struct{ width, height int64 }{{1280, 800}, {360, 640}} {
		b.do(t, chromedp.EmulateViewport(screen.width, screen.height))
		b.exec(t, "scrollTo(0, 0)")
		b.click(t, `[data-node="node-1"] [data-add]`)
		b.want(t, inSight("editor"))
		b.typeOver(t, `[data-field="grace"]`, "-5"+kb.Enter)
		b.want(t, inSight("refusal"))
	}
}

func TestTheErrorOfAnImportGoesWithTheNextAction(t *testing.T) {
	b := open(t, "")
	for _, button := range []string{`[data-export="scenario"]`, "#first", "#add-budget"} {
		b.paste(t, "kind: List")
		b.want(t, inSight("refusal"))
		b.click(t, button)
		b.want(t, `!document.body.innerText.includes("is not JSON")`)
	}
}

func TestAPodNamesItsOwner(t *testing.T) {
	b := open(t, "")
	b.click(t, `[data-node="node-1"] [data-add]`)
	b.want(t, `document.querySelector('[data-pod="db"]').title.includes("owned by ReplicaSet/db")`,
		`document.querySelector('[data-pod="new-1"]').title.includes("without an owner")`)
}

func TestThePageSaysThatItIsLoadingOrHasFailed(t *testing.T) {
	open(t, "").want(t, `!$("loading").checkVisibility()`)

	download, giveUp := context.WithCancel(t.Context())
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, ".wasm") {
			files.ServeHTTP(w, r)
			return
		}
		<-download.Done()
		http.NotFound(w, r)
	}))
	defer server.Close()
	defer giveUp()
	ctx, cancel := chromedp.NewContext(browser)
	defer cancel()
	b := &tab{ctx: ctx}
	b.do(t, chromedp.Navigate(server.URL))
	b.want(t, inSight("loading"), `$("error").hidden`)
	giveUp()
	b.do(t, until(`$("error").textContent.startsWith("The library could not be loaded")`))
	b.want(t, inSight("error"), `!$("loading").checkVisibility()`)
}

func TestBothAnswersStayInSightOfAnEdit(t *testing.T) {
	b := open(t, "")
	b.do(t, chromedp.EmulateViewport(1280, 800))
	b.set(t, "#preset", "1")
	b.click(t, `[data-pod="web-1"]`)
	for _, field := range []string{"#imported", `[data-budget="allowed"]`, `[data-field="priority"]`, "#count"} {
		b.do(t, chromedp.Focus(chromedp.CSS(field)))
		b.want(t, inSight("answers"), "document.activeElement.getBoundingClientRect().top >= $('answers').getBoundingClientRect().bottom")
	}
}

func TestATooltipNamesWhatNoFormHas(t *testing.T) {
	b, s := open(t, ""), situation.Presets()[10]
	s.Pods[0].NotReady, s.Pods[1].Unique, s.Pending[0].Nominated = true, true, "node-1"
	b.show(t, &s)
	for selector, want := range map[string]string{
		`[data-pod="high"]`: "only for nodes with zone=1, nominated to node-1", `[data-node="node-1"] h4 button`: "zone=1",
		`[data-pod="mid"]`: "not ready", `[data-pod="low"]`: "unique",
	} {
		b.want(t, fmt.Sprintf("document.querySelector(%q).title.includes(%q)", selector, want))
	}
}

func TestLongNamesHideNeitherTheDecidingColumnNorTheEvents(t *testing.T) {
	b, s := open(t, ""), withLongNames(situation.Presets()[1])
	b.show(t, &s)
	b.do(t, chromedp.EmulateViewport(1280, 800))
	b.unfold(t, "play-part")
	b.want(t, `document.querySelector("#candidates .deciding").getBoundingClientRect().right <= $("candidates").getBoundingClientRect().right`,
		`$("frames").children[1].getBoundingClientRect().top > $("frames").children[0].getBoundingClientRect().bottom`)
}

func TestANumberThatThePageCannotHoldIsNotImported(t *testing.T) {
	const most = "9223372036854775807"
	b := open(t, "")
	before := b.address(t)
	node := func(allocatable string) string { return strings.Replace(dump, `"cpu": 1`, allocatable, 1) }
	pod := func(spec string) string { return strings.Replace(dump, `"web"}`, `"web"}, "spec": {`+spec+"}", 1) }
	for text, want := range map[string]string{
		node(`"cpu": "` + most + `m"`): "node a: cpu",
		node(`"pods": "` + most + `"`): "node a: pods",
		pod(`"containers": [{"resources": {"limits": {"nvidia.com/gpu": "7Ei"}}}]`): "web: nvidia.com/gpu",
		pod(`"terminationGracePeriodSeconds": ` + most):                             "web: terminationGracePeriodSeconds",
	} {
		b.paste(t, text)
		var refusal string
		b.eval(t, "$('refusal')?.textContent ?? ''", &refusal)
		if !strings.Contains(refusal, want) || !strings.Contains(refusal, "more than the page can count") || b.address(t) != before {
			t.Errorf("%s: the refusal is %q, and the error %q", want, refusal, b.text(t, "error"))
		}
	}
}
