// The page of the playground. It keeps one situation, asks the library about it
// after every change, and shows the answer; see situation.Session for the questions.
"use strict";

let presets = [];
let situation = null;
let answer = null; // of the library, null if it had an error
let step = 0;
let now = null; // the step at hand
let play = null; // the time line, if it is looked at
let watchesPlay = false; // the picture shows a frame of it, and not the decision
let frame = 0;
let timer = 0; // of the time line while it plays
let selected = null; // the name of a pod
let selectedNode = null;
let later = 0; // the timer of what can wait until the answer is on the page
let unkept = null; // "push", "slide" or "replace" while the address does not have the situation yet
let slid = false; // the slider has made the latest step of the history
let parked = []; // the nodes that the slider has taken away, each with its pods

// ---- state and address

// change edits the situation, which is no preset any more. Each change is a step of the browser's history.
// The slider's moves share one step, or a single drag would push the user's cluster out of the history.
function change(edit, how = "push") {
  if (how !== "slide" || unkept !== "slide") keep();
  situation.title = undefined;
  $("preset").value = "";
  edit(situation);
  unkept = how;
  refresh();
}

function load(next, how = "push") {
  if (how === "push") keep();
  unkept = how;
  slid = false;
  parked = (how === "replace" && history.state?.parked) || [];
  document.body.classList.remove("damaged");
  situation = next;
  situation.nodes = situation.nodes || [];
  situation.pods = situation.pods || [];
  situation.pending = situation.pending || [];
  selected = selectedNode = null;
  $("preset").value = String(presets.findIndex((p) => p.title === situation.title));
  if ($("preset").selectedIndex < 0) $("preset").value = "";
  $("rules").value = situation.rules || "";
  $("release").value = situation.release;
  $("victims").value = situation.victims || "";
  $("budgetPolicy").value = situation.budgetPolicy || "";
  $("placement-part").hidden = !situation.gang;
  $("placement").value = situation.gang && situation.gang.best ? "best" : "";
  $("resource").value = scarcest();
  $("notes").replaceChildren(...(situation.notes || []).map((n) => make("li", {}, n)));
  $("budgets-part").open = Boolean(situation.budgets && situation.budgets.length);
  refresh();
}

// refresh asks again and draws what has changed. The times that it takes, and until
// it is on the page, are kept for the tests.
function refresh() {
  const began = performance.now();
  stop();
  play = null;
  watchesPlay = false;
  $("error").hidden = true;
  $("exported").value = "";
  answer = attempt(decide);
  const answered = performance.now();
  step = Math.max(0, steps() - 1);
  draw();
  const drawn = performance.now();
  clearTimeout(later);
  requestAnimationFrame(() => {
    clearTimeout(later);
    later = setTimeout(() => {
      const took = { library: answered - began, drawing: drawn - answered, shown: performance.now() - began };
      document.documentElement.dataset.took = JSON.stringify(took);
      if ($("compare-part").open) drawComparison();
      if ($("play-part").open) startPlay();
      later = setTimeout(keep, situation.pods.length > 500 ? 300 : 0); // packing many pods takes a moment
    }, 0);
  });
}

let sent = []; // the pods as the library knows them, each as JSON

// decide asks the library about the situation. Of the pods it tells those that have
// changed: thousands would take it longer to read than to decide.
function decide() {
  const had = sent;
  const pods = situation.pods.map((p) => JSON.stringify(p));
  const shorter = Math.min(pods.length, had.length);
  let first = 0;
  while (first < shorter && pods[first] === had[first]) first++;
  let last = 0;
  while (last < shorter - first && pods[pods.length - 1 - last] === had[had.length - 1 - last]) last++;
  sent = []; // should this fail, all are told again
  const got = ask("decide", { ...situation, pods: situation.pods.slice(first, pods.length - last), first, last });
  sent = pods;
  return got;
}

// keep writes the situation into the address. The history keeps the parked nodes, so that they outlast Back and a reload.
function keep() {
  const how = unkept;
  unkept = null;
  const address = how && attempt(() => "#" + ask("link", situation));
  if (!address || address === location.hash) return;
  const replaces = how === "replace" || (how === "slide" && slid);
  history[replaces ? "replaceState" : "pushState"]({ parked }, "", address);
  slid = how === "slide";
}

function draw() {
  $("count").value = situation.nodes.length;
  $("counted").textContent = situation.nodes.length;
  drawAnswer();
  drawCluster();
  drawEditor();
  drawBudgets();
}

// ---- editing

function find(podName) {
  return situation.pods.find((p) => p.name === podName) || situation.pending.find((p) => p.name === podName);
}

function freshName(prefix) {
  const isParked = (name) => parked.some(({ pods }) => pods.some((p) => p.name === name));
  for (let i = 1; ; i++) if (!find(prefix + i) && !isParked(prefix + i)) return prefix + i;
}

// choosePod opens a pod to be changed, or removes it, as the page is set.
function choosePod(podName) {
  if (!find(podName)) return; // created by the simulation
  if ($("click").value === "remove") { removePod(podName); return; }
  selected = podName;
  selectedNode = null;
  drawCluster();
  drawEditor();
  $("editor").querySelector("input").focus();
}

function chooseNode(name) {
  selectedNode = name;
  selected = null;
  drawCluster();
  drawEditor();
  $("editor").querySelector("input").focus();
}

// close closes the editor and gives the focus back to where it was opened.
function close() {
  const back = selected ? `[data-pod="${CSS.escape(selected)}"]` : `[data-node="${CSS.escape(selectedNode)}"] h4 button`;
  selected = selectedNode = null;
  drawCluster();
  drawEditor();
  const element = document.querySelector(back);
  if (element) element.focus();
}

// addPod adds a pod to a node, or to those that are pending, like the last one there.
function addPod(node) {
  const name = freshName("new-");
  selected = name;
  selectedNode = null;
  change((s) => {
    const start = 1 + Math.max(0, ...s.pods.map((p) => p.start || 0));
    if (node) s.pods.push({ name, node, priority: 0, cpu: 500, labels: { app: "new" }, start });
    else s.pending.push({ name, priority: 1000, cpu: 500, labels: { app: "new" } });
  });
}

function removePod(podName) {
  if (selected === podName) selected = null;
  change((s) => {
    s.pods = s.pods.filter((p) => p.name !== podName);
    s.pending = s.pending.filter((p) => p.name !== podName);
  });
}

// movePod puts a pod on a node, or among the pending ones.
function movePod(podName, node) {
  const pod = find(podName);
  if (!pod || (pod.node || "") === node) return;
  change((s) => {
    s.pods = s.pods.filter((p) => p.name !== podName);
    s.pending = s.pending.filter((p) => p.name !== podName);
    if (node) s.pods.push({ ...pod, node });
    else s.pending.push({ ...pod, node: undefined });
  });
}

// A number field is its name, its title, and the limits of its input.
const amount = { min: 0, max: 1e9, step: 1 };
const int32 = { min: -(2 ** 31), max: 2 ** 31 - 1, step: 1 };
const resourceFields = [["cpu", "cpu (m)", amount], ["memory", "memory (Mi)", { ...amount, step: "any" }], ["gpu", "GPUs", amount]];
const podFields = [["priority", "Priority", int32], ...resourceFields, ["start", "Start (s after 2026-01-01)", int32], ["grace", "Grace (s)", amount]];
const nodeFields = [...resourceFields, ["pods", "Pods at most (0: 110)", amount]];

// changeNumber takes a number within the input's limits. It refuses any other, and puts the old one back.
function changeNumber(input, what, of, field) {
  if (input.checkValidity()) {
    change(() => { of[field] = Number(input.value); });
    return;
  }
  fail(new Error(`${what} has to be a ${input.step === "any" ? "" : "whole "}number from ${input.min} to ${input.max}, so it stays as it was.`));
  input.value = of[field] || 0;
}

// withApp changes only the label app.
function withApp(labels, app) {
  const changed = { ...labels, app };
  if (!app) delete changed.app;
  return changed;
}

// drawEditor shows the form of the chosen pod or node. While the same is chosen the
// form stays and only its values change, so that the Tab key goes on where it is.
function drawEditor() {
  const editor = $("editor");
  const pod = selected && find(selected);
  const node = selectedNode && situation.nodes.find((n) => n.name === selectedNode);
  const of = pod || node;
  const key = of && JSON.stringify([pod ? "pod" : "node", of.name, situation.nodes.map((n) => n.name)]);
  if (editor.shown !== key) {
    editor.shown = key;
    editor.replaceChildren(...(of ? [buildEditor(of, Boolean(pod))] : []));
  }
  if (!of) return;
  for (const input of editor.querySelectorAll("[data-field]")) {
    const field = input.dataset.field;
    if (field === "never") input.checked = Boolean(of.never);
    else if (input !== document.activeElement) {
      input.value = { app: (of.labels || {}).app || "", node: of.node || "", owner: of.owner || "" }[field] ?? (of[field] || 0);
    }
  }
}

function buildEditor(of, isPod) {
  const chosen = () => (isPod ? find(of.name) : situation.nodes.find((n) => n.name === of.name));
  const number = ([field, title, limits]) => make("label", {}, title, make("input", {
    type: "number", ...limits, "data-field": field, value: of[field] || 0,
    onchange: (event) => changeNumber(event.target, `${title} of ${of.name}`, chosen(), field),
  }));
  const setOwner = (text) => change(() => { chosen().owner = !text ? undefined : text.includes("/") ? text : `ReplicaSet/${text}`; });
  const form = make("form", { onsubmit: (event) => event.preventDefault(), onkeydown: (event) => { if (event.key === "Escape") close(); }, "aria-label": of.name },
    make("strong", {}, of.name), ...(isPod ? podFields : nodeFields).map(number));
  if (isPod) {
    form.append(
      make("label", {}, "App", make("input", { type: "text", size: "10", "data-field": "app", value: (of.labels || {}).app || "",
        onchange: (event) => change(() => { chosen().labels = withApp(chosen().labels, event.target.value.trim()); }) })),
      make("label", { title: "The pods of one owner are its replicas" }, "Owner", make("input", {
        type: "text", size: "16", "data-field": "owner", placeholder: "ReplicaSet/web", onchange: (event) => setOwner(event.target.value.trim()) })),
      make("label", {}, make("input", { type: "checkbox", "data-field": "never", checked: Boolean(of.never), onchange: (event) => change(() => { chosen().never = event.target.checked; }) }), "policy Never"),
      make("label", {}, "Node", make("select", { id: "move", "data-field": "node", onchange: (event) => movePod(of.name, event.target.value) },
        make("option", { value: "" }, "pending"), ...situation.nodes.map((n) => make("option", { value: n.name, selected: n.name === of.node }, n.name)))),
      make("button", { type: "button", id: "remove", onclick: () => {
        const node = chosen().node || "";
        removePod(of.name);
        document.querySelector(`[data-node="${CSS.escape(node)}"] [data-add]`).focus();
      } }, "Remove"));
  }
  form.append(make("button", { type: "button", onclick: close }, "Done"));
  return form;
}

const budgetFields = [["app", "over app"], ["allowed", "allows"], ["min", "min available"], ["max", "max unavailable"]];

function drawBudgets() {
  keyed($("budgets"), situation.budgets || [], buildBudget, (row, b) => {
    row.querySelector(".idle").textContent = whyIdle(b);
    for (const input of row.querySelectorAll("input")) {
      const field = input.dataset.budget;
      const value = field === "app" ? (b.labels || {}).app || "" : b[field] || (field === "allowed" ? 0 : "");
      // What the user is typing stays, unless the value itself has changed, as by Back.
      if (input !== document.activeElement || input.drawn !== value) input.value = input.drawn = value;
    }
  });
}

function buildBudget({ name }) {
  const put = (field, input) => {
    const b = situation.budgets.find((x) => x.name === name);
    const text = input.value.trim();
    if (field === "allowed") changeNumber(input, `What ${name} allows`, b, field);
    else if (field === "app") change(() => { b.labels = withApp(b.labels, text); });
    else change(() => {
      if (text) b.min = b.max = undefined; // of the two a budget has one
      b[field] = text || undefined;
    });
  };
  return make("div", { class: "budget bar" }, make("strong", {}, name),
    ...budgetFields.map(([field, title]) => make("label", {}, title, make("input", {
      ...(field === "allowed" ? { type: "number", ...amount } : { type: "text" }), "data-budget": field, onchange: (event) => put(field, event.target),
    }))),
    make("button", { type: "button", "aria-label": `Remove budget ${name}`, onclick: () => {
      change((s) => { s.budgets = s.budgets.filter((x) => x.name !== name); });
      $("add-budget").focus();
    } }, "Remove"),
    make("span", { class: "idle", role: "status" }));
}

// addBudget covers a victim if it can, so that the budget has something to show.
function addBudget() {
  change((s) => {
    s.budgets = s.budgets || [];
    let i = 1;
    while (s.budgets.some((b) => b.name === `budget-${i}`)) i++;
    const victims = ((answer && answer.victims) || []).map(find);
    const first = [...victims, ...s.pods].find((p) => p.labels && p.labels.app);
    s.budgets.push({ name: `budget-${i}`, labels: { app: first ? first.labels.app : "web" }, allowed: 0 });
  });
}

// setCount takes the last nodes away, or brings them back. Beyond those it adds copies of the last node with its pods.
function setCount(n) {
  change((s) => {
    while (s.nodes.length > n) {
      const node = s.nodes.pop();
      parked.push({ node, pods: s.pods.filter((p) => p.node === node.name) });
      s.pods = s.pods.filter((p) => p.node !== node.name);
    }
    while (s.nodes.length < n && parked.length) {
      const { node, pods } = parked.pop();
      s.nodes.push(node);
      s.pods.push(...pods);
    }
    const names = new Set([...s.pods, ...s.pending].map((p) => p.name));
    const fresh = (prefix) => {
      let i = 1;
      while (names.has(prefix + i)) i++;
      names.add(prefix + i);
      return prefix + i;
    };
    while (s.nodes.length < n) {
      const like = s.nodes[s.nodes.length - 1] || { cpu: 4000 };
      let i = s.nodes.length + 1;
      while (s.nodes.some((x) => x.name === `node-${i}`)) i++;
      const name = `node-${i}`;
      for (const p of s.pods.filter((x) => x.node === like.name)) s.pods.push({ ...p, name: fresh(p.name.replace(/-?\d+$/, "") + "-"), node: name });
      s.nodes.push({ ...like, name });
    }
  }, "slide");
}

// ---- wiring

function wire() {
  $("preset").append(make("option", { value: "", hidden: true }, "(your own)"), ...presets.map((p, i) => make("option", { value: String(i) }, p.title)));
  $("preset").addEventListener("change", (event) => load(structuredClone(presets[Number(event.target.value)])));
  for (const key of ["rules", "release", "victims", "budgetPolicy"]) {
    $(key).addEventListener("change", (event) => change((s) => { s[key] = event.target.value || undefined; }));
  }
  $("placement").addEventListener("change", (event) => change((s) => { s.gang.best = event.target.value === "best"; }));
  $("settings").addEventListener("submit", (event) => event.preventDefault());
  $("resource").addEventListener("change", drawCluster);
  $("count").addEventListener("input", (event) => setCount(Number(event.target.value)));
  wireCluster();
  $("first").addEventListener("click", () => go(0));
  $("back").addEventListener("click", () => go(step - 1));
  $("next").addEventListener("click", () => go(step + 1));
  $("last").addEventListener("click", () => go(Infinity));
  $("at").addEventListener("input", (event) => go(Number(event.target.value)));
  $("steps-part").addEventListener("toggle", drawSteps);
  $("explain-part").addEventListener("toggle", drawExplanation);
  $("compare-part").addEventListener("toggle", () => { if ($("compare-part").open) drawComparison(); });
  $("play-part").addEventListener("toggle", () => { if ($("play-part").open) startPlay(); else { stop(); play = null; drawCluster(); } });
  $("play").addEventListener("click", toggle);
  $("time").addEventListener("input", (event) => { stop(); showFrame(Number(event.target.value)); });
  $("add-budget").addEventListener("click", addBudget);
  document.querySelectorAll("[data-export]").forEach((button) => button.addEventListener("click", () => attempt(() => {
    $("exported").value = ask(button.dataset.export, situation);
    $("exported").focus();
    $("exported").select();
  })));
  $("import").addEventListener("click", () => {
    const got = attempt(() => ask("import", $("imported").value));
    if (got) load(got);
    scrollTo(0, 0); // the answer, the error and the notes are at the top
  });
  $("skip").addEventListener("click", (event) => {
    event.preventDefault(); // the address holds the situation
    $("answer").focus();
  });
  addEventListener("popstate", open); // unlike hashchange, it also fires between two steps with one address
}

// open shows the situation of the address, or the first preset. For a damaged link it shows the
// error and no decision, which could be taken for that of the link.
function open() {
  const link = location.hash.slice(1);
  try {
    load(link ? ask("open", link) : structuredClone(presets[0]), "replace");
  } catch (error) {
    stop();
    unkept = null; // the address stays, to be mended
    document.body.classList.add("damaged");
    $("preset").value = "";
    fail(new Error(`${error.message}. Check that the whole address was copied, or choose a situation.`));
  }
}

addEventListener("preemption-ready", () => {
  presets = ask("presets");
  wire();
  open();
  document.documentElement.dataset.ready = performance.now().toFixed(0);
});

const go_ = new globalThis.Go();
WebAssembly.instantiateStreaming(fetch("preemption.wasm"), go_.importObject)
  .then((result) => go_.run(result.instance))
  .catch(fail);
