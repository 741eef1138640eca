// Work in the background: how far it is, how fast it may be.

import { address, get, list_in, post } from "./api.js";
import { ask_for } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, duration, moment, number, rate } from "./format.js";
import { icon } from "./icons.js";
import { machine_name } from "./machines.js";
import { name_in, pill } from "./names.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const controlled = new Set(["repair", "rebalance", "drain"]); // the others have their own pace
const is_controlled = (id) => controlled.has(id.split("/")[0]);
const mib = 1024 * 1024;

// What moves, or was stopped by somebody, is looked at first.
const order = ["failed", "running", "paused"];
const place_of = (task) => (order.indexOf(name_in("task", task.state)) + 9) % 9;

export async function tasks_view(signal, again) {
  const [all, { jobs }, status] = await Promise.all(
    ["tasks", "jobs", "cluster"].map((kind) => get(address(kind), signal)));
  const tasks = list_in(all, "tasks").filter(({ id }) => !jobs.some(({ task }) => task.id === id))
    .sort((a, b) => place_of(a) - place_of(b));
  return [
    h("div", { class: "tools" }, h("button", { onclick: () => act("rebalance", "start", again) },
      icon("retry"), t("rebalance")), h("span", { class: "count" }, t("rebalance_text"))),
    tasks.length + jobs.length === 0 &&
      h("div", { class: "empty" }, icon("check"), h("h2", {}, t("no_tasks"))),
    h("div", { class: "cards wide" }, tasks.map((task) => card(task, status, again))),
    jobs.length > 0 && jobs_section(jobs, again),
  ];
}

function jobs_section(jobs, again) {
  const state_of = (task) => {
    const state = name_in("task", task.state);
    return task.idle && state !== "paused" ? "idle" : state;
  };
  return h("section", {}, h("h2", {}, t("jobs")), table(t("jobs"), [
    [t("name"), ({ task, purpose }) => h("div", { class: "wraps" }, h("b", {}, task.id),
      h("div", { class: "faint", lang: "en" }, purpose),
      h("div", { lang: "en" }, task.idle ? task.trouble : task.text))],
    [t("state"), ({ task }) => [pill(state_of(task)),
      task.limit > 0 && h("div", { class: "faint" }, t("limited", { rate: rate(task.limit) }))]],
    [t("last_pass"), ({ task }) => moment(task.last_pass_ms)],
    [t("job_failures"), ({ task }) => number(task.failures)],
    [t("actions"), ({ task, takes_limit }) => h("div", { class: "row-actions" },
      buttons(task, state_of(task), again, takes_limit))],
  ], jobs, ({ task }) => `${task.id} ${task.limit}`));
}

function card(task, status, again) {
  const node = Number(task.id.split("/")[1]);
  const state = name_in("task", task.state);
  const has_work = task.trouble || task.groups_left > 0;
  const is_idle = state === "waiting" && !has_work;
  const facts = [
    node > 0 && machine_name(status, "nodes", node),
    task.bytes_total > 0 && `${bytes(task.bytes_done)} / ${bytes(task.bytes_total)}`,
    task.bytes_per_second > 0 && rate(task.bytes_per_second),
    task.eta_ms > 0 && t("left", { time: duration(task.eta_ms) }),
    task.limit > 0 && t("limited", { rate: rate(task.limit) }),
  ].filter(Boolean);
  return h("article", { class: "card", "data-key": task.id },
    h("header", {}, h("h3", {}, task.id), pill(is_idle ? "idle" : state)),
    h("p", {}, task.text),
    !is_idle && task.bytes_total > 0 && h("progress", { max: String(task.bytes_total),
      value: String(task.bytes_done), "aria-label": task.id }),
    facts.length > 0 && h("p", { class: "faint" }, facts.join(" · ")),
    is_controlled(task.id) && h("footer", {},
      buttons(task, state, again)));
}

function buttons(task, state, again, takes_limit = true) {
  const button = (action, text, run) => h("button", { "aria-label": `${text}: ${task.id}`,
    "data-key": `${action} ${task.id}`, onclick: run }, text);
  const plain = (action) => button(action, t(action), () => act(task.id, action, again));
  return [
    plain(state === "paused" ? "resume" : "pause"),
    takes_limit && button("limit", t("limit"), () => limit(task, again)),
    is_controlled(task.id) && task.kind !== "repair" && state !== "done" && plain("abort"),
  ];
}

async function act(id, action, again) {
  const of_job = action === "pause" && !is_controlled(id);
  const done = await ask_for({ title: `${t(action)}: ${id}`,
    text: t(of_job ? "job_pause_text" : `task_${action}_text`),
    button: t(action), danger: action === "abort",
    send: () => post(address("tasks", `/${id}`), { action }) });
  if (done) toast(t("task_told", { id }));
  again();
}

async function limit(task, again) {
  const now = task.limit ? String(Math.round(task.limit / mib)) : "";
  await ask_for({ title: `${t("limit")}: ${task.id}`, button: t("limit"),
    text: t(is_controlled(task.id) ? "limit_text" : "job_limit_text"),
    fields: h("label", {}, h("span", {}, t("limit_unit")), h("input", { name: "rate", value: now,
      type: "number", min: "0", step: "1" })),
    send: ({ rate: wanted }) => post(address("tasks", `/${task.id}`), {
      action: "limit", limit: Number(wanted) * mib }) });
  again();
}
