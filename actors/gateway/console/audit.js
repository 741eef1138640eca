// Who logged in, was refused, and changed who may do what. The newest event comes first.

import { address, get } from "./api.js";
import { field, select } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { duration, moment } from "./format.js";
import { input_field, notice } from "./forms.js";
import { save_file } from "./save_file.js";
import { table } from "./table.js";
import { t } from "./text.js";
import { still } from "./views.js";

const day_ms = 86400000;
const ages_ms = [3600000, day_ms, 7 * day_ms, 30 * day_ms];

const details = ({ fields }) => h("div", { class: "wraps faint" }, Object.entries(fields)
  .filter(([name, value]) => name !== "user" && value !== "")
  .map(([name, value]) => `${name}=${value}`).join(" · "));

export const audit_view = still(async (signal) => {
  const list = h("div", { class: "rows" });
  const more = h("button", { onclick: () => load(true) }, t("show_more"));
  let shown = { events: [] };
  let loads = 0;

  async function load(goes_on) {
    const own = ++loads;
    const { user, age } = Object.fromEntries(new FormData(form));
    const query = goes_on ? { ...shown.query, until_ms: shown.next_ms }
      : { user: user.trim(), since_ms: age && Date.now() - age };
    const page = await get(address("audit", "", query), signal).catch((refusal) => refusal);
    if (own !== loads) return;
    if (page instanceof Error) return list.prepend(notice("bad", page.message));
    shown = { ...page, query, events: [...goes_on ? shown.events : [], ...page.events] };
    more.hidden = !page.next_ms;
    return list.replaceChildren(shown.events.length === 0 ? empty("activity", t("no_audit"))
      : table(t("tab_audit"), [
        [t("time"), ({ time_ms }) => moment(time_ms)],
        [t("audit_event"), ({ topic }) => h("b", {}, topic)],
        [t("user"), ({ fields }) => fields.user || "–"],
        [t("audit_details"), details],
      ], shown.events, ({ index }) => index));
  }
  const save = () => save_file("audit.jsonl",
    shown.events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  const form = h("form", { class: "filters", onsubmit: (event) => {
    event.preventDefault();
    load(false);
  } }, input_field("user", t("user")),
  field(t("range"), select("age", [...ages_ms.map((ms) =>
    [ms, t("the_last", { time: duration(ms) })]), ["", t("all_kept")]], day_ms)),
  h("button", { class: "primary" }, t("audit_show")),
  h("button", { type: "button", onclick: save }, t("download")));
  more.hidden = true;
  await load(false);
  return [form, list, h("div", {}, more)];
});
