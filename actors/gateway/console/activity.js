// What happens in the cluster, the newest first.

import { ActivityFeed } from "./activity_feed.js";
import { address, get } from "./api.js";
import { follow } from "./event_stream.js";
import { fill, h } from "./dom.js";
import { empty } from "./empty.js";
import { event_kinds, is_detail, kind_of_event, sentence } from "./event_text.js";
import { clock, moment } from "./format.js";
import { icon } from "./icons.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const rows_at_once = 100;
const redraw_ms = 250; // thousands of events may come in a second

async function read_activity(until, signal) {
  const page = await get(address("activity", "", { until, own: 1 }), signal);
  return { ...page, events: page.events.filter((event) => !is_detail(event)) };
}

export function activity_page(main, { session, signal }) {
  const feed = new ActivityFeed(read_activity);
  let rows_max = rows_at_once;
  let words = "";
  let kind = "all";
  let begun = false; // the newest events are there
  let waiting = false; // a drawing is due
  let held = null; // during a pause: {feed as it was, count of later events}

  const list = h("div", { class: "events" });
  const note = h("p", { class: "faint note" });
  const older = h("p");
  const state = h("span", { class: "live", role: "status" });
  const kinds = h("div", { class: "choices", role: "group", "aria-label": t("kinds") });
  const hold = h("button", { onclick: () => {
    held = held ? null : { feed: feed.copy(), count: 0 };
    draw();
  } });
  const search = h("input", { type: "search", placeholder: t("filter"), "aria-label": t("filter"),
    oninput: () => { words = search.value.toLocaleLowerCase(); draw(); } });

  const shown = () => held?.feed ?? feed;
  const fitting = () => shown().events.filter((event) =>
    (kind === "all" || kind_of_event(event) === kind) &&
    (!words || text_of(event).includes(words)));

  function draw() {
    waiting = false;
    fill(hold, icon(held ? "play" : "pause"), held ? t("go_on_with", { n: held.count })
      : t("pause"));
    fill(kinds, session.admin && ["all", ...event_kinds].map((each) => h("button", {
      "aria-pressed": String(each === kind), "data-key": each,
      onclick: () => { kind = each; draw(); } }, t(`kind_${each}`))));
    const found = fitting();
    const rows = found.slice(-rows_max).reverse();
    const has_older = found.length > rows.length || shown().next > 0;
    const title = t(shown().events.length > 0 || has_older ? "nothing_found" : "quiet");
    fill(list, rows.length > 0 ? h("ol", {}, rows.map((event) => row(event, session)))
      : begun ? empty("activity", title, t("quiet_text")) : h("div", { class: "skeleton" }));
    fill(note, has_older && rows.length > 0 && t("newest_events", { n: rows.length }));
    fill(older, has_older && h("button", { onclick: show_older }, t("show_older")));
  }

  async function fill_rows() {
    await shown().extend(() => fitting().length >= rows_max, signal).catch((refusal) => {
      if (!signal.aborted) toast(refusal.message, { bad: true });
    });
    begun = true;
    draw();
  }

  function show_older() {
    rows_max = Math.min(rows_max, fitting().length) + rows_at_once;
    fill_rows();
  }

  async function resume(since, ended) {
    const from = await feed.resume(since, ended).catch((refusal) => {
      if (refusal.name !== "unsupported") throw refusal;
      return since ?? "1h"; // heads of an earlier release tell only the oldest events first
    });
    if (from !== since) fill_rows();
    return from;
  }

  function heard(event) {
    if (is_detail(event)) return;
    if (held) held.count += 1;
    feed.add(event);
    if (waiting) return;
    waiting = true;
    setTimeout(draw, redraw_ms);
  }

  main.append(
    h("div", { class: "top" }, h("h1", {}, t("activity")), state,
      h("div", { class: "search" }, icon("search"), search)),
    h("div", { class: "tools" }, hold, kinds), note, list, older);
  document.title = `${t("activity")} · ZDFS`;
  draw();
  follow({ own: 1 }, heard, signal, { resume, connected: (connected) => {
    state.className = connected ? "live on" : "live";
    state.textContent = t(connected ? "live" : "connecting");
  } });
}

const text_of = (event) =>
  `${event.topic} ${Object.values(event.fields ?? {}).join(" ")}`.toLocaleLowerCase();

// An administrator also sees the topic and the log entry, for dfsctl events.
const row = (event, { admin }) => h("li", { class: kind_of_event(event) },
h("time", { title: moment(event.time_ms) }, clock(event.time_ms)),
h("span", {}, sentence(event)),
admin && h("small", {}, event.topic, event.index ? ` #${event.index}` : ""));
