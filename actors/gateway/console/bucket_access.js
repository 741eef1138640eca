// Who may use a bucket through S3: a simple form for its policy, and the policy as text.

import { read_document, text_button } from "./bucket_documents.js";
import { publicity_pill } from "./buckets.js";
import { copy_block } from "./copy_field.js";
import { ask_for, field, select, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { notice } from "./forms.js";
import { icon } from "./icons.js";
import { grant_in, policy_in, policy_text, statement_of } from "./policy_grants.js";
import { table } from "./table.js";
import { t } from "./text.js";

const whom = ({ who, name }) => (who === "everybody" ? t("everybody")
  : who === "group" ? t("of_group", { name }) : name);
const rights_field = (rights) => field(t("may"),
  select("right", rights.map((right) => [right, t(`grant_${right}`)])));

export async function access_view(bucket, signal, again) {
  const { text, store } = await read_document(bucket, "policy", signal);
  const policy = policy_in(text);
  const rows = (policy?.Statement ?? [])
    .map((statement, index) => ({ statement, index, grant: grant_in(statement, bucket.name) }));
  const simple = rows.filter(({ grant }) => grant);
  const others = rows.length - simple.length;
  const keep = (kept, ...added) =>
    store(policy_text(policy, [...kept.map(({ statement }) => statement), ...added]));
  // It replaces what the form has given to the same people before.
  const give = (wanted) => keep(
    rows.filter(({ grant }) => grant?.who !== wanted.who || grant.name !== wanted.name),
    statement_of(wanted, bucket.name));

  const share = () => ask_for({ title: t("share_bucket"), text: t("share_bucket_text"),
    button: t("share"), fields: [
      field(t("share_with"), select("who", [["user", t("a_user")], ["group", t("a_group")]])),
      text_field("name", t("name")), rights_field(["read", "write"])],
    send: (fields) => give({ ...fields, name: fields.name.trim() }) }).then(again);
  const publish = () => ask_for({ title: t("make_public"), button: t("make_public"), danger: true,
    fields: [notice("weak", t("make_public_text")), rights_field(["download", "read"])],
    send: ({ right }) => give({ who: "everybody", name: "", right }) }).then(again);
  const stop = (row) => ask_for({ title: `${t("stop_sharing")}: ${whom(row.grant)}`,
    button: t("stop_sharing"), send: () => keep(rows.filter((each) => each !== row)) }).then(again);

  return [
    h("div", { class: "tools" },
      policy && !bucket.session.insecure && h("button", { class: "primary", onclick: share },
        icon("people"), t("share_bucket")),
      policy && bucket.may_be_public && h("button", { onclick: publish }, t("make_public")),
      text_button({ title: t("policy"), hint: t("policy_format"), text, store, changed: again })),
    h("div", { class: "rows" },
      h("p", {}, `${t("who_gets_in")}: `, publicity_pill(bucket.publicity)),
      !bucket.may_be_public && notice("", t("public_forbidden")),
      simple.length > 0 && table(t("bucket_access"), [
        [t("share_with"), ({ grant }) => h("div", { class: "wraps" }, h("b", {}, whom(grant)),
          h("div", { class: "faint" }, t(`grant_${grant.right}`)))],
        [t("actions"), (row) => h("button", { class: "quiet danger", onclick: () => stop(row),
          "aria-label": `${t("stop_sharing")}: ${whom(row.grant)}` }, t("stop_sharing"))],
      ], simple, ({ index }) => index),
      !text && h("p", { class: "faint" }, t("no_policy")),
      (!policy || others > 0) && [
        notice("", policy ? t("other_statements", { n: others }) : t("only_as_text")),
        copy_block(text, t("policy"))],
      bucket.publicity === "policy" && bucket.s3.url &&
        copy_block(`${bucket.s3.url}/${bucket.name}/`, t("public_address"))),
  ];
}
