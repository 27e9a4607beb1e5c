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
let keeping = 0; // the timer of the address
let keyIsDown = false;
let stepIsOpen = false; // the key or drag that has made the latest step of the history goes on
let parked = []; // the nodes that the slider has taken away, each with its pods

// ---- state and address

// change edits the situation, which is no preset any more.
function change(edit, isHeld) {
  asStep(() => {
    situation.title = undefined;
    $("preset").value = "";
    edit(situation);
    refresh();
  }, isHeld);
}

function load(next) {
  asStep(() => present(next, []));
}

// asStep makes a change a step of the browser's history. The changes of a held key or a drag share one step, or they would
// push the user's cluster out of the history. A step holds the situation itself, because the address is written later.
function asStep(something, isHeld = keyIsDown) {
  if (!isHeld) closeStep();
  something();
  if (stepIsOpen || JSON.stringify(situation) === JSON.stringify(history.state?.situation)) return;
  history.pushState({ situation, parked }, "");
  stepIsOpen = isHeld;
}

// closeStep writes the last of a step's changes. Browsers limit how often the history may be written.
function closeStep() {
  if (stepIsOpen) history.replaceState({ situation, parked }, "");
  stepIsOpen = false;
}

function present(next, parkedNodes) {
  parked = parkedNodes;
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
  refusal.remove();
  $("exported").value = "";
  answer = attempt(decide);
  const answered = performance.now();
  step = Math.max(0, steps() - 1);
  draw();
  const drawn = performance.now();
  clearTimeout(later);
  clearTimeout(keeping);
  keeping = setTimeout(keep, 300); // Packing many pods takes a moment.
  requestAnimationFrame(() => {
    clearTimeout(later);
    later = setTimeout(() => {
      const took = { library: answered - began, drawing: drawn - answered, shown: performance.now() - began };
      document.documentElement.dataset.took = JSON.stringify(took);
      if ($("compare-part").open) drawComparison();
      if ($("play-part").open) startPlay();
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

// keep writes the situation into the address.
function keep() {
  attempt(() => history.replaceState({ situation, parked }, "", "#" + ask("link", situation)));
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
  $("editor").scrollIntoView({ block: "nearest" });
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

// addBudget covers a victim if it can, so that the budget has something to show.
function addBudget() {
  change((s) => {
    s.budgets = s.budgets || [];
    let i = 1;
    while (s.budgets.some((b) => b.name === `budget-${i}`)) i++;
    const victims = ((answer && answer.victims) || []).map(find);
    const labels = [...victims, ...s.pods].find((p) => labelsText(p.labels))?.labels || { app: "web" };
    s.budgets.push({ name: `budget-${i}`, labels: labels.app ? { app: labels.app } : { ...labels }, allowed: 0 });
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
  }, true);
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
  document.querySelectorAll("[data-export]").forEach((button) => onClick(button, () => {
    $("exported").value = ask(button.dataset.export, situation);
    $("exported").focus();
    $("exported").select();
  }));
  onClick($("import"), () => {
    load(ask("import", $("imported").value));
    scrollTo(0, 0); // the answer and the notes are at the top
  });
  $("skip").addEventListener("click", (event) => {
    event.preventDefault(); // the address holds the situation
    $("answer").focus();
  });
  for (const type of ["keydown", "keyup", "pointerdown", "pointerup"]) {
    addEventListener(type, (event) => {
      if (!event.repeat) closeStep();
      keyIsDown = type === "keydown";
    }, { capture: true });
  }
  addEventListener("popstate", open); // unlike hashchange, it also fires between two steps with one address
}

// open shows the situation of the history's step, or of the address, or the first preset. For a damaged
// link it shows the error and no decision, which could be taken for that of the link.
function open() {
  dropDraft(document.activeElement); // or the field would enter it into the next situation when it loses the focus
  stepIsOpen = false;
  const link = location.hash.slice(1);
  const kept = structuredClone(history.state);
  try {
    present(kept?.situation ?? (link ? ask("open", link) : structuredClone(presets[0])), kept?.parked ?? []);
  } catch (error) {
    stop();
    clearTimeout(keeping); // The address stays, to be mended.
    document.body.classList.add("damaged");
    $("preset").value = "";
    fail(new Error(`${error.message}. Check that the whole address was copied, or choose a situation.`));
  }
}

addEventListener("preemption-ready", () => {
  $("loading").hidden = true;
  presets = ask("presets");
  wire();
  open();
  document.documentElement.dataset.ready = performance.now().toFixed(0);
});

const go_ = new globalThis.Go();
WebAssembly.instantiateStreaming(fetch("preemption.wasm"), go_.importObject)
  .then((result) => go_.run(result.instance))
  .catch((error) => {
    $("loading").hidden = true;
    fail(new Error(`The library could not be loaded. Check your connection, and reload the page. The browser says: ${error.message}`));
  });
