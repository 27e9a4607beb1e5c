// The decision: its steps, the candidates, what other rules say, and what happens
// next.
"use strict";

function drawAnswer() {
  $("walk").hidden = !answer;
  drawHeadlines();
  const refusedGang = situation.gang && answer && ["unhelpful", "ineligible"].includes(answer.outcome); // those words are the library's
  $("event-title").textContent = situation.rules || hasSettings() || refusedGang ? "The event" : "What kube-scheduler says";
  $("event").textContent = answer ? answer.event || "(nothing)" : "";
  $("at").max = Math.max(0, steps() - 1);
  drawExplanation();
  drawStep();
  drawCandidates();
}

// drawHeadlines shows both answers. The settings apply only to the one whose steps are shown.
function drawHeadlines() {
  for (const line of document.querySelectorAll("#answers [data-rules]")) {
    const isShown = line.dataset.rules === (situation.rules || "");
    const who = line.dataset.rules ? "The library" : "kube-scheduler";
    line.hidden = !answer;
    line.classList.toggle("shown", isShown);
    line.firstElementChild.textContent = who + (isShown && hasSettings() ? " with your settings:" : ":");
    line.lastElementChild.textContent = !answer ? "" : isShown ? answer.headline : answer.otherHeadline;
  }
  const others = answer && answer.waiting;
  $("others").textContent = others ? `${others === 1 ? "Another pod is" : others + " other pods are"} pending. The one of the highest priority is decided.` : "";
  $("groups").textContent = groupsText();
}

// groupsText gives the priorities that count in place of those in the picture.
function groupsText() {
  const { gang, groups = [], pods, pending } = situation;
  const sentences = groups.map(({ name, priority }) => {
    const members = [...pods, ...pending].filter((p) => p.group === name).map((p) => p.name);
    return `The group ${name} has the priority ${priority}, and its pods are: ${members.join(", ") || "none"}.`;
  });
  if (groups.length) sentences.push("kube-scheduler 1.37 takes a running pod's priority from its group. The library raises a lower pod to it.");
  if (gang) sentences.push(`The pending pods are the gang ${gang.name}. Its priority is ${gang.priority}, and counts in place of their own.`);
  if (gang?.priority === 0) sentences.push("For zero, the library takes that of the lowest member.");
  return sentences.join(" ");
}

function hasSettings() {
  return situation.victims === "best" || ["exact", "respected"].includes(situation.budgetPolicy) || Boolean(situation.gang && situation.gang.best);
}

function steps() {
  return answer ? answer.stretches.reduce((sum, s) => sum + s.steps, 0) : 0;
}

function drawExplanation() {
  $("explain").textContent = answer && $("explain-part").open ? attempt(() => ask("explain")) : "";
}

const columns = [["node", "Node"], ["victims", "Victims"], ["violations", "Violations"], ["top", "Top priority"], ["sum", "Priority sum"], ["pods", "Pods"], ["start", "Start"]];
const criteria = { "fewest budget violations": "violations", "lowest top victim priority": "top", "smallest priority sum": "sum", "fewest pods": "pods", "latest start": "start" };

function drawCandidates() {
  const rows = (answer && answer.candidates) || [];
  const deciding = criteria[answer && answer.decidedBy];
  const drawn = JSON.stringify([rows, deciding]);
  if ($("candidates").drawn === drawn) return;
  $("candidates").drawn = drawn;
  $("candidates").replaceChildren();
  if (!rows.length) return;
  const cell = (row, key) => {
    const mark = key === deciding ? "deciding" : null;
    if (key !== "node") return { class: mark, text: Array.isArray(row[key]) ? row[key].join(", ") : row[key] };
    return { child: make("button", { type: "button", class: "plain", title: `To the steps on ${row.node}`, onclick: () => goTo(row.node) }, row.node + (row.chosen ? " ★" : "")) };
  };
  $("candidates").append(make("h3", {}, "Nodes that can be cleared"), table(
    columns.map(([key, title]) => ({ text: title + (key === deciding ? " (decides)" : ""), class: key === deciding ? "deciding" : null })),
    rows.map((row) => ({ class: row.chosen ? "chosen" : null, cells: columns.map(([key]) => cell(row, key)) })), "Nodes that can be cleared"),
  make("p", { class: "hint" }, "Before it compares the priority sums, kube-scheduler adds 2³¹ to each victim's priority. So a node with fewer victims usually wins there."));
}

// ---- walking

// drawStep tells the step at hand.
function drawStep() {
  now = answer ? attempt(() => ask("step", String(step))) : null;
  $("at").value = step;
  $("at").setAttribute("aria-valuetext", now ? now.text : "");
  $("where").textContent = answer ? `${step + 1} of ${steps()}` : "";
  $("step").textContent = now ? now.text : "";
  $("sums").replaceChildren();
  if (now && now.sums) {
    $("sums").append(make("p", { class: "hint" }, `The test on ${now.node}`), table(["Resource", "In use", "Asked for", "Sum", "Allocatable", ""],
      now.sums.map((s) => ({ cells: [s.resource, ...[s.used, s.asked, s.used + s.asked, s.allocatable].map((n) => withUnit(s.resource, n)), s.short ? "too much" : "fits"] })), `The test on ${now.node}`));
  }
  drawSteps();
}

// withUnit writes an amount of the library in the unit of the forms.
function withUnit(resource, amount) {
  return amountText(resource, resource === "memory" ? amount / 2 ** 20 : amount);
}

// drawSteps lists the nodes, and the steps on the one at hand, if the list is open.
function drawSteps() {
  if (!$("steps-part").open || !answer) {
    $("steps").replaceChildren();
    return;
  }
  let first = 0;
  $("steps").replaceChildren(...answer.stretches.map((s) => {
    const from = first;
    first += s.steps;
    const here = step >= from && step < first;
    const row = make("li", { class: here ? "here" : null }, make("button", { type: "button", class: "plain", onclick: () => go(from) }, s.node ? `${s.node}: ${s.text}` : s.text));
    if (here && s.node) {
      row.append(make("ol", {}, ...Array.from({ length: s.steps }, (_, i) =>
        make("li", { class: from + i === step ? "now" : null }, make("button", { type: "button", class: "plain", onclick: () => go(from + i) }, ask("step", String(from + i)).text)))));
    }
    return row;
  }));
}

function go(to) {
  if (!answer) return;
  stop();
  refusal.remove();
  watchesPlay = false;
  step = Math.max(0, Math.min(steps() - 1, to));
  const inList = $("steps").contains(document.activeElement);
  drawStep();
  drawCluster();
  const at = inList && ($("steps").querySelector(".now button") || $("steps").querySelector(".here button"));
  if (at) at.focus(); // the list was drawn anew
}

// goTo goes to the first step on a node.
function goTo(node) {
  let first = 0;
  for (const s of answer.stretches) {
    if (s.node === node) break;
    first += s.steps;
  }
  go(first);
  $("step").scrollIntoView({ block: "nearest" });
}

// ---- other rules

const withoutVictims = { fits: "nobody, it fits", unhelpful: "nobody, no eviction helps", ineligible: "nobody, it may not preempt", waiting: "nobody, it waits", preempt: "nobody, it waits" };

// drawComparison has the situation's own rules in the first row, and marks what differs from that.
function drawComparison() {
  const rows = answer ? attempt(() => ask("compare", situation)) || [] : [];
  const values = (r) => [r.name, (r.evicted || []).join(", ") || withoutVictims[r.outcome], r.node || "", r.violations];
  const own = rows.length ? values(rows[0]) : [];
  $("compare").replaceChildren(table(["Rules", "Evicted", "Node", "Violations"], rows.map((r, row) => {
    const cells = values(r).map((text, i) => ({ text, class: i > 0 && text !== own[i] ? "differs" : null }));
    if (row > 0 && !cells.some((c) => c.class)) return { cells: [r.name, "the same as in the first row", "", ""] };
    if (r.evicted) cells[1].child = nameList(r.evicted);
    return { class: row === 0 ? "chosen" : null, cells };
  }), "Other releases and policies"));
}

// ---- what happens next

// startPlay lists the events. The picture goes on showing the decision until one of them is chosen.
function startPlay() {
  let ending;
  try {
    play = ask("play", situation);
    play.frames = play.frames || [];
    ending = play.ending;
  } catch (error) {
    play = null;
    ending = `There is no simulation: ${error.message}`;
  }
  const frames = play ? play.frames : [];
  $("time").max = Math.max(0, frames.length - 1);
  $("time").value = frame = 0;
  $("clock").textContent = $("frame").textContent = "";
  $("ending").textContent = ending;
  $("frames").replaceChildren(...frames.map((f, i) => make("li", {}, make("button", { type: "button", class: "plain", onclick: () => { stop(); showFrame(i); } }, `${f.at} s: ${f.text}`))));
}

function showFrame(to) {
  if (!play) return;
  watchesPlay = true;
  frame = Math.max(0, Math.min(play.frames.length - 1, to));
  const f = play.frames[frame];
  $("time").value = frame;
  $("time").setAttribute("aria-valuetext", f ? `${f.at} s: ${f.text}` : "");
  $("clock").textContent = f ? `${f.at} s` : "";
  $("frame").textContent = f ? f.text : play.ending;
  [...$("frames").children].forEach((item, i) => item.classList.toggle("now", i === frame));
  const item = $("frames").children[frame];
  if (item) $("frames").scrollTop = item.offsetTop - $("frames").offsetTop - $("frames").clientHeight / 2;
  drawCluster();
}

function stop() {
  clearInterval(timer);
  timer = 0;
  $("play").textContent = "Play";
}

function toggle() {
  if (timer) { stop(); return; }
  if (!play) startPlay();
  if (!play) return;
  showFrame(frame >= play.frames.length - 1 ? 0 : frame);
  $("play").textContent = "Pause";
  timer = setInterval(() => {
    if (frame >= play.frames.length - 1) { stop(); return; }
    showFrame(frame + 1);
  }, 900);
}
