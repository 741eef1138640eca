// Imports users from a CSV file: first the plan, then the import, then the first passwords.

import { address, post } from "./api.js";
import { ask_for, field, tell } from "./dialog.js";
import { h } from "./dom.js";
import { notice } from "./forms.js";
import { save_file } from "./save_file.js";
import { table } from "./table.js";
import { t } from "./text.js";

const rows_shown = 200;
const url_of = (query) => address("user-import", "", query);

const users_table = (users, last_column) => table(t("users"), [[t("user"), ({ user }) => user],
  [t("role"), ({ role }) => t(`is_${role}`)], last_column], users, ({ user }) => user);

export async function import_users() {
  const chosen = await ask_for({ title: t("import_users"), text: t("import_text"),
    button: t("import_check"), roomy: true,
    fields: [h("pre", { class: "text" }, "user,role,groups\nada,admin,\nben,user,\"lab, office\""),
      field(t("import_file"), h("input", { type: "file", name: "file", required: true }))],
    send: async ({ file }) => {
      const content = new Blob([await file.arrayBuffer()]); // the import gets what was checked
      return { content, plan: await post(url_of({ dry_run: 1 }), content) };
    } });
  if (!chosen) return;
  const { problems, users, new_groups, ignored } = chosen.plan;
  if (problems.length > 0) {
    await tell(t("import_users"), notice("bad", t("import_problems", { n: problems.length })),
      h("ul", {}, problems.slice(0, rows_shown).map((problem) =>
        h("li", {}, h("p", {}, t("import_row", problem))))));
    return;
  }
  const added = users.filter(({ action }) => action === "add").length;
  const progress = h("p", { role: "status" });
  let running;
  await ask_for({ title: t("import_users"), button: t("import_start"), roomy: true,
    text: t("import_plan", { added, changed: users.length - added, groups: new_groups.length }),
    fields: [ignored.length > 0 &&
      notice("weak", t("import_ignored", { names: ignored.join(", ") })),
      users.length > 0 && users_table(users.slice(0, rows_shown),
        [t("import_joins"), ({ joins }) => joins.join(", ") || "–"]), progress],
    send: () => (running = run_import(chosen.content, progress)) });
  // Also if somebody has closed the dialog: only this page has the passwords.
  if (running) await show_result(await running);
}

async function run_import(content, progress) {
  const done = [];
  try {
    for (let more = true; more;) {
      const part = await post(url_of(), content);
      done.push(...part.users);
      progress.textContent = t("import_progress", { n: done.length });
      if (part.trouble) throw new Error(part.trouble);
      more = part.more;
    }
    return { done };
  } catch (refusal) {
    return { done, trouble: refusal.message };
  }
}

function show_result({ done, trouble }) {
  const secrets = done.filter(({ password }) => password);
  const csv = ["user,password", ...secrets.map(({ user, password }) => `${user},${password}`), ""];
  return tell(t("import_users"),
    trouble ? notice("bad", t("import_stopped", { why: trouble }))
      : notice("good", t("import_done")),
    done.filter(({ remark }) => remark)
      .map(({ user, remark }) => notice("weak", `${user} ${remark}`)),
    secrets.length > 0 && [h("p", {}, t("import_passwords_text")),
      h("div", {}, h("button", { onclick: () => save_file("first-passwords.csv", csv.join("\n")) },
        t("import_passwords"))),
      users_table(secrets, [t("first_password"), ({ password }) => h("code", {}, password)])]);
}
