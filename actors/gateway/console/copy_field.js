// Text to pass on, with a button that copies it.

import { h } from "./dom.js";
import { icon } from "./icons.js";
import { t } from "./text.js";

// `select` marks the text on the page.
function copy_button(text, select, attributes) {
  const copy = h("button", { type: "button", ...attributes, onclick: async () => {
    select();
    // Without TLS browsers have no clipboard for pages; what is selected can still be copied.
    await navigator.clipboard?.writeText(text).catch(() => {});
    if (!navigator.clipboard) document.execCommand("copy");
    copy.replaceChildren(icon("check"), t("copied"));
  } }, icon("copy"), t("copy"));
  return copy;
}

// An address, which may be relative to the page.
export function copy_field(address, label) {
  const url = new URL(address, location.href).href;
  const field = h("input", { readonly: true, value: url, "aria-label": label,
    onfocus: () => field.select() });
  return h("div", { class: "link" }, field,
    copy_button(url, () => field.select(), { class: "primary" }));
}

// A command, a secret or a file of settings, of any number of lines.
export function copy_block(text, label) {
  const block = h("pre", { class: "text", tabindex: "0", role: "region", "aria-label": label },
    text);
  return h("div", { class: "copy-block" }, h("div", {}, h("b", {}, label),
    copy_button(text, () => getSelection().selectAllChildren(block),
      { "aria-label": t("copy_of", { name: label }) })), block);
}
