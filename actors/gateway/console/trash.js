// What was deleted and is still in the history.

import { address, get, post, remove } from "./api.js";
import { ask_to_destroy } from "./dialog.js";
import { fill, h } from "./dom.js";
import { empty } from "./empty.js";
import { bytes, moment } from "./format.js";
import { icon } from "./icons.js";
import { picture_of } from "./kinds.js";
import { is_folder } from "./listing.js";
import { folder_of, name_of } from "./paths.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const rows_at_once = 100;

export function trash_page(main, { signal }) {
  const box = h("div");
  const entries = new Map(); // by path, the newest first
  let until; // of the next page; 0: there is none
  let loading = false;

  async function load() {
    const wanted = entries.size + rows_at_once;
    loading = true;
    try {
      while (until !== 0 && entries.size < wanted) {
        draw();
        const page = await get(address("trash", "/", { until }), signal);
        for (const entry of page.entries) entries.set(entry.path, entries.get(entry.path) ?? entry);
        until = page.next;
      }
    } catch (refusal) {
      if (!signal.aborted) toast(refusal.message, { bad: true });
    }
    loading = false;
    draw();
  }

  async function bring_back({ path, at }) {
    try {
      await post(address("restore", path, { at, parents: 1 }));
      toast(t("back_one", { name: name_of(path) }));
      entries.delete(path);
      draw();
    } catch (refusal) {
      toast(refusal.message, { bad: true });
    }
  }

  async function for_good({ path, at }) {
    const done = await ask_to_destroy({ title: t("for_good"), button: t("for_good"),
      name: name_of(path), text: t("for_good_text", { name: name_of(path) }),
      send: () => remove(address("history", path, { at })) });
    if (done) entries.delete(path);
    draw();
  }

  const button = (entry, key, picture, run, look = "") => h("button", { class: `quiet ${look}`,
    "aria-label": `${t(key)}: ${name_of(entry.path)}`, onclick: () => run(entry) },
  icon(picture), t(key));
  const columns = [
    [t("name"), ({ path, type }) => h("span", { class: "named" },
      icon(picture_of({ name: path, type })), name_of(path))],
    [t("was_in"), ({ path }) => h("span", { class: "faint" }, folder_of(path))],
    [t("size"), (entry) => (is_folder(entry) ? "–" : bytes(entry.size))],
    [t("deleted_at"), (entry) => moment(entry.removed_ms)],
    [t("actions"), (entry) => h("div", { class: "row-actions" },
      button(entry, "bring_back", "retry", bring_back),
      button(entry, "for_good", "trash", for_good, "danger"))],
  ];

  function draw() {
    const rows = [...entries.values()];
    fill(box, rows.length > 0 && table(t("trash"), columns, rows, ({ path }) => path),
      entries.size === 0 && until === 0 && empty("trash", t("no_trash")),
      loading ? h("p", { class: "faint", role: "status" }, t("loading_more", { n: entries.size }))
        : until !== 0 && h("button", { onclick: load }, t("show_more")));
  }

  document.title = `${t("trash")} · ZDFS`;
  main.append(h("div", { class: "top" }, h("h1", {}, t("trash"))),
    h("p", { class: "faint note" }, t("trash_text")), box);
  load();
}
