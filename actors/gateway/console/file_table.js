// The table of a folder: rows one can choose, open and drag, by pointer or by keyboard.

import { h } from "./dom.js";
import { bytes, moment, when } from "./format.js";
import { icon } from "./icons.js";
import { Listing, is_folder } from "./listing.js";
import { folder_of, join } from "./paths.js";
import { is_partial, is_special, picture_of } from "./kinds.js";
import { owner_name } from "./people.js";
import { link_to } from "./router.js";
import { t } from "./text.js";

// A long table has only the rows near the screen. Empty rows stand for the others.
export const row_px = 43; // as in style.css
const all_rows_max = 120;
const step_rows = 10;

// [first, end) of the rows to draw, when the top of the table is at `top_px` of the screen.
export function rows_in_sight(count, top_px) {
  if (count <= all_rows_max) return [0, count];
  const drawn = Math.ceil(innerHeight / row_px) + 3 * step_rows;
  const first = (Math.floor(-top_px / row_px / step_rows) - 1) * step_rows;
  const begin = Math.max(0, Math.min(first, count - drawn));
  return [begin, Math.min(begin + drawn, count)];
}

const gap = (rows) => rows > 0 && h("tr", { class: "gap", "aria-hidden": "true" },
  h("td", { height: rows * row_px }));

export const path_in = (folder, entry) => entry.path ?? join(folder, entry.name);

// Those of the past stay there.
export const link_of = ({ folder, at }, entry) => (is_folder(entry)
  ? link_to("files", path_in(folder, entry), at && { at })
  : link_to("files", folder, { ...(at && { at }), open: entry.path ?? entry.name }));

// `view` has folder, at and listing; `in_reach` is the key of the row that Tab leads to.
export function file_table(view, [first, end], in_reach) {
  const { folder, listing } = view;
  const rows = listing.visible();
  const all = rows.length > 0 && rows.every((entry) => listing.chosen.has(Listing.key_of(entry)));
  const drawn = rows.slice(first, end);
  const focus = drawn.find((entry) => Listing.key_of(entry) === in_reach) ?? drawn[0];
  return h("table", { class: "files", role: "grid", "aria-multiselectable": "true",
    "aria-label": t("files_in", { path: folder }), "aria-rowcount": rows.length + 1 },
  h("thead", {}, h("tr", { "aria-rowindex": 1 },
    h("th", { class: "tick" }, h("input", { type: "checkbox", "data-do": "all", checked: all,
      "aria-label": t("choose_all") })),
    title("name", listing), title("size", listing), title("modified_ms", listing),
    h("th", { class: "owner" }, t("owner")),
    h("th", { class: "end" }, h("span", { class: "unseen" }, t("actions"))))),
  h("tbody", {}, gap(first),
    drawn.map((entry, i) => row_of(view, entry, first + i, entry === focus)),
    gap(rows.length - end)));
}

function title(by, listing) {
  const sorted = listing.sort.by === by;
  const order = sorted ? (listing.sort.down ? "descending" : "ascending") : undefined;
  return h("th", { class: by, "aria-sort": order },
    h("button", { "data-do": "sort", "data-by": by }, t(by), icon("sort")));
}

function row_of(view, entry, index, in_reach) {
  const key = Listing.key_of(entry);
  const chosen = view.listing.chosen.has(key);
  return h("tr", { "data-key": key, "aria-selected": String(chosen), draggable: "true",
    "aria-rowindex": index + 2, tabindex: in_reach ? "0" : "-1",
    class: is_folder(entry) ? "folder" : "" },
  h("td", { class: "tick" }, h("input", { type: "checkbox", tabindex: "-1", checked: chosen,
    "data-do": "tick", "aria-label": t("choose", { name: entry.name }) })),
  h("td", { class: "name" }, icon(picture_of(entry)),
    h("a", { href: link_of(view, entry), tabindex: "-1", draggable: "false" }, entry.name),
    is_partial(entry.name) && h("small", {}, t("unfinished_upload")),
    entry.path && h("small", {}, folder_of(entry.path))),
  h("td", { class: "size" }, is_folder(entry) || is_special(entry) ? "–" : bytes(entry.size)),
  h("td", { class: "modified_ms", title: moment(entry.modified_ms) }, when(entry.modified_ms)),
  h("td", { class: "owner", title: entry.group && t("of_group", { name: entry.group }) },
    owner_name(entry.uid)),
  h("td", { class: "end" }, h("button", { class: "quiet", "data-do": "menu", tabindex: "-1",
    "aria-haspopup": "menu", "aria-label": t("more_about", { name: entry.name }) }, icon("more"))));
}
