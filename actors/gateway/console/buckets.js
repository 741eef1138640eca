// The list of the buckets of S3, and which of them are public.

import { address, get } from "./api.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { moment } from "./format.js";
import { link_to } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";

const publicity_looks = { no: "good", policy: "bad", acl: "bad", objects: "weak", unknown: "" };

export const publicity_pill = (publicity) =>
  h("span", { class: `pill ${publicity_looks[publicity]}` }, t(`public_${publicity}`));

// {root, buckets}; with `own`, only those of this user.
export async function read_buckets(own, signal) {
  const buckets = [];
  let page = { next: "" };
  do {
    page = await get(address("buckets", "", { after: page.next, own: own ? 1 : "" }), signal);
    buckets.push(...page.buckets);
  } while (page.next);
  return { root: page.root, buckets };
}

export const buckets_table = (buckets) => table(t("buckets"), [
  [t("bucket"), ({ name }) =>
    h("a", { class: "inline", href: link_to("buckets", `/${name}`) }, name)],
  [t("who_gets_in"), ({ publicity }) => publicity_pill(publicity)],
  [t("owner"), ({ owner, uid }) => owner || uid],
  [t("since"), ({ created_ms }) => moment(created_ms)],
], buckets, ({ name }) => name);

export async function buckets_view(signal) {
  const { buckets } = await read_buckets(false, signal);
  return buckets.length > 0 ? buckets_table(buckets)
    : empty("folder", t("no_buckets"), t("no_buckets_text"));
}
