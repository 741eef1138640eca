// What an administrator does with users. Each dialog says first what will happen.

import { address, patch, put, remove } from "./api.js";
import { ask_for, ask_to_destroy, field, select, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { items_of } from "./forms.js";
import { name_in } from "./names.js";
import { go } from "./router.js";
import { t } from "./text.js";

const gib = 2 ** 30;
const url_of = (user) => address(`users/${encodeURIComponent(user)}`);
const role_field = (role) => field(t("role"),
  select("role", ["user", "admin"].map((each) => [each, t(`is_${each}`)]), role));

export const add_user = () => ask_for({ title: t("add_user"), text: t("add_user_text"),
  button: t("add_user"),
  fields: [text_field("user", t("user_name")), text_field("password", t("first_password")),
    role_field("user")],
  send: ({ user, password, role }) => put(url_of(user), { password, role }) });

export async function add_service_user() {
  const added = await ask_for({ title: t("add_service_user"), text: t("add_service_user_text"),
    button: t("make"), fields: [text_field("user", t("user_name")), role_field("user")],
    send: ({ user, role }) => put(url_of(user), { role, service: true }) });
  if (added) go("keys", `/${added.user.user}`);
}

export function turn_sign_up(open) {
  const key = open ? "open_sign_up" : "close_sign_up";
  return ask_for({ title: t(key), text: t(`${key}_text`), button: t(key),
    send: () => put(address("sign-up"), { open }) });
}

export function turn_factor_demand(on) {
  const key = on ? "demand_factor" : "waive_factor";
  return ask_for({ title: t(key), text: t(`${key}_text`), button: t(key),
    send: () => (on ? put : remove)(address("factor-demand")) });
}

// For a menu.
export function actions_on_user(person, quota, changed) {
  const { user, uid, role, locked, source, groups, group_names = groups } = person;
  const action = (key, picture, form, ask = ask_for) => ({ text: t(key), icon: picture,
    danger: ask !== ask_for,
    run: () => ask({ title: `${t(key)}: ${user}`, button: t(form.fields ? "save" : key),
      text: `${t(`${key}_text`)} ${t("ends_sessions")}`, ...form }).then(changed) });
  const limit = (name, value, step) =>
    h("input", { type: "number", name, min: 0, step, value: value || undefined });
  return [
    action("role_and_groups", "user", {
      fields: [!source && role_field(name_in("person", role)), field(t("group_list"),
        h("input", { name: "groups", value: group_names.join(", ") }))],
      send: (fields) => patch(url_of(user), { role: fields.role, set_groups: true,
        group_names: items_of(fields.groups) }) }),
    { text: t("own_keys"), icon: "key", run: () => go("keys", `/${user}`) },
    action("rename_user", "edit", { text: t("rename_user_text"),
      fields: text_field("name", t("user_name"), user),
      send: ({ name }) => name !== user && patch(url_of(user), { name }) }),
    action("quota", "cluster", { text: t("quota_text"),
      fields: [field(t("quota_gib"), limit("space", quota?.bytes / gib, "any")),
        field(t("quota_files"), limit("files", quota?.files, 1))],
      send: ({ space, files }) => (quota || space > 0 || files > 0) &&
        put(address("quotas"), { uid, bytes: Math.ceil(space * gib), files: Number(files) }) }),
    !source && action("new_first_password", "edit", {
      fields: text_field("password", t("first_password")),
      send: ({ password }) => patch(url_of(user), { password }) }),
    person.has_factor && action("reset_factor", "lock", { text: t("reset_factor_text"),
      send: () => remove(address(`factors/${encodeURIComponent(user)}`)) }),
    locked ? action("unlock_user", "lock", { text: t("unlock_user_text"),
      send: () => patch(url_of(user), { state: "open" }) })
      : action("lock_user", "lock", { send: () => patch(url_of(user), { state: "locked" }) }),
    action("remove", "trash", { name: user, text: t("remove_user_text"),
      send: () => remove(url_of(user)) }, ask_to_destroy),
  ].filter(Boolean);
}
