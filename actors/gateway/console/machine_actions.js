// What an administrator does with machines: add, maintain, drain and remove.

import { address, get, post, remove } from "./api.js";
import { copy_block } from "./copy_field.js";
import { ask_for, ask_to_destroy, field, select, tell } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, duration, moment } from "./format.js";
import { notice, number_field, tick_field, with_hint } from "./forms.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const [minute_ms, hour_ms] = [60000, 3600000];
const times = (name, all, chosen) => select(name, all.map((ms) => [ms, duration(ms)]), chosen);

export async function add_machine() {
  const made = await ask_for({ title: t("add_machine"), text: t("add_machine_text"),
    button: t("invite"),
    fields: [number_field("uses", t("invite_uses"), { min: 1, value: 1, required: true }),
      field(t("invite_lasts"), times("lasts", [hour_ms, 24 * hour_ms, 168 * hour_ms], hour_ms)),
      with_hint(tick_field("head", t("invite_head"), true), t("invite_head_text"))],
    send: ({ uses, lasts, head }) => post(address("invitations"),
      { uses: Number(uses), lasts_ms: Number(lasts), allows_head: Boolean(head) }) });
  if (!made) return;
  await tell(t("add_machine"), h("p", {}, t("invited_text")),
    copy_block(made.command, t("invited_command")),
    copy_block(made.setup_command, t("invited_setup")),
    notice("", t("invited_secret", { time: moment(made.expires_ms) })));
}

// For separate daemons: on a machine where an agent runs.
export async function create_node(again) {
  const answer = await get(address("agents")).catch((refusal) => refusal);
  if (answer instanceof Error) return toast(answer.message, { bad: true });
  const places = ready_agents(answer).map(({ beat }) => [beat.host, t("agent_place", {
    host: beat.host, free: bytes(beat.free_bytes), n: beat.nodes.length })]);
  const made = await ask_for({ title: t("create_node"), button: t("create"), text: t("create_text"),
    fields: field(t("host"), select("host", [["", t("any_host")], ...places])),
    send: ({ host }) => post(address("nodes"), host ? { host } : {}) });
  if (!made) return undefined;
  toast(made.node ? t("node_made", { node: made.node }) : t("node_coming"));
  return again();
}

const silent_agent_ms = 3000;
export const ready_agents = ({ agents }) =>
  agents.filter((agent) => agent.silent_ms < silent_agent_ms);

const title_of = (action, node, host) => `${t(action)}: ${host}, ${t("node_n", { node })}`;

// The cluster says no if the stop would cost data or the majority of the heads.
export async function begin_maintenance(node, host) {
  const begun = await ask_for({ title: title_of("maintain", node, host), text: t("maintain_text"),
    button: t("maintain_begin"),
    fields: [field(t("maintain_lasts"),
      times("lasts", [30 * minute_ms, 2 * hour_ms, 8 * hour_ms, 24 * hour_ms, 168 * hour_ms])),
    tick_field("force", t("maintain_force"))],
    send: ({ lasts, force }) => post(address(`nodes/${node}/maintain`),
      { action: "begin", lasts_ms: Number(lasts), force: Boolean(force) }) });
  if (!begun) return;
  await tell(title_of("maintain", node, host),
    notice("good", t("maintain_begun", { time: moment(begun.until_ms) })),
    begun.warning && notice("weak", begun.warning));
}

export const end_maintenance = (node, host) => ask_for({
  title: title_of("maintain_end", node, host),
  text: t("maintain_end_text"), button: t("maintain_end"),
  fields: tick_field("force", t("maintain_end_force")),
  send: ({ force }) => post(address(`nodes/${node}/maintain`),
    { action: "end", force: Boolean(force) }) });

// action: "drain", "undrain" or "remove"
export async function change_node({ node, host }, action) {
  const question = { title: title_of(action, node, host),
    text: t(`${action}_text`, { node, host }),
    button: t(action), send: () => post(address(`nodes/${node}/${action}`)) };
  const done = await (action === "remove"
    ? ask_to_destroy({ ...question, name: `storage/${node}` }) : ask_for(question));
  if (done) toast(t(`${action}_done`, { node }));
}

export const remove_head = ({ head, endpoint }, host) => ask_to_destroy({
  title: `${t("remove")}: ${host}, ${t("head")} ${head}`,
  text: t("remove_head_text", { head, endpoint }),
  name: `monitor/${head}`, button: t("remove"), send: () => remove(address(`heads/${head}`)) });
