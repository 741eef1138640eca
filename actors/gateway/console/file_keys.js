// What the table of files does with clicks and keys. `view` is the page: listing, draw, open, act.

import { Listing } from "./listing.js";
import { open_menu } from "./menu.js";

export function listen_to_table(box, view) {
  const row_at = (event) => event.target.closest("tr[data-key]");

  box.addEventListener("click", (event) => {
    const wish = event.target.closest("[data-do]")?.dataset;
    const row = row_at(event);
    if (wish?.do === "sort") return view.sort_by(wish.by);
    if (wish?.do === "all") return view.choose_all(event.target.checked);
    if (!row || event.target.closest("a")) return undefined;
    if (wish?.do === "menu") return menu_of(row, event.target.getBoundingClientRect());
    return view.choose(row.dataset.key, {
      more: wish?.do === "tick" || event.ctrlKey || event.metaKey, range: event.shiftKey });
  });

  box.addEventListener("dblclick", (event) => {
    const row = row_at(event);
    if (row && !event.target.closest("[data-do]")) row.querySelector("a").click();
  });

  box.addEventListener("contextmenu", (event) => {
    const row = row_at(event);
    if (!row) return;
    event.preventDefault();
    const open = () => menu_of(row, new DOMRect(event.clientX, event.clientY, 0, 0));
    // On Linux and macOS the button is still down, and its release would close the menu.
    if (event.buttons === 0) open();
    else addEventListener("pointerup", () => setTimeout(open), { once: true });
  });

  // Of the row alone, unless it is one of those that are chosen.
  function menu_of(row, corner) {
    if (!view.listing.chosen.has(row.dataset.key)) view.choose(row.dataset.key);
    open_menu(view.actions(), corner, box.querySelector(`tr[tabindex="0"]`));
  }

  box.addEventListener("keydown", (event) => {
    const row = row_at(event);
    if (!row || event.target !== row) return;
    const key = row.dataset.key;
    const command = event.ctrlKey || event.metaKey;
    const rows = view.listing.visible();
    const index = Number(row.getAttribute("aria-rowindex")) - 2;
    const wanted = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0,
      End: rows.length - 1 }[event.key];
    const next = rows[wanted] && Listing.key_of(rows[wanted]);
    const what = {
      Enter: () => row.querySelector("a").click(),
      " ": () => view.choose(key, { more: true }),
      Escape: () => view.choose_all(false),
      Backspace: () => view.up(),
      Delete: () => on_chosen(key, "delete"),
      F2: () => on_chosen(key, "rename"),
      ContextMenu: () => menu_of(row, row.getBoundingClientRect()),
    }[event.key];
    if (next) {
      if (event.shiftKey) view.listing.choose(next, { range: true });
      view.reach(next, wanted);
    } else if (command && event.key === "a") {
      view.choose_all(true);
    } else if (what && !command && !event.repeat) {
      what();
    } else {
      return;
    }
    event.preventDefault();
  });

  function on_chosen(key, action) {
    // After scrolling, the focus may be on a row that nobody chose.
    if (view.listing.chosen.size === 0) view.choose(key);
    view.actions().find((item) => item.id === action)?.run();
  }
}
