// Dragging: files and folders from the desktop into a folder, and rows into other folders.

import { path_in } from "./file_table.js";
import { is_folder } from "./listing.js";
import { t } from "./text.js";

const type_of_rows = "application/x-zdfs-paths";

export function listen_to_drops(main, view, signal) {
  let target = null; // the element that shows where things would go

  main.addEventListener("dragstart", (event) => {
    const key = event.target.closest?.("tr[data-key]")?.dataset.key;
    if (key === undefined) return;
    if (!view.listing.chosen.has(key)) view.choose(key);
    const paths = view.listing.chosen_entries().map((entry) => path_in(view.folder, entry));
    event.dataTransfer.setData(type_of_rows, JSON.stringify(paths));
    event.dataTransfer.effectAllowed = "move";
  });

  // Where rows would go: a folder in the table, or one on the way here.
  function folder_at(event) {
    const step = event.target.closest?.(".crumbs li");
    if (step) return { element: step, path: step.dataset.path };
    const row = event.target.closest?.("tr.folder");
    const entry = row && view.listing.entries.find((each) =>
      is_folder(each) && (each.path ?? each.name) === row.dataset.key);
    return entry ? { element: row, path: path_in(view.folder, entry) } : null;
  }

  function mark(element) {
    if (target === element) return;
    target?.classList.remove("target");
    element?.classList.add("target");
    target = element;
  }

  const on = (name, listener) => document.addEventListener(name, listener, { signal });
  function hover(event) {
    const types = event.dataTransfer.types;
    const from_desktop = types.includes("Files") && view.writable;
    const place = types.includes(type_of_rows) ? folder_at(event) : null;
    main.dataset.drop = from_desktop ? t("drop_here") : "";
    mark(from_desktop ? main : place?.element ?? null);
    if (!from_desktop && !place) return;
    event.preventDefault();
    event.dataTransfer.dropEffect = from_desktop ? "copy" : "move";
    event.target.addEventListener("drop", drop, { signal });
  }
  // A reload may replace the row under the pointer. The new row gets only a dragenter before the
  // drop, and a drop on the old row no longer reaches the document.
  on("dragenter", hover);
  on("dragover", hover);
  on("dragleave", (event) => event.relatedTarget === null && mark(null));
  on("dragend", () => mark(null));
  on("drop", drop);
  async function drop(event) {
    event.preventDefault();
    event.stopPropagation();
    mark(null);
    const rows = event.dataTransfer.getData(type_of_rows);
    const place = folder_at(event);
    if (rows) return place && view.move_to(place.path, JSON.parse(rows));
    return view.send(await files_in(event.dataTransfer));
  }
}

// All files that were dropped, those in folders too, with their paths: [{file, path}]. Empty
// folders come as {path, folder: true}.
async function files_in(transfer) {
  // The list of items is gone after the first wait, so all entries are taken before.
  const entries = [...transfer.items].map((item) => item.webkitGetAsEntry?.()).filter(Boolean);
  if (entries.length === 0) return [...transfer.files].map((file) => ({ file, path: file.name }));
  const found = [];
  for (const entry of entries) await walk(entry, "", found);
  return found;
}

async function walk(entry, above, found) {
  const path = above + entry.name;
  if (entry.isFile) {
    found.push({ path, file: await new Promise((good, bad) => entry.file(good, bad)) });
    return;
  }
  const reader = entry.createReader();
  const before = found.length;
  for (;;) {
    const page = await new Promise((good, bad) => reader.readEntries(good, bad));
    if (page.length === 0) break;
    for (const each of page) await walk(each, `${path}/`, found);
  }
  if (found.length === before) found.push({ path, folder: true });
}
