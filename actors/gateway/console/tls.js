// The TLS of the cluster, on the page of the settings.

import { address, get, post } from "./api.js";
import { ask_for } from "./dialog.js";
import { h } from "./dom.js";
import { moment } from "./format.js";
import { area_field, input_field, items_of, notice, with_hint } from "./forms.js";
import { authority_link } from "./new_key.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

export async function tls_section(signal, again) {
  // Heads of an earlier release do not know the question.
  const status = await get(address("tls"), signal).catch(() => null);
  if (!status) return null;
  const { source, names, fingerprint, gateways } = status;
  async function send(order) {
    const { remarks } = await post(address("tls"), order);
    toast([t("settings_saved"), ...remarks].join(" "), { bad: remarks.length > 0 });
    // The gateway redirects the page, but refuses its requests.
    if (source === "none" && location.protocol === "http:") location.reload();
    else if (order.action !== "off") again();
  }
  const button = (title, text, order, fields = () => []) => h("button", {
    onclick: () => ask_for({ title, text, button: title, fields: fields(),
      send: (given) => send(order(given)) }) }, title);
  return h("section", {},
    h("div", { class: "section-head" }, h("h2", {}, "HTTPS")),
    source === "none" && notice("weak", t("tls_is_off")),
    h("div", { class: "tools" },
      source !== "stored" && button(t(source === "none" ? "tls_on" : "tls_names"), t("tls_on_text"),
        (given) => ({ action: "on", names: given.names.trim() ? items_of(given.names) : [""] }),
        () => [with_hint(input_field("names", t("tls_names"), { value: names.join(", ") }),
          t("tls_names_text"))]),
      button(t("tls_set"), t("tls_set_text"), (given) => ({ action: "set", ...given }),
        () => [area_field("chain", t("tls_chain")), area_field("key", t("tls_key"))]),
      source === "stored" && button(t("tls_unset"), t("tls_on_text"), () => ({ action: "unset" })),
      source === "authority" && button(t("tls_new_authority"), t("tls_new_authority_text"),
        () => ({ action: "new-authority" })),
      source !== "none" && button(t("tls_off"), t("tls_off_text"), () => ({ action: "off" }))),
    source === "authority" && h("p", { class: "wraps" }, authority_link(), " ",
      h("span", { class: "faint" }, `SHA-256 ${fingerprint}`)),
    source !== "none" && table("HTTPS", [
      [t("name"), (each) => h("div", { class: "wraps" }, h("b", {}, each.gateway),
        h("div", { class: "faint" }, each.names.join(", ")))],
      [t("tls_certificate"), (each) => t(`tls_from_${each.source}`)],
      [t("until"), (each) => (each.ends_ms ? moment(each.ends_ms) : "–")],
    ], gateways, (each) => each.gateway));
}
