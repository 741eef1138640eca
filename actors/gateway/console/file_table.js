// The table of a folder: rows one can choose, open and drag, by pointer or by keyboard.

import { h } from "./dom.js";
import { bytes, moment, when } from "./format.js";
import { icon } from "./icons.js";
import { Listing, is_folder } from "./listing.js";
import { folder_of, join } from "./paths.js";
import { is_special, picture_of } from "./kinds.js";
import { link_to } from "./router.js";
import { t } from "./text.js";

// A folder of thousands appears at once: rows are added as one scrolls.
export const rows_at_once = 300;

export const path_in = (folder, entry) => entry.path ?? join(folder, entry.name);

// Those of the past stay there.
export const link_of = ({ folder, at }, entry) => (is_folder(entry)
  ? link_to("files", path_in(folder, entry), at && { at })
  : link_to("files", folder, { ...(at && { at }), open: entry.path ?? entry.name }));

// `view` has folder, at, listing, people; `in_reach` is the key of the row that Tab leads to.
export function file_table(view, rows_max, in_reach) {
  const { folder, listing } = view;
  const rows = listing.visible();
  const all = rows.length > 0 && rows.every((entry) => listing.chosen.has(Listing.key_of(entry)));
  const focus = rows.some((entry) => Listing.key_of(entry) === in_reach)
    ? in_reach : rows.length && Listing.key_of(rows[0]);
  return h("table", { class: "files", role: "grid", "aria-multiselectable": "true",
    "aria-label": t("files_in", { path: folder }), "aria-rowcount": rows.length + 1 },
  h("thead", {}, h("tr", {},
    h("th", { class: "tick" }, h("input", { type: "checkbox", "data-do": "all", checked: all,
      "aria-label": t("choose_all") })),
    title("name", listing), title("size", listing), title("modified_ms", listing),
    h("th", { class: "owner" }, t("owner")),
    h("th", { class: "end" }, h("span", { class: "unseen" }, t("actions"))))),
  h("tbody", {}, rows.slice(0, rows_max).map((entry) =>
    row_of(view, entry, Listing.key_of(entry) === focus))));
}

function title(by, listing) {
  const sorted = listing.sort.by === by;
  const order = sorted ? (listing.sort.down ? "descending" : "ascending") : undefined;
  return h("th", { class: by, "aria-sort": order },
    h("button", { "data-do": "sort", "data-by": by }, t(by), icon("sort")));
}

function row_of(view, entry, in_reach) {
  const key = Listing.key_of(entry);
  const chosen = view.listing.chosen.has(key);
  return h("tr", { "data-key": key, "aria-selected": String(chosen), draggable: "true",
    tabindex: in_reach ? "0" : "-1", class: is_folder(entry) ? "folder" : "" },
  h("td", { class: "tick" }, h("input", { type: "checkbox", tabindex: "-1", checked: chosen,
    "data-do": "tick", "aria-label": t("choose", { name: entry.name }) })),
  h("td", { class: "name" }, icon(picture_of(entry)),
    h("a", { href: link_of(view, entry), tabindex: "-1", draggable: "false" }, entry.name),
    entry.path && h("small", {}, folder_of(entry.path))),
  h("td", { class: "size" }, is_folder(entry) || is_special(entry) ? "–" : bytes(entry.size)),
  h("td", { class: "modified_ms", title: moment(entry.modified_ms) }, when(entry.modified_ms)),
  h("td", { class: "owner" }, String(view.people.get(entry.uid) || entry.uid)),
  h("td", { class: "end" }, h("button", { class: "quiet", "data-do": "menu", tabindex: "-1",
    "aria-haspopup": "menu", "aria-label": t("more_about", { name: entry.name }) }, icon("more"))));
}
