// Machines by their names: roles, version, uptime and disks.

import { h } from "./dom.js";
import { bytes, duration } from "./format.js";
import { pill } from "./names.js";
import { table } from "./table.js";
import { t } from "./text.js";

// Older heads know no machines. Then each node stands for one.
export function machines_of({ machines = [], nodes }) {
  const placed = new Set(machines.flatMap((machine) => machine.nodes));
  return [...machines, ...nodes.filter(({ view }) => !placed.has(view.node)).map(({ view }) => ({
    name: view.host || t("node_n", view), address: "", answers: view.state === 1,
    nodes: [view.node], heads: [], gateways: [], disks: [] }))];
}

// role: "nodes" or "heads"
export const machine_name = (status, role, number) =>
  machines_of(status).find((machine) => machine[role].includes(number))?.name ?? "–";

const roles_text = ({ nodes, heads, gateways }) => [
  ...heads.map((head) => t("role_head", { head })),
  ...nodes.map((node) => t("role_node", { node })),
  ...gateways.length > 0 ? [t("role_gateway")] : []].join(", ");

const answer_pill = ({ answers }) => pill(answers ? "answering" : "silent");

export const roll_call = (machines) => table(t("tab_nodes"), [
  [t("host"), ({ name }) => h("b", {}, name)], [t("state"), answer_pill],
  [t("at"), ({ address }) => address], [t("machine_roles"), roles_text],
], machines, ({ name }) => name);

// `parts` are those of its nodes.
export function machine_card(machine, parts) {
  const { name, address, version, uptime_ms, answers } = machine;
  const facts = [address, version && t("machine_version", { version }),
    answers && uptime_ms > 0 && t("machine_uptime", { time: duration(uptime_ms) })];
  return h("div", { class: answers ? "card machine" : "card machine bad", "data-key": name },
    h("header", {}, h("h3", {}, name), answer_pill(machine)),
    h("p", {}, roles_text(machine)),
    h("p", { class: "faint" }, facts.filter(Boolean).join(" · ")), parts);
}

export const disk_lines = ({ disks, answers }, node) => h("ul", { class: "disk-lines" },
  disks.filter((disk) => disk.node === node).map((disk) => h("li", {}, h("span", {}, disk.path),
    answers && pill(disk.state), disk.total_bytes > 0 && h("small", {}, t("class_used_of", {
      name: disk.disk_class, used: bytes(disk.used_bytes), total: bytes(disk.total_bytes) })))));
