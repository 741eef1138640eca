// Groups of users, and their members.

import { address, get, patch, put, remove } from "./api.js";
import { ask_for, ask_to_destroy, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { input_field, items_of } from "./forms.js";
import { icon } from "./icons.js";
import { menu_button } from "./menu.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { pager, page_start } from "./views.js";

const url_of = (group) => address(`groups/${encodeURIComponent(group)}`);

export async function groups_view(signal, again) {
  const { groups, more } = await get(address("groups", "", { after: page_start(signal) }), signal);
  const members = ({ members: names, member_count }) => h("div", { class: "wraps" },
    names.join(", ") || "–",
    member_count > names.length && ` ${t("and_more", { n: member_count - names.length })}`);
  return [
    h("div", { class: "tools" }, h("button", { class: "primary",
      onclick: () => add_group().then(again) }, icon("plus"), t("add_group"))),
    groups.length === 0 ? empty("people", t("no_groups"), t("no_groups_text"))
      : table(t("tab_groups"), [
        [t("group_name"), ({ group, source }) => [h("b", {}, group),
          source && h("span", { class: "faint" }, ` ${source.toUpperCase()}`)]],
        [t("user_number"), ({ gid }) => gid],
        [t("members"), members],
        [t("actions"), (each) => menu_button({ label: t("more_about", { name: each.group }),
          icon: "more", quiet: true }, () => actions_on(each, again))],
      ], groups, ({ group, member_count }) => `${group} ${member_count}`),
    pager(signal, more && groups.at(-1).group, again),
  ];
}

const add_group = () => ask_for({ title: t("add_group"), text: t("add_group_text"),
  button: t("add_group"),
  fields: [text_field("group", t("group_name")), input_field("users", t("group_members"))],
  send: ({ group, users }) => put(url_of(group), { users: items_of(users) }) });

function actions_on({ group, member_count }, changed) {
  const action = (key, picture, form, ask = ask_for) => ({ text: t(key), icon: picture,
    danger: ask !== ask_for, run: () => ask({ title: `${t(key)}: ${group}`, button: t(key),
      ...form }).then(changed) });
  const members = (key, change) => action(key, "people", { text: t(`${key}_text`),
    fields: text_field("users", t("group_members")),
    send: ({ users }) => patch(url_of(group), { [change]: items_of(users) }) });
  return [
    members("add_members", "add"),
    members("remove_members", "remove"),
    action("rename", "edit", { fields: text_field("name", t("group_name"), group),
      send: ({ name }) => name !== group && patch(url_of(group), { name }) }),
    action("remove", "trash", { name: group, text: t("remove_group_text", { n: member_count }),
      send: () => remove(url_of(group)) }, ask_to_destroy),
  ];
}
