// The forms of pods, nodes and budgets.
"use strict";

// A number field is its name, its title, and the limits of its input.
const amount = { type: "number", required: true, min: 0, max: 1e9, step: 1 };
const int32 = { type: "number", required: true, min: -(2 ** 31), max: 2 ** 31 - 1, step: 1 };
const resourceFields = [["cpu", "cpu (m)", amount], ["memory", "memory (Mi)", { ...amount, step: "any" }], ["gpu", "GPUs", amount]];
const podFields = [["priority", "Priority", int32], ...resourceFields, ["start", "Start (s after 2026-01-01)", int32], ["grace", "Grace (s)", amount]];
const nodeFields = [...resourceFields, ["pods", "Pods at most (0: 110)", amount]];
const labelList = { class: "labels", autocapitalize: "none", spellcheck: "false" };

// field builds a labelled input. When the user has entered a text, parse returns its value or throws the reason against it,
// and store puts that value into the situation.
function field(title, attributes, parse, store) {
  const input = make("input", { type: "text", ...attributes, onkeydown: (event) => { if (event.key === "Escape") dropDraft(input); }, onchange: () => {
    if (input.value === input.shown) return;
    let value;
    try {
      value = parse(input.value.trim(), input);
    } catch (error) {
      dropDraft(input);
      refuse(input.parentElement, `“${title}” stays as it was: ${error.message}.`);
      return;
    }
    input.shown = undefined; // the value may be written in another way than it was typed
    change(() => store(value));
  } });
  return make("label", {}, title, input);
}

// show puts a value into a field. What the user is typing stays, unless the value itself has changed.
function show(input, value) {
  if (input.shown !== String(value)) input.value = input.shown = String(value);
}

// dropDraft forgets what was typed into a field and not entered.
function dropDraft(input) {
  if (input.shown !== undefined) input.value = input.shown;
}

function parseNumber(text, input) {
  if (input.checkValidity()) return Number(text);
  throw new Error(`it has to be a ${input.step === "any" ? "" : "whole "}number from ${input.min} to ${input.max}`);
}

function parseOwner(text) {
  if (!text) return undefined;
  const owner = text.includes("/") ? text : `ReplicaSet/${text}`;
  if (/^[^/\s]+\/[^/\s]+$/.test(owner)) return owner;
  throw new Error("it has to be a kind and a name, such as ReplicaSet/web");
}

// parseLabels reads a list such as "tier=front, shop", where a bare word is the label app.
function parseLabels(text) {
  const pairs = text.split(",").filter((entry) => entry.trim())
    .map((entry) => (entry.includes("=") ? entry.split("=") : ["app", entry]).map((part) => part.trim()));
  const labels = Object.fromEntries(pairs);
  if (Object.keys(labels).length === pairs.length && pairs.every((pair) => pair.length === 2 && /^[\w./-]+$/.test(pair[0]))) return labels;
  throw new Error("it has to be a list such as app=web, tier=front, with each key once");
}

function labelsText(labels) {
  return Object.entries(labels || {}).map(([key, value]) => `${key}=${value}`).join(", ");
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
    const name = input.dataset.field;
    if (name === "never") input.checked = Boolean(of.never);
    else if (name === "node") input.value = of.node || "";
    else show(input, { labels: labelsText(of.labels), owner: of.owner || "" }[name] ?? (of[name] || 0));
  }
}

function buildEditor(of, isPod) {
  const chosen = () => (isPod ? find(of.name) : situation.nodes.find((n) => n.name === of.name));
  const bound = (key, title, attributes, parse) => field(title, { ...attributes, "data-field": key }, parse, (value) => { chosen()[key] = value; });
  const number = ([key, title, limits]) => bound(key, title, limits, parseNumber);
  const form = make("form", { onsubmit: (event) => event.preventDefault(), onkeydown: (event) => { if (event.key === "Escape") close(); }, "aria-label": of.name },
    make("strong", {}, of.name), ...(isPod ? podFields : nodeFields).map(number));
  if (isPod) {
    form.append(
      bound("labels", "Labels", labelList, parseLabels),
      bound("owner", "Owner", { size: "16", placeholder: "ReplicaSet/web", title: "The pods of one owner are its replicas" }, parseOwner),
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

function drawBudgets() {
  keyed($("budgets"), situation.budgets || [], buildBudget, (row, b) => {
    row.querySelector(".idle").textContent = whyIdle(b);
    const values = { labels: labelsText(b.labels), allowed: b.allowed || 0, min: b.min || "", max: b.max || "" };
    for (const input of row.querySelectorAll("input")) show(input, values[input.dataset.budget]);
  });
}

function buildBudget({ name }) {
  const budget = () => situation.budgets.find((b) => b.name === name);
  const limit = (key, title) => field(title, { "data-budget": key }, (text) => ask("limit", text), (text) => {
    if (text) budget().min = budget().max = undefined; // of the two a budget has one
    budget()[key] = text || undefined;
  });
  return make("div", { class: "budget bar" }, make("strong", {}, name),
    field("selects", { ...labelList, "data-budget": "labels" }, parseLabels, (labels) => { budget().labels = labels; }),
    field("allows", { ...amount, "data-budget": "allowed" }, parseNumber, (n) => { budget().allowed = n; }),
    limit("min", "min available"), limit("max", "max unavailable"),
    make("button", { type: "button", "aria-label": `Remove budget ${name}`, onclick: () => {
      change((s) => { s.budgets = s.budgets.filter((x) => x.name !== name); });
      $("add-budget").focus();
    } }, "Remove"),
    make("span", { class: "idle", role: "status" }));
}
