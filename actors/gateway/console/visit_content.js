// What a shared link shows: a file with its preview, or a folder to walk through.
// `url_of(kind, path, query)` makes the addresses of the link.

import { get } from "./api.js";
import { open_dialog } from "./dialog.js";
import { fill, h } from "./dom.js";
import { empty } from "./empty.js";
import { bytes, moment, when } from "./format.js";
import { icon } from "./icons.js";
import { is_partial, is_special, picture_of } from "./kinds.js";
import { Listing, is_folder } from "./listing.js";
import { entry_name, folder_of, join, steps } from "./paths.js";
import { preview } from "./preview.js";
import { neighbours_of, preview_steps } from "./preview_steps.js";
import { link_to, place_of } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";

const rows_at_once = 200;

const download = (href, text, look = "primary") => h("a", { class: `button ${look}`, href,
  download: "" }, icon("download"), h("span", {}, text));
const until = (visit) => t("link_until", { time: moment(visit.expires_ms) });

function preview_of(entry, path, url_of, signal) {
  const box = h("div", { class: "panel-body", tabindex: "0", role: "region",
    "aria-label": t("preview") }, h("div", { class: "skeleton" }));
  preview(entry, (query) => url_of("files", path, query), signal)
    .catch((refusal) => empty("alert", "", refusal.message))
    .then((view) => box.replaceChildren(view));
  return box;
}

export const shared_file = (visit, url_of, signal) => [
  h("div", { class: "top" },
    h("div", {}, h("h1", {}, visit.entry.name),
      h("p", { class: "faint" }, `${bytes(visit.entry.size)} · ${until(visit)}`)),
    download(url_of("files", "", { download: 1 }), t("download"))),
  preview_of(visit.entry, "", url_of, signal),
];

export function shared_folder(visit, url_of, signal) {
  const top = h("div", { class: "top" });
  const box = h("div");
  let folder = null;
  let listing;
  let next; // the name after which the next page begins; "": there is none
  let rows_max;
  let dialog = null;

  const link_of = (entry) => (is_folder(entry) ? link_to("link", join(folder, entry.name))
    : link_to("link", folder, { open: entry.name }));

  function draw() {
    const rows = listing.visible();
    fill(top,
      h("div", {}, crumbs(visit.entry.name, folder), h("p", { class: "faint" }, until(visit))),
      download(url_of("zip", folder), t("download_all")));
    fill(box, rows.length === 0 ? empty("folder", t("empty_folder")) : table(t("files"), [
      [t("name"), (entry) => h("a", { class: "named", href: link_of(entry) },
        icon(picture_of(entry)), entry.name)],
      [t("size"), (entry) => (is_folder(entry) ? "–" : bytes(entry.size))],
      [t("modified_ms"), (entry) => when(entry.modified_ms)],
    ], rows.slice(0, rows_max), Listing.key_of),
    (next || rows.length > rows_max) && h("button", { onclick: () => {
      rows_max += rows_at_once;
      load().catch(fail);
    } }, t("show_more")));
  }

  async function load() {
    const loading = listing;
    if (next !== "" && listing.entries.length < rows_max) {
      const page = await get(url_of("list", folder, { after: next }), signal);
      if (loading !== listing) return;
      listing.add(page.entries.filter((entry) => !is_special(entry) && !is_partial(entry.name)));
      next = page.next;
    }
    draw();
  }

  const fail = (refusal) => fill(box, empty("alert", t("not_now"), refusal.message,
    folder === "/" ? h("button", { onclick: () => load().catch(fail) }, t("try_again"))
      : h("a", { class: "button", href: link_to("link", "/") }, t("to_top"))));

  async function show() {
    const { path, query } = place_of(location.hash);
    const closing = dialog;
    dialog = null;
    closing?.close();
    if (path !== folder) {
      [folder, listing, next, rows_max] = [path, new Listing(), undefined, rows_at_once];
      // An address may also name a file.
      await load().catch((refusal) => (refusal.status === 409
        ? location.replace(link_to("link", folder_of(path), { open: entry_name(path) }))
        : fail(refusal)));
    }
    const entry = listing.entries.find(({ name }) => name === query.open);
    if (entry && !dialog) show_file(entry);
  }

  function show_file(entry) {
    const path = join(folder, entry.name);
    const beside = preview_steps(() => neighbours_of(listing, entry.name, link_of));
    const opened = open_dialog(entry.name, h("div", { class: "visit-preview" },
      h("div", { class: "sub" }, h("p", { class: "faint about" }, bytes(entry.size)), beside.box,
        download(url_of("files", path, { download: 1 }), t("download"), "quiet")),
      preview_of(entry, path, url_of, signal)), { wide: true,
      closed: () => dialog === opened && location.replace(link_to("link", folder)) });
    beside.listen(opened);
    dialog = opened;
  }

  addEventListener("hashchange", show, { signal });
  show();
  return [top, box];
}

const crumbs = (top, folder) => h("nav", { class: "crumbs", "aria-label": t("where") },
  h("ol", {}, steps(folder).map(({ name, path }) => h("li", {},
    h("a", { href: link_to("link", path), "aria-current": path === folder ? "page" : undefined },
      name || top)))));
