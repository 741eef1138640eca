// The checks of `dfsctl doctor`, the worst finding first.

import { address, get } from "./api.js";
import { h } from "./dom.js";
import { clock } from "./format.js";
import { notice } from "./forms.js";
import { icon } from "./icons.js";
import { knows, t } from "./text.js";
import { still } from "./views.js";

const looks = { problem: "bad", warning: "weak", ok: "good" };

export const doctor_view = still(async (signal, again) => {
  const { findings } = await get(address("doctor"), signal);
  const with_severity = (wanted) => findings.filter(({ severity }) => severity === wanted);
  const item = ({ topic, severity, text, remedy }) => h("li", {}, notice(looks[severity],
    h("b", {}, knows(`topic_${topic}`) ? t(`topic_${topic}`) : topic, " · ",
      t(`found_${severity}`)),
    h("p", { lang: "en" }, text),
    remedy && h("p", {}, `${t("remedy")} `, h("span", { lang: "en" }, remedy))));
  return [
    h("div", { class: "tools" }, h("button", { onclick: again }, icon("retry"), t("check_again")),
      h("span", { class: "count", role: "status" }, t("doctor_sum", { time: clock(Date.now()),
        problems: with_severity("problem").length, warnings: with_severity("warning").length }))),
    h("ul", { class: "rows findings" }, Object.keys(looks).flatMap(with_severity).map(item)),
  ];
});
