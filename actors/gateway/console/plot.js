// A plot over time, with its numbers in words and as a table.

import { tell } from "./dialog.js";
import { h, svg } from "./dom.js";
import { clock, duration, moment } from "./format.js";
import { table } from "./table.js";
import { t } from "./text.js";

const [width, height] = [600, 100];

// A step without a point breaks the line.
function runs_of(points, step_ms) {
  const step = (point) => Math.floor(point.time_ms / step_ms);
  const runs = [];
  points.forEach((point, i) => {
    if (i === 0 || step(point) - step(points[i - 1]) > 1) runs.push([]);
    runs.at(-1).push(point);
  });
  return runs;
}

// `trends` is the answer of the gateway. lines: [{name, of(point)}]; `show` writes a value.
// `latest()` gives the trends of the moment at which somebody opens the table.
export function plot({ title, lines, show, least = 1 }, trends, latest) {
  const { points, time_ms, span_ms, step_ms } = trends;
  if (points.length === 0) {
    return h("figure", { class: "chart plot" }, h("h3", {}, title), h("p", {}, t("plot_none")));
  }
  // A point stands for the time before it. The plot of a young cluster begins with its first one.
  const start_of = (point) => point.time_ms - point.covered_ms;
  const shown_ms = Math.min(span_ms, Math.max(1000, time_ms - start_of(points[0])));
  const peak = ({ of }) => Math.max(0, ...points.map(of));
  const top = Math.max(least, ...lines.map(peak));
  const x = (at_ms) =>
    (width * Math.max(0, Math.min(1, 1 - (time_ms - at_ms) / shown_ms))).toFixed(1);
  const y = (value) => (height - 2 - (value / top) * (height - 4)).toFixed(1);
  const runs = runs_of(points, step_ms);
  const path = ({ of }) => runs.map((run) => `M${x(start_of(run[0]))},${y(of(run[0]))}${
    run.map((point) => `L${x(point.time_ms)},${y(of(point))}`).join("")}`).join("");
  const now = ({ of }) => show(of(points.at(-1)));
  const words = lines.map((line) => t("plot_words", { name: line.name, now: now(line),
    peak: show(peak(line)) })).join(" ");
  const as_table = () => tell(title, table(title, [[t("time"), (point) => moment(point.time_ms)],
    ...lines.map(({ name, of }) => [name, (point) => show(of(point))])],
  latest().points.toReversed(), (point) => point.time_ms));
  return h("figure", { class: "chart plot" },
    h("figcaption", {}, h("h3", {}, title), h("button", { class: "quiet", onclick: as_table,
      "aria-label": `${t("as_table")}: ${title}` }, t("as_table"))),
    h("ul", { class: "legend" }, lines.map((line, i) => h("li", { class: `line-${i}` },
      `${line.name} `, h("b", {}, now(line))))),
    h("small", {}, show(top)),
    !lines.some(peak) && h("p", { class: "nothing" }, t("plot_quiet")),
    svg("svg", { viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: "none", role: "img",
      "aria-label": `${t("plot_of", { title, time: duration(span_ms) })} ${words}` },
    svg("path", { class: "grid",
      d: [0, top / 2, top].map((at) => `M0,${y(at)}H${width}`).join("") }),
    lines.map((line, i) => svg("path", { class: `line-${i}`, d: path(line) })),
    lines.map(({ of }, i) => svg("path", { class: `line-${i} newest`,
      d: `M${x(points.at(-1).time_ms)},${y(of(points.at(-1)))}h0` }))),
    h("div", { class: "axis" }, h("small", {}, clock(time_ms - shown_ms)),
      h("small", {}, t("now"))));
}
