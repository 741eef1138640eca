// The buttons and keys that lead from one previewed file to its neighbours.

import { fill, h } from "./dom.js";
import { icon } from "./icons.js";
import { Listing, is_folder } from "./listing.js";
import { t } from "./text.js";

let last_step = null; // its button keeps the focus in the next preview

// {previous, next}: the addresses of the files beside the one with this key.
export function neighbours_of(listing, key, link_of) {
  const files = listing.visible().filter((entry) => !is_folder(entry));
  const index = files.findIndex((entry) => Listing.key_of(entry) === key);
  const link = (step) => index >= 0 && files[index + step] && link_of(files[index + step]);
  return { previous: link(-1), next: link(1) };
}

export function preview_steps(neighbours) {
  const box = h("div", { class: "steps" });
  function step(to) {
    const link = neighbours()[to];
    if (!link) return;
    last_step = to;
    location.replace(link);
  }
  function redraw() {
    const links = neighbours();
    fill(box, Object.entries({ previous: "back", next: "chevron" }).map(([to, picture]) =>
      h("button", { class: "quiet", "data-key": to, title: t(to), "aria-label": t(to),
        disabled: !links[to], onclick: () => step(to) }, icon(picture))));
  }
  function listen(dialog) {
    box.querySelector(`[data-key="${last_step}"]`)?.focus();
    last_step = null;
    dialog.addEventListener("keydown", ({ key, target }) => {
      const to = { ArrowLeft: "previous", ArrowRight: "next" }[key];
      if (to && !target.closest("[role=tablist], video, audio, select")) step(to);
    });
  }
  redraw();
  return { box, redraw, listen };
}
