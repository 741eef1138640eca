// The list of the buckets of S3, in pages: what they use, and which of them are public.

import { address, get } from "./api.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { bytes, moment, number } from "./format.js";
import { input_field } from "./forms.js";
import { link_to } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { page_start, pager, still, to_first_page } from "./views.js";

const publicity_looks = { no: "good", policy: "bad", acl: "bad", objects: "weak", unknown: "" };

export const publicity_pill = (publicity) =>
  h("span", { class: `pill ${publicity_looks[publicity]}` }, t(`public_${publicity}`));

const page_size = 100;
const prefixes = new WeakMap(); // the signal of a view → what its person looks for

const size_text = (use) => [bytes(use.bytes), use.stored_bytes > use.bytes &&
  h("div", { class: "faint" }, t("bucket_stored", { size: bytes(use.stored_bytes) }))];

const buckets_table = (buckets) => table(t("buckets"), [
  [t("bucket"), ({ name }) =>
    h("a", { class: "inline", href: link_to("buckets", `/${name}`) }, name)],
  [t("bucket_size"), ({ use }) => (use.known ? size_text(use) : "–")],
  [t("bucket_count"), ({ use }) => (use.known ? number(use.objects) : "–")],
  [t("who_gets_in"), ({ publicity }) => publicity_pill(publicity)],
  [t("owner"), ({ owner, uid }) => owner || uid],
  [t("since"), ({ created_ms }) => moment(created_ms)],
], buckets, ({ name }) => name);

// For a still view. With `own`, it has only the buckets of this user. Null if there are none.
export async function buckets_list(own, signal, again) {
  const [after, prefix] = [page_start(signal), prefixes.get(signal) ?? ""];
  const { buckets, next } = await get(
    address("buckets", "", { after, prefix, limit: page_size, own: own ? 1 : "" }), signal);
  if (!after && !prefix && !next) return buckets.length > 0 ? buckets_table(buckets) : null;
  function search(event) {
    event.preventDefault();
    prefixes.set(signal, event.target.elements.prefix.value.trim().toLowerCase());
    to_first_page(signal);
    again();
  }
  return [h("form", { class: "filters", onsubmit: search },
    input_field("prefix", t("bucket_prefix"), { value: prefix }),
    h("button", {}, t("bucket_find"))),
  buckets.length > 0 ? buckets_table(buckets) : empty("bucket", t("no_buckets")),
  pager(signal, next, again)];
}

export const buckets_view = still(async (signal, again) =>
  await buckets_list(false, signal, again) ??
    empty("folder", t("no_buckets"), t("no_buckets_text")));
