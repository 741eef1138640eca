// A plain table that scrolls by itself where the screen is narrow. On a phone, a table with many
// columns puts the cells of each row below each other.

import { h } from "./dom.js";

// columns: [title, cell(row)]; `key` tells rows apart.
export const table = (title, columns, rows, key) => h("div", { class: "scroll", tabindex: "0",
  role: "region", "aria-label": title }, h("table",
  { class: columns.length > 3 ? "plain stacks" : "plain" },
  h("thead", {}, h("tr", {}, columns.map(([name]) => h("th", {}, name)))),
  h("tbody", {}, rows.map((row) => h("tr", { "data-key": key(row) },
    columns.map(([name, cell]) => h("td", { "data-title": name }, cell(row))))))));
