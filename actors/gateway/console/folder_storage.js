// Gives a folder a pool, a quota or a rule for cold files.

import { address, get, patch, put } from "./api.js";
import { ask_for, field, select, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { bytes, duration } from "./format.js";
import { number_field, tick_field, with_hint } from "./forms.js";
import { icon } from "./icons.js";
import { pill } from "./names.js";
import { is_marked } from "./paths.js";
import { link_to } from "./router.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { toast } from "./toast.js";
import { quota_text } from "./users.js";

const gib = 2 ** 30;
const day_ms = 86400000;
const move_states = ["", "running", "done", "aborted"];

export async function folders_view(signal, again) {
  const [{ quotas }, { rules, orders }] = await Promise.all(
    [get(address("quotas"), signal), get(address("moves"), signal)]);
  const paths = [...new Set([...quotas, ...rules].map(({ path }) => path))].filter(Boolean).sort();
  const of = (all, path) => all.find((each) => each.path === path);
  const rule_text = (rule) => (!rule ? "–" : rule.pool
    ? t("rule_moves", { pool: rule.pool, time: duration(rule.after_ms) }) : t("rule_never"));
  const folder = (path) => h("div", { class: "wraps" },
    h("a", { class: "inline", href: link_to("files", path) }, path));
  return [
    h("div", { class: "tools" }, h("button", { class: "primary",
      onclick: () => choose_folder().then(again) }, icon("plus"), t("set_up_folder"))),
    paths.length === 0 ? empty("folder", t("no_folder_rules"), t("no_folder_rules_text"))
      : table(t("tab_folders"), [
        [t("path"), folder],
        [t("quota"), (path) => quota_text(of(quotas, path))],
        [t("cold_files"), (path) => rule_text(of(rules, path))],
        [t("actions"), (path) => h("button", { "aria-label": `${t("change")}: ${path}`,
          onclick: () => set_up_folder(path).then(again) }, t("change"))],
      ], paths, (path) => path),
    orders.length > 0 && h("section", {}, h("h2", {}, t("last_moves")), table(t("last_moves"), [
      [t("path"), ({ path }) => folder(path)],
      [t("state"), ({ state }) => pill(move_states[state])],
      [t("moved_bytes"), (order) => bytes(order.bytes)],
      [t("remark"), ({ trouble, refused }) => h("div", { class: "wraps" },
        trouble || (refused ? t("move_refused") : "–"))],
    ], orders.toReversed(), ({ number }) => number)),
  ];
}

async function choose_folder() {
  const path = await ask_for({ title: t("set_up_folder"), button: t("go_on"),
    fields: text_field("path", t("path"), "/"),
    send: async ({ path: typed }) => {
      const whole = is_marked(typed) ? typed : `/${typed.split("/").filter(Boolean).join("/")}`;
      await get(address("placement", whole));
      return whole;
    } });
  if (path) await set_up_folder(path);
}

export async function set_up_folder(path) {
  const url = address("placement", path);
  const known = await Promise.all([get(url), get(address("cluster")), get(address("quotas"))])
    .catch((refusal) => refusal);
  if (known instanceof Error) return toast(known.message, { bad: true });
  const [now, { pools }, { quotas }] = known;
  const quota = quotas.find((each) => each.path === path) ?? { bytes: 0, files: 0 };
  const names = pools.map(({ name }) => name);
  const rule_now = now.rule === "move" ? `/${now.move_to}` : now.rule; // no pool has a slash
  const days = number_field("days", t("rule_days"), { step: "any", required: true,
    value: now.rule === "move" ? now.move_after_ms / day_ms : 30 });
  const rules = select("rule", [["inherit", t("as_above")], ["never", t("rule_never")],
    ...names.map((name) => [`/${name}`, t("rule_to", { pool: name })])], rule_now);
  const show_days = () => { days.hidden = !rules.value.startsWith("/"); };
  rules.addEventListener("change", show_days);
  show_days();

  async function send(fields) {
    const moves = fields.rule.startsWith("/");
    const move_after_ms = moves ? Math.round(fields.days * day_ms) : 0;
    const same_rule = fields.rule === rule_now && move_after_ms === now.move_after_ms;
    await patch(url, { move_now: Boolean(fields.move_now),
      ...fields.pool !== now.pool && { set_pool: true, pool: fields.pool },
      ...!same_rule && (moves ? { rule: "move", move_to: fields.rule.slice(1), move_after_ms }
        : { rule: fields.rule }) });
    const limits = { bytes: Math.ceil(fields.space * gib), files: Number(fields.files) };
    if (limits.bytes === quota.bytes && limits.files === quota.files) return;
    await put(address("quotas"), { path, ...limits });
  }
  const done = await ask_for({ title: `${t("pool_and_quota")}: ${path}`, button: t("save"), send,
    fields: [
      field(t("pool_of_new"), select("pool", [["", t("as_above")],
        ...names.map((name) => [name, name])], now.pool)),
      tick_field("move_now", t("move_now")),
      with_hint(field(t("cold_files"), rules), t("cold_files_text")), days,
      number_field("space", t("folder_quota_gib"),
        { step: "any", value: quota.bytes / gib || undefined }),
      with_hint(number_field("files", t("folder_quota_files"),
        { value: quota.files || undefined }), t("folder_quota_text"))] });
  return done && toast(t("folder_set_up", { path }));
}
