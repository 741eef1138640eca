// Gives users and groups the right to read or change a file, or a folder with all in it.

import { address, ask, get } from "./api.js";
import { copy_field } from "./copy_field.js";
import { field, select, text_field } from "./dialog.js";
import { fill, h } from "./dom.js";
import { icon } from "./icons.js";
import { entry_name, folder_of } from "./paths.js";
import { link_to } from "./router.js";
import { t } from "./text.js";

export function share_with_users(path, is_folder) {
  const url = address("access", path);
  const place = is_folder ? link_to("files", path)
    : link_to("files", folder_of(path), { open: entry_name(path) });
  const people = h("div");
  const passes = h("p", { class: "faint" });
  const refused = h("p", { class: "refused", role: "alert" });
  const button = h("button", { class: "primary" }, t("share"));
  const who = select("who", [["user", t("a_user")], ["group", t("a_group")]]);
  const name = text_field("name", t("user_name"));
  who.addEventListener("change", () => { name.firstChild.textContent = t(`${who.value}_name`); });
  const form = h("form", { onsubmit: (event) => {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(form));
    change({ [fields.who]: fields.name, right: fields.right }).then(() => {
      if (!refused.textContent) name.lastChild.value = "";
    });
  } }, field(t("share_with"), who), h("div", { class: "pair" }, name,
    field(t("may"), select("right", [["read", t("right_read")], ["write", t("right_write")]]))),
  passes, refused, h("div", { class: "buttons" }, button));

  async function show(asking) {
    button.disabled = true;
    try {
      const { users, groups, way, skipped } = await asking;
      const all = [...users, ...groups];
      fill(people, all.length === 0 ? h("p", { class: "faint" }, t("access_none"))
        : [h("ul", { class: "people" }, all.map(person)),
          copy_field(place, t("address_for_users"))]);
      fill(passes, way.length > 0 && t("access_passes", { path: way[0] }));
      fill(refused, skipped > 0 && t("access_skipped", { n: skipped }));
    } catch (refusal) {
      fill(refused, refusal.message);
    }
    button.disabled = false;
  }

  // Without a limit of time: a large folder takes long.
  const change = (body) => show(ask("POST", url, { body }).then((answer) => answer.json()));

  function person({ user, group, right }) {
    const shown = user ?? t("of_group", { name: group });
    return h("li", { "data-key": shown }, icon(user ? "user" : "people"), h("b", {}, shown),
      h("span", { class: "faint" }, t(`right_${right}`)),
      h("button", { class: "quiet", "aria-label": `${t("stop_sharing")}: ${shown}`,
        title: t("stop_sharing"), onclick: () => change({ user, group, right: "none" }) },
      icon("close")));
  }

  show(get(url));
  return h("div", {}, people, form);
}
