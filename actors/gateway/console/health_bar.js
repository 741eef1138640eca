// The health above each page of an administrator: all findings on the overview, else the worst one.

import { address, get } from "./api.js";
import { fill, h, repeat } from "./dom.js";
import { findings_list, is_loud, look_of } from "./findings.js";
import { icon } from "./icons.js";
import { roll_call } from "./machines.js";
import { link_to, place_of } from "./router.js";
import { t } from "./text.js";

const look_ms = 3000;
const failures_told = 2; // one lost request is no incident

const own_finding = (id, severity, effect, cause, step) =>
  ({ id, severity, effect, cause, step, details: [] });

// Older heads have a reason, but no findings.
const findings_in = ({ findings, health, reason }) => (findings.length > 0 || health === "ok"
  ? findings : [own_finding("reason", health === "degraded" ? "problem" : "critical",
    t(`health_${health}`), reason, "")]);

function silence(refusal, machines) {
  const kind = refusal.status === 0 ? "gateway" : "heads";
  const finding = own_finding(kind, "critical", t(`silent_${kind}`), t(`silent_${kind}_cause`),
    t(`silent_${kind}_step`));
  finding.command = "dfsctl cluster status";
  finding.details = [refusal.message, ...machines.map((each) => `${each.name}: ${each.address}`)];
  return { findings: [finding], machines, led: false, is_silent: true };
}

function worst_line(findings) {
  const [worst, ...others] = findings.filter(is_loud);
  return worst && h("a", { class: `alarm ${look_of(worst)}`, href: link_to("cluster") },
    icon("alert"), h("span", {}, h("b", {}, worst.effect), ` ${worst.cause} ${worst.step} `,
      h("span", { class: "onward" },
        others.length > 0 ? t("more_findings", { n: others.length }) : t("see_finding"))));
}

// Without a leader no page works, so each one has the whole report.
function report(health, again) {
  const { page, path } = place_of(location.hash);
  const findings = findings_in(health);
  if (!health.led) {
    return h("div", { class: "rows unled" }, findings_list(findings, health),
      !health.is_silent && roll_call(health.machines));
  }
  return page === "cluster" && ["/", "/overview"].includes(path)
    ? findings_list(findings, health, again) : worst_line(findings);
}

export function watch_health(box, signal) {
  let health = null;
  let [looks, failures] = [0, 0];
  const draw = () => fill(box, health && report(health, look));
  async function look() {
    const own = ++looks;
    const answer = await get(address("health"), signal).catch((refusal) => refusal);
    if (signal.aborted || own !== looks) return;
    failures = answer instanceof Error ? failures + 1 : 0;
    if (failures === 0) health = answer;
    else if (![0, 503].includes(answer.status)) health = null;
    else if (failures >= failures_told) health = silence(answer, health?.machines ?? []);
    draw();
  }
  window.addEventListener("hashchange", draw, { signal });
  repeat(look, look_ms, signal);
}

// For the page that stands in for the log-in. Null if the heads do not know this administrator.
export async function outage_report() {
  const health = await get(address("health")).catch(() => null);
  return health && !health.led ? report(health) : null;
}
