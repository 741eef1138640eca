// Who holds what, and who waits for it.

import { address, get, list_in, remove } from "./api.js";
import { ask_for } from "./dialog.js";
import { h } from "./dom.js";
import { duration, moment } from "./format.js";
import { icon } from "./icons.js";
import { name_in, pill } from "./names.js";
import { table } from "./table.js";
import { t } from "./text.js";

export async function locks_view(signal, again) {
  const locks = list_in(await get(address("locks"), signal), "locks");
  if (locks.length === 0) {
    return h("div", { class: "empty" }, icon("lock"), h("h2", {}, t("no_locks")),
      h("p", {}, t("no_locks_text")));
  }
  return table(t("locks"), [
    [t("path"), ({ target }) => h("b", {}, target.path + (target.subtree ? "/**" : ""))],
    [t("state"), (lock) => pill(name_in("lock", lock.state))],
    [t("mode"), (lock) => t(`is_${name_in("mode", lock.mode)}`)],
    [t("user"), (lock) => lock.user || lock.owner],
    [t("doing"), (lock) => lock.label || "–"],
    [t("since"), (lock) => moment(lock.since_ms)],
    [t("heard"), (lock) => t("ago", { time: duration(Math.max(0, lock.silent_ms)) })],
    [t("actions"), (lock) => h("button", { class: "danger quiet", "data-key": lock.lock,
      "aria-label": `${t("break")}: ${lock.target.path}`, onclick: () => end(lock, again) },
    t("break"))],
  ], locks, (lock) => lock.lock);
}

async function end({ lock, target, user, owner }, again) {
  await ask_for({ title: `${t("break")}: ${target.path}`, button: t("break"), danger: true,
    text: t("break_text", { user: user || owner }), send: () => remove(address(`locks/${lock}`)) });
  again();
}
