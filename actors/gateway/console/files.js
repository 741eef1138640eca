// The page of one folder.

import { address, get } from "./api.js";
import { fill, h } from "./dom.js";
import { listen_to_drops } from "./drops.js";
import { follow } from "./event_stream.js";
import { actions_for, make_folder, move_all } from "./file_actions.js";
import { listen_to_table } from "./file_keys.js";
import { open_file_panel } from "./file_panel.js";
import { file_table, path_in, rows_at_once } from "./file_table.js";
import { files_bar, search_box } from "./files_bar.js";
import { may_write, read_folder, search_below } from "./folder_reader.js";
import { icon } from "./icons.js";
import { Listing } from "./listing.js";
import { past_actions } from "./past.js";
import { folder_of, name_of, steps } from "./paths.js";
import { names_of_people } from "./people.js";
import { go, link_to } from "./router.js";
import { t } from "./text.js";
import { upload, uploads } from "./uploads.js";

export function files_page(main, { place, session, signal }) {
  const folder = place.path;
  const { at } = place.query;
  const listing = new Listing();
  const bar = h("div", { class: "tools" });
  const box = h("div", { class: "listing" });
  const end = h("div", { class: "more-rows" });
  let rows_max = rows_at_once;
  let reached = null; // the row that Tab leads to
  let found = null; // what was searched for below, instead of the folder itself
  let refusal = null;
  let loaded = false;
  let panel = null;

  const view = {
    folder, at, listing, session, people: new Map(), writable: true,
    actions: () => (at ? past_actions(view, listing.chosen_entries())
      : actions_for(view, listing.chosen_entries(), reload)),
    sort_by: (by) => { listing.sort_by(by); draw(); },
    choose: (key, how) => { reached = key; listing.choose(key, how); draw(); },
    choose_all: (all) => { listing.choose_all(all); draw(); },
    up: () => folder !== "/" && go("files", folder_of(folder)),
    new_folder: () => make_folder(folder, reload),
    send: (files) => upload(folder, files),
    move_to: (target, paths) => move_all(paths, target, reload),
    reach(key) {
      reached = key;
      draw();
      box.querySelector(`tr[tabindex="0"]`)?.focus();
    },
    filter(words) {
      listing.filter = words;
      if (found !== null) { found = null; reload(); }
      draw();
    },
    async search(words) {
      if (!words) return;
      found = words;
      listing.filter = "";
      loaded = false;
      listing.take([]);
      draw();
      await reload();
    },
  };

  // Only what says clearly that one may not write here takes the buttons away.
  async function learn_rights() {
    const info = await get(address("stat", folder), signal).catch(() => null);
    view.writable = !info || may_write(info, session);
    draw();
  }

  async function reload() {
    try {
      if (found !== null) {
        show(await search_below(folder, found, signal), false);
      } else {
        await read_folder(folder, show, signal, at);
      }
    } catch (error) {
      if (error.name === "AbortError") return;
      refusal = error;
      draw();
    }
  }

  function show(entries, more) {
    if (signal.aborted || (more && entries.length < listing.entries.length)) return;
    refusal = null;
    loaded = true;
    listing.take(entries);
    draw();
  }

  function draw() {
    fill(bar, !refusal && files_bar(view));
    fill(box, refusal ? refused(refusal, reload) : content());
    // What a person ticked is what was chosen, not what the attribute once said.
    for (const tick of box.querySelectorAll("input")) tick.checked = tick.hasAttribute("checked");
    end.hidden = listing.entries.length <= rows_max;
  }

  function content() {
    if (!loaded) return h("div", { class: "skeleton", "aria-label": t("loading") });
    if (listing.visible().length > 0) return file_table(view, rows_max, reached);
    if (listing.filter || found !== null) {
      return empty("search", t("nothing_found"), t("nothing_found_text"));
    }
    if (at || !view.writable) return empty("folder", t("empty_folder"), "");
    return empty("upload", t("empty_folder"), t("empty_folder_text"));
  }

  document.title = `${name_of(folder) || t("files")} · ZDFS`;
  main.append(
    h("div", { class: "top" }, crumbs(folder, at), search_box(view)),
    bar, box, end);
  listen_to_table(box, view);
  if (!at) {
    learn_rights();
    listen_to_drops(main, view, signal);
  }
  new IntersectionObserver(([seen]) => {
    if (!seen.isIntersecting || end.hidden) return;
    rows_max += rows_at_once;
    draw();
  }, { rootMargin: "600px" }).observe(end);
  draw();
  reload();
  names_of_people(session).then((people) => { view.people = people; draw(); });
  if (!at) {
    const soon = reload_soon(reload);
    follow({ path: folder }, soon, signal);
    uploads.addEventListener("stored", soon, { signal });
  }

  return ({ open }) => {
    const closing = panel;
    panel = null;
    closing?.close();
    if (!open) return;
    const path = /^(bytes:)?\//.test(open) ? open : path_in(folder, { name: open });
    panel = open_file_panel(path, { at, session, changed: reload,
      closed: () => panel && go("files", folder, at && { at }) });
  };
}

// Many events in a row are one reason to look again. A mount may write without a pause, so later
// events do not put the reload off.
function reload_soon(reload) {
  let wanted = false;
  let busy = false;
  return async () => {
    wanted = true;
    while (wanted && !busy) {
      busy = true;
      await new Promise((resolve) => { setTimeout(resolve, 300); });
      wanted = false;
      await reload();
      busy = false;
    }
  };
}

const crumbs = (folder, at) => h("nav", { class: "crumbs", "aria-label": t("where") },
  h("ol", {}, steps(folder).map(({ name, path }) => h("li", { "data-path": path },
    h("a", { href: link_to("files", path, at && { at }),
      "aria-current": path === folder ? "page" : undefined,
      "aria-label": name ? undefined : t("top_folder") },
    name || [icon("home"), folder === "/" && t("top_folder")])))));

const empty = (picture, title, text) => h("div", { class: "empty" }, icon(picture),
  h("h2", {}, title), h("p", {}, text));

function refused(refusal, reload) {
  const gone = refusal.status === 404;
  const closed = refusal.status === 403;
  return h("div", { class: "empty", role: "alert" }, icon(closed ? "lock" : "alert"),
    h("h2", {}, t(gone ? "folder_gone" : closed ? "not_yours" : "not_now")),
    h("p", {}, refusal.message),
    gone ? h("a", { class: "button", href: link_to("files") }, t("to_top"))
      : h("button", { onclick: reload }, t("try_again")));
}
