// The corner that shows what is being sent. It stays while one walks from page to page.

import { fill, h } from "./dom.js";
import { bytes, duration, percent, rate } from "./format.js";
import { icon } from "./icons.js";
import { name_of } from "./paths.js";
import { t } from "./text.js";
import { uploads } from "./uploads.js";

const rows_max = 50;
const redraw_ms = 200;
const gone_ms = 10000; // the panel goes by itself when all is well
const box = h("section", { class: "uploads", hidden: true });
let speed = { at: 0, sent: 0, rate: 0 };
let drawn = false;
let open = true;
let going;

// Not while somebody looks at it.
function go() {
  if (uploads.preparing !== null || uploads.unfinished().length > 0) return;
  if (box.matches(":hover, :focus-within")) going = setTimeout(go, gone_ms);
  else uploads.clear();
}

export function uploads_panel() {
  draw();
  return box;
}

uploads.addEventListener("change", () => {
  if (drawn) return; // progress comes many times a second
  drawn = true;
  setTimeout(() => { drawn = false; draw(); }, redraw_ms);
});

window.addEventListener("beforeunload", (event) => {
  if (uploads.summary().open > 0) event.preventDefault();
});

function measure(sent) {
  const now = performance.now();
  const passed = now - speed.at;
  if (passed < 1000) return;
  const fresh = passed < 5000 ? (Math.max(0, sent - speed.sent) * 1000) / passed : 0;
  speed = { at: now, sent, rate: speed.rate ? speed.rate * 0.7 + fresh * 0.3 : fresh };
}

function draw() {
  const sum = uploads.summary();
  box.hidden = sum.items === 0 && uploads.preparing === null;
  box.setAttribute("aria-label", t("uploads"));
  if (box.hidden) return;
  measure(sum.sent);
  clearTimeout(going);
  if (uploads.preparing !== null) {
    fill(box, h("div", { class: "head" }, h("h2", {}, t("preparing"))),
      h("progress", { "aria-label": t("uploads") }),
      h("p", { class: "faint" }, t("files_found", { n: uploads.preparing })));
    return;
  }
  if (sum.open + sum.failed === 0) going = setTimeout(go, gone_ms);
  fill(box, head(sum),
    h("progress", { max: Math.max(sum.size, 1), value: sum.size ? sum.sent : Number(!sum.open),
      "aria-label": t("uploads") }),
    h("p", { class: "faint" }, state_text(sum)),
    !uploads.paused && uploads.obstacle() && h("p", { class: "refused" }, uploads.obstacle()),
    open && h("ul", { tabindex: "0", "aria-label": t("files") },
      uploads.notable(rows_max).map(row)),
    open && sum.done > 0 && h("p", { class: "faint" }, t("copies_text")));
}

function title_of({ files, done, open: left }) {
  if (left > 0) return t("uploading", { n: files });
  return t(done === files ? "uploaded" : "uploaded_some", { n: files, done });
}

function head(sum) {
  const button = (name, text, run) => h("button", { class: "quiet", title: text,
    "aria-label": text, onclick: run }, icon(name));
  return h("div", { class: "head" },
    h("h2", {}, title_of(sum)),
    sum.failed > 0 && button("retry", t("retry"), () => uploads.retry()),
    sum.open > 0 && (uploads.paused ? button("play", t("resume"), () => uploads.resume())
      : button("pause", t("pause"), () => uploads.pause())),
    button(open ? "sort" : "info", t(open ? "fold" : "unfold"), () => { open = !open; draw(); }),
    button("close", t(sum.open > 0 ? "give_up" : "close"), () => uploads.clear()));
}

function state_text(sum) {
  const parts = [`${bytes(sum.sent)} / ${bytes(sum.size)}`];
  if (sum.open > 0 && sum.files > 1) parts.push(t("done_so_far", { n: sum.done }));
  if (sum.failed > 0) parts.push(t("failed", { n: sum.failed }));
  if (uploads.paused) parts.push(t("paused"));
  else if (uploads.obstacle()) parts.push(t("waits_for_server"));
  else if (sum.open > 0 && speed.rate > 0) {
    parts.push(rate(speed.rate), t("left", { time: duration((sum.size - sum.sent) * 1000 /
      speed.rate) }));
  }
  return parts.join(" · ");
}

const row = (item) => h("li", { class: item.state, "data-key": item.path, title: item.path },
  icon({ failed: "alert", done: "check" }[item.state] ?? "file"),
  h("span", { class: "name" }, name_of(item.path)),
  h("small", {}, outcome(item)));

// The receipt: how many copies were on disks when the cluster said that it has the file.
function outcome({ state, sent, file, text, answer }) {
  if (state === "sending") return `${percent(sent, file?.size ?? 0)} %`;
  if (state === "failed") return text;
  if (state === "waiting") return t("waits");
  return answer?.copies ? t("copies_n", { n: answer.copies }) : "";
}
