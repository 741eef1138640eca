// One file: what is in it, what it was before, and where it is kept.

import { address, get } from "./api.js";
import { open_dialog } from "./dialog.js";
import { fill, h } from "./dom.js";
import { download } from "./file_actions.js";
import { bytes, moment } from "./format.js";
import { icon } from "./icons.js";
import { kept_view } from "./kept.js";
import { is_special } from "./kinds.js";
import { name_of } from "./paths.js";
import { preview } from "./preview.js";
import { preview_steps } from "./preview_steps.js";
import { share } from "./share.js";
import { t } from "./text.js";
import { versions_view } from "./versions.js";

const content_view = (path, info, { at, signal }) => preview({ ...info, name: name_of(path) },
  (query) => address("files", path, { at, v: info.version, ...query }), signal);
const views = { preview: content_view, versions: versions_view, kept: kept_view };

// Where blocks live is for administrators to know. With `at`, the file as it was then.
const views_for = ({ admin }, at) => (at ? ["preview"]
  : Object.keys(views).filter((name) => admin || name !== "kept"));

// `changed` is called when an older version was brought back.
export function open_file_panel(path, { at, session, changed, neighbours, closed }) {
  const names = views_for(session, at);
  const stop = new AbortController();
  const about = h("p", { class: "faint about" }, "\u00a0");
  const tabs = h("div", { role: "tablist", class: "tabs", "aria-label": t("about_file") });
  const body = h("div", { role: "tabpanel", class: "panel-body", tabindex: "0" });
  const steps = preview_steps(neighbours);
  const box = h("div", { class: "file-panel" },
    h("div", { class: "sub" }, about, steps.box,
      h("button", { class: "quiet", onclick: () => download(path, at) }, icon("download"),
        h("span", {}, t("download"))),
      !at && !session.insecure && h("button", { class: "quiet", onclick: () => share(path) },
        icon("link"), h("span", {}, t("share")))),
    tabs, body);
  let shown = "";

  async function choose(name) {
    shown = name;
    fill(tabs, names.map((key) => h("button", { role: "tab", "data-key": key,
      "aria-selected": String(key === name), tabindex: key === name ? "0" : "-1",
      onclick: () => choose(key) }, t(key))));
    body.setAttribute("aria-label", t(name));
    body.replaceChildren(h("div", { class: "skeleton" }));
    try {
      const info = await get(address("stat", path, { at }), stop.signal);
      about.textContent = info.type === "link" ? `→ ${info.target}`
        : `${bytes(info.size)} · ${moment(info.modified_ms)}`;
      if (is_special(info)) {
        about.textContent = t(`type_${info.type.replace("-", "_")}`);
        about.parentNode.replaceChildren(about, steps.box);
        tabs.remove();
      }
      const view = await views[name](path, info, { at, signal: stop.signal, again: () => {
        changed();
        choose(name);
      } });
      if (shown === name) body.replaceChildren(view);
    } catch (refusal) {
      if (refusal.name === "AbortError" || shown !== name) return;
      body.replaceChildren(h("div", { class: "empty", role: "alert" }, icon("alert"),
        h("p", {}, refusal.message)));
    }
  }

  tabs.addEventListener("keydown", (event) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    choose(names.at((names.indexOf(shown) + step) % names.length));
    tabs.querySelector(`[aria-selected="true"]`).focus();
  });
  choose("preview");
  const dialog = open_dialog(name_of(path), box, { wide: true,
    closed: () => { stop.abort(); closed(); } });
  steps.listen(dialog);
  return { close: () => dialog.close(), redraw: steps.redraw };
}
