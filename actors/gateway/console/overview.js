// How the cluster is, in one screen: health, space, rates, groups and heads.

import { address, get } from "./api.js";
import { chart } from "./chart.js";
import { h, svg } from "./dom.js";
import { bytes, duration, moment, number, percent } from "./format.js";
import { icon } from "./icons.js";
import { name_in, pill } from "./names.js";
import { rates } from "./rates.js";
import { t } from "./text.js";

export async function heads_and_groups(signal) {
  const status = await get(address("cluster"), signal);
  rates.take(status.nodes);
  return [
    health(status),
    h("section", { class: "tiles" }, tiles(status)),
    h("section", { class: "charts" }, chart(t("written"), rates.of(0, "written")),
      chart(t("read"), rates.of(0, "read"))),
    groups(status),
    heads(status.heads),
  ];
}

const health = (status) => h("section", { class: `health ${status.health}` },
  icon(status.health === "ok" ? "check" : "alert"),
  h("div", {}, h("h2", {}, t(`health_${status.health}`)),
    h("p", {}, status.reason || t("health_ok_text")),
    status.may_fail?.text && h("p", { class: "may-fail" }, may_fail(status.may_fail)),
    status.maintenance?.nodes.length > 0 && h("p", {}, t("maintained", {
      node: status.maintenance.nodes.join(", "), time: moment(status.maintenance.until_ms) }))));

function may_fail({ machines, by_heads, by_pools }) {
  const pools = by_pools.map((pool) => t("limit_pool", { pool }));
  const limits = (by_heads ? [t("limit_heads"), ...pools] : pools).join(", ");
  return t(machines ? "may_fail" : "may_fail_none", { n: machines, limits });
}

function tiles(status) {
  const sum = (of) => status.nodes.reduce((total, node) => total + of(node), 0);
  const used = sum(({ heartbeat }) => heartbeat.used_bytes);
  const total = sum(({ view, heartbeat }) => heartbeat.total_bytes || view.total_bytes);
  const up = status.nodes.filter(({ view }) => name_in("node", view.state) === "up").length;
  const pool = status.pools?.[0];
  const tile = (title, value, text, more) => h("div", { class: "tile" }, h("span", {}, title),
    h("b", {}, value), h("small", {}, text), more);
  return [
    tile(t("space"), bytes(used), t("of_space", { total: bytes(total) }), space_bar(used, total)),
    tile(t("nodes"), `${up} / ${status.nodes.length}`, t("nodes_up")),
    tile(t("files"), number(status.files), t("folders", { n: status.directories })),
    pool && tile(t("copies"), pool.replicas, t("copies_mean", { n: pool.replicas - 1 })),
    status.archive?.kept && tile(t("archive"),
      status.archive.age_ms ? duration(status.archive.age_ms) : t("archive_current"),
      t("archive_means", { n: status.archive.nodes.length })),
  ];
}

export const space_bar = (used, total) => h("meter", { min: "0", max: "100", high: "85",
  optimum: "0", value: String(percent(used, total)),
  "aria-label": t("full_by", { percent: percent(used, total) }) });

function groups(status) {
  const parts = [["good", "healthy", status.groups_healthy],
    ["weak", "degraded", status.groups_degraded], ["bad", "down", status.groups_down]];
  const all = parts.reduce((sum, [, , count]) => sum + count, 0);
  let begin = 0;
  const segment = ([look, , count]) => {
    begin += count;
    return svg("rect", { class: look, x: begin - count, y: 0, width: count, height: 1 });
  };
  return h("section", {}, h("h2", {}, t("groups", { n: all })),
    svg("svg", { class: "stack", viewBox: `0 0 ${all || 1} 1`, preserveAspectRatio: "none",
      "aria-hidden": "true" }, parts.map(segment)),
    h("ul", { class: "legend" }, parts.map(([look, name, count]) => h("li", { class: look },
      h("b", {}, count), ` ${t(`groups_${name}`)}`))));
}

function heads({ heads: all, from }) {
  return h("section", {}, h("h2", {}, t("heads")), h("div", { class: "scroll", tabindex: "0",
    role: "region", "aria-label": t("heads") }, h("table", { class: "plain" },
    h("thead", {}, h("tr", {}, ["head", "role", "term", "log", "lag", "heard", "at"].map((name) =>
      h("th", {}, t(name))))),
    h("tbody", {}, all.map((head) => h("tr", { "data-key": head.head },
      h("td", {}, h("b", {}, head.head)), h("td", {}, pill(name_in("role", head.role))),
      h("td", {}, head.term || "–"), h("td", {}, head.commit ? number(head.commit) : "–"),
      h("td", {}, number(head.lag)), h("td", {}, heard(head, from)),
      h("td", { class: "faint" }, head.endpoint)))))));
}

const heard = (head, from) => (head.head === from ? t("answers")
  : head.silent_ms >= 4294967295 ? t("never") : t("ago", { time: duration(head.silent_ms) }));
