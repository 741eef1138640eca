// The disks of one node, in a dialog that follows their drains.

import { address, get, post } from "./api.js";
import { ask_for, ask_to_destroy, open_dialog, tell } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, number } from "./format.js";
import { notice } from "./forms.js";
import { pill } from "./names.js";
import { space_bar } from "./overview.js";
import { t } from "./text.js";
import { show_view } from "./views.js";

const actions = { "in use": ["drain"], draining: ["undrain"], drained: ["undrain", "remove"] };

export function show_disks(node, host) {
  const url = address(`nodes/${node}/disks`);
  const stop = new AbortController();
  const content = h("div", { class: "disks" });
  open_dialog(`${t("disks")}: ${host}, ${t("node_n", { node })}`, content,
    { roomy: true, closed: () => stop.abort() });
  show_view(content, "disks", async (signal, again) => {
    const { disks } = await get(url, signal);
    return disks.map((disk) => card(disk, (action) => change(url, disk, action).then(again)));
  }, stop.signal);
}

const card = (disk, act) => h("article", { class: "card", "data-key": disk.path },
  h("header", {}, h("h3", {}, disk.path), pill(disk.state.replace(" ", "_"))),
  space_bar(disk.used_bytes, disk.total_bytes),
  h("p", { class: "faint" }, t("class_used_of", { name: disk.disk_class,
    used: bytes(disk.used_bytes), total: bytes(disk.total_bytes) }),
  ` · ${t("blocks_word")}: ${number(disk.blocks)}`),
  disk.trouble && notice("weak", disk.trouble),
  h("footer", {}, actions[disk.state]?.map((action) => h("button", {
    class: action === "remove" && "danger", "aria-label": `${t(action)}: ${disk.path}`,
    onclick: () => act(action) }, t(action)))));

async function change(url, { path }, action) {
  const question = { title: `${t(action)}: ${path}`, text: t(`disk_${action}_text`, { path }),
    button: t(action), send: () => post(url, { action, path }) };
  if (action !== "remove") return ask_for(question);
  const removed = await ask_to_destroy({ ...question, name: path });
  return removed && tell(t("disk_removed"), h("ol", { class: "numbered" },
    removed.steps.map((step) => h("li", {}, step))));
}
