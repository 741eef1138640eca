// The settings that the cluster stores. Those of LDAP and OpenID Connect have a tab of their own.

import { address, get, patch, post } from "./api.js";
import { ask_for, field, select, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { area_field, input_field, notice, with_hint } from "./forms.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { tls_section } from "./tls.js";
import { toast } from "./toast.js";
import { still } from "./views.js";

// The first pattern that fits a name counts.
const topics = { logins: /^(ldap|oidc)-/, webhooks: /webhook|^health-/,
  retention: /retention|^history-|-kept/, others: /./ };
const topic_of = ({ name }) => Object.keys(topics).find((topic) => topics[topic].test(name));

export const cluster_settings_view = still(async (signal, again) => {
  const { settings, lists, named } = await get(address("settings"), signal);
  const all = settings.map((each) =>
    ({ ...each, is_list: lists.includes(each.name), is_named: named.includes(each.name) }));
  return [h("p", { class: "faint" }, t("settings_text")), await tls_section(signal, again),
    ["webhooks", "retention", "others"].map((topic) =>
      section(topic, all.filter((setting) => topic_of(setting) === topic), again))];
});

function section(topic, settings, again) {
  const title = t(`settings_${topic}`);
  const button = (key, run, setting) => h("button", { "aria-label": `${t(key)}: ${setting.name}`,
    onclick: async () => (await run(setting)) && again() }, t(key));
  const cell = (text, remark) =>
    h("div", { class: "wraps" }, text, h("div", { class: "faint" }, remark));
  return h("section", {},
    h("div", { class: "section-head" }, h("h2", {}, title),
      topic === "webhooks" && h("button", { onclick: test_webhook }, t("test_webhook"))),
    table(title, [
      [t("name"), ({ name, help }) => cell(h("b", {}, name), help)],
      [t("setting_value"), ({ value, source, differs }) =>
        cell(value || "–", t(differs ? "setting_differs" : `setting_from_${source}`))],
      [t("actions"), (setting) => h("div", { class: "row-actions" },
        button("change", change, setting),
        setting.source === "cluster" && button("setting_unset", unset, setting))],
    ], settings, ({ name }) => name));
}

async function test_webhook() {
  const { failure } = await post(address("health/test-webhook"))
    .catch(({ message }) => ({ failure: message }));
  toast(failure || t("webhook_works"), { bad: Boolean(failure) });
}

async function store(wanted) {
  const { remarks } = await patch(address("settings"), { changes: [wanted] });
  toast([t("settings_saved"), ...remarks].join(" "), { bad: remarks.length > 0 });
}

// The cluster shows only a part of an address or a secret. So such a field begins empty.
function value_field({ form, value, default_value, is_list, is_named }) {
  const label = t("setting_value");
  if (form === "secret") {
    return input_field("value", label,
      { type: "password", autocomplete: "new-password", required: true });
  }
  if (["certificates", "document"].includes(form)) {
    const area = area_field("value", t("setting_content"));
    area.querySelector("textarea").required = true;
    return area;
  }
  if (form === "address" || is_named) return text_field("value", label);
  if (is_list) return area_field("value", t("setting_lines"), value.split(/, ?/).join("\n"), 4);
  return ["true", "false"].includes(default_value)
    ? field(label, select("value", [["true", t("on")], ["false", t("off")]], value))
    : input_field("value", label, { value });
}

function values_of({ form, is_list, is_named }, { entry, value }) {
  const text = ["value", "address"].includes(form) ? value.trim() : value;
  if (is_named) return [`${entry.trim()}=${text}`];
  return is_list && form === "value" ? text.split(/\s*\n\s*/) : [text];
}

const caution = (setting) => topic_of(setting) === "retention" &&
  notice("weak", t("retention_caution"));

const change = (setting) => ask_for({ title: setting.name, text: setting.help, button: t("save"),
  fields: [setting.is_named && with_hint(text_field("entry", t("name")), t("setting_entry_text")),
    value_field(setting), caution(setting)], roomy: true,
  send: (fields) => store({ name: setting.name, values: values_of(setting, fields) }) });

const unset = (setting) => ask_for({ title: `${t("setting_unset")}: ${setting.name}`,
  text: t("setting_unset_text", { value: setting.default_value || "–" }),
  button: t("setting_unset"), danger: true,
  fields: [setting.is_named && with_hint(input_field("entry", t("name")), t("setting_all_text")),
    caution(setting)],
  send: ({ entry = "" }) =>
    store({ name: setting.name, unset: true, values: [entry.trim()].filter(Boolean) }) });
