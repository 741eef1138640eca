// The settings of LDAP and OpenID Connect, with a test before they are saved.

import { address, get, patch, post } from "./api.js";
import { ask_for, ask_to_destroy, field, select } from "./dialog.js";
import { h } from "./dom.js";
import { area_field, input_field, items_of, notice, page_form, tick_field,
  with_hint } from "./forms.js";
import { site } from "./site.js";
import { knows, t } from "./text.js";
import { toast } from "./toast.js";
import { still } from "./views.js";

const sources = { ldap: { title: "LDAP", switch: "ldap-url" },
  oidc: { title: "OpenID Connect", switch: "oidc-issuer" } };
const lists = ["ldap-url", "ldap-id-attribute", "oidc-scope"];
// The usual settings have words of their own. The others are folded away.
const key_of = ({ name }) => `set_${name.replaceAll("-", "_")}`;
// The gateway never tells these values, so an empty field keeps them.
const is_hidden = ({ form }) => form === "secret" || form === "certificates";

export const log_ins_view = still(async (signal, again) => {
  const { settings } = await get(address("settings"), signal);
  return [h("p", { class: "faint" }, t("log_ins_text")),
    Object.keys(sources).map((source) =>
      section(source, settings.filter(({ name }) => name.startsWith(`${source}-`)), again))];
});

function field_of(setting) {
  const { name, value, form, help, default_value } = setting;
  const is_usual = knows(key_of(setting));
  const label = is_usual ? t(key_of(setting)) : name;
  const hint = is_usual ? `${name} · ${t(`${key_of(setting)}_hint`)}` : help;
  if (is_hidden(setting)) {
    return [with_hint(form === "secret"
      ? input_field(name, label, { type: "password", autocomplete: "new-password" })
      : area_field(name, label, "", 3), `${hint} ${value ? t("secret_kept") : ""}`),
    setting.source === "cluster" &&
      tick_field(`${name} gone`, t("secret_remove", { name: label }))];
  }
  if (["true", "false"].includes(default_value)) {
    return with_hint(field(label, select(name, [["true", t("on")], ["false", t("off")]], value)),
      hint);
  }
  const own_address = name === "oidc-redirect" && `${location.origin}${site}/`;
  return with_hint(input_field(name, label, { value: value || own_address }), hint);
}

function changes_in(settings, fields) {
  return settings.flatMap((setting) => {
    const { name, value, default_value, local } = setting;
    if (is_hidden(setting)) {
      if (fields[name]) return [{ name, values: [fields[name]] }];
      return fields[`${name} gone`] ? [{ name, unset: true }] : [];
    }
    const typed = fields[name].trim();
    if (typed === value) return [];
    if (typed === default_value && local.length === 0) return [{ name, unset: true }];
    return [{ name, values: lists.includes(name) && typed ? items_of(typed) : [typed] }];
  });
}

function section(source, settings, again) {
  const { title, switch: main } = sources[source];
  const is_on = Boolean(settings.find(({ name }) => name === main)?.value);
  const stored = settings.filter((setting) => setting.source === "cluster");
  const shown = (results) => results.map(({ ok, text }) =>
    notice(ok ? "good" : "bad", h("b", {}, t(ok ? "test_passed" : "test_failed")), " ", text));

  async function test(fields) {
    if (!fields[main].trim()) throw new Error(t("test_needs", { name: main }));
    const { results } = await post(address("settings/test-log-ins"), { user: fields.user ?? "",
      password: fields.password ?? "", changes: changes_in(settings, fields) });
    return results.filter((result) => result.source === source);
  }
  async function store(changes) {
    const { remarks } = await patch(address("settings"), { changes });
    toast([t("settings_saved"), ...remarks].join(" "), { bad: remarks.length > 0 });
    again();
  }
  async function save(fields) {
    const changes = changes_in(settings, fields);
    if (changes.length === 0) return notice("", t("settings_same"));
    const results = await test(fields);
    if (results.every(({ ok }) => ok)) return store(changes);
    await ask_for({ title, text: t("save_anyway_text"), fields: shown(results), danger: true,
      button: t("save_anyway"), send: () => store(changes) });
    return shown(results);
  }
  const turn_off = () => ask_to_destroy({ title: `${t("turn_off")}: ${title}`, name: source,
    text: t("turn_off_text", { name: title }), button: t("turn_off"),
    send: () => store(stored.map(({ name }) => ({ name, unset: true }))) });

  const usual = settings.filter((setting) => knows(key_of(setting)));
  return h("section", { class: "card" },
    h("header", {}, h("h2", {}, title),
      h("span", { class: is_on ? "pill good" : "pill" }, t(is_on ? "on" : "off")),
      stored.length > 0 && h("button", { class: "danger quiet", onclick: turn_off,
        "aria-label": `${t("turn_off")}: ${title}` }, t("turn_off"))),
    settings.some(({ local }) => local.length > 0) && notice("", t("settings_local")),
    page_form(title, [usual.map(field_of),
      h("details", {}, h("summary", {}, t("more_settings")), h("div", { class: "rows" },
        settings.filter((setting) => !usual.includes(setting)).map(field_of))),
      source === "ldap" && h("fieldset", {}, h("legend", {}, t("test_with")),
        h("div", { class: "pair" }, input_field("user", t("user_name")),
          input_field("password", t("password"), { type: "password",
            autocomplete: "new-password" })))],
    [{ text: t("test_settings"), send: async (fields) => shown(await test(fields)) },
      { text: t("test_and_save"), look: "primary", send: save }]));
}
