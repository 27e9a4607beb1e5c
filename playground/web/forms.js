// The forms of pods, nodes and budgets.
"use strict";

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
