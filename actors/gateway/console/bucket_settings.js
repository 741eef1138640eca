// The plain settings of a bucket: versioning, object lock, quota, encryption; and its removal.

import { ask, get, patch, remove } from "./api.js";
import { bucket_address } from "./bucket_documents.js";
import { ask_for, ask_to_destroy, field, select } from "./dialog.js";
import { h } from "./dom.js";
import { bytes } from "./format.js";
import { notice, number_field, with_hint } from "./forms.js";
import { icon } from "./icons.js";
import { make_s3_key } from "./new_key.js";
import { quota_bars } from "./own_quota.js";
import { go, link_to } from "./router.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const gib = 2 ** 30;

// state: [look, text] of a pill. action: [text, run].
const card = (title, state, content, action, look) => h("section", { class: "card" },
  h("header", {}, h("h2", {}, title), state && h("span", { class: `pill ${state[0]}` }, state[1])),
  content, action && h("footer", {}, h("button", { class: look, onclick: action[1],
    "aria-label": `${action[0]}: ${title}` }, action[0])));
const remark = (text) => h("p", { class: "faint" }, text);
const change = (bucket, order) => patch(bucket_address(bucket.name), order);

export function settings_view(bucket, signal, again) {
  const switching = (title, text, button, order) => [button, () => ask_for({ title, text, button,
    send: () => change(bucket, order) }).then(again)];
  const keeps = bucket.versioning === "enabled";
  const locks = bucket.lock !== "off";
  const encrypts = bucket.encryption !== "off";
  const quota = bucket.quotas.find(({ path }) => path === bucket.path);
  const fixed = quota && !quota.by_owner && !bucket.session.admin;
  return [
    h("div", { class: "tools" },
      h("a", { class: "button", href: link_to("files", bucket.path) }, icon("folder"),
        t("bucket_files")),
      !bucket.session.insecure && h("button", {
        onclick: () => make_s3_key(bucket.session, bucket.name) }, icon("key"), t("make_s3_key"))),
    h("div", { class: "cards wide" },
      card(t("versioning"), [keeps ? "good" : "", t(`versioning_${bucket.versioning}`)],
        remark(t(locks ? "versioning_locked" : "versioning_text")), !locks && (keeps
          ? switching(t("versioning"), t("suspend_text"), t("suspend"), { versioning: "suspended" })
          : switching(t("versioning"), t("versioning_text"), t("turn_on"),
            { versioning: "enabled" }))),
      card(t("object_lock"), [locks ? "good" : "", t(locks ? "on" : "off")],
        remark(lock_text(bucket)),
        [t(locks ? "change" : "turn_on"), () => change_lock(bucket).then(again)]),
      card(t("quota"), null, [bucket.quotas.map((each) => quota_bars(each.path, each)),
        remark(t(fixed ? "quota_fixed" : "bucket_quota_text"))],
      !fixed && [t("change"), () => change_quota(bucket, quota).then(again)]),
      card(t("encryption"), [encrypts ? "good" : "", t(encrypts ? "on" : "off")],
        remark(t(bucket.encryption === "pool" ? "encryption_pool" : "encryption_text")),
        bucket.encryption !== "pool" && switching(t("encryption"), t("encryption_text"),
          t(encrypts ? "turn_off" : "turn_on"), { encryption: encrypts ? "off" : "on" })),
      card(t("remove_bucket"), null, remark(t("remove_bucket_text")),
        [t("remove"), () => remove_bucket(bucket)], "danger")),
  ];
}

function lock_text({ lock, days, years }) {
  if (lock === "off") return t("object_lock_text");
  if (lock === "none") return t("lock_none_text");
  const time = years > 0 ? t("years", { n: years }) : t("days", { n: days });
  return `${t("lock_lasts", { time })} ${t(`lock_${lock}_text`)}`;
}

function change_lock(bucket) {
  const modes = select("lock", ["none", "governance", "compliance"]
    .map((mode) => [mode, t(`lock_${mode}`)]), bucket.lock);
  const period = h("fieldset", { class: "pair" },
    number_field("count", t("lock_period"), { min: 1, required: true,
      value: bucket.years || bucket.days || 30 }),
    field(t("lock_unit"), select("unit", [["days", t("unit_days")], ["years", t("unit_years")]],
      bucket.years > 0 ? "years" : "days")));
  const meaning = h("div", { role: "status" });
  function explain() {
    period.hidden = modes.value === "none";
    period.disabled = period.hidden;
    meaning.replaceChildren(
      notice(modes.value === "compliance" ? "bad" : "", t(`lock_${modes.value}_text`)));
  }
  modes.addEventListener("change", explain);
  explain();
  return ask_to_destroy({ title: t("object_lock"), text: t("object_lock_text"), name: bucket.name,
    button: t("save"), fields: [field(t("lock_default"), modes), period, meaning],
    send: ({ lock, count, unit }) => change(bucket,
      { versioning: "enabled", lock, ...unit && { [unit]: Number(count) } }) });
}

const change_quota = (bucket, quota = { bytes: 0, files: 0 }) => ask_for({ title: t("quota"),
  button: t("save"), fields: [
    number_field("space", t("quota_gib"), { step: "any", value: quota.bytes / gib || undefined }),
    with_hint(number_field("files", t("quota_files"), { value: quota.files || undefined }),
      t("bucket_quota_text"))],
  send: ({ space, files }) => change(bucket,
    { set_quota: true, bytes: Math.ceil(space * gib), files: Number(files) }) });

async function remove_bucket({ name }) {
  const found = await get(bucket_address(name, "versions", { recursive: 1 }))
    .catch((refusal) => toast(refusal.message, { bad: true }));
  if (!found) return;
  const { entries, next } = found;
  const has_content = entries.length > 0 || next !== "";
  const size = bytes(entries.reduce((sum, entry) => sum + entry.size, 0));
  const progress = h("p", { class: "faint", role: "status" });
  const removed = await ask_to_destroy({ title: `${t("remove_bucket")}: ${name}`, name,
    text: t("remove_bucket_loses"), button: t("remove"),
    fields: [has_content && notice("bad",
      t(next ? "remove_bucket_more" : "remove_bucket_content", { n: entries.length, size })),
    progress],
    send: async () => {
      let deleted = 0;
      for (let after; has_content && after !== "";) {
        if (!progress.isConnected) return false; // the person has closed the dialog
        const step = await (await ask("POST", bucket_address(name, "empty", { after }))).json();
        deleted += step.deleted;
        after = step.next;
        progress.textContent = t("deleted", { n: deleted });
      }
      return remove(bucket_address(name));
    } });
  if (!removed) return;
  toast(t("deleted_one", { name }));
  go("buckets");
}
