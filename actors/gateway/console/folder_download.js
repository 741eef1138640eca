// Whole folders onto this machine, where the browser can write into one that somebody picks.

import { address, ask } from "./api.js";
import { each } from "./each.js";
import { read_folder } from "./folder_reader.js";
import { is_special } from "./kinds.js";
import { is_folder } from "./listing.js";
import { join, name_of } from "./paths.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

// Only pages from this machine or over TLS may ask.
export const can_download_folders = () => "showDirectoryPicker" in window;

// items: [{path, type}]
export async function download_into_folder(items) {
  const target = await window.showDirectoryPicker({ mode: "readwrite" }).catch(() => null);
  if (!target) return; // somebody thought better of it
  const files = [];
  const folders = items.map((item) => ({ ...item, target }));
  try {
    for (const item of folders) await collect(item, files);
  } catch (refusal) {
    toast(refusal.message, { bad: true });
    return;
  }
  toast(t("downloading", { n: files.length }));
  const done = await each(files, save);
  toast(t("downloaded", { n: done.length, name: target.name }));
}

// Makes the folders here and finds the files that go into them.
async function collect({ path, type, target }, files) {
  if (is_special({ type })) return;
  if (type !== "directory") {
    files.push({ path, target });
    return;
  }
  const inside = await target.getDirectoryHandle(name_of(path), { create: true });
  let entries = [];
  await read_folder(path, (all) => { entries = all; });
  for (const entry of entries.sort((a, b) => is_folder(a) - is_folder(b))) {
    await collect({ path: join(path, entry.name), type: entry.type, target: inside }, files);
  }
}

// The file has its name here only when all of it is there.
async function save({ path, target }) {
  const response = await ask("GET", address("files", path));
  const file = await target.getFileHandle(name_of(path), { create: true });
  await response.body.pipeTo(await file.createWritable());
}
