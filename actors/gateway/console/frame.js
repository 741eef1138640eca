// The bar on top: where one can go, and who one is.

import { address, remove } from "./api.js";
import { h } from "./dom.js";
import { icon } from "./icons.js";
import { later_parts } from "./load_later.js";
import { menu_button } from "./menu.js";
import { show_own_quota } from "./own_quota.js";
import { ask_for_password } from "./password.js";
import { go, link_to } from "./router.js";
import { logo_address } from "./site.js";
import { choose_language, language, languages, t } from "./text.js";
import { is_dark, switch_theme } from "./theme.js";
import { toast } from "./toast.js";

export function frame(session, { redraw, renewed, logged_out }) {
  const home = link_to("files", session.home || "/");
  const link = (page, picture) => h("a", { href: page === "files" ? home : link_to(page),
    "data-page": page }, icon(picture), h("span", {}, t(page)));
  return h("header", { class: "bar" },
    h("a", { class: "skip", href: "#main", onclick: skip }, t("skip")),
    h("a", { class: "brand", href: home },
      h("img", { src: logo_address, alt: "", width: "28", height: "28" }), h("b", {}, "ZDFS")),
    h("nav", { "aria-label": t("pages") },
      link("files", "folder"),
      !session.insecure && link("shared", "people"),
      !session.insecure && link("links", "link"),
      link("buckets", "bucket"),
      link("trash", "trash"),
      session.admin && link("cluster", "cluster"),
      link("activity", "activity")),
    looks(redraw),
    session.insecure ? h("span", { class: "who", title: t("insecure_text") }, t("insecure"))
      : menu_button({ label: session.user, icon: "user", class: "quiet who" }, () => [
        { text: t("own_keys"), icon: "key", run: () => go("keys") },
        { text: t("own_quota"), icon: "info", run: () => show_own_quota(session) },
        !session.source && { text: t("change_password"), icon: "lock", run: async () => {
          const changed = await ask_for_password();
          if (changed) renewed(changed, t("password_changed"));
        } },
        !session.source && { text: t("second_factor"), icon: "lock", run: async () => {
          const changed = await (await later_parts())?.manage_factor(session)
            .catch(({ message }) => { toast(message, { bad: true }); });
          if (changed) renewed(changed, t("factor_is_on"));
        } },
        { text: t("log_out"), icon: "logout", run: () => log_out(logged_out) },
      ].filter(Boolean)));
}

function skip(event) {
  event.preventDefault(); // the address says where one is
  document.getElementById("main").focus();
}

// Language and light, which are also there before the log-in.
export function looks(redraw) {
  const others = Object.keys(languages).filter((name) => name !== language());
  const light = h("button", { class: "quiet", title: t("light_or_dark"),
    "aria-label": t("light_or_dark"), onclick: turn }, icon(is_dark() ? "sun" : "moon"));
  function turn() {
    switch_theme();
    light.replaceChildren(icon(is_dark() ? "sun" : "moon"));
  }
  return h("div", { class: "looks" },
    others.map((name) => h("button", { class: "quiet", lang: name, onclick: () => {
      choose_language(name);
      redraw();
    } }, languages[name])),
    light);
}

async function log_out(logged_out) {
  try {
    await remove(address("session"));
    logged_out();
  } catch (refusal) {
    if (refusal.status === 401) return logged_out();
    toast(refusal.message, { bad: true });
  }
}
