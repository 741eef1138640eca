// One's own keys for S3, and tokens. #/keys/NAME shows an administrator those of another user.

import { address, get, remove } from "./api.js";
import { ask_to_destroy, tell } from "./dialog.js";
import { copy_block } from "./copy_field.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { moment } from "./format.js";
import { notice } from "./forms.js";
import { icon } from "./icons.js";
import { authority_link, make_s3_key, make_token, s3_remark } from "./new_key.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { show_view, still } from "./views.js";

export function keys_page(main, { place, session: own, signal }) {
  const other = place.path.slice(1);
  const session = other ? { ...own, other, home: "" } : own;
  const title = other ? t("keys_of", { user: other }) : t("own_keys");
  document.title = `${title} · ZDFS`;
  main.append(h("div", { class: "top titled" }, h("h1", {}, title)));
  if (session.insecure) main.append(empty("key", t("insecure"), t("insecure_text")));
  else show_view(main, "keys", still((_, again) => keys_view(session, signal, again)), signal);
}

const name_of_key = (key) => key.label.trim() || key.access_key || key.id;

async function keys_view(session, signal, again) {
  const { keys, s3, own_authority } =
    await get(address("keys", "", { user: session.other }), signal);
  const end = (key) => ask_to_destroy({ title: `${t("end_key")}: ${name_of_key(key)}`,
    text: t("end_key_text"), name: name_of_key(key), button: t("end_key"),
    send: () => remove(address(`keys/${key.id}`)) }).then(again);
  const rights = (key) => h("div", { class: "wraps" },
    t(key.read_only ? "right_read" : "right_write"), key.below && `: ${key.below}`, " ",
    key.policy && h("button", { class: "quiet", "aria-label": `${t("policy")}: ${name_of_key(key)}`,
      onclick: () => tell(name_of_key(key), copy_block(key.policy, t("policy"))) }, t("policy")));
  return [
    h("div", { class: "tools" },
      h("button", { class: "primary", onclick: () => make_s3_key(session).then(again) },
        icon("plus"), t("make_s3_key")),
      h("button", { onclick: () => make_token(session).then(again) }, t("make_token"))),
    s3_remark(s3),
    own_authority && notice("", t("tls_trust_text"), " ", authority_link()),
    keys.length === 0 ? empty("key", t("no_keys"), t("no_keys_text"))
      : table(t("own_keys"), [
        [t("key_label"), (key) => h("div", { class: "wraps" }, h("b", {}, key.label || "–"),
          h("div", { class: "faint" }, key.access_key || t(`key_${key.kind}`)))],
        [t("may"), rights],
        [t("since"), (key) => moment(key.made_ms)],
        [t("until"), (key) => (key.expires_ms ? moment(key.expires_ms) : t("no_end"))],
        [t("actions"), (key) => h("button", { class: "quiet danger", onclick: () => end(key),
          "aria-label": `${t("end_key")}: ${name_of_key(key)}` }, t("end_key"))],
      ], keys.sort((a, b) => b.made_ms - a.made_ms), ({ id }) => id),
    h("p", { class: "faint" }, t(session.other ? "their_keys_end_text" : "keys_end_text")),
  ];
}
