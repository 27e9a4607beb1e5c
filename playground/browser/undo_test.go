package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"example.com/preemption/playground/internal/situation"
)

// These tests are about what makes a step of the history, with real keys and a real mouse.

// hold presses a key, lets it repeat four times, and releases it.
func (b *tab) hold(t *testing.T, key string) {
	t.Helper()
	events := kb.Encode([]rune(key)[0])
	down, up := events[:len(events)-1], events[len(events)-1]
	for i := range 5 {
		for _, event := range down {
			event.AutoRepeat = new(i > 0)
			b.call(t, input.DispatchKeyEvent, *event)
		}
	}
	b.call(t, input.DispatchKeyEvent, *up)
}

// slide drags the slider of the nodes through places that are given as shares of its width.
func (b *tab) slide(t *testing.T, places ...float64) {
	t.Helper()
	var box struct{ X, Y, Width, Height float64 }
	b.eval(t, "$('count').scrollIntoView({block: 'center'}); $('count').getBoundingClientRect().toJSON()", &box)
	mouse := func(kind input.DispatchMouseEventType, place float64) {
		b.do(t, chromedp.MouseEvent(kind, box.X+place*box.Width, box.Y+box.Height/2, chromedp.ButtonLeft, chromedp.ClickCount(1)))
	}
	mouse(input.DispatchMouseEventTypeMousePressed, places[0])
	for _, place := range places[1:] {
		mouse(input.DispatchMouseEventTypeMouseMoved, place)
	}
	mouse(input.DispatchMouseEventTypeMouseReleased, places[len(places)-1])
}

func TestBackUndoesAHeldKey(t *testing.T) {
	b := open(t, "")
	for selector, key := range map[string]string{
		`[data-field="priority"]`:         kb.ArrowUp,
		`[data-budget="allowed"]`:         kb.ArrowUp,
		"#move":                           kb.ArrowDown,
		"#release":                        kb.ArrowUp,
		"#preset":                         kb.ArrowDown,
		"#count":                          kb.ArrowRight,
		`[data-pod="batch-1"]`:            kb.Delete,
		`[data-node="node-1"] [data-add]`: kb.Enter,
	} {
		b.set(t, "#preset", "1")
		b.click(t, `[data-pod="web-1"]`)
		before := b.address(t)
		b.do(t, chromedp.Focus(chromedp.CSS(selector)))
		b.hold(t, key)
		held := b.address(t)
		if held == before || b.travel(t, "back") != before || b.travel(t, "forward") != held {
			t.Errorf("%s: Back and Forward do not take the held key as one step", selector)
		}
	}
}

func TestEachPressOfAKeyIsAStep(t *testing.T) {
	b := open(t, "")
	b.click(t, `[data-pod="db"]`)
	b.hold(t, kb.ArrowUp)
	b.hold(t, kb.ArrowUp)
	for _, step := range []struct {
		direction string
		priority  int32
	}{{"back", 2005}, {"back", 2000}, {"forward", 2005}, {"forward", 2010}} {
		if b.travel(t, step.direction); b.pod(t, "db").Priority != step.priority {
			t.Fatalf("%+v: the priority is %d", step, b.pod(t, "db").Priority)
		}
	}
}

func TestEscapeDropsWhatWasTyped(t *testing.T) {
	b := open(t, "")
	b.set(t, "#preset", "1")
	before := b.address(t)
	for opener, form := range map[string]string{`[data-pod="web-1"]`: "#editor", `[data-node="node-1"] h4 button`: "#editor", "h1": "#budgets"} {
		b.click(t, opener)
		var fields []string
		b.eval(t, fmt.Sprintf(`[...document.querySelectorAll('%s input:not([type="checkbox"])')].map((input) =>
			input.dataset.field ? '[data-field="' + input.dataset.field + '"]' : '[data-budget="' + input.dataset.budget + '"]')`, form), &fields)
		if len(fields) < 4 {
			t.Fatalf("%s has the fields %q", form, fields)
		}
		for _, field := range fields {
			b.click(t, opener)
			b.typeOver(t, field, "7"+kb.Escape)
			b.exec(t, "document.activeElement.blur()")
			if b.address(t) != before {
				t.Fatalf("%s is saved", field)
			}
		}
	}
}

func TestBackAndAReloadRightAfterAChangeOfALargeCluster(t *testing.T) {
	s := situation.Situation{Release: "1.38", Pending: []situation.Pod{{Name: "web", Priority: 1000, CPU: 1000}}}
	for i := range 750 {
		node := fmt.Sprint("node-", i/50)
		if i%50 == 0 {
			s.Nodes = append(s.Nodes, situation.Node{Name: node, CPU: 5000})
		}
		s.Pods = append(s.Pods, situation.Pod{Name: fmt.Sprint("pod-", i), Node: node, CPU: 100})
	}
	objects, err := s.Objects()
	if err != nil {
		t.Fatal(err)
	}
	b := open(t, "")
	b.paste(t, objects)
	b.address(t)
	// One script makes the changes and leaves, so that no timer of the page comes between.
	const enter = `choosePod("pod-0"); for (const priority of [%s]) {
		document.activeElement.value = priority;
		document.activeElement.dispatchEvent(new Event("change"));
	}`
	b.exec(t, fmt.Sprintf(enter, "1, 2")+`addEventListener("popstate", () => { window.arrived = true; }); history.back()`)
	b.do(t, until("window.arrived"))
	b.want(t, `find("pod-0").priority === 1`)
	b.travel(t, "forward")
	b.want(t, `find("pod-0").priority === 2`)

	b.exec(t, fmt.Sprintf(enter, "3")+"clearTimeout(keeping)")
	b.do(t, chromedp.Reload(), until("document.documentElement.dataset.ready"))
	if shared := open(t, b.address(t)); shared.pod(t, "pod-0").Priority != 3 {
		t.Errorf("after a reload the address has %+v", shared.pod(t, "pod-0"))
	}
}

func TestEachDragOfTheSliderIsAStep(t *testing.T) {
	b := open(t, "")
	first := b.address(t)
	b.slide(t, 0.15, 0.2, 0.25)
	dragged := b.address(t)
	b.do(t, chromedp.Click(chromedp.CSS("#back")))
	b.slide(t, 0.3, 0.4)
	if b.address(t) == dragged || dragged == first {
		t.Fatal("the slider has not moved")
	}
	for _, want := range []string{dragged, first} {
		if b.travel(t, "back") != want {
			t.Fatalf("Back leads to %s nodes", b.text(t, "counted"))
		}
	}
}
