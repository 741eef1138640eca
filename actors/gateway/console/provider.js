// Logs in at a provider of OpenID Connect. The heads check its answer; this tab only keeps the
// secret that ties the answer to this browser.

import { address, post } from "./api.js";
import { t } from "./text.js";

const key = "zdfs-provider";
const begin_mark = "log-in";
const query = new URLSearchParams(location.search);
const is_sent_here = query.has(begin_mark);
let is_pending = is_sent_here || query.has("state") || query.has("code") || query.has("error");

export async function leave_for_provider() {
  const { url, console: home, secret } = await post(address("oidc/begin"), {});
  // The answer comes back to the public address, which cannot read what another origin keeps.
  if (new URL(home).origin !== location.origin && !is_sent_here) {
    location.assign(`${home}?${begin_mark}${location.hash}`);
    return;
  }
  sessionStorage.setItem(key, JSON.stringify({ secret, place: location.hash }));
  location.assign(url);
}

// Finishes a log-in, if the address has an answer. Returns the new `session`, or a `refusal`.
export async function return_from_provider() {
  if (!is_pending) return {};
  is_pending = false;
  const begun = JSON.parse(sessionStorage.getItem(key));
  sessionStorage.removeItem(key);
  history.replaceState(null, "", location.pathname + (begun?.place ?? location.hash));
  const failed = ({ message }) => ({ refusal: message });
  if (is_sent_here) return leave_for_provider().then(() => ({}), failed);
  if (!begun) return { refusal: t("provider_unasked") };
  if (query.has("error")) {
    const why = query.get("error_description") ?? query.get("error");
    return { refusal: t("provider_refused", { why }) };
  }
  const answer = { code: query.get("code") ?? "", state: query.get("state") ?? "" };
  return post(address("oidc/finish"), { ...answer, secret: begun.secret })
    .then((session) => ({ session }), failed);
}
