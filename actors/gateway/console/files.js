// The page of one folder.

import { address, get } from "./api.js";
import { fill, h } from "./dom.js";
import { listen_to_drops } from "./drops.js";
import { empty } from "./empty.js";
import { follow } from "./event_stream.js";
import { actions_for, make_folder, move_all } from "./file_actions.js";
import { listen_to_table } from "./file_keys.js";
import { open_file_panel } from "./file_panel.js";
import { file_table, link_of, path_in, row_px, rows_in_sight } from "./file_table.js";
import { files_bar, pick_files, search_box } from "./files_bar.js";
import { FolderLoader } from "./folder_loader.js";
import { may_write } from "./folder_reader.js";
import { icon } from "./icons.js";
import { past_actions } from "./past.js";
import { folder_of, name_of, steps } from "./paths.js";
import { learn_owners } from "./people.js";
import { neighbours_of } from "./preview_steps.js";
import { go, link_to } from "./router.js";
import { t } from "./text.js";
import { upload, uploads } from "./uploads.js";

export function files_page(main, { place, session, signal }) {
  const folder = place.path;
  const { at } = place.query;
  const loader = new FolderLoader(folder, at, signal, draw);
  const { listing } = loader;
  const reload = () => loader.reload();
  const bar = h("div", { class: "tools" });
  const note = h("p", { class: "faint note", role: "status" });
  const box = h("div", { class: "listing" });
  let drawn_rows = "";
  let reached = null; // the row that Tab leads to
  let panel = null;

  const view = {
    folder, at, listing, session, writable: true,
    actions: () => (at ? past_actions(view, listing.chosen_entries())
      : actions_for(view, listing.chosen_entries(), reload)),
    sort_by: (by) => { listing.sort_by(by); draw(); },
    choose: (key, how) => { reached = key; listing.choose(key, how); draw(); },
    choose_all: (all) => { listing.choose_all(all); draw(); },
    up: () => folder !== "/" && go("files", folder_of(folder)),
    new_folder: () => make_folder(folder, reload),
    send: (files) => upload(folder, files),
    move_to: (target, paths) => move_all(paths, target, reload),
    reach(key, index) {
      reached = key;
      const [first, end] = in_sight();
      const top_px = box.getBoundingClientRect().top + index * row_px;
      if (index < first || index >= end) scrollBy(0, top_px - innerHeight / 2);
      draw();
      box.querySelector(`tr[tabindex="0"]`)?.focus();
    },
    filter: (words) => loader.filter(words),
    search: (words) => words && !at && loader.search(words),
  };
  const in_sight = () => rows_in_sight(listing.visible().length, box.getBoundingClientRect().top);

  // Only what says clearly that one may not write here takes the buttons away.
  async function learn_rights() {
    const info = await get(address("stat", folder), signal).catch(() => null);
    view.writable = !info || may_write(info, session);
    draw();
  }

  function draw() {
    const had_focus = box.contains(document.activeElement);
    drawn_rows = String(in_sight());
    fill(bar, !loader.refusal && files_bar(view));
    fill(note, !loader.refusal && loader.what_is_missing());
    fill(box, loader.refusal ? refused(loader.refusal, view, reload) : content());
    // What a person ticked is what was chosen, not what the attribute once said.
    for (const tick of box.querySelectorAll("input")) tick.checked = tick.hasAttribute("checked");
    const row = box.querySelector(`tr[tabindex="0"]`);
    if (had_focus && !box.contains(document.activeElement)) row?.focus({ preventScroll: true });
    panel?.redraw();
    if (!session.insecure) learn_owners(listing.visible().slice(...in_sight()), draw);
  }

  function content() {
    if (listing.visible().length > 0) return file_table(view, in_sight(), reached);
    if (loader.loading) return h("div", { class: "skeleton" });
    if (loader.searched !== null) return empty("search", t("nothing_found"), "");
    if (listing.filter) return empty("search", t("nothing_found"), !at && t("nothing_found_text"));
    if (at || !view.writable) return empty("folder", t("empty_folder"), "");
    if (folder !== session.home) return empty("upload", t("empty_folder"), t("empty_folder_text"));
    return empty("home", t("home_title", { user: session.user }), t("home_text"),
      h("button", { class: "primary", onclick: () => pick_files(view, false) }, icon("upload"),
        t("choose_files")));
  }

  document.title = `${name_of(folder) || t("files")} · ZDFS`;
  main.append(h("div", { class: "top" }, crumbs(folder, at), search_box(view)), bar, note, box);
  listen_to_table(box, view);
  listen_to_drops(main, view, signal);
  for (const name of ["scroll", "resize"]) {
    addEventListener(name, () => String(in_sight()) !== drawn_rows && draw(), { signal });
  }
  reload();
  if (!at) {
    learn_rights();
    follow({ path: folder }, () => loader.reload_soon(), signal);
    uploads.addEventListener("stored", () => loader.reload_soon(), { signal });
  }

  return ({ open }) => {
    const closing = panel;
    panel = null;
    closing?.close();
    if (!open) return;
    const path = /^(bytes:)?\//.test(open) ? open : path_in(folder, { name: open });
    const opened = open_file_panel(path, { at, session, changed: reload,
      neighbours: () => neighbours_of(listing, open, (entry) => link_of(view, entry)),
      closed: () => panel === opened && !signal.aborted && go("files", folder, at && { at }) });
    panel = opened;
    signal.addEventListener("abort", opened.close);
  };
}

const crumbs = (folder, at) => h("nav", { class: "crumbs", "aria-label": t("where") },
  h("ol", {}, steps(folder).map(({ name, path }) => h("li", { "data-path": path },
    h("a", { href: link_to("files", path, at && { at }),
      "aria-current": path === folder ? "page" : undefined,
      "aria-label": name ? undefined : t("top_folder") },
    name || [icon("home"), folder === "/" && t("top_folder")])))));

function refused(refusal, { folder, at, session }, reload) {
  const gone = refusal.status === 404;
  const closed = refusal.status === 403;
  const way = (text, path) => h("a", { class: "button", href: link_to("files", path) }, text);
  const box = at && refusal.status !== 0 && refusal.status < 500
    ? empty("clock", t("not_then"), t(gone ? "not_then_text" : closed ? "not_yours" : "not_kept"),
      way(t("back_to_now"), folder))
    : empty(closed ? "lock" : "alert", t(gone ? "folder_gone" : closed ? "not_yours" : "not_now"),
      refusal.message, gone || closed
        ? way(t(session.home ? "to_home" : "to_top"), session.home || "/")
        : h("button", { onclick: reload }, t("try_again")));
  box.setAttribute("role", "alert");
  return box;
}
