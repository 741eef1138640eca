// The buckets of S3, and which of them are public.

import { address, get } from "./api.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { moment } from "./format.js";
import { join } from "./paths.js";
import { learn_owners, owner_name } from "./people.js";
import { link_to } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";

const publicity_looks = { no: "good", policy: "bad", acl: "bad", objects: "weak", unknown: "" };

export async function buckets_view(signal) {
  const buckets = [];
  let page = { next: "" };
  do {
    page = await get(address("buckets", "", { after: page.next }), signal);
    buckets.push(...page.buckets);
  } while (page.next);
  if (buckets.length === 0) return empty("folder", t("no_buckets"), t("no_buckets_text"));
  await learn_owners(buckets, () => {});
  return table(t("buckets"), [
    [t("bucket"), ({ name }) => h("a", { href: link_to("files", join(page.root, name)) }, name)],
    [t("owner"), ({ uid }) => owner_name(uid)],
    [t("since"), ({ created_ms }) => moment(created_ms)],
    [t("who_gets_in"), ({ publicity }) => h("span",
      { class: `pill ${publicity_looks[publicity]}` }, t(`public_${publicity}`))],
  ], buckets, ({ name }) => name);
}
