// Sharing: by a link for those who have no account, or with users.

import { address, post } from "./api.js";
import { copy_field } from "./copy_field.js";
import { field, open_dialog } from "./dialog.js";
import { fill, h } from "./dom.js";
import { moment } from "./format.js";
import { name_of } from "./paths.js";
import { share_with_users } from "./share_users.js";
import { t } from "./text.js";

const day_ms = 86400000;
const in_days = (days) => new Date(Date.now() + days * day_ms);
// As <input type="date"> has it, in the time of this place.
const date_text = (date) => [date.getFullYear(), date.getMonth() + 1, date.getDate()]
  .map((part) => String(part).padStart(2, "0")).join("-");

export function share(path, is_folder = false) {
  const ways = { by_link: () => share_by_link(path),
    with_users: () => share_with_users(path, is_folder) };
  const box = h("div", { class: "share" });
  function choose(chosen) {
    box.replaceChildren(h("nav", { class: "choices", "aria-label": t("share") },
      Object.keys(ways).map((way) => h("button", { "aria-pressed": String(way === chosen),
        onclick: () => { choose(way); box.querySelector("[aria-pressed=true]").focus(); } },
      t(way)))), ways[chosen]());
  }
  choose("by_link");
  open_dialog(t("share_title", { name: name_of(path) || t("top_folder") }), box);
}

function share_by_link(path) {
  const box = h("div");
  const until = h("input", { type: "date", required: true, min: date_text(in_days(1)),
    max: date_text(in_days(364)), value: date_text(in_days(7)) });
  const password = h("input", { type: "password", autocomplete: "new-password" });
  const visits = h("input", { type: "number", min: 1, max: 1000000, placeholder: t("any_number") });
  const refused = h("p", { class: "refused", role: "alert" });
  box.append(h("form", { onsubmit: make }, h("p", {}, t("share_text")),
    h("div", { class: "choices" }, [1, 7, 30].map((days) => h("button", { type: "button",
      onclick: () => { until.value = date_text(in_days(days)); } }, t("days", { n: days })))),
    field(t("share_until"), until), field(t("optional_password"), password),
    field(t("visits_max"), visits),
    refused, h("div", { class: "buttons" }, h("button", { class: "primary" }, t("make_link")))));

  async function make(event) {
    event.preventDefault();
    try {
      const link = await post(address("link", path), { password: password.value || undefined,
        expires_ms: new Date(`${until.value}T23:59:59`).getTime(),
        visits_max: Number(visits.value) });
      fill(box, h("p", {}, t("share_made", { until: moment(link.expires_ms) })),
        copy_field(link.url, t("link")));
      box.querySelector("button").focus();
    } catch (refusal) {
      refused.textContent = refusal.message;
    }
  }
  return box;
}
