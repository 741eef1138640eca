// Pools, and how many copies of their files there are.

import { address, get, patch, post } from "./api.js";
import { ask_for, field } from "./dialog.js";
import { h } from "./dom.js";
import { bytes } from "./format.js";
import { icon } from "./icons.js";
import { create_pool } from "./new_pool.js";
import { format_changes, format_fields } from "./pool_format.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { seldom } from "./views.js";

const copies_max = 3;

export async function pools_view(signal, again) {
  const { pools, savings } = await get(address("cluster"), signal);
  const usage = seldom(address("usage/pools"), signal, again);
  const size = (key) => ({ name }) => {
    const own = usage?.pools.find(({ pool }) => pool === name);
    return own ? bytes(own[key]) : "–";
  };
  const button = (key, run, pool) => h("button", { "aria-label": `${t(key)}: ${pool.name}`,
    onclick: () => run(pool, again) }, t(key));
  const tools = h("div", { class: "tools" }, h("button", { class: "primary",
    onclick: () => create_pool().then(again) }, icon("plus"), t("create_pool")));
  return [tools, table(t("pools"), [
    [t("pool"), (pool) => [h("b", {}, pool.name), " ",
      pool.encrypted && h("span", { class: "pill good" }, t("encrypted")),
      pool.compress && h("span", { class: "pill good" }, t("pool_compressed")),
      pool.retired && h("span", { class: "pill" }, t("pool_retired"))]],
    [t("pool_content"), size("content_bytes")],
    ...savings.length > 0 || pools.some((pool) => pool.compress)
      ? [[t("pool_saved"), size("saved_bytes")]] : [],
    [t("pool_on_disks"), size("disk_bytes")],
    [t("free_space"), size("free_bytes")],
    [t("copies"), ({ replicas, code }) => code?.data
      ? [`${code.data}+${code.parity} `, h("small", {}, t("code_means", { n: code.parity }))]
      : [replicas, " ", h("small", {}, t("copies_mean", { n: replicas - 1 }))]],
    [t("copies_to_write"), (pool) => pool.min_copies],
    [t("disk_class"), (pool) => pool.disk_class || t("any_class")],
    [t("groups_word"), (pool) => pool.groups],
    [t("actions"), (pool) => h("div", { class: "row-actions" }, button("change", change, pool),
      pool !== pools[0] && !pool.retired && button("retire", retire, pool))],
  ], pools, (pool) => [pool.name, pool.replicas, pool.min_copies, pool.compress,
    pool.frames].join(" ")),
  h("p", { class: "faint" }, t("pool_use_text"),
    usage?.silent.length > 0 && ` ${t("pool_use_silent")}`)];
}

const retire = ({ name }, again) => ask_for({ title: `${t("retire")}: ${name}`,
  text: t("retire_text"), button: t("retire"),
  send: () => post(address(`pools/${encodeURIComponent(name)}/retire`)) }).then(again);

async function change(pool, again) {
  // A code fixes the number of copies.
  const coded = pool.code.data > 0;
  const count = (name) => h("input", { type: "number", name, min: 1,
    max: coded ? pool.replicas : copies_max, required: true, value: pool[name] });
  await ask_for({ title: `${t("pool")}: ${pool.name}`, text: t("pool_text"), button: t("save"),
    fields: [...coded ? [] : [field(t("copies"), count("replicas"))],
      field(t("copies_to_write"), count("min_copies")), ...format_fields(pool)],
    send: ({ replicas, min_copies, ...format }) => patch(
      address(`pools/${encodeURIComponent(pool.name)}`), { replicas: Number(replicas ?? 0),
        min_copies: Number(min_copies), ...format_changes(pool, format) }) });
  again();
}
