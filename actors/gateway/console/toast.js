// Short notes at the edge of the screen. They say what was done, and may offer to undo it.

import { h } from "./dom.js";
import { icon } from "./icons.js";
import { t } from "./text.js";

const box = h("div", { class: "toasts", role: "status", "aria-live": "polite", popover: "manual" });
export const toasts = () => box;

const short_ms = 5000;
const long_ms = 12000; // with something to do, or to read twice

// action: {text, run}. The note waits while the pointer or the focus is on it.
export function toast(text, { bad = false, action } = {}) {
  let timer;
  const close = () => { clearTimeout(timer); note.remove(); };
  const wait = () => { timer = setTimeout(close, bad || action ? long_ms : short_ms); };
  const note = h("div", { class: bad ? "toast bad" : "toast" },
    icon(bad ? "alert" : "check"), h("span", {}, text),
    action && h("button", { onclick: () => { close(); action.run(); } }, action.text),
    h("button", { class: "quiet", "aria-label": t("close"), onclick: close }, icon("close")));
  for (const event of ["pointerenter", "focusin"]) {
    note.addEventListener(event, () => clearTimeout(timer));
  }
  for (const event of ["pointerleave", "focusout"]) note.addEventListener(event, wait);
  show_note(note);
  wait();
}

export function show_note(note) {
  box.append(note);
  if (box.matches(":popover-open")) box.hidePopover();
  box.showPopover(); // above all dialogs that are open
}
