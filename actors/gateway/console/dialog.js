// Questions in the middle of the screen. The browser keeps the focus inside and closes with Escape.

import { h } from "./dom.js";
import { icon } from "./icons.js";
import { t } from "./text.js";

// Shows `content` until it is closed; `closed` is called then.
export function open_dialog(title, content, { closed = () => {}, wide, roomy } = {}) {
  const dialog = h("dialog", { class: wide ? "wide" : roomy && "roomy", "aria-label": title },
    h("div", { class: "head" }, h("h2", {}, title),
      h("button", { class: "quiet", "aria-label": t("close"), onclick: () => dialog.close() },
        icon("close"))),
    content);
  dialog.addEventListener("click", (event) => event.target === dialog && dialog.close());
  dialog.addEventListener("close", () => { dialog.remove(); closed(); });
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

// Asks with a form. `send` gets the fields and may throw, which is shown; the answer is what it
// returned, or undefined when somebody thought better of it. `roomy` is for long lines.
export function ask_for({ title, fields = [], text, button, danger = false, roomy = false, send }) {
  return new Promise((resolve) => {
    let answer;
    const refused = h("p", { class: "refused", role: "alert" });
    const yes = h("button", { class: danger ? "danger" : "primary" }, button);
    const form = h("form", { onsubmit: submit }, text && h("p", {}, text), fields, refused,
      h("div", { class: "buttons" },
        h("button", { type: "button", onclick: () => dialog.close() }, t("cancel")), yes));

    async function submit(event) {
      event.preventDefault();
      yes.disabled = true;
      refused.textContent = "";
      try {
        answer = (await send(Object.fromEntries(new FormData(form)))) ?? true;
        dialog.close();
      } catch (refusal) {
        refused.textContent = refusal.message;
        yes.disabled = false;
        if (!dialog.contains(document.activeElement)) yes.focus();
      }
    }
    const dialog = open_dialog(title, form, { closed: () => resolve(answer), roomy });
    (form.querySelector("input, select, textarea") ?? yes).focus();
  });
}

// For each action that destroys something for good. `text` says what is lost. Nothing is sent until
// the person has typed `name`. The other options are those of ask_for().
export function ask_to_destroy({ name, fields = [], send, ...options }) {
  // An input drops line breaks, and nobody sees spaces at the ends.
  const plain = (text) => text.replace(/[\r\n]/g, "").trim().normalize();
  return ask_for({ ...options, danger: true,
    fields: [fields, field(t("type_name", { name }), h("input", { name: "typed_name",
      autocomplete: "off", autocapitalize: "none", spellcheck: "false" }))],
    send: ({ typed_name, ...others }) => {
      if (plain(typed_name) !== plain(name)) throw new Error(t("name_differs", { name }));
      return send(others);
    } });
}

// Shows a result, such as a secret that appears only once. It resolves when the dialog is closed.
export const tell = (title, ...content) => new Promise((closed) => {
  const done = h("button", { class: "primary", onclick: () => dialog.close() }, t("done_button"));
  const dialog = open_dialog(title, h("div", { class: "rows" }, content,
    h("div", { class: "buttons" }, done)), { closed, roomy: true });
});

export const field = (label, control) => h("label", {}, h("span", {}, label), control);

// choices: [[value, text]]
export const select = (name, choices, chosen) => h("select", { name },
  choices.map(([value, text]) => h("option", { value, selected: value === chosen }, text)));

export const text_field = (name, label, value = "") => h("label", {}, h("span", {}, label),
  h("input", { name, value, required: true, autocomplete: "off", spellcheck: "false" }));
