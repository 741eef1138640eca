// Chooses a folder by walking to it.

import { open_dialog } from "./dialog.js";
import { fill, h } from "./dom.js";
import { read_folder } from "./folder_reader.js";
import { icon } from "./icons.js";
import { is_folder } from "./listing.js";
import { is_within, join, steps } from "./paths.js";
import { t } from "./text.js";

const slow_ms = 300;

// The path that was chosen, or undefined. Nothing can go into itself, so `moved` is not offered.
export function pick_folder(start, moved) {
  return new Promise((resolve) => {
    const stop = new AbortController();
    const box = h("div", { class: "picker" });
    let answer;
    let here = start;

    async function walk(path) {
      here = path;
      const folders = [];
      let refused = "";
      const slow = setTimeout(() => here === path && draw([], t("loading_folders")), slow_ms);
      try {
        await read_folder(path, (entries) => folders.push(...entries.filter(is_folder)),
          stop.signal);
      } catch (refusal) {
        refused = refusal.message;
      }
      clearTimeout(slow);
      if (here === path) draw(folders, refused);
    }

    function draw(folders, refused) {
      const open = folders.map(({ name }) => ({ name, path: join(here, name) }))
        .filter(({ path }) => !moved.some((each) => is_within(path, each)));
      fill(box,
        h("div", { class: "crumbs" }, h("ol", {}, steps(here).map(({ name, path }) =>
          h("li", {}, h("button", { class: "quiet", "data-key": path, onclick: () => walk(path) },
            name || t("top_folder")))))),
        h("ul", {}, open.map(({ name, path }) => h("li", {},
          h("button", { class: "quiet", "data-key": path, onclick: () => walk(path) },
            icon("folder"), h("span", {}, name), icon("chevron"))))),
        open.length === 0 && h("p", { class: "faint" }, refused || t("no_folders")),
        h("div", { class: "buttons" },
          h("button", { onclick: () => dialog.close() }, t("cancel")),
          h("button", { class: "primary", disabled: here === start,
            onclick: () => { answer = here; dialog.close(); } }, t("move_here"))));
    }
    const closed = () => { stop.abort(); resolve(answer); };
    const dialog = open_dialog(t("move_to"), box, { closed });
    walk(start);
  });
}
