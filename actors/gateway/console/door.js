// The page for those who are not in yet: log in, or sign up.

import { address, get, post, use_session } from "./api.js";
import { h } from "./dom.js";
import { looks } from "./frame.js";
import { later_parts } from "./load_later.js";
import { change_password, new_password_fields, offer_code_field } from "./password.js";
import { logo_address } from "./site.js";
import { leave_for_provider } from "./provider.js";
import { t } from "./text.js";

const logo = () => h("img", { src: logo_address, alt: "", width: "48", height: "48" });

export function door(enter, sign_up, provider) {
  const main = h("main", { class: "door" });
  let is_new = false;

  let first = ""; // a password that somebody else made up

  function draw() {
    const change = () => { is_new = !is_new; draw(); };
    const go_on = async (session, password) => {
      if (!session.must_change) return enter(session);
      use_session(session, () => {});
      first = password;
      return draw();
    };
    main.replaceChildren(looks(draw), first ? change_form(first, enter)
      : form_of(is_new, go_on, sign_up && change, provider));
    main.querySelector("input").focus();
  }
  queueMicrotask(draw);
  return main;
}

const session_for = (is_new, who) => post(address(is_new ? "users" : "session"), who)
  .catch(async (refusal) => {
    if (refusal.cause?.reason !== "factor-needed") throw refusal;
    return (await later_parts())?.add_demanded_factor(who);
  });

function form_of(is_new, go_on, change, provider) {
  const refused = h("p", { class: "refused", role: "alert" }, provider.refusal);
  const go_outside = () => leave_for_provider().catch(({ message }) => {
    refused.textContent = message;
  });
  const button = h("button", { class: "primary" }, t(is_new ? "sign_up" : "log_in"));
  const field = (name, type, complete, text) => h("label", {}, h("span", {}, text),
    h("input", { name, type, autocomplete: complete, required: true, autocapitalize: "none",
      spellcheck: "false" }));
  const form = h("form", { class: "card", onsubmit: send },
    logo(), h("h1", {}, t(is_new ? "sign_up_title" : "log_in_title")),
    field("user", "text", "username", t("user_name")),
    field("password", "password", is_new ? "new-password" : "current-password", t("password")),
    is_new && field("again", "password", "new-password", t("password_again")),
    refused, button,
    !is_new && Boolean(provider.name) && h("button", { type: "button", onclick: go_outside },
      t("log_in_with", { name: provider.name })),
    change && h("button", { type: "button", class: "quiet", onclick: change },
      t(is_new ? "have_account" : "no_account")));

  async function send(event) {
    event.preventDefault();
    const { user, password, again, code } = Object.fromEntries(new FormData(form));
    refused.textContent = is_new && password !== again ? t("passwords_differ") : "";
    if (refused.textContent) return;
    button.disabled = true;
    try {
      // The log-in waits for a cluster that is away. This question tells soon why.
      get(address("welcome")).catch(({ message }) => {
        if (button.disabled) refused.textContent = message;
      });
      const session = await session_for(is_new, { user, password, code });
      if (session) await go_on(session, password);
    } catch (refusal) {
      refused.textContent = refusal.message;
      form.elements.password.select();
      offer_code_field(refusal, form.elements.password.parentNode);
    }
    button.disabled = false;
  }
  return form;
}

function change_form(first, enter) {
  const refused = h("p", { class: "refused", role: "alert" });
  const form = h("form", { class: "card", onsubmit: async (event) => {
    event.preventDefault();
    try {
      await enter(await change_password(first, Object.fromEntries(new FormData(form))));
    } catch (refusal) {
      refused.textContent = refusal.message;
    }
  } }, logo(), h("h1", {}, t("own_password")), h("p", {}, t("own_password_text")),
  new_password_fields(), refused, h("button", { class: "primary" }, t("go_on")));
  return form;
}
