// A list of rules of a bucket with a form for each, and the two plain ones: CORS and events.

import { read_document, text_button } from "./bucket_documents.js";
import { ask_for, field, select } from "./dialog.js";
import { h } from "./dom.js";
import { input_field, notice, number_field, tick_field, with_hint } from "./forms.js";
import { icon } from "./icons.js";
import { cors_form, cors_methods, event_kinds, events_form, simple_fields } from "./rule_forms.js";
import { t } from "./text.js";
import { node, read_xml, xml_of } from "./xml_tree.js";

// kind: {name, form, usual, inputs(fields, text_with), title(fields), lines(fields), confirm(text),
// no_form}. `usual` are the fields of a new rule. `text_with(fields)` is the whole document with
// that rule. `confirm` may throw before a new text is stored.
export async function rules_view(bucket, kind, signal, again) {
  const { text, store } = await read_document(bucket, kind.name, signal);
  const rules = text ? read_xml(text).children : [];
  const text_of = (all) => (all.length > 0 ? xml_of(node(kind.form.root, all)) : "");
  async function save(wanted) {
    if (wanted.trim()) await kind.confirm?.(wanted);
    return store(wanted);
  }

  function edit(index, fields) {
    const text_with = (given) => text_of(rules.toSpliced(index, 1, kind.form.rule_of(given)));
    return ask_for({ title: t(index < rules.length ? "change_rule" : "add_rule"), button: t("save"),
      fields: kind.inputs(fields, text_with), send: (given) => save(text_with(given)) })
      .then(again);
  }

  function card(rule, index) {
    const fields = simple_fields(kind.form, rule);
    const title = kind.title(kind.form.fields_of(rule)) || t("rule_n", { n: index + 1 });
    const button = (key, onclick, look) =>
      h("button", { class: look, "aria-label": `${t(key)}: ${title}`, onclick }, t(key));
    const drop = () => ask_for({ title: `${t("remove")}: ${title}`, text: t("remove_rule_text"),
      button: t("remove"), danger: true, send: () => store(text_of(rules.toSpliced(index, 1))) });
    return h("section", { class: "card" }, h("h2", {}, title),
      fields ? kind.lines(fields).filter(Boolean).map((line) => h("p", {}, line))
        : [h("p", { class: "faint" }, t("only_as_text")),
          h("pre", { class: "text" }, xml_of(rule))],
      h("footer", {}, fields && button("change", () => edit(index, fields)),
        button("remove", () => drop().then(again), "danger")));
  }

  return [
    h("div", { class: "tools" },
      !kind.no_form && h("button", { class: "primary",
        onclick: () => edit(rules.length, kind.usual) }, icon("plus"), t("add_rule")),
      text_button({ title: t(`bucket_${kind.name}`), hint: t("rules_format"), text: text_of(rules),
        store: save, changed: again })),
    h("div", { class: "rows" }, h("p", { class: "faint" }, t(`${kind.name}_text`)),
      kind.no_form && notice("weak", kind.no_form),
      rules.length === 0 ? h("p", {}, t("no_rules"))
        : h("div", { class: "cards wide" }, rules.map(card))),
  ];
}

const ticks = (legend, boxes) => h("fieldset", {}, h("legend", {}, legend),
  h("div", { class: "ticks" }, boxes));

export const cors_view = (bucket, signal, again) => rules_view(bucket, {
  name: "cors", form: cors_form,
  usual: { GET: "on", HEAD: "on", headers: "*", exposed: "ETag" },
  inputs: (fields) => [
    with_hint(input_field("origins", t("cors_origins"), { value: fields.origins, required: true }),
      t("cors_origins_text")),
    ticks(t("cors_methods"), cors_methods.map((name) => tick_field(name, name, !!fields[name]))),
    input_field("headers", t("cors_headers"), { value: fields.headers }),
    input_field("exposed", t("cors_exposed"), { value: fields.exposed }),
    number_field("seconds", t("cors_seconds"), { value: fields.seconds })],
  title: ({ origins }) => origins,
  lines: (fields) => [cors_methods.filter((name) => fields[name]).join(", "),
    fields.headers && `${t("cors_headers")}: ${fields.headers}`,
    fields.exposed && `${t("cors_exposed")}: ${fields.exposed}`],
}, signal, again);

export const events_view = (bucket, signal, again) => rules_view(bucket, {
  name: "events", form: events_form, usual: { created: "on" },
  no_form: bucket.webhooks.length === 0 && t("no_webhooks"),
  inputs: (fields) => [
    input_field("id", t("name"), { value: fields.id }),
    field(t("webhook"), select("target", [...new Set([...bucket.webhooks, fields.target])]
      .filter(Boolean).map((name) => [name, name]), fields.target)),
    ticks(t("bucket_events"), Object.keys(event_kinds)
      .map((kind) => tick_field(kind, t(`object_${kind}`), !!fields[kind]))),
    input_field("prefix", t("rule_prefix"), { value: fields.prefix }),
    input_field("suffix", t("rule_suffix"), { value: fields.suffix })],
  title: ({ id }) => id,
  lines: (fields) => [`${t("webhook")}: ${fields.target}`,
    Object.keys(event_kinds).filter((kind) => fields[kind]).map((kind) => t(`object_${kind}`))
      .join(", "),
    fields.prefix && `${t("rule_prefix")}: ${fields.prefix}`,
    fields.suffix && `${t("rule_suffix")}: ${fields.suffix}`],
}, signal, again);
