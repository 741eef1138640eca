// The findings of the cluster: effect, cause and next step, with the buttons that help.

import { address, post } from "./api.js";
import { ask_for, field, select } from "./dialog.js";
import { h } from "./dom.js";
import { duration, moment } from "./format.js";
import { icon } from "./icons.js";
import { link_to } from "./router.js";
import { t } from "./text.js";
import { toast } from "./toast.js";
import { accept_loss, show_troubled_files } from "./troubled_files.js";

const mute_times_ms = [1, 8, 24, 7 * 24, 30 * 24, 90 * 24].map((hours) => hours * 3600000);

// The tab that helps with a code. The first pattern that fits counts.
const tabs = [
  [/^(machine|maintenance|head-|node-|no-nodes|disk-|too-few|writes-|repair-|files-unr)/, "nodes"],
  [/^(vault-|keys-|archive-)/, "backup"], [/^(copies-|job-)/, "tasks"], [/^blocks-/, "checks"],
  [/^webhook-/, "settings"], [/^token-/, "users"], [/^(clock-|probe-|door-|gateway-)/, "doctor"]];

const looks = { critical: "bad", problem: "weak", warning: "weak" };
export const look_of = ({ severity }) => looks[severity] ?? "";

// Files out of reach stay in sight, even if their finding calls nobody.
export const is_loud = ({ severity, muted_until_ms }) => severity === "critical" ||
  (severity !== "notice" && !muted_until_ms);

// Without `again` there are no buttons.
export function findings_list(findings, health, again) {
  const list = (some) => some.length > 0 && h("ul", { class: "rows findings" },
    some.map((finding) => item(finding, again && buttons(finding, health, again))));
  const quiet = findings.filter((finding) => !is_loud(finding));
  return [list(findings.filter(is_loud)), quiet.length > 0 && h("details", {},
    h("summary", {}, t("quiet_findings", { n: quiet.length })), list(quiet))];
}

function item(finding, actions) {
  const { id, code, severity, effect, cause, step, command, since_ms, muted_until_ms } = finding;
  const facts = [t(`severity_${severity}`),
    since_ms > 0 && t("finding_since", { time: moment(since_ms) }),
    muted_until_ms > 0 && t("muted_until", { time: moment(muted_until_ms) })];
  return h("li", { class: `finding ${look_of(finding)}`, "data-key": id },
    icon(severity === "notice" ? "info" : "alert"),
    h("div", {},
      h("div", { class: "said", lang: code && "en" }, h("h2", {}, effect),
        h("p", {}, `${cause} `, h("b", {}, step))),
      h("div", { class: "choices" }, command && h("code", {}, command), actions),
      h("details", {}, h("summary", {}, [...facts, t("finding_details")].filter(Boolean)
        .join(" · ")), h("ul", {}, code && h("li", {}, t("finding_code", { code })),
      finding.details.map((text) => h("li", { lang: "en" }, text))))));
}

function buttons({ id, code, effect, muted_until_ms }, { troubled_files: { lost } }, again) {
  if (!code) return null;
  const tab = tabs.find(([pattern]) => pattern.test(code))?.[1];
  const button = (key, run, look) => h("button", { class: look, "data-key": `${effect} ${lost}`,
    onclick: async () => { await run(); again(); } }, t(key));
  const send = (for_ms) => post(address("health/mute"), { id, for_ms });
  const mute = () => ask_for({ title: t("mute"), text: `${effect} ${t("mute_text")}`,
    button: t("mute"), send: ({ lasts }) => send(Number(lasts)),
    fields: field(t("mute_for"), select("lasts", mute_times_ms.map((ms) => [ms, duration(ms)]))) });
  const unmute = () => send(0).catch(({ message }) => toast(message, { bad: true }));
  return [
    code.startsWith("files-") && button("show_files", show_troubled_files),
    code === "files-lost" && lost > 0 && button("accept_loss", () => accept_loss(lost), "danger"),
    tab && h("a", { class: "button", href: link_to("cluster", `/${tab}`) }, t(`open_${tab}`)),
    muted_until_ms > 0 ? button("unmute", unmute, "quiet") : button("mute", mute, "quiet")];
}
