// What can be done in a folder; or, while something is chosen, with that. Both are equally high.

import { h } from "./dom.js";
import { bytes } from "./format.js";
import { icon } from "./icons.js";
import { is_folder } from "./listing.js";
import { menu_button } from "./menu.js";
import { look_back, past_bar } from "./past.js";
import { link_to } from "./router.js";
import { t } from "./text.js";

export function files_bar(view) {
  const chosen = view.listing.chosen_entries();
  if (chosen.length > 0) return chosen_bar(view, chosen);
  return view.at ? past_bar(view) : folder_bar(view);
}

function chosen_bar(view, chosen) {
  const size = chosen.reduce((sum, entry) => sum + (is_folder(entry) ? 0 : entry.size), 0);
  return h("div", { class: "chosen", role: "toolbar", "aria-label": t("actions") },
    h("button", { class: "quiet", "aria-label": t("choose_none"),
      onclick: () => view.choose_all(false) }, icon("close")),
    h("b", { title: bytes(size) }, t("chosen", { n: chosen.length })),
    view.actions().filter((item) => !item.rare).map((item) => h("button", {
      class: item.danger ? "danger quiet" : "quiet", title: item.text, "aria-label": item.text,
      onclick: () => view.actions().find(({ id }) => id === item.id).run() },
    icon(item.icon), h("span", {}, item.text))));
}

function folder_bar(view) {
  const count = view.listing.entries.length;
  return h("div", { class: "plain" },
    view.writable ? [upload_button(view), h("button", { onclick: view.new_folder },
      icon("folder_new"), h("span", {}, t("new_folder")))]
      : h("span", { class: "faint read-only" }, icon("lock"), t("read_only")),
    h("button", { class: "quiet earlier", title: t("look_back"), "aria-label": t("earlier"),
      onclick: () => look_back(view.folder) },
      icon("clock"), h("span", {}, t("earlier"))),
    h("a", { class: "button quiet earlier", href: link_to("snapshots", view.folder),
      title: t("snapshots"), "aria-label": t("snapshots") },
    icon("camera"), h("span", {}, t("snapshots"))),
    h("span", { class: "count" }, count > 0 && t("entries", { n: count })));
}

export function pick_files(view, whole_folder) {
  const input = h("input", { type: "file", multiple: true, webkitdirectory: whole_folder });
  input.addEventListener("change", () => view.send(async () => [...input.files].map((file) => ({
    file, path: file.webkitRelativePath || file.name }))));
  input.click();
}

const upload_button = (view) => menu_button({ label: t("upload"), icon: "upload",
  class: "primary" }, () => [
  { text: t("upload_files"), icon: "file", run: () => pick_files(view, false) },
  { text: t("upload_folder"), icon: "folder", run: () => pick_files(view, true) },
]);

// Typing looks among what is here; Enter looks in all folders below.
export function search_box(view) {
  const input = h("input", { type: "search", placeholder: t("search"), "aria-label": t("search"),
    title: t("search_title"), autocomplete: "off", spellcheck: "false" });
  input.addEventListener("input", () => view.filter(input.value.trim()));
  const form = h("form", { class: "search", role: "search", onsubmit: (event) => {
    event.preventDefault();
    view.search(input.value.trim());
  } }, icon("search"), input, h("kbd", { title: t("search_title") }, "↵"));
  return form;
}
