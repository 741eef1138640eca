// Gives other users the right to read or change a file, or a folder with all in it.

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
  const form = h("form", { onsubmit: (event) => {
    event.preventDefault();
    change(Object.fromEntries(new FormData(form))).then(() => refused.textContent || form.reset());
  } }, h("div", { class: "pair" }, text_field("user", t("user_name")),
    field(t("may"), select("right", [["read", t("right_read")], ["write", t("right_write")]]))),
  passes, refused, h("div", { class: "buttons" }, button));

  async function show(asking) {
    button.disabled = true;
    try {
      const { users, way, skipped } = await asking;
      fill(people, users.length === 0 ? h("p", { class: "faint" }, t("access_none"))
        : [h("ul", { class: "people" }, users.map(person)),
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

  const person = ({ user, right }) => h("li", { "data-key": user }, icon("user"), h("b", {}, user),
    h("span", { class: "faint" }, t(`right_${right}`)),
    h("button", { class: "quiet", "aria-label": `${t("stop_sharing")}: ${user}`,
      title: t("stop_sharing"), onclick: () => change({ user, right: "none" }) }, icon("close")));

  show(get(url));
  return h("div", {}, people, form);
}
