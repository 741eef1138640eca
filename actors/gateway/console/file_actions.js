// What people do with files. Each says what it did, and how to take it back.

import { address, post, remove } from "./api.js";
import { ask_for, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { each } from "./each.js";
import { link_of, path_in } from "./file_table.js";
import { pick_folder } from "./folder_picker.js";
import { is_special } from "./kinds.js";
import { Listing, is_folder } from "./listing.js";
import { later_parts } from "./load_later.js";
import { entry_name, folder_of, is_within, join, name_of } from "./paths.js";
import { share } from "./share.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

// Those that fit the entries and may be done here: [{id, text, icon, run, danger, rare}].
export function actions_for({ folder, writable, session }, entries, changed) {
  const paths = entries.map((entry) => path_in(folder, entry));
  const one = entries.length === 1;
  const has_content = !entries.every(is_special);
  const actions = [
    one && { id: "open", text: t("open"), icon: is_folder(entries[0]) ? "folder" : "info",
      rare: true, run: () => open_entry({ folder }, entries[0]) },
    has_content && { id: "download", text: t("download"), icon: "download",
      run: () => download_all(folder, entries) },
    one && has_content && !session.insecure && { id: "share", text: t("share"), icon: "link",
      run: () => share(paths[0], is_folder(entries[0])) },
    writable && one && { id: "rename", text: t("rename"), icon: "edit",
      run: () => rename(paths[0], changed) },
    writable && { id: "move", text: t("move"), icon: "move", run: async () => {
      const target = await pick_folder(folder, paths);
      if (target) await move_all(paths, target, changed);
    } },
    session.admin && one && is_folder(entries[0]) && { id: "placement", text: t("pool_and_quota"),
      icon: "cluster", rare: true,
      run: async () => (await later_parts())?.set_up_folder(paths[0]) },
    writable && { id: "delete", text: t("delete"), icon: "trash", danger: true,
      run: () => delete_all(paths, changed) },
  ];
  return actions.filter(Boolean);
}

export const open_entry = (view, entry) => { location.hash = link_of(view, entry); };

// A refusal must not take the place of the console. A download loads nothing into the frame.
function frame_for_downloads() {
  const frame = h("iframe", { name: `download-${Math.random()}`, hidden: true });
  document.body.append(frame);
  frame.addEventListener("load", () => {
    if (frame.contentDocument?.URL !== "about:blank") toast(t("not_downloaded"), { bad: true });
  });
  return frame.name;
}

// One file as it is; anything else as a ZIP archive, which the browser saves while it comes.
export function download_all(folder, entries, at) {
  if (entries.length === 1) {
    const path = path_in(folder, entries[0]);
    if (is_folder(entries[0])) h("a", { href: address("zip", path, { at }), download: "" }).click();
    else download(path, at);
    return;
  }
  const form = h("form", { method: "post", action: address("zip", folder, { at }), hidden: true,
    target: frame_for_downloads() });
  for (const entry of entries) {
    form.append(h("input", { type: "hidden", name: "name", value: Listing.key_of(entry) }));
  }
  document.body.append(form);
  form.submit();
  form.remove();
}

export const download = (path, at) =>
  h("a", { href: address("files", path, { at, download: 1 }), download: name_of(path) }).click();

function checked(name) {
  if (name.includes("/")) throw new Error(t("no_slash"));
  if (name === "." || name === "..") throw new Error(t("no_dots"));
  return name;
}

export const make_folder = (folder, changed) => ask_for({
  title: t("new_folder"),
  fields: text_field("name", t("name")),
  button: t("make"),
  send: async ({ name }) => {
    await post(address("mkdir", join(folder, checked(name))));
    changed();
  },
});

async function rename(path, changed) {
  const old = name_of(path);
  const field = text_field("name", t("name"), old);
  const input = field.querySelector("input");
  queueMicrotask(() => input.setSelectionRange(0, old.lastIndexOf(".") > 0
    ? old.lastIndexOf(".") : old.length));
  const to = await ask_for({ title: t("rename"), fields: field, button: t("rename"),
    send: async ({ name }) => {
      const target = name === old ? path : join(folder_of(path), checked(name));
      if (target !== path) await post(address("move"), { from: path, to: target, replace: false });
      return target;
    } });
  if (!to || to === path) return;
  told([{ from: path, to }], t("renamed", { name: name_of(to) }), changed);
}

export async function move_all(paths, target, changed) {
  const moves = paths.filter((path) => !is_within(target, path) && folder_of(path) !== target)
    .map((path) => ({ from: path, to: join(target, entry_name(path)) }));
  const done = await each(moves, (move) => post(address("move"), { ...move, replace: false }));
  if (done.length === 0) return changed();
  return told(done.map(({ item }) => item),
    t("moved", { n: done.length, to: name_of(target) || t("top_folder") }), changed);
}

function told(moves, text, changed) {
  changed();
  const back = moves.map(({ from, to }) => ({ from: to, to: from, replace: false }));
  toast(text, { action: { text: t("undo"), run: async () => {
    await each(back, (move) => post(address("move"), move));
    changed();
  } } });
}

// Nobody is asked first: what was deleted is still in the history.
export async function delete_all(paths, changed) {
  const done = await each(paths, (path) => remove(address("files", path, { recursive: 1 })));
  changed();
  if (done.length === 0) return;
  const text = done.length === 1 ? t("deleted_one", { name: name_of(done[0].item) })
    : t("deleted", { n: done.length });
  toast(text, { action: { text: t("undo"), run: async () => {
    await each(done, async ({ item, answer }) => {
      await post(address("restore", item, { at: answer.receipt.index - 1 }));
    });
    changed();
  } } });
}
