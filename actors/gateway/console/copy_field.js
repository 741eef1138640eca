// An address to pass on, with a button that copies it.

import { h } from "./dom.js";
import { icon } from "./icons.js";
import { t } from "./text.js";

export function copy_field(address, label) {
  const url = new URL(address, location.href).href;
  const field = h("input", { readonly: true, value: url, "aria-label": label,
    onfocus: () => field.select() });
  const copy = h("button", { type: "button", class: "primary", onclick: async () => {
    field.select();
    // Without TLS browsers have no clipboard for pages; what is selected can still be copied.
    await navigator.clipboard?.writeText(url).catch(() => {});
    if (!navigator.clipboard) document.execCommand("copy");
    copy.replaceChildren(icon("check"), t("copied"));
  } }, icon("copy"), t("copy"));
  return h("div", { class: "link" }, field, copy);
}
