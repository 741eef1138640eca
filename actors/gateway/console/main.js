// Starts the console: who is here, and which page is wanted.

import { get, address, use_session } from "./api.js";
import { fill, h } from "./dom.js";
import { door } from "./door.js";
import { frame } from "./frame.js";
import { icon } from "./icons.js";
import { return_from_provider } from "./provider.js";
import { link_to, place_of } from "./router.js";
import { page_path } from "./site.js";
import { choose_language, language, t } from "./text.js";
import { apply_theme } from "./theme.js";
import { uploads } from "./uploads.js";
import { uploads_panel } from "./uploads_panel.js";
import { toast, toasts } from "./toast.js";
import { activity_page } from "./activity.js";
import { files_page } from "./files.js";
import { links_page } from "./links.js";
import { later_page, later_parts } from "./load_later.js";
import { shared_page } from "./shared.js";
import { trash_page } from "./trash.js";
import { start_visit } from "./visit.js";

const pages = { files: files_page, links: links_page, trash: trash_page, activity: activity_page,
  shared: shared_page, cluster: later_page("cluster_page"), buckets: later_page("buckets_page"),
  keys: later_page("keys_page"), snapshots: later_page("snapshots_page") };
const again_ms = 2000;
let sign_up = false; // whether strangers may create an account
let provider = { name: "", refusal: "" }; // of OpenID Connect
let uploader = null; // whose uploads are in the queue
let session = null;
let shown = null; // the page on the screen: {place, update, leave}
let watching = null; // ends the watch on the health
let outage = null; // the report for an administrator, while no head leads

async function start() {
  try {
    const returned = await return_from_provider();
    const found = await get(address("welcome"));
    provider = { name: found.provider, refusal: returned.refusal };
    sign_up = found.sign_up;
    // The page has preloaded that answer, so it is older than a log-in at the provider.
    if (returned.session || found.logged_in) enter(returned.session ?? found.session);
    else welcome();
  } catch (refusal) {
    if (!outage) show_away(refusal);
    outage = refusal.status === 503 ? await (await later_parts())?.outage_report() : null;
    show_away(refusal);
    setTimeout(start, again_ms);
  }
}

function show_away({ status, message }) {
  const title = h("h1", {}, t(status === 503 ? "cluster_away" : "no_connection_title"));
  const patience = h("p", {}, t("tries_again"));
  fill(document.body, outage ? h("main", { class: "rows" }, title, outage, patience)
    : h("main", { class: "empty whole", role: "alert" }, icon("alert"), title, h("p", {}, message),
      status === 503 && h("p", {}, t("cluster_away_advice")), patience));
}

function welcome() {
  leave();
  watching?.abort();
  session = null;
  use_session(null, () => {});
  document.body.replaceChildren(door(enter, sign_up, provider), toasts());
  provider = { ...provider, refusal: "" };
}

// Uploads wait while their owner logs in again. Nobody else inherits them.
function enter(found) {
  session = found;
  use_session(session, () => {
    welcome();
    toast(t("session_over"));
  });
  if (session.user === uploader) uploads.resume_after_login();
  else uploads.clear();
  uploader = session.user;
  draw();
}

// Everything anew, as when somebody came in or chose another language.
function draw() {
  leave();
  const main = h("main", { id: "main", tabindex: "-1" });
  const health = h("div", { class: "health-bar", "aria-live": "polite" });
  watching?.abort();
  watching = new AbortController();
  const { signal } = watching;
  if (session.admin) later_parts().then((parts) => parts?.watch_health(health, signal));
  document.body.replaceChildren(
    frame(session, { redraw: draw, logged_out,
      renewed: (changed, news) => { enter(changed); toast(news); } }),
    health, main, uploads_panel(), toasts());
  show();
}

function logged_out() {
  uploads.clear();
  history.replaceState(null, "", location.pathname); // the next person lands in their own home
  welcome();
}

function leave() {
  shown?.leave();
  shown = null;
}

function show() {
  if (!session) return;
  const { page } = place_of(location.hash);
  if (!location.hash || !(page in pages) || (page === "cluster" && !session.admin)) {
    history.replaceState(null, "", link_to("files", session.home || "/"));
  }
  const place = place_of(location.hash);
  const same = (key) => shown?.place[key] === place[key];
  if (same("page") && same("path") && shown.place.query.at === place.query.at) {
    shown.update?.(place.query);
    return;
  }
  leave();
  const main = document.getElementById("main");
  const stop = new AbortController();
  main.replaceChildren();
  main.className = `page-${place.page}`;
  for (const link of document.querySelectorAll("nav [data-page]")) {
    link.setAttribute("aria-current", link.dataset.page === place.page ? "page" : "false");
  }
  shown = { place, leave: () => stop.abort() };
  shown.update = pages[place.page](main, { place, session, signal: stop.signal });
  shown.update?.(place.query);
}

// Where no page takes a dropped file, the browser would open it in place of the console.
for (const name of ["dragover", "drop"]) {
  window.addEventListener(name, (event) => {
    if (event.dataTransfer.types.includes("Files")) event.preventDefault();
  });
}

apply_theme();
choose_language(language());
if (page_path().startsWith("/s/")) {
  start_visit();
} else {
  window.addEventListener("hashchange", show);
  start();
}
