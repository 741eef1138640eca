// The page of a shared link, /s/CODE, for people without an account.

import { address_in, post } from "./api.js";
import { field } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { looks } from "./frame.js";
import { is_folder } from "./listing.js";
import { logo_address, page_path, site } from "./site.js";
import { t } from "./text.js";
import { shared_file, shared_folder } from "./visit_content.js";

// Mail programs take a full stop or a bracket after a link for a part of it.
const base = () => `${site}/s/${/^[\w-]*/.exec(page_path().slice(3))[0] || "-"}`;
const url_of = (kind, path, query) => address_in(base(), kind, path, query);

export function start_visit() {
  let content = () => h("div", { class: "skeleton" });
  let stop = new AbortController();

  function draw() {
    stop.abort();
    stop = new AbortController();
    document.body.replaceChildren(
      h("header", { class: "bar" }, h("span", { class: "brand" },
        h("img", { src: logo_address, alt: "", width: "28", height: "28" }), h("b", {}, "ZDFS")),
      looks(draw)),
      h("main", { class: "visit" }, content(stop.signal)));
    document.querySelector("input")?.focus();
  }

  async function open(password = "") {
    try {
      const visit = await post(url_of("visit"), { password });
      document.title = `${visit.entry.name} · ZDFS`;
      content = (signal) =>
        (is_folder(visit.entry) ? shared_folder : shared_file)(visit, url_of, signal);
    } catch (refusal) {
      content = () => refused(refusal, password !== "", open);
    }
    draw();
  }
  draw();
  open();
}

function refused({ status, message }, had_password, open) {
  if (status === 403 || status === 429) {
    const password = h("input", { type: "password", required: true, autocomplete: "off" });
    return h("form", { class: "card", onsubmit: (event) => {
      event.preventDefault();
      open(password.value);
    } }, h("h1", {}, t("link_password")), field(t("password"), password),
    h("p", { class: "refused", role: "alert" },
      had_password && t(status === 429 ? "too_many_tries" : "wrong_password")),
    h("button", { class: "primary" }, t("open")));
  }
  if (status === 0 || status >= 500) {
    return empty("alert", t("not_now"), message,
      h("button", { onclick: () => open() }, t("try_again")));
  }
  return empty("link", t("link_ended"), t(status === 410 ? "link_used_up" : "link_ended_text"));
}
