// The cluster, for administrators: one look every two seconds.

import { buckets_view } from "./buckets.js";
import { fill, h, repeat } from "./dom.js";
import { heads_and_groups } from "./overview.js";
import { icon } from "./icons.js";
import { locks_view } from "./locks.js";
import { nodes_view } from "./nodes.js";
import { pools_view } from "./pools.js";
import { link_to } from "./router.js";
import { tasks_view } from "./tasks.js";
import { t } from "./text.js";
import { users_view } from "./users.js";

const look_ms = 2000;
const views = { overview: heads_and_groups, nodes: nodes_view, pools: pools_view,
  buckets: buckets_view, tasks: tasks_view, locks: locks_view, users: users_view };

export function cluster_page(main, { place, session, signal }) {
  const name = place.path.slice(1) in views ? place.path.slice(1) : "overview";
  const note = h("p", { class: "late", role: "status" });
  const box = h("div", { class: `view view-${name}` }, h("div", { class: "skeleton" }));
  document.title = `${t(name)} · ZDFS`;
  const names = Object.keys(views).filter((key) => key !== "users" || !session.insecure);
  const tab = (key) => h("a", { href: link_to("cluster", `/${key}`),
    "aria-current": key === name ? "page" : "false" }, t(key));
  main.append(h("nav", { class: "tabs", "aria-label": t("cluster") }, names.map(tab)),
    note, box);

  // What was seen last stays on the screen while nobody answers, and the note says so.
  async function look() {
    try {
      const seen = await views[name](signal, look);
      if (signal.aborted) return;
      fill(box, seen);
      fill(note);
    } catch (refusal) {
      if (refusal.name === "AbortError") return;
      if (box.querySelector(".skeleton")) fill(box);
      fill(note, icon("alert"), h("span", {}, refusal.message));
    }
  }
  repeat(look, look_ms, signal);
}
