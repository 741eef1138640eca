// Creates a pool. It shows what each protection gives on the machines of this cluster.

import { address, get, put } from "./api.js";
import { ask_for, field, select, text_field } from "./dialog.js";
import { h } from "./dom.js";
import { bytes } from "./format.js";
import { notice, tick_field, with_hint } from "./forms.js";
import { format_changes, format_fields } from "./pool_format.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const usual_format = { compress: false, frames: true };
const choices_for = (disk_class) => get(address("pool-choices", "", { disk_class }));
const name_of_choice = ({ code, replicas }) =>
  (code ? t("choice_code", { code }) : t("choice_copies", { n: replicas }));

function radios({ machines, choices }) {
  const fitting = choices.filter(({ fits }) => fits);
  const usual = fitting.findLast(({ replicas }) => replicas === 1 || replicas === 2);
  const next = choices.filter(({ fits }) => !fits).sort((a, b) => a.machines - b.machines)[0];
  const safety = ({ may_fail, heals }) => (may_fail === 0 ? t("choice_unsafe")
    : `${t("choice_safe", { n: may_fail })} ${t(heals ? "choice_heals" : "choice_waits")}`);
  return [
    fitting.map((choice) => h("label", { class: "option" },
      h("input", { type: "radio", name: "protection", value: choice.code || choice.replicas,
        required: true, checked: choice === usual }),
      h("span", {}, h("b", {}, name_of_choice(choice)), " ", t("choice_space", {
        size: bytes(choice.content_bytes), percent: choice.percent })),
      h("small", {}, safety(choice)))),
    next && h("small", {}, t("choice_next", { n: machines, needed: next.machines,
      name: name_of_choice(next) })),
  ].flat().filter(Boolean);
}

export async function create_pool() {
  const first = await choices_for("").catch((refusal) => refusal);
  if (first instanceof Error) return toast(first.message, { bad: true });
  const list = h("div", { class: "options" }, radios(first));
  const classes = select("disk_class", [["", t("any_class")],
    ...first.classes.map((name) => [name, name])]);
  classes.addEventListener("change", async () => {
    const asked = classes.value;
    const found = await choices_for(asked).then(radios, ({ message }) => [notice("bad", message)]);
    if (asked === classes.value) list.replaceChildren(...found);
  });
  const name = await ask_for({ title: t("create_pool"), button: t("create"), roomy: true,
    fields: [text_field("pool", t("pool_name")),
      first.classes.length > 1 && field(t("disk_class"), classes),
      h("fieldset", {}, h("legend", {}, t("protection")), list),
      with_hint(tick_field("encrypted", t("encrypt_pool")), t("encrypt_pool_text")),
      ...format_fields(usual_format)],
    send: async ({ pool, protection, disk_class = "", encrypted, ...format }) => {
      if (!protection) throw new Error(t("choice_none"));
      await put(address(`pools/${encodeURIComponent(pool)}`), { disk_class,
        encrypted: Boolean(encrypted), ...format_changes(usual_format, format),
        ...protection.includes("+") ? { code: protection } : { replicas: Number(protection) } });
      return pool;
    } });
  return name && toast(t("pool_made", { name }));
}
