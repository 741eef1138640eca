// What other users have shared with this one.

import { address, get } from "./api.js";
import { fill, h } from "./dom.js";
import { empty } from "./empty.js";
import { open_file_panel } from "./file_panel.js";
import { bytes, moment } from "./format.js";
import { icon } from "./icons.js";
import { picture_of } from "./kinds.js";
import { is_folder } from "./listing.js";
import { folder_of, name_of } from "./paths.js";
import { go, link_to } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";

const rows_at_once = 500;

// A file opens on this page, because its folder is closed.
const place_of_entry = (entry) => (is_folder(entry) ? link_to("files", entry.path)
  : link_to("shared", "", { open: entry.path }));

const shared_columns = () => [
  [t("name"), (entry) => h("a", { class: "named", href: place_of_entry(entry) },
    icon(picture_of({ name: entry.path, type: entry.type })), name_of(entry.path))],
  [t("owner"), ({ owner, uid }) => owner || String(uid)],
  [t("you_may"), ({ right }) => t(`right_${right.replace("-", "_")}`)],
  [t("is_in"), ({ path }) => h("span", { class: "faint" }, folder_of(path))],
  [t("size"), (entry) => (is_folder(entry) ? "–" : bytes(entry.size))],
  [t("modified_ms"), (entry) => moment(entry.modified_ms)],
];

export function shared_page(main, { session, signal }) {
  const box = h("div");
  const entries = new Map(); // by path
  let after; // of the next page; "": there is none
  let indexing = false;
  let loading = false;
  let failure = "";
  let panel = null;

  async function load() {
    const wanted = entries.size + rows_at_once;
    loading = true;
    failure = "";
    try {
      while (after !== "" && entries.size < wanted) {
        draw();
        const page = await get(address("shared", "", { after }), signal);
        for (const entry of page.entries) entries.set(entry.path, entry);
        indexing ||= page.indexing;
        after = page.next;
      }
    } catch (refusal) {
      failure = refusal.message;
    }
    loading = false;
    draw();
  }

  function ending() {
    if (loading) {
      return h("p", { class: "faint", role: "status" }, t("loading_more", { n: entries.size }));
    }
    if (failure) {
      return empty("alert", t("not_now"), failure, h("button", { onclick: load }, t("try_again")));
    }
    if (after !== "") return h("button", { onclick: load }, t("show_more"));
    if (indexing) return h("p", { class: "faint", role: "status" }, t("shared_indexing"));
    return entries.size === 0 && empty("people", t("no_shared"), t("no_shared_text"));
  }

  function draw() {
    const rows = [...entries.values()].sort((a, b) => a.path.localeCompare(b.path));
    fill(box, rows.length > 0 && table(t("shared"), shared_columns(), rows, ({ path }) => path),
      ending());
  }

  document.title = `${t("shared")} · ZDFS`;
  main.append(h("div", { class: "top" }, h("h1", {}, t("shared"))), box);
  load();

  return ({ open }) => {
    const closing = panel;
    panel = null;
    closing?.close();
    if (!open) return;
    const opened = open_file_panel(open, { session, changed: () => {}, neighbours: () => ({}),
      closed: () => panel === opened && !signal.aborted && go("shared") });
    panel = opened;
    signal.addEventListener("abort", opened.close);
  };
}
