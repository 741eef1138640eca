// The snapshots of a folder, of those below it, and of those that contain it.

import { address, ask, get, post, put, remove } from "./api.js";
import { ask_for, ask_to_destroy, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { moment } from "./format.js";
import { icon } from "./icons.js";
import { menu_button } from "./menu.js";
import { is_within, name_of } from "./paths.js";
import { link_to } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { toast } from "./toast.js";
import { show_view, still } from "./views.js";

const periods = ["hours", "days", "weeks", "months", "years"];
const usual_keep = { hours: 24, days: 30, weeks: 0, months: 12, years: 0 };

export function snapshots_page(main, { place, session, signal }) {
  const folder = place.path;
  document.title = `${t("snapshots")} · ZDFS`;
  main.append(h("div", { class: "top titled" }, h("h1", {}, t("snapshots")),
    h("a", { class: "inline", href: link_to("files", folder) },
      folder === "/" ? t("top_folder") : folder)));
  show_view(main, "snapshots", still((_, again) => snapshots_view(folder, session, signal, again)),
    signal);
}

async function snapshots_view(folder, session, signal, again) {
  const [{ snapshots }, { schedules }, info] = await Promise.all([
    get(address("snapshots", "", { path: folder }), signal),
    get(address("snapshot-schedules"), signal),
    get(address("stat", folder), signal).catch(() => null)]); // a snapshot outlives its folder
  const covering = schedules.filter(({ path }) => is_within(folder, path));
  const own_schedule = covering.find(({ path }) => path === folder);
  const owns = info && (session.admin || info.uid === session.uid);
  // Of a snapshot of a folder above, only this folder counts here.
  const place_in = ({ path }) => (is_within(path, folder) ? path : folder);
  return [
    owns ? h("div", { class: "tools" }, h("button", { class: "primary",
      onclick: () => make_snapshot(folder).then(again) }, icon("plus"), t("make_snapshot")),
    h("button", { onclick: () => set_schedule(folder, own_schedule).then(again) },
      t("snapshot_schedule")))
      : h("p", { class: "faint" }, t("snapshots_of_owner")),
    ...covering.map(schedule_line),
    snapshots.length === 0 ? empty("camera", t("no_snapshots"), t("snapshot_text"))
      : table(t("snapshots"), [
        [t("name"), (each) => h("div", { class: "wraps" }, h("a", { class: "inline",
          href: link_to("files", place_in(each), { at: `snapshot:${each.id}` }) }, each.name),
        h("div", { class: "faint" }, each.path))],
        [t("time"), ({ created_ms }) => moment(created_ms)],
        [t("user"), ({ by }) => by || "–"],
        [t("actions"), (each) => menu_button({ label: t("more_about", { name: each.name }),
          icon: "more", quiet: true }, () => actions_on_snapshot(each, place_in(each), again))],
      ], snapshots.reverse(), ({ id }) => id),
  ];
}

function schedule_line({ path, keep, trouble }) {
  const kept = periods.filter((period) => keep[period] > 0)
    .map((period) => `${t(`keep_${period}`)}: ${keep[period]}`).join(", ");
  return h("p", { class: trouble ? "refused" : "faint" }, t("schedule_keeps", { path, kept }),
    trouble && ` ${trouble}`);
}

function set_schedule(path, schedule) {
  const keep = schedule?.keep ?? usual_keep;
  const fields = periods.map((period) => h("label", {}, h("span", {}, t(`keep_${period}`)),
    h("input", { name: period, type: "number", min: 0, max: 1000, value: String(keep[period]),
      required: true })));
  return ask_for({ title: t("snapshot_schedule"), text: t("snapshot_schedule_text"),
    button: t("save"), fields,
    send: (typed) => put(address("snapshot-schedules"), { path,
      keep: Object.fromEntries(periods.map((period) => [period, Number(typed[period])])) }) });
}

function make_snapshot(path) {
  const now = new Date(Date.now() - new Date().getTimezoneOffset() * 60000).toISOString();
  const name = text_field("name", t("name"), now.slice(0, 16).replace("T", " "));
  queueMicrotask(() => name.querySelector("input").select());
  return ask_for({ title: t("make_snapshot"), text: t("snapshot_text"), button: t("make"),
    fields: name, send: (fields) => post(address("snapshots"), { path, name: fields.name }) });
}

function actions_on_snapshot({ id, name, path }, place, changed) {
  // Without a limit of time: a large folder takes long.
  const restore = async () => await ask_for({ title: `${t("restore")}: ${name}`,
    text: t("restore_snapshot_text", { path: place }), button: t("restore"),
    send: () => ask("POST", address("restore", place, { at: `snapshot:${id}`, parents: 1 })) }) &&
    toast(t("back_one", { name: name_of(place) }));
  const destroy = () => ask_to_destroy({ title: `${t("delete")}: ${name}`, name,
    text: t("delete_snapshot_text", { path }), button: t("delete"),
    send: () => remove(address("snapshots", "", { id })) }).then(changed);
  return [place !== "/" && { text: t("restore_folder"), icon: "retry", run: restore },
    { text: t("delete"), icon: "trash", danger: true, run: destroy }];
}
