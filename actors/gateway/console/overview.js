// How the cluster is, in one screen: three answers, the next steps, trends, groups and heads.

import { address, get } from "./api.js";
import { h, svg } from "./dom.js";
import { is_loud } from "./findings.js";
import { first_steps } from "./first_steps.js";
import { bytes, duration, moment, number, percent } from "./format.js";
import { icon } from "./icons.js";
import { machine_name, machines_of } from "./machines.js";
import { name_in, pill } from "./names.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { read_trends, trends_section, when_full } from "./trends.js";
import { vault_lag } from "./vault.js";

const health_looks = { ok: "good", degraded: "weak", unavailable: "bad" };

export async function overview_view(signal, again) {
  const [status, trends] = await Promise.all(
    [get(address("cluster"), signal), read_trends(signal)]);
  return [
    answers(status, trends),
    !status.findings?.some(is_urgent) && await first_steps(status, signal, again),
    h("section", { class: "tiles" }, tiles(status, trends)),
    trends_section(trends, again),
    groups(status),
    heads_section(status),
  ];
}

function answers(status, trends) {
  const answer = (question, look, said, ...texts) => h("div", { class: `answer ${look}` },
    h("h2", {}, t(question)), h("b", {}, icon(look === "good" ? "check" : look ? "alert" : "info"),
      said), texts.filter(Boolean).map((text) => h("p", {}, text)));
  const { machines, text } = status.may_fail ?? {};
  const { nodes = [], until_ms } = status.maintenance ?? {};
  return h("section", { class: "health charts" },
    answer("ask_well", ...how_well(status)),
    !text ? answer("ask_fail", "", t("full_unknown"))
      : answer("ask_fail", machines ? "good" : "weak",
        machines ? t("machines_n", { n: machines }) : t("machines_none"), may_fail(status.may_fail),
        nodes.length > 0 && t("machine_maintained", { time: moment(until_ms),
          name: machine_name(status, "nodes", nodes[0]) })),
    answer("ask_full", ...when_full(trends)));
}

const is_urgent = (finding) => is_loud(finding) && finding.severity !== "warning";

// [look, answer, reason]. The findings stand above the page.
function how_well({ health, findings = [] }) {
  const n = findings.filter(is_loud).length;
  const text = n > 0 ? t("findings_above", { n }) : health === "ok" && t("health_ok_text");
  if (findings.some(({ severity }) => severity === "critical")) {
    return ["bad", t("health_critical"), text];
  }
  if (findings.some(is_urgent)) return [health_looks[health], t("health_urgent"), text];
  if (health === "ok" && n > 0) return ["weak", t("health_warned"), text];
  return [health_looks[health], t(`health_${health}`), text];
}

function may_fail({ machines, by_heads, by_pools }) {
  const pools = by_pools.map((pool) => t("limit_pool", { pool }));
  const limits = (by_heads ? [t("limit_heads"), ...pools] : pools).join(", ");
  return t(machines ? "may_fail" : "may_fail_none", { n: machines, limits });
}

function tiles(status, { forecast }) {
  const sum = (of) => status.nodes.reduce((total, node) => total + of(node), 0);
  const used = sum(({ heartbeat }) => heartbeat.used_bytes);
  const total = sum(({ view, heartbeat }) => heartbeat.total_bytes || view.total_bytes);
  const machines = machines_of(status);
  const up = machines.filter((machine) => machine.answers).length;
  const pool = status.pools?.[0];
  const tile = (title, value, text, more) => h("div", { class: "tile" }, h("span", {}, title),
    h("b", {}, value), h("small", {}, text), more);
  return [
    forecast && tile(t("free_space"), bytes(forecast.content_bytes), t("free_space_text")),
    tile(t("disks_used"), bytes(used), t("of_space", { total: bytes(total) }),
      space_bar(used, total)),
    tile(t("tab_nodes"), `${up} / ${machines.length}`, t("nodes_up")),
    tile(t("files"), number(status.files), t("folders", { n: status.directories })),
    pool && tile(t("copies"), pool.replicas, t("copies_asked")),
    status.archive?.kept && tile(t("archive"),
      status.archive.age_ms ? duration(status.archive.age_ms) : t("archive_current"),
      t("archive_means", { n: status.archive.nodes.length })),
    Boolean(status.vault?.role) && tile(t("vault_age"), vault_lag(status.vault), t("vault_means")),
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

// `more`: further columns.
export const heads_section = (status, ...more) => h("section", {}, h("h2", {}, t("heads")),
  table(t("heads"), [
    [t("host"), ({ head }) => h("b", {}, machine_name(status, "heads", head))],
    [t("head"), ({ head }) => head],
    [t("role"), ({ role }) => pill(name_in("role", role))],
    [t("term"), ({ term }) => term || "–"],
    [t("log"), ({ commit }) => (commit ? number(commit) : "–")],
    [t("lag"), ({ lag }) => number(lag)],
    [t("heard"), (head) => heard(head, status.heads.from)],
    [t("at"), ({ endpoint }) => h("span", { class: "faint" }, endpoint.split("#")[0])],
    ...more], status.heads.heads, ({ head }) => head));

const heard = (head, from) => (head.head === from ? t("answers")
  : head.silent_ms >= 4294967295 ? t("never") : t("ago", { time: duration(head.silent_ms) }));
