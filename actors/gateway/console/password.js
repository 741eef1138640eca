// Another password for oneself.

import { address, put } from "./api.js";
import { ask_for } from "./dialog.js";
import { h } from "./dom.js";
import { t } from "./text.js";

const field = (name, complete, text) => h("label", {}, h("span", {}, text),
  h("input", { name, type: "password", autocomplete: complete, required: true }));

export const new_password_fields = () => [
  field("password", "new-password", t("new_password")),
  field("again", "new-password", t("password_again")),
];

export const code_field = () => h("label", {}, h("span", {}, t("factor_code")),
  h("input", { name: "code", autocomplete: "one-time-code", required: true }));

// Adds the field for a code behind the field `last`, when a refusal first asks for one.
export function offer_code_field(refusal, last) {
  if (refusal.cause?.reason === "code-needed") last.after(code_field());
  const { code } = last.closest("form").elements;
  code?.focus();
  code?.select();
}

// Answers with the new session; the old one and all others of this person have ended.
export function change_password(old_password, { password, again, code }) {
  if (password !== again) throw new Error(t("passwords_differ"));
  return put(address("session"), { old_password, new_password: password, code });
}

export function ask_for_password() {
  const fields = [field("old", "current-password", t("old_password")), ...new_password_fields()];
  return ask_for({ title: t("change_password"), button: t("change"), fields,
    send: (typed) => change_password(typed.old, typed).catch((refusal) => {
      offer_code_field(refusal, fields.at(-1));
      throw refusal;
    }) });
}
