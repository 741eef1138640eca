// Makes a key for S3 or a token, and shows its secret once, with settings for programs.

import { address, get, post } from "./api.js";
import { copy_block } from "./copy_field.js";
import { ask_for, field, select, tell, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { area_field, input_field, notice, number_field, tick_field, with_hint } from "./forms.js";
import { join } from "./paths.js";
import { t } from "./text.js";

const day_ms = 86400000;

// A warning, unless the address of S3 is certain.
export const s3_remark = ({ url, guessed }) => (!url ? notice("weak", t("s3_unknown"))
  : guessed && notice("weak", t("s3_guessed", { url })));

export const authority_link = () => h("a",
  { class: "button", href: address("tls/authority"), download: "zdfs-ca.crt" }, t("tls_download"));

const order_of = (kind, { other }, { label, read_only, days, below }) => ({ kind, label,
  below: below || undefined, user: other || undefined, read_only: Boolean(read_only),
  lasts_ms: Number(days) * day_ms });

// `bucket` is chosen at first. The choice has the first page of the buckets besides.
export async function make_s3_key(session, bucket = "") {
  const { root, buckets } = await get(address("buckets", "", { own: session.admin ? "" : 1 }))
    .catch(() => ({ buckets: [] }));
  if (root && bucket && buckets.every(({ name }) => name !== bucket)) {
    buckets.push({ name: bucket });
  }
  const places = buckets.map(({ name }) => [join(root, name), name]);
  const made = await ask_for({ title: t("make_s3_key"), button: t("make"), fields: [
    with_hint(text_field("label", t("key_label")), t("key_label_text")),
    field(t("key_bucket"), select("below", [["", t("key_all_buckets")], ...places],
      places.find(([, name]) => name === bucket)?.[0])),
    tick_field("read_only", t("key_read_only")),
    number_field("days", t("key_days"), { min: 1, max: 365, placeholder: t("no_end") }),
    h("details", {}, h("summary", {}, t("key_policy")),
      with_hint(area_field("policy", t("policy")), t("key_policy_text")))],
  send: (fields) => post(address("keys"), { ...order_of("s3", session, fields),
    policy: fields.policy.trim() || undefined, bucket: buckets[0]?.name ?? "" }) });
  if (!made) return;
  await tell(t("key_made"), notice("weak", t("secret_once")),
    copy_block(made.access_key, t("access_key")), copy_block(made.secret, t("secret_key")),
    s3_remark(made.s3), client_settings(made.clients));
}

export async function make_token(session) {
  const made = await ask_for({ title: t("make_token"), text: t("make_token_text"),
    button: t("make"), fields: [
      with_hint(text_field("label", t("key_label")), t("key_label_text")),
      with_hint(input_field("below", t("token_folder"), { value: session.home }),
        t("token_folder_text")),
      tick_field("read_only", t("key_read_only")),
      number_field("days", t("key_days"), { min: 1, max: 365, value: 30, required: true })],
    send: (fields) => post(address("keys"),
      order_of("token", session, { ...fields, below: fields.below.replace(/(?<=.)\/+$/, "") })) });
  if (!made) return;
  await tell(t("token_made"), notice("weak", t("secret_once")),
    copy_block(made.secret, t("key_token")), client_settings(made.clients));
}

function client_settings(clients) {
  if (clients.length === 0) return null;
  const shown = h("div", { class: "rows" });
  const buttons = clients.map((each) => h("button", { onclick: () => choose(each) }, each.client));
  function choose(chosen) {
    buttons.forEach((button, i) => button.setAttribute("aria-pressed", clients[i] === chosen));
    shown.replaceChildren(...[
      chosen.file && copy_block(chosen.settings, t("add_to_file", { file: chosen.file })),
      copy_block(chosen.commands, t("run_in_shell"))].filter(Boolean));
  }
  choose(clients[0]);
  return [h("h3", {}, t(clients.length > 1 ? "client_settings" : "mount_settings")),
    clients.length > 1 && h("div", { class: "choices" }, buttons), shown];
}
