// The three things to do with a new cluster. They show until all are done, or somebody hides them.

import { address, get } from "./api.js";
import { h } from "./dom.js";
import { icon } from "./icons.js";
import { link_to } from "./router.js";
import { t } from "./text.js";

const machines_wanted = 3;

export async function first_steps(status, signal, again) {
  const hidden_key = `zdfs-first-steps-${status.cluster}`;
  if (!status.secure || localStorage.getItem(hidden_key)) return null;
  const { users } = await get(address("users"), signal).catch(() => ({}));
  if (!users) return null;
  const machines = new Set(status.nodes.map(({ view }) => view.host || view.node)).size;
  const steps = [["keys", "backup", !status.unsaved_keys],
    ["machines", "nodes", machines >= machines_wanted], ["people", "users", users.length > 1]];
  const hide = () => localStorage.setItem(hidden_key, "hidden");
  if (steps.every(([, , done]) => done)) return hide();
  const step = ([name, page, done], i) => h("li", { class: done ? "card done" : "card" },
    h("header", {}, h("span", { class: "step" }, done ? icon("check") : i + 1),
      h("h3", {}, h("a", { href: link_to("cluster", `/${page}`) }, t(`step_${name}`))),
      done && h("span", { class: "pill good" }, t("is_done"))),
    h("p", { class: "faint" }, t(`step_${name}_text`, { n: machines })));
  return h("section", { class: "first-steps" },
    h("div", { class: "section-head" }, h("h2", {}, t("first_steps")),
      h("button", { class: "quiet", onclick: () => { hide(); again(); } }, t("hide_steps"))),
    h("ol", { class: "charts" }, steps.map(step)));
}
