// Sends files into folders, and asks first when something of that name is there.

import { open_dialog } from "./dialog.js";
import { h } from "./dom.js";
import { read_folder } from "./folder_reader.js";
import { free_name, is_within, join, make_unique, name_of } from "./paths.js";
import { t } from "./text.js";
import { toast } from "./toast.js";
import { UploadQueue } from "./upload_queue.js";
import { give_up, send } from "./upload_sender.js";

export const uploads = new UploadQueue(send, give_up);

// `find(counted)` gives [{file, path}] with paths below `folder`.
export async function upload(folder, find) {
  const taken = new Set();
  let found;
  let counted = (count) => uploads.prepare(count);
  counted(0);
  try {
    [found] = await Promise.all([find((count) => counted(count)),
      read_folder(folder, (entries) => entries.forEach(({ name }) => taken.add(name)))]);
  } catch (refusal) {
    toast(refusal.message, { bad: true });
    return;
  } finally {
    counted(null);
    counted = () => {};
  }
  // Other uploads will bring names too.
  for (const { path } of uploads.unfinished()) {
    if (is_within(path, folder)) taken.add(path.slice(join(folder, "").length).split("/")[0]);
  }
  const renamed = make_unique(found);
  const top_of = (path) => path.split("/")[0];
  const twice = [...new Set(found.map(({ path }) => top_of(path)))].filter((top) => taken.has(top));
  const wish = twice.length === 0 ? "replace" : await ask_about(twice);
  if (!wish) return;
  if (renamed.length > 0) toast(t("kept_both", { n: renamed.length, name: name_of(renamed[0]) }));
  for (const { path } of found) taken.add(top_of(path));
  const names = new Map(twice.map((top) => {
    const name = wish === "both" ? free_name(top, taken) : top;
    taken.add(name);
    return [top, name];
  }));
  uploads.add(found.map((item) => {
    const top = top_of(item.path);
    const path = (names.get(top) ?? top) + item.path.slice(top.length);
    return { ...item, path: join(folder, path) };
  }));
}

function ask_about(names) {
  return new Promise((resolve) => {
    let answer;
    const choose = (wish, text, look = "") => h("button", { class: look,
      onclick: () => { answer = wish; dialog.close(); } }, text);
    const some = names.slice(0, 3).join(", ");
    const dialog = open_dialog(t("there_already"), h("div", {},
      h("p", {}, t("there_already_text", { n: names.length, names: some })),
      h("div", { class: "buttons" }, choose(undefined, t("cancel")), choose("both", t("keep_both")),
        choose("replace", t("replace"), "primary"))), { closed: () => resolve(answer) });
  });
}
