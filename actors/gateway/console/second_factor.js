// Adds and removes one's own second factor.

import { address, get, post, use_session } from "./api.js";
import { copy_block } from "./copy_field.js";
import { ask_for, tell } from "./dialog.js";
import { h } from "./dom.js";
import { input_field, notice } from "./forms.js";
import { code_field } from "./password.js";
import { t } from "./text.js";

const dot_pixels = 5;

function qr_image(rows) {
  const size = rows.length * dot_pixels;
  const canvas = h("canvas", { width: size, height: size, role: "img",
    "aria-label": t("factor_picture") });
  const pen = canvas.getContext("2d");
  rows.forEach((row, y) => [...row].forEach((dot, x) => {
    pen.fillStyle = dot === "1" ? "#000" : "#fff";
    pen.fillRect(x * dot_pixels, y * dot_pixels, dot_pixels, dot_pixels);
  }));
  return h("div", {}, canvas);
}

const offer_for = async (who) => ({ who, ...await post(address("factor/begin"), who) });

// Answers with the new session, or with nothing if the person gives up.
async function confirm_offer({ who, secret, picture }, text) {
  const made = await ask_for({ title: t("second_factor"), text, button: t("factor_turn_on"),
    roomy: true,
    fields: [qr_image(picture), copy_block(secret, t("factor_secret")), code_field()],
    send: ({ code }) => post(address("factor/confirm"), { ...who, secret, code }) });
  if (!made) return null;
  use_session(made, () => {}); // a late refusal of the former session must not close the dialog
  await tell(t("factor_is_on"), notice("weak", t("recovery_codes_text")),
    copy_block(made.recovery.join("\n"), t("recovery_codes")));
  return made.must_change ? made : get(address("session"));
}

export const add_demanded_factor = async (who) =>
  confirm_offer(await offer_for(who), `${t("factor_needed")} ${t("factor_scan")}`);

// Answers with the new session, if there is one.
export async function manage_factor({ user }) {
  const { on, recovery_left } = await get(address("factor"));
  const password = input_field("password", t("password"),
    { type: "password", autocomplete: "current-password", required: true });
  if (on) {
    await ask_for({ title: t("second_factor"), text: t("factor_on_text", { n: recovery_left }),
      button: t("remove"), danger: true, fields: [password, code_field()],
      send: (fields) => post(address("factor/remove"), { user, ...fields }) });
    return null;
  }
  const offer = await ask_for({ title: t("second_factor"), text: t("factor_off_text"),
    button: t("go_on"), fields: password, send: (fields) => offer_for({ user, ...fields }) });
  return offer && confirm_offer(offer, t("factor_scan"));
}
