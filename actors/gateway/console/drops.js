// Dragging: files and folders from the desktop into a folder, and rows into other folders.

import { path_in } from "./file_table.js";
import { is_folder } from "./listing.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const type_of_rows = "application/x-zdfs-paths";
const entries_at_once = 100;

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

  const takes_files = () => view.writable && !view.at;
  const on = (name, listener) => document.addEventListener(name, listener, { signal });
  function hover(event) {
    const types = event.dataTransfer.types;
    const from_desktop = types.includes("Files");
    const place = types.includes(type_of_rows) && !view.at ? folder_at(event) : null;
    main.dataset.drop = from_desktop ? t(takes_files() ? "drop_here" : "read_only") : "";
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
  function drop(event) {
    event.preventDefault();
    event.stopPropagation();
    mark(null);
    const rows = event.dataTransfer.getData(type_of_rows);
    const place = folder_at(event);
    if (rows) return place && view.move_to(place.path, JSON.parse(rows));
    if (!takes_files()) return toast(t("not_uploaded"), { bad: true });
    return view.send(files_in(event.dataTransfer));
  }
}

// Returns a function that finds all dropped files, those in folders too: [{file, path}]. Empty
// folders come as {path, folder: true}. It calls `counted(n)` while it looks.
function files_in(transfer) {
  // The list of items is gone after the event, so all entries are taken now.
  const entries = [...transfer.items].map((item) => item.webkitGetAsEntry?.()).filter(Boolean);
  const plain = [...transfer.files].map((file) => ({ file, path: file.name }));
  return async (counted) => {
    const found = [];
    await walk(entries, "", (item) => counted(found.push(item)));
    return entries.length > 0 ? found : plain;
  };
}

// Each question to the browser takes long, so many are asked at once.
async function walk(entries, above, add) {
  for (let i = 0; i < entries.length; i += entries_at_once) {
    const some = entries.slice(i, i + entries_at_once);
    const files = some.filter(({ isFile }) => isFile);
    const opened = await Promise.all(files.map((entry) =>
      new Promise((good, bad) => entry.file(good, bad))));
    opened.forEach((file, k) => add({ path: above + files[k].name, file }));
    for (const entry of some) if (!entry.isFile) await walk_folder(entry, above, add);
  }
}

async function walk_folder(folder, above, add) {
  const reader = folder.createReader();
  const path = above + folder.name;
  for (let first = true; ; first = false) {
    const page = await new Promise((good, bad) => reader.readEntries(good, bad));
    if (page.length === 0 && first) add({ path, folder: true });
    if (page.length === 0) return;
    await walk(page, `${path}/`, add);
  }
}
