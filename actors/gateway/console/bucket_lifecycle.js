// The lifecycle rules of a bucket, and a preview of what they would delete.

import { post } from "./api.js";
import { bucket_address } from "./bucket_documents.js";
import { rules_view } from "./bucket_rules.js";
import { ask_for, ask_to_destroy, open_dialog } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, moment } from "./format.js";
import { input_field, notice, number_field, page_form, tick_field, with_hint } from "./forms.js";
import { lifecycle_form } from "./rule_forms.js";
import { table } from "./table.js";
import { t } from "./text.js";

const ages = ["days", "former_days", "upload_days"];

// An empty text stands for the stored rules.
const ask_preview = (bucket, text, days) =>
  post(bucket_address(bucket.name, "preview", { days }), new Blob([text]));

function preview_of(bucket, { entries, count, bytes: size, judged, complete, trouble }) {
  const fate = ({ kind }) =>
    t(kind === "object" && bucket.versioning === "enabled" ? "due_hidden" : `version_${kind}`);
  return [
    notice(count > 0 ? "weak" : complete ? "good" : "", count > 0
      ? t("due_some", { n: count, size: bytes(size) }) : t(complete ? "due_none" : "due_none_yet")),
    !complete && notice("weak", t("due_incomplete", { n: judged }), " ", trouble),
    entries.length < count && h("p", { class: "faint" },
      t("first_of", { n: entries.length, all: count })),
    count > 0 && table(t("preview"), [
      [t("object_key"), (entry) => h("div", { class: "wraps" }, entry.key,
        h("div", { class: "faint" }, `${moment(entry.modified_ms)}, ${fate(entry)}`))],
      [t("size"), (entry) => bytes(entry.size)],
    ], entries, ({ key, version }) => `${key} ${version}`),
  ].filter(Boolean);
}

// It starts by itself, with today.
function show_preview(bucket, text) {
  const form = page_form(t("preview"),
    with_hint(number_field("days", t("due_days"), { value: 0, max: 36500, required: true }),
      t("due_days_text")),
    [{ text: t("show"), send: async ({ days }) =>
      preview_of(bucket, await ask_preview(bucket, text, Number(days))) }]);
  open_dialog(t("due_title"), form, { roomy: true });
  form.querySelector("input").focus();
  form.requestSubmit();
}

// Rules that may delete something at once need a second yes.
async function confirm_rules(bucket, text) {
  const due = await ask_preview(bucket, text, 0).catch((refusal) => {
    if (refusal.name !== "unsupported" || refusal.cause.s3) throw refusal;
    return { entries: [], count: 0, judged: 0, complete: false, trouble: refusal.message };
  });
  if (due.count === 0 && due.complete) return;
  const agreed = await (due.count > 0 ? ask_to_destroy : ask_for)({ title: t("due_title"),
    text: t("due_soon"), name: bucket.name, button: t("save"), roomy: true,
    fields: h("div", { class: "rows due" }, preview_of(bucket, due)), send: () => true });
  if (!agreed) throw new Error(t("nothing_saved"));
}

function inputs_of(bucket, fields, text_with) {
  const try_out = ({ target: { form } }) => form.reportValidity() &&
    show_preview(bucket, text_with(Object.fromEntries(new FormData(form))));
  return [
    input_field("id", t("name"), { value: fields.id, required: true }),
    with_hint(input_field("prefix", t("rule_prefix"), { value: fields.prefix }),
      t("rule_prefix_text")),
    ages.map((age) => number_field(age, t(`expire_${age}`), { min: 1, value: fields[age] })),
    tick_field("enabled", t("rule_enabled"), !!fields.enabled),
    h("div", { class: "choices" },
      h("button", { type: "button", onclick: try_out }, t("preview")))];
}

export async function lifecycle_view(bucket, signal, again) {
  const [tools, list] = await rules_view(bucket, {
    name: "lifecycle", form: lifecycle_form, usual: { enabled: "on" },
    inputs: (fields, text_with) => inputs_of(bucket, fields, text_with),
    confirm: (text) => confirm_rules(bucket, text),
    title: ({ id }) => id,
    lines: (fields) => [!fields.enabled && h("span", { class: "pill" }, t("off")),
      fields.prefix ? `${t("rule_prefix")}: ${fields.prefix}` : t("rule_all_objects"),
      ...ages.map((age) => fields[age] &&
        t(`expires_${age}`, { time: t("days", { n: Number(fields[age]) }) }))],
  }, signal, again);
  tools.append(h("button", { onclick: () => show_preview(bucket, "") }, t("preview")));
  return [tools, list];
}
