// Folders as they were: what is gone can be looked at, and brought back.

import { address, get, post } from "./api.js";
import { ask_for, field } from "./dialog.js";
import { download_all, open_entry } from "./file_actions.js";
import { each } from "./each.js";
import { path_in } from "./file_table.js";
import { h } from "./dom.js";
import { moment } from "./format.js";
import { icon } from "./icons.js";
import { is_special } from "./kinds.js";
import { name_of } from "./paths.js";
import { go, link_to } from "./router.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const minute_ms = 60000;
const hour_ms = 60 * minute_ms;
const choices = { minutes: [10, minute_ms], hours: [1, hour_ms], days: [1, 24 * hour_ms] };

// As <input type="datetime-local"> has it, in the time of this place.
const local_text = (ms) => new Date(ms - new Date(ms).getTimezoneOffset() * minute_ms)
  .toISOString().slice(0, 19);

// The first whole second at which the folder existed and that the cluster still keeps.
async function earliest_ms(folder) {
  const past = await get(address("history", folder));
  const known_ms = Math.max(past.kept_since_ms ?? 0, past.versions[0]?.since_ms ?? 0);
  return Math.ceil(known_ms / 1000) * 1000;
}

export async function look_back(folder) {
  const first_ms = await earliest_ms(folder).catch(() => 0);
  const now_ms = Math.max(Date.now(), first_ms);
  const time = h("input", { type: "datetime-local", name: "time", required: true, step: 1,
    value: local_text(Math.max(now_ms - hour_ms, first_ms)), min: local_text(first_ms),
    max: local_text(now_ms) });
  const quick = Object.entries(choices).filter(([, [n, ms]]) => now_ms - n * ms >= first_ms)
    .map(([unit, [n, ms]]) => h("button", { type: "button",
      onclick: () => { time.value = local_text(now_ms - n * ms); } },
    t("ago", { time: t(unit, { n }) })));
  return ask_for({ title: t("look_back"), text: t("look_back_text"), button: t("show"),
    fields: [quick.length > 0 && h("div", { class: "choices" }, quick), field(t("time"), time),
      first_ms > 0 && h("p", { class: "faint" }, t("kept_since", { time: moment(first_ms) }))],
    send: () => go("files", folder, { at: `${new Date(time.value).getTime()}ms` }) });
}

export const past_actions = ({ folder, at }, entries) => {
  const paths = entries.map((entry) => path_in(folder, entry));
  return [
    entries.length === 1 && { id: "open", text: t("open"), icon: "info", rare: true,
      run: () => open_entry({ folder, at }, entries[0]) },
    !entries.every(is_special) && { id: "download", text: t("download"), icon: "download",
      run: () => download_all(folder, entries, at) },
    { id: "restore", text: t("restore"), icon: "retry", run: () => restore(folder, paths, at) },
  ].filter(Boolean);
};

async function restore(folder, paths, at) {
  const done = await each(paths, (path) => post(address("restore", path, { at })));
  if (done.length === 0) return;
  toast(done.length === 1 ? t("back_one", { name: name_of(paths[0]) })
    : t("back", { n: done.length }));
  go("files", folder);
}

// The id of a snapshot has a random ending after its name.
const moment_text = (at) => (at.startsWith("snapshot:")
  ? t("in_snapshot", { name: at.replace(/^snapshot:|(?<!:)~[0-9a-f]{8}$/g, "") })
  : t("as_it_was", { time: moment(parseInt(at, 10)) }));

export const past_bar = ({ folder, at }) => h("div", { class: "past" }, icon("clock"),
  h("b", {}, moment_text(at)),
  h("a", { class: "button", href: link_to("files", folder) }, t("back_to_now")));
