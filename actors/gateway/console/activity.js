// What happens in the cluster, the newest first.

import { follow } from "./event_stream.js";
import { fill, h } from "./dom.js";
import { empty } from "./empty.js";
import { event_kinds, is_detail, kind_of_event, sentence } from "./event_text.js";
import { clock, moment } from "./format.js";
import { icon } from "./icons.js";
import { t } from "./text.js";

const events_max = 1000; // older ones are forgotten here; dfsctl events has them all
const rows_max = 100;
const redraw_ms = 250; // thousands of events may come in a second

export function activity_page(main, { session, signal }) {
  let events = []; // the oldest first
  let heard = 0;
  let words = "";
  let kind = "all";
  let waiting = false; // a drawing is due
  let held = null; // what came while somebody reads

  const list = h("div", { class: "events" });
  const note = h("p", { class: "faint note" });
  const state = h("span", { class: "live", role: "status" });
  const kinds = h("div", { class: "choices", role: "group", "aria-label": t("kinds") });
  const hold = h("button", { onclick: () => {
    if (held) events = events.concat(held.events);
    held = held ? null : { events: [], count: 0 };
    draw();
  } });
  const search = h("input", { type: "search", placeholder: t("filter"), "aria-label": t("filter"),
    oninput: () => { words = search.value.toLocaleLowerCase(); draw(); } });

  function draw() {
    waiting = false;
    events = events.slice(-events_max);
    fill(hold, icon(held ? "play" : "pause"), held ? t("go_on_with", { n: held.count })
      : t("pause"));
    fill(kinds, session.admin && ["all", ...event_kinds].map((each) => h("button", {
      "aria-pressed": String(each === kind), "data-key": each,
      onclick: () => { kind = each; draw(); } }, t(`kind_${each}`))));
    const fits = (event) => (kind === "all" || kind_of_event(event) === kind) &&
      (!words || text_of(event).includes(words));
    const rows = events.filter(fits).slice(-rows_max).reverse();
    fill(list, rows.length > 0 ? h("ol", {}, rows.map((event) => row(event, session)))
      : empty("activity", t(events.length > 0 ? "nothing_found" : "quiet"), t("quiet_text")));
    fill(note, heard > rows_max && t("newest_of", { shown: rows.length, n: heard }));
  }

  main.append(
    h("div", { class: "top" }, h("h1", {}, t("activity")), state,
      h("div", { class: "search" }, icon("search"), search)),
    h("div", { class: "tools" }, hold, kinds), note, list);
  document.title = `${t("activity")} · ZDFS`;
  draw();
  follow({ since: "1h", own: 1 }, (event) => {
    if (is_detail(event)) return;
    heard += 1;
    if (held) held.count += 1;
    const kept = held?.events ?? events;
    if (kept.push(event) > 2 * events_max) kept.splice(0, events_max);
    if (waiting) return;
    waiting = true;
    setTimeout(draw, redraw_ms);
  }, signal, (connected) => {
    state.className = connected ? "live on" : "live";
    state.textContent = t(connected ? "live" : "connecting");
  });
}

const text_of = (event) =>
  `${event.topic} ${Object.values(event.fields ?? {}).join(" ")}`.toLocaleLowerCase();

// An administrator also sees the topic and the log entry, for dfsctl events.
const row = (event, { admin }) => h("li", { class: kind_of_event(event) },
h("time", { title: moment(event.time_ms) }, clock(event.time_ms)),
h("span", {}, sentence(event)),
admin && h("small", {}, event.topic, event.index ? ` #${event.index}` : ""));
