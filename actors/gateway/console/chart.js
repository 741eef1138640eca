// A line over time, small enough to stand beside its number.

import { h, svg } from "./dom.js";
import { rate } from "./format.js";
import { t } from "./text.js";

const height = 40;

// The values fill the whole width. Words stand in for a line that would show nothing.
export function chart(title, values) {
  const top = Math.max(...values, 0);
  const caption = h("figcaption", {}, h("span", {}, title),
    h("b", {}, values.length === 0 ? t("chart_measures")
      : top === 0 ? t("chart_quiet") : rate(values.at(-1))),
    top > 0 && h("small", {}, t("at_most", { rate: rate(top) })));
  if (top === 0) return h("figure", { class: "chart" }, caption);
  const line = [values[0], ...values].map((value, i) =>
    `${i},${(height - 1 - (value / top) * (height - 4)).toFixed(1)}`).join(" ");
  return h("figure", { class: "chart" }, caption,
    svg("svg", { viewBox: `0 0 ${values.length} ${height}`, preserveAspectRatio: "none",
      "aria-hidden": "true" },
    svg("polygon", { points: `0,${height} ${line} ${values.length},${height}` }),
    svg("polyline", { points: line })));
}
