// The checks of the stored data: fsck, and the scrub of each node.

import { address, get, post, remove } from "./api.js";
import { ask_for, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, moment, number } from "./format.js";
import { notice } from "./forms.js";
import { machine_name } from "./machines.js";
import { name_in, pill } from "./names.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const node_ms_max = 5000; // a node that hangs must not hold up the page
const complain = ({ message }) => toast(message, { bad: true });
const scrub_address = (node) => address(`nodes/${node}/scrub`);

function read_scrub({ view: { node, state } }, signal) {
  if (name_in("node", state) !== "up") return { node };
  return get(scrub_address(node), AbortSignal.any([signal, AbortSignal.timeout(node_ms_max)]))
    .catch(() => ({ node }));
}

export async function checks_view(signal, again) {
  const [status, fsck] = await Promise.all(
    [get(address("cluster"), signal), get(address("fsck"), signal)]);
  const scrubs = await Promise.all(status.nodes.map((node) => read_scrub(node, signal)));
  return [fsck_section(fsck, again), scrub_section(status, scrubs, again)];
}

function fsck_section(fsck, again) {
  const { state, path, faults, fault_count } = fsck;
  const start = () => ask_for({ title: t("fsck_start"), button: t("start"),
    fields: text_field("path", t("fsck_path"), "/"),
    send: (fields) => post(address("fsck"), { path: fields.path.replace(/(?<=.)\/+$/, "") }) });
  const stop = () => remove(address("fsck")).catch(complain);
  const [label, run] = state === "running" ? ["fsck_stop", stop] : ["fsck_start", start];
  const look = fault_count > 0 || state === "failed" ? "bad" : state === "done" ? "good" : "";
  const wrapped = (...content) => h("div", { class: "wraps" }, content);
  return h("section", {},
    h("div", { class: "section-head" }, h("h2", {}, t("fsck_title")),
      h("button", { onclick: () => run().then(again) }, t(label))),
    h("p", { class: "faint" }, t("fsck_text")),
    state !== "none" && notice(look,
      h("b", {}, t(`fsck_${state}`, { path, time: moment(fsck.ended_ms || fsck.began_ms) })),
      h("p", {}, t("fsck_sum", { files: number(fsck.files), size: bytes(fsck.bytes),
        faults: number(fault_count) })), fsck.trouble),
    faults.length > 0 && table(t("fsck_faults"), [
      [t("name"), (each) => wrapped(each.path || "–", each.former && ` (${t("fsck_former")})`)],
      [t("fsck_faults"), (each) => wrapped(each.text)]], faults, (each) => each.path),
    fault_count > faults.length && h("p", {}, t("fsck_more", { n: faults.length })));
}

function scrub_section(status, scrubs, again) {
  const act = (some, action) => Promise.all(some.map(({ node }) =>
    post(scrub_address(node), { action }).catch(complain))).then(again);
  const told = scrubs.filter(({ state }) => state);
  const if_told = (cell) => (scrub) => (scrub.state ? cell(scrub) : "–");
  function button(scrub) {
    const action = scrub.state === "running" ? "pause" : "start";
    return h("button", { "aria-label": `${t(action)}: ${t("node_n", scrub)}`,
      onclick: () => act([scrub], action) }, t(action));
  }
  return h("section", {},
    h("div", { class: "section-head" }, h("h2", {}, t("scrub_title")),
      h("button", { "data-key": told.map(({ node }) => node), onclick: () => act(told, "start") },
        t("scrub_all"))),
    h("p", { class: "faint" }, t("scrub_text")),
    table(t("scrub_title"), [
      [t("host"), ({ node }) => [h("b", {}, machine_name(status, "nodes", node)), " ",
        h("small", {}, t("node_n", { node }))]],
      [t("state"), ({ state = "silent" }) => pill(state === "waiting" ? "idle" : state)],
      [t("scrub_done"), if_told((each) =>
        t("used_of", { used: bytes(each.bytes_done), total: bytes(each.bytes_total) }))],
      [t("damaged"), if_told((each) => number(each.bad_now))],
      [t("last_pass"), (each) => moment(each.last_finished_ms)],
      [t("next_pass"), (each) => moment(each.next_ms)],
      [t("actions"), if_told(button)]], scrubs, ({ node }) => node));
}
