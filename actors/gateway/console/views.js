// A page with tabs. Each tab shows one view.

import { get } from "./api.js";
import { fill, h, repeat } from "./dom.js";
import { icon } from "./icons.js";
import { t } from "./text.js";

const look_ms = 2000;
const seldom_ms = 20000;

// A view is `async (signal, again) => elements`. It is drawn every two seconds, and when it calls
// `again`. A view with a form in it, or with costly requests, is `still`: only `again` redraws it.
export const still = (view) => Object.assign((...given) => view(...given), { is_still: true });

// tabs: [{href, text, current}]
export const tab_bar = (label, tabs) => h("nav", { class: "tabs view-tabs", "aria-label": label },
  tabs.map(({ href, text, current }) =>
    h("a", { href, "aria-current": current ? "page" : "false" }, text)));

// What was seen last stays on the screen while nobody answers, and the note says so.
export function show_view(main, name, view, signal) {
  const note = h("p", { class: "late", role: "status" });
  const box = h("div", { class: `view view-${name}` }, h("div", { class: "skeleton" }));
  main.append(note, box);
  let looks = 0; // an earlier look may get its answers later
  async function look() {
    const own = ++looks;
    try {
      const seen = await view(signal, look);
      if (signal.aborted || own !== looks) return;
      keep_focus(box, () => {
        if (view.is_still) box.replaceChildren();
        fill(box, seen);
      });
      fill(note);
    } catch (refusal) {
      if (refusal.name === "AbortError" || own !== looks) return;
      if (box.querySelector(".skeleton")) fill(box);
      fill(note, icon("alert"), h("span", {}, refusal.message),
        view.is_still && h("button", { onclick: look }, t("try_again")));
    }
  }
  if (view.is_still) look();
  else repeat(look, look_ms, signal);
}

// fill() replaces a control that changes. The focus goes to the same link, or to the same place.
function keep_focus(box, change) {
  const controls = () => [...box.querySelectorAll("a, button")];
  const place = controls().indexOf(document.activeElement);
  const href = document.activeElement?.href;
  change();
  if (place < 0 || document.activeElement !== document.body) return;
  (controls().find((each) => href && each.href === href) ?? controls()[place])?.focus();
}

// For a list that comes in pages. Each visit of a view has its own `signal`, and so its own place.
const starts = new WeakMap(); // signal → the `after` of each page up to the shown one
export const page_start = (signal) => starts.get(signal)?.at(-1) ?? "";
export const to_first_page = (signal) => starts.delete(signal);

// `next` is the `after` of the next page, if there is one.
export function pager(signal, next, again) {
  const before = starts.get(signal) ?? [];
  const button = (key, places) => h("button", { "data-key": places.at(-1), onclick: () => {
    starts.set(signal, places);
    again();
  } }, t(key));
  return (next || before.length > 0) && h("div", { class: "choices" },
    before.length > 0 && button("page_before", before.slice(0, -1)),
    next && button("page_after", [...before, next]));
}

// For numbers that cost more than the rest of a view. It gives the last answer to `url` at once, or
// undefined, and calls `again` when a newer one has come.
const slow_answers = new WeakMap(); // signal → {url, due_ms, answer}
export function seldom(url, signal, again) {
  if (slow_answers.get(signal)?.url !== url) slow_answers.set(signal, { url, due_ms: 0 });
  const known = slow_answers.get(signal);
  if (performance.now() >= known.due_ms) {
    known.due_ms = Infinity;
    get(url, signal).catch(() => undefined).then((answer) => {
      Object.assign(known, { answer, due_ms: performance.now() + seldom_ms });
      if (!signal.aborted) again();
    });
  }
  return known.answer;
}
