// The files that cannot be read or are lost, and the acceptance of a loss.

import { address, get, post } from "./api.js";
import { ask_to_destroy, open_dialog } from "./dialog.js";
import { h } from "./dom.js";
import { notice } from "./forms.js";
import { pill } from "./names.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { page_start, pager, show_view, still } from "./views.js";

const page_size = 100;

async function troubled_view(signal, again) {
  let page = { files: [], next: page_start(signal) };
  do {
    page = await get(address("health/files", "", { after: page.next, limit: page_size }), signal);
  } while (page.files.length === 0 && page.next);
  const { files, next, troubles, unlisted } = page;
  const name = ({ path, snapshot, version }) => h("div", { class: "wraps" }, path,
    Boolean(snapshot || version) && h("div", { class: "faint" },
      snapshot ? t("troubled_snapshot", { name: snapshot }) : t("troubled_version", { version })));
  return [
    h("p", {}, t("troubled_sum", troubles)),
    troubles.counting && notice("", t("troubled_counting")),
    unlisted > 0 && notice("", t("troubled_unlisted", { n: unlisted })),
    files.length > 0 && table(t("troubled_files"), [[t("name"), name],
      [t("state"), ({ lost }) => pill(lost ? "lost" : "unreadable")]], files, ({ path }) => path),
    pager(signal, next, again),
  ];
}

export function show_troubled_files() {
  const stop = new AbortController();
  const content = h("div", { class: "disks" });
  open_dialog(t("troubled_files"), content, { roomy: true, closed: () => stop.abort() });
  show_view(content, "troubled", still(troubled_view), stop.signal);
}

// The cluster refuses if the number has changed since the person saw it.
export const accept_loss = (files) => ask_to_destroy({ title: t("accept_loss"),
  text: t("accept_loss_text", { n: files }), name: String(files), button: t("accept_loss"),
  send: () => post(address("health/accept-loss"), { files }) });
