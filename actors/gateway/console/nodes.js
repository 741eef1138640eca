// Storage nodes by the racks they stand in, and what can be done with them.

import { address, get, list_in, post } from "./api.js";
import { chart } from "./chart.js";
import { ask_for } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, duration, number } from "./format.js";
import { icon } from "./icons.js";
import { name_in, pill } from "./names.js";
import { space_bar } from "./overview.js";
import { rates } from "./rates.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const silent_agent_ms = 3000;

export async function nodes_view(signal, again) {
  const nodes = list_in(await get(address("nodes"), signal), "nodes");
  rates.take(nodes);
  const racks = [...by_rack(nodes)].sort(([a], [b]) => (a < b ? -1 : 1));
  return [
    h("div", { class: "tools" }, h("button", { class: "primary", onclick: () => create(again) },
      icon("plus"), t("create_node")), h("span", { class: "count" }, t("nodes_n", {
      n: nodes.length }))),
    nodes.length === 0 && h("div", { class: "empty" }, icon("cluster"),
      h("h2", {}, t("no_nodes")), h("p", {}, t("no_nodes_text"))),
    racks.map(([rack, members]) => h("section", { "data-key": rack },
      h("h2", {}, rack ? t("rack", { rack }) : t("no_rack")),
      h("div", { class: "cards" }, members.map((node) => card(node, again))))),
  ];
}

function by_rack(nodes) {
  const racks = new Map();
  for (const node of nodes) {
    racks.set(node.view.rack, [...(racks.get(node.view.rack) ?? []), node]);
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

function card(node, again) {
  const { view, heartbeat } = node;
  const total = heartbeat.total_bytes || view.total_bytes;
  const written = rates.of(view.node, "written");
  const both = rates.of(view.node, "read").map((read, i) => read + written[i]);
  const fact = (name, value) => h("div", {}, h("dt", {}, t(name)), h("dd", {}, value));
  return h("article", { class: "card", "data-key": view.node },
    h("header", {}, h("h3", {}, t("node_n", { node: view.node })), states_of(node).map(pill)),
    h("p", { class: "faint", title: view.endpoint }, view.host),
    space_bar(heartbeat.used_bytes, total),
    h("p", {}, t("used_of", { used: bytes(heartbeat.used_bytes), total: bytes(total) })),
    (heartbeat.classes ?? []).map((disks) => h("p", { class: "faint" }, t("class_used_of", {
      name: disks.name, used: bytes(disks.used_bytes), total: bytes(disks.total_bytes) }))),
    chart(t("traffic"), both),
    h("dl", {}, fact("blocks_word", number(heartbeat.blocks)), fact("groups_word", node.groups),
      fact("queue", heartbeat.jobs_queued), fact("heard", duration(node.silent_ms)),
      heartbeat.blocks_bad > 0 && fact("damaged", number(heartbeat.blocks_bad))),
    h("footer", {}, buttons(view, again)));
}

function buttons({ node, standing }, again) {
  const draining = name_in("standing", standing) === "draining";
  const button = (action, look = "") => h("button", { class: look, "data-key": `${action}${node}`,
    "aria-label": `${t(action)}: ${t("node_n", { node })}`,
    onclick: () => change(node, action, again) }, t(action));
  return [button(draining ? "undrain" : "drain"), button("remove", "danger quiet")];
}

async function change(node, action, again) {
  const done = await ask_for({ title: `${t(action)}: ${t("node_n", { node })}`,
    text: t(`${action}_text`), button: t(action), danger: action === "remove",
    send: () => post(address(`nodes/${node}/${action}`)) });
  if (!done) return;
  toast(t(`${action}_done`, { node }));
  again();
}

// On one of the machines where an agent can start one.
async function create(again) {
  const answer = await get(address("agents")).catch((refusal) => refusal);
  if (answer instanceof Error) return toast(answer.message, { bad: true });
  const agents = list_in(answer, "agents").filter((agent) => agent.silent_ms < silent_agent_ms);
  const option = ({ beat }) => h("option", { value: beat.host }, t("agent_place", {
    host: beat.host, free: bytes(beat.free_bytes), n: beat.nodes.length }));
  const made = await ask_for({ title: t("create_node"), button: t("create"),
    text: agents.length === 0 ? t("no_agents") : t("create_text"),
    fields: agents.length > 0 && h("label", {}, h("span", {}, t("host")),
      h("select", { name: "host" }, h("option", { value: "" }, t("any_host")),
        agents.map(option))),
    send: ({ host }) => post(address("nodes"), host ? { host } : {}) });
  if (!made) return undefined;
  toast(made.node ? t("node_made", { node: made.node }) : t("node_coming"));
  return again();
}
