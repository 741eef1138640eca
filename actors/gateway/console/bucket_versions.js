// The objects of a bucket with all their versions, one folder at a time.

import { get, post, remove } from "./api.js";
import { bucket_address } from "./bucket_documents.js";
import { ask_for, ask_to_destroy } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { bytes, moment } from "./format.js";
import { tick_field } from "./forms.js";
import { icon } from "./icons.js";
import { menu_button } from "./menu.js";
import { is_marked, mark } from "./paths.js";
import { link_to } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { pager, page_start } from "./views.js";

const page_rows = 200;

// This form can name a key with any bytes in a query.
const key_text = (key) => `${mark}/${is_marked(key) ? key.slice(mark.length)
  : key.replace(/[%\p{Cc}]/gu, encodeURIComponent)}`;
const last_name = (key) => /[^/]*\/?$/.exec(key)[0];

export async function objects_view(bucket, signal, again) {
  const prefix_of = (count) => bucket.folders.slice(0, count).map((name) => `${name}/`).join("");
  const place = (prefix) => link_to("buckets", `/${bucket.name}/objects/${prefix}`);
  const prefix = prefix_of(bucket.folders.length);
  const { entries, next } = await get(bucket_address(bucket.name, "versions",
    { prefix: prefix && key_text(prefix), after: page_start(signal), limit: page_rows }), signal);
  const rows = entries.filter(({ key, kind }) => kind === "prefix" || !key.endsWith("/"));
  const name_cell = ({ key, kind, latest }) => h("div", { class: "wraps" }, kind === "prefix"
    ? h("a", { class: "named", href: place(key) }, icon("folder"), last_name(key))
    : [latest ? h("b", {}, last_name(key)) : last_name(key), kind !== "object" &&
      [" ", h("span", { class: "pill" }, t(`version_${kind}`))]]);
  return h("div", { class: "rows" },
    h("nav", { class: "crumbs", "aria-label": t("where") }, h("ol", {},
      [bucket.name, ...bucket.folders].map((name, i) => h("li", {}, h("a", {
        href: place(prefix_of(i)), "aria-current": i === bucket.folders.length && "page" },
      name))))),
    rows.length === 0 && !next ? empty("bucket", t("empty_folder"), t("no_objects_text"))
      : table(t("bucket_objects"), [
        [t("name"), name_cell],
        [t("modified_ms"), ({ kind, modified_ms }) => kind !== "prefix" && moment(modified_ms)],
        [t("size"), ({ kind, size }) => !["prefix", "marker"].includes(kind) && bytes(size)],
        [t("version_id"), ({ version }) => version && h("span", { class: "faint" }, version)],
        [t("actions"), (entry) => entry.kind !== "prefix" && menu_button({ icon: "more",
          quiet: true, label: t("more_about",
            { name: `${last_name(entry.key)}, ${moment(entry.modified_ms)}` }) },
        () => actions_on_version(bucket, entry, again))],
      ], rows, ({ key, version }) => `${key} ${version}`),
    pager(signal, next, again));
}

function actions_on_version(bucket, { key, kind, version, latest, modified_ms }, changed) {
  const name = last_name(key);
  const time = moment(modified_ms);
  const url = (query) =>
    bucket_address(bucket.name, "version", { key: key_text(key), version, ...query });
  const asked = (text, picture, form, ask = ask_for) => ({ text, icon: picture,
    danger: ask !== ask_for,
    run: () => ask({ title: `${text}: ${name}`, button: text, ...form }).then(changed) });
  if (kind === "marker") {
    return [asked(t(latest ? "bring_back" : "remove"), "retry",
      { text: t("remove_marker_text"), send: () => remove(url()) })];
  }
  return [
    { text: t("download"), icon: "download",
      run: () => h("a", { href: url(), download: name }).click() },
    !latest && asked(t("restore"), "retry",
      { text: t("restore_version_text", { time }), send: () => post(url()) }),
    asked(t("for_good"), "trash", { name, text: t("delete_version_text", { time }),
      fields: bucket.lock !== "off" && tick_field("bypass", t("bypass_governance")),
      send: ({ bypass }) => remove(url({ bypass_governance: bypass && 1 })) }, ask_to_destroy),
  ];
}
