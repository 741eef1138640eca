// Requests to /api/v1. What the cluster refuses is thrown as a Refusal with its own words.

import { encoded } from "./paths.js";
import { site } from "./site.js";
import { t } from "./text.js";

const root = `${site}/api/v1`;
const answer_ms_max = 60000; // of requests without content; the cluster gives up earlier
let csrf = "";
let is_admin = false;
let on_lost_session = () => {};

// Why the cluster is away is told with addresses, which help only an administrator.
function words_for(status, body) {
  if (body?.cause?.reason === "provider-away") return t("provider_away");
  if (body?.cause?.reason === "code-needed") return t("code_needed");
  if (body?.cause?.reason === "code") return t("code_wrong");
  if (status === 503 && !is_admin) return t("cluster_away_text");
  return body?.text || t(status === 0 ? "no_connection" : "failed_with", { status });
}

export class Refusal extends Error {
  constructor(answered, body) {
    // A proxy answers so when it does not reach the gateway.
    const status = [502, 504].includes(answered) && !body?.text ? 0 : answered;
    super(words_for(status, body));
    this.status = status; // of HTTP; 0: nobody answered
    this.name = body?.error ?? "unavailable";
    this.path = body?.path;
    this.cause = body?.cause ?? {};
  }
}

export function use_session(session, lost) {
  csrf = session?.csrf ?? "";
  is_admin = session?.admin ?? false;
  on_lost_session = lost;
}

// address("files", "/a b", { at: 7 }) → "/api/v1/files/a%20b?at=7"
export const address = (kind, path = "", query = {}) => address_in(root, kind, path, query);

export function address_in(base, kind, path = "", query = {}) {
  const wanted = Object.entries(query).filter(([, value]) => value !== undefined && value !== "");
  const search = new URLSearchParams(wanted).toString();
  return `${base}/${kind}${encoded(path)}${search ? `?${search}` : ""}`;
}

export function headers_of(method) {
  return method === "GET" ? {} : { "X-CSRF": csrf };
}

export function refusal_of(status, body) {
  const refusal = new Refusal(status, body);
  if (status === 401 && csrf) on_lost_session();
  return refusal;
}

// The answer itself, once it is a good one.
export async function ask(method, url, { body, headers = {}, signal } = {}) {
  const sent = { method, signal, headers: { ...headers_of(method), ...headers } };
  if (body instanceof Blob) {
    sent.body = body;
  } else if (body !== undefined) {
    sent.body = JSON.stringify(body);
    sent.headers["Content-Type"] = "application/json";
  }
  const response = await fetch(url, sent).catch((error) => {
    throw error.name === "AbortError" ? error : new Refusal(0);
  });
  if (response.ok) return response;
  throw refusal_of(response.status, await response.json().catch(() => null));
}

async function ask_json(method, url, options) {
  const late = AbortSignal.timeout(answer_ms_max);
  const signal = options.signal ? AbortSignal.any([options.signal, late]) : late;
  const response = await ask(method, url, { ...options, signal });
  return response.status === 204 ? {} : response.json().catch((error) => {
    throw error.name === "AbortError" ? error : new Refusal(0); // it broke off
  });
}

export const get = (url, signal) => ask_json("GET", url, { signal });
export const post = (url, body = {}) => ask_json("POST", url, { body });
export const put = (url, body) => ask_json("PUT", url, { body });
export const patch = (url, body) => ask_json("PATCH", url, { body });
export const remove = (url) => ask_json("DELETE", url, {});

// Lists come as {nodes: […]} or as they are.
export const list_in = (answer, key) => (Array.isArray(answer) ? answer : answer[key] ?? []);
