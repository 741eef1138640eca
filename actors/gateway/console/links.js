// One's own links for other people, and the way to end them.

import { address, get, remove } from "./api.js";
import { copy_field } from "./copy_field.js";
import { ask_for, open_dialog } from "./dialog.js";
import { fill, h } from "./dom.js";
import { empty } from "./empty.js";
import { moment } from "./format.js";
import { icon } from "./icons.js";
import { name_of } from "./paths.js";
import { table } from "./table.js";
import { t } from "./text.js";

export function links_page(main, { signal }) {
  const box = h("div", {}, h("div", { class: "skeleton" }));
  document.title = `${t("links")} · ZDFS`;
  main.append(h("div", { class: "top" }, h("h1", {}, t("links"))), box);

  async function load() {
    try {
      const { links } = await get(address("links"), signal);
      fill(box, links.length === 0 ? empty("link", t("no_links"), t("no_links_text"))
        : links_table(links.sort((a, b) => b.made_ms - a.made_ms), load));
    } catch (refusal) {
      fill(box, empty("alert", t("not_now"), refusal.message));
    }
  }
  load();
}

function links_table(links, changed) {
  const button = (link, text, picture, run, look = "") => h("button", { class: `quiet ${look}`,
    "aria-label": `${text}: ${name_of(link.path)}`, onclick: run }, icon(picture), text);
  const show = ({ url }) => open_dialog(t("link"), copy_field(url, t("link")));
  const end = async (link) => await ask_for({ title: t("end_link"), text: t("end_link_text"),
    button: t("end_link"), danger: true, send: () => remove(address(`links/${link.id}`)) }) &&
    changed();
  return table(t("links"), [
    [t("path"), (link) => [h("b", {}, link.path), " ",
      link.has_password && h("span", { class: "pill" }, t("with_password"))]],
    [t("until"), (link) => moment(link.expires_ms)],
    [t("visits"), ({ visits, visits_max }) => (visits_max ? `${visits} / ${visits_max}` : visits)],
    [t("actions"), (link) => h("div", { class: "row-actions" },
      button(link, t("copy"), "copy", () => show(link)),
      button(link, t("end_link"), "close", () => end(link), "danger"))],
  ], links, (link) => link.id);
}
