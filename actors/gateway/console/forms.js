// Fields for forms, and a form that stands in a page. dialog.js has the plainest fields.

import { field } from "./dialog.js";
import { h } from "./dom.js";
import { icon } from "./icons.js";

let hints = 0;

// `label` is a whole field. Screen readers read the hint after its name.
export function with_hint(label, hint) {
  hints += 1;
  label.querySelector("input, select, textarea").setAttribute("aria-describedby", `hint-${hints}`);
  return h("div", { class: "hinted" }, label, h("small", { id: `hint-${hints}` }, hint));
}

// It may stay empty, unless the attributes say `required`.
export const input_field = (name, label, attributes = {}) => field(label,
  h("input", { name, autocomplete: "off", spellcheck: "false", ...attributes }));

export const number_field = (name, label, attributes = {}) =>
  input_field(name, label, { type: "number", min: 0, step: 1, ...attributes });

export const area_field = (name, label, value = "", rows = 8) => field(label,
  h("textarea", { name, rows, spellcheck: "false" }, value));

// The form has the value "on" for a ticked box, and nothing for another one.
export const tick_field = (name, label, checked = false) => h("label", { class: "tick-field" },
  h("input", { type: "checkbox", name, checked }), h("span", {}, label));

// "a, b" → ["a", "b"]
export const items_of = (text) => text.split(",").map((item) => item.trim()).filter(Boolean);

// look: "good", "weak", "bad", or "" for a plain remark.
export const notice = (look, ...content) => h("div", { class: `notice ${look}` },
  icon({ good: "check", weak: "alert", bad: "alert" }[look] ?? "info"), h("div", {}, content));

// buttons: [{text, send, look}]; Enter presses the first one. `send` gets the fields. What it
// returns or throws appears above the buttons.
export function page_form(label, fields, buttons) {
  const result = h("div", { class: "rows", role: "status" });
  const elements = buttons.map(({ text, look }) => h("button", { class: look }, text));
  let busy = false; // a disabled button would lose the focus
  async function submit(event) {
    event.preventDefault();
    if (busy) return;
    const { send } = buttons[Math.max(0, elements.indexOf(event.submitter))];
    busy = true;
    form.setAttribute("aria-busy", "true");
    result.replaceChildren();
    try {
      result.append(...[await send(Object.fromEntries(new FormData(form))) ?? []].flat());
    } catch (refusal) {
      result.append(notice("bad", refusal.message));
    }
    busy = false;
    form.removeAttribute("aria-busy");
    if (result.firstChild) result.scrollIntoView({ block: "nearest" });
  }
  const form = h("form", { class: "rows", "aria-label": label, onsubmit: submit }, fields, result,
    h("div", { class: "choices" }, elements));
  return form;
}
