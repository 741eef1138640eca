// The cluster, for administrators: one look every two seconds.

import { buckets_view } from "./buckets.js";
import { heads_and_groups } from "./overview.js";
import { locks_view } from "./locks.js";
import { nodes_view } from "./nodes.js";
import { pools_view } from "./pools.js";
import { link_to } from "./router.js";
import { tasks_view } from "./tasks.js";
import { t } from "./text.js";
import { users_view } from "./users.js";
import { show_view, tab_bar } from "./views.js";

const views = { overview: heads_and_groups, nodes: nodes_view, pools: pools_view,
  buckets: buckets_view, tasks: tasks_view, locks: locks_view, users: users_view };

export function cluster_page(main, { place, session, signal }) {
  const names = Object.keys(views).filter((key) => key !== "users" || !session.insecure);
  const name = names.includes(place.path.slice(1)) ? place.path.slice(1) : "overview";
  document.title = `${t(name)} · ZDFS`;
  main.append(tab_bar(t("cluster"), names.map((key) => ({ href: link_to("cluster", `/${key}`),
    text: t(key), current: key === name }))));
  show_view(main, name, views[name], signal);
}
