// Machines by the racks they stand in, and what can be done with their nodes.

import { address, get } from "./api.js";
import { chart } from "./chart.js";
import { show_disks } from "./disks.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { bytes, duration, number } from "./format.js";
import { icon } from "./icons.js";
import { add_machine, begin_maintenance, change_node, create_node, end_maintenance, ready_agents,
  remove_head } from "./machine_actions.js";
import { disk_lines, machine_card, machine_name, machines_of } from "./machines.js";
import { name_in, pill } from "./names.js";
import { heads_section, space_bar } from "./overview.js";
import { rates } from "./rates.js";
import { t } from "./text.js";

export async function nodes_view(signal, again) {
  const [status, agents] = await Promise.all(
    [get(address("cluster"), signal), get(address("agents"), signal)]);
  const { nodes, heads, maintenance, secure } = status;
  const machines = machines_of(status);
  const nodes_on = (machine) => nodes.filter(({ view }) => machine.nodes.includes(view.node));
  rates.take(nodes);
  const racks = [...by_rack(machines, nodes_on)].sort(([a], [b]) => (a < b ? -1 : 1));
  const is_maintained = ({ view }) => maintenance?.nodes.includes(view.node);
  return [
    h("div", { class: "tools" },
      secure && h("button", { class: "primary", onclick: add_machine }, icon("plus"),
        t("add_machine")),
      ready_agents(agents).length > 0 && h("button", { onclick: () => create_node(again) },
        t("create_node")),
      h("span", { class: "count" }, t("machines_n", { n: machines.length }))),
    nodes.length === 0 ? empty("cluster", t("no_nodes"), t("no_nodes_text"))
      : h("section", { class: "charts" }, chart(t("written"), rates.of(0, "written")),
        chart(t("read"), rates.of(0, "read"))),
    racks.map(([rack, members]) => h("section", { "data-key": rack },
      h("h2", {}, rack ? t("rack", { rack }) : t(racks.length > 1 ? "no_rack" : "tab_nodes")),
      h("div", { class: "cards wide" },
        members.map((machine) => machine_card(machine,
          nodes_on(machine).map((node) => card(machine, node, is_maintained(node), again))))))),
    heads_section(status, [t("actions"), (head) => heads.heads.length > 1 && h("button", {
      class: "danger quiet", "aria-label": `${t("remove")}: ${t("head")} ${head.head}`,
      onclick: () => remove_head({ ...head, endpoint: head.endpoint.split("#")[0] },
        machine_name(status, "heads", head.head)).then(again) },
    t("remove"))]),
  ];
}

function by_rack(machines, nodes_on) {
  const racks = new Map();
  for (const machine of machines) {
    const rack = nodes_on(machine)[0]?.view.rack ?? "";
    racks.set(rack, [...(racks.get(rack) ?? []), machine]);
  }
  return racks;
}

function states_of({ view, heartbeat, groups }) {
  const states = [name_in("node", view.state)];
  const standing = name_in("standing", view.standing);
  if (states[0] === "up" && !heartbeat.accepts_writes) {
    states[0] = heartbeat.directories_failed >= heartbeat.directories ? "disk_failed" : "full";
  }
  if (standing === "draining" && groups === 0) return [...states, "drained"];
  return standing === "in" ? states : [...states, standing];
}

function card(machine, node, is_maintained, again) {
  const { view, heartbeat } = node;
  const total = heartbeat.total_bytes || view.total_bytes;
  const written = rates.of(view.node, "written");
  const both = rates.of(view.node, "read").map((read, i) => read + written[i]);
  const fact = (name, value) => h("div", {}, h("dt", {}, t(name)), h("dd", {}, value));
  return h("article", { class: "card", "data-key": view.node },
    h("header", {}, h("h4", {}, t("node_n", { node: view.node })), states_of(node).map(pill),
      is_maintained && pill("maintained")),
    space_bar(heartbeat.used_bytes, total),
    h("p", {}, t("used_of", { used: bytes(heartbeat.used_bytes), total: bytes(total) })),
    machine.disks.length > 0 ? disk_lines(machine, view.node)
      : (heartbeat.classes ?? []).map((disks) => h("p", { class: "faint" }, t("class_used_of", {
        name: disks.name, used: bytes(disks.used_bytes), total: bytes(disks.total_bytes) }))),
    chart(t("traffic"), both),
    h("dl", {}, fact("blocks_word", number(heartbeat.blocks)), fact("groups_word", node.groups),
      fact("queue", heartbeat.jobs_queued), fact("heard", duration(node.silent_ms)),
      heartbeat.blocks_bad > 0 && fact("damaged", number(heartbeat.blocks_bad))),
    h("footer", {}, buttons({ ...view, host: machine.name }, is_maintained, again)));
}

function buttons(view, is_maintained, again) {
  const { node } = view;
  const button = (action, run, look) => h("button", { class: look,
    "aria-label": `${t(action)}: ${t("node_n", { node })}`,
    onclick: async () => { await run(node, view.host); again(); } }, t(action));
  const change = (action, look) => button(action, () => change_node(view, action), look);
  return [button("disks", show_disks),
    is_maintained ? button("maintain_end", end_maintenance) : button("maintain", begin_maintenance),
    change(name_in("standing", view.standing) === "draining" ? "undrain" : "drain"),
    change("remove", "danger quiet")];
}
