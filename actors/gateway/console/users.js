// Who may log in, and how much they store.

import { address, get } from "./api.js";
import { h } from "./dom.js";
import { bytes, moment } from "./format.js";
import { icon } from "./icons.js";
import { menu_button } from "./menu.js";
import { name_in, pill } from "./names.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { actions_on_user, add_service_user, add_user, turn_factor_demand,
  turn_sign_up } from "./user_actions.js";
import { import_users } from "./user_import.js";
import { pager, page_start, seldom } from "./views.js";

export async function users_view(signal, again) {
  const [page, { quotas }] = await Promise.all(
    [get(address("users", "", { after: page_start(signal) }), signal),
      get(address("quotas"), signal)]);
  const { more, sign_up, outside = [], with_factor = [], demands_factor } = page;
  const users = page.users.map((each) =>
    ({ ...each, has_factor: with_factor.includes(each.user) }));
  const usage = seldom(address("usage/users", "", { after: page_start(signal) }), signal, again);
  const uses = new Map(usage?.users.map((each) => [each.uid, each]));
  const has_left = ({ user }) => outside.some((each) => each.user === user && each.left);
  const quota_of = ({ uid }) => quotas.find((quota) => !quota.path && quota.uid === uid);
  return [
    h("div", { class: "tools" },
      h("button", { class: "primary", onclick: () => add_user().then(again) }, icon("plus"),
        t("add_user")),
      h("button", { onclick: add_service_user }, t("add_service_user")),
      h("button", { onclick: () => import_users().then(again) }, t("import_users")),
      h("button", { onclick: () => turn_factor_demand(!demands_factor).then(again) },
        t(demands_factor ? "waive_factor" : "demand_factor")),
      h("button", { onclick: () => turn_sign_up(!sign_up).then(again) },
        t(sign_up ? "close_sign_up" : "open_sign_up"))),
    h("p", { class: "faint" }, t(sign_up ? "sign_up_open" : "sign_up_closed")),
    table(t("users"), [
      [t("user"), (user) => [h("b", {}, user.user),
        user.has_factor && h("div", { class: "faint" }, t("second_factor")),
        Boolean(user.source) && h("span", { class: "faint" }, ` ${user.source.toUpperCase()}`)]],
      [t("role"), (user) => t(`is_${name_in("person", user.role)}`)],
      [t("user_number"), (user) => user.uid],
      [t("groups_word"), (user) => (user.group_names ?? user.groups).join(", ") || "–"],
      [t("user_uses"), ({ uid }) => use_text(uses.get(uid))],
      [t("quota"), (user) => quota_text(quota_of(user))],
      [t("sessions"), (user) => user.sessions],
      [t("last_login"), (user) => moment(user.login_ms)],
      [t("state"), (user) => (user.locked ? pill("locked") : has_left(user) && pill("left"))],
      [t("actions"), (user) => menu_button({ label: t("more_about", { name: user.user }),
        icon: "more", quiet: true }, () => actions_on_user(user, quota_of(user), again))],
    ], users, (user) => [user.user, user.role, user.locked, has_left(user), user.group_names,
      user.has_factor, quota_of(user)?.bytes, quota_of(user)?.files]),
    pager(signal, more && users.at(-1).user, again),
  ];
}

const use_text = (use) => (!use ? "–" : [bytes(use.home_bytes + use.bucket_bytes),
  use.buckets > 0 && h("div", { class: "faint" },
    t("user_buckets", { size: bytes(use.bucket_bytes), n: use.buckets }))]);

export function quota_text(quota) {
  if (!quota) return "–";
  return t("used_of", quota.bytes > 0 ? { used: bytes(quota.bytes_used), total: bytes(quota.bytes) }
    : { used: quota.files_used, total: t("entries", { n: quota.files }) });
}
