// How much one may store, and how much of that is used.

import { address, get } from "./api.js";
import { tell } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, number } from "./format.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

// One quota, with a bar for each of its limits.
export function quota_bars(title, quota) {
  const bar = (label, used, total, shown) => total > 0 && h("label", {},
    h("span", { class: "faint" },
      `${label}: ${t("used_of", { used: shown(used), total: shown(total) })}`),
    h("meter", { value: used, max: total, high: total * 0.9 }));
  return h("div", { class: "hinted" }, h("b", {}, title),
    bar(t("space"), quota.bytes_used, quota.bytes, bytes),
    bar(t("files"), quota.files_used, quota.files, number),
    quota.counting && h("small", {}, t("quota_counting")));
}

export async function show_own_quota({ uid, home }) {
  try {
    const [{ quotas: all }, { quotas: of_home }] = await Promise.all([get(address("quotas")),
      home ? get(address("quotas", "", { path: home })) : { quotas: [] }]);
    const own = all.find((quota) => !quota.path && quota.uid === uid);
    const bars = [own && quota_bars(t("quota_of_user"), own),
      ...of_home.map((quota) => quota_bars(quota.path, quota))].filter(Boolean);
    await tell(t("own_quota"), bars,
      h("p", { class: "faint" }, t(bars.length > 0 ? "own_quota_text" : "no_own_quota")));
  } catch (refusal) {
    toast(refusal.message, { bad: true });
  }
}
