// The plots of the overview, and the answer to "when will it be full?".

import { address, get } from "./api.js";
import { h } from "./dom.js";
import { bytes, duration, rate } from "./format.js";
import { notice } from "./forms.js";
import { plot } from "./plot.js";
import { t } from "./text.js";

const fresh_ms = 5000; // the heads measure so often
const soon_ms = 30 * 86400000;
let range = "hour";
let known = null; // {range, at_ms, trends}

// Without trends the rest of the overview still counts. So a refusal is returned, and not thrown.
export async function read_trends(signal) {
  if (known?.range === range && performance.now() - known.at_ms < fresh_ms) return known.trends;
  const asked = range;
  try {
    const trends = await get(address("trends", "", { range: asked }), signal);
    known = { range: asked, at_ms: performance.now(), trends };
    return trends;
  } catch (refusal) {
    return refusal;
  }
}

// [look, answer, reason]
export function when_full({ forecast }) {
  if (!forecast) return ["", t("full_unknown"), ""];
  const { free_bytes, content_bytes, basis_ms, bytes_per_day, full_in_ms } = forecast;
  const values = { free: bytes(content_bytes), time: duration(basis_ms),
    growth: bytes((bytes_per_day * content_bytes) / free_bytes) };
  if (free_bytes === 0) return ["bad", t("full_now"), t("full_now_text")];
  if (basis_ms === 0) return ["", t("full_unknown"), t("full_unknown_text", values)];
  if (full_in_ms < 0) {
    return ["good", t("full_never"), t(bytes_per_day > 0 ? "full_text" : "full_flat_text", values)];
  }
  const years = Math.round(full_in_ms / (365 * 86400000));
  return [full_in_ms < soon_ms ? "weak" : "good",
    t("full_in", { time: years >= 2 ? t("years", { n: years }) : duration(full_in_ms) }),
    t("full_text", values)];
}

const per_second = (name) => (point) => (point[name] * 1000) / Math.max(1000, point.covered_ms);

export function trends_section(trends, again) {
  const choice = (name) => h("button", { "aria-pressed": String(name === range), onclick: () => {
    range = name;
    again();
  } }, t(`range_${name}`));
  const line = (key, of) => ({ name: t(key), of });
  const plots = [
    { title: t("plot_space"), show: bytes, lines: [line("plot_used", (point) => point.used_bytes),
      line("plot_total", (point) => point.total_bytes)] },
    { title: t("traffic"), show: rate, least: 1024, lines: [
      line("written", per_second("bytes_written")), line("read", per_second("bytes_read"))] },
    { title: t("plot_requests"), show: (value) => `${value.toFixed(value < 100 ? 1 : 0)}/s`,
      lines: [line("plot_requests", per_second("requests"))] }];
  return h("section", { "data-key": "trends" },
    h("div", { class: "section-head" }, h("h2", {}, t("trends")), h("div", { class: "choices",
      role: "group", "aria-label": t("range") }, ["hour", "day", "month"].map(choice))),
    trends instanceof Error ? notice("", trends.message)
      : h("div", { class: "charts" }, plots.map((each) => plot(each, trends, () => known.trends))));
}
