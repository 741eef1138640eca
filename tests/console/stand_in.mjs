// Answers as the gateway does, from memory: to try the console without a cluster.
//   node tests/console/stand_in.mjs [PORT]
// Its people are ada, who is an administrator, and ben; the password of both is "secret 12".

import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";

import { Cluster } from "./stand_in_cluster.mjs";
import { Files, Refusal } from "./stand_in_files.mjs";
import { fill_with_examples } from "./stand_in_examples.mjs";

const console_folder = fileURLToPath(new URL("../../actors/gateway/console/", import.meta.url));
const types = { html: "text/html; charset=utf-8", js: "text/javascript", css: "text/css",
  svg: "image/svg+xml", png: "image/png", webp: "image/webp", jpg: "image/jpeg" };
const strict = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; " +
  "media-src 'self'; frame-src 'self'; connect-src 'self'; " +
  "base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

const ending_of = (name) => name.slice(name.lastIndexOf(".") + 1).toLowerCase();

async function body_of(request) {
  const parts = [];
  for await (const part of request) parts.push(part);
  return Buffer.concat(parts);
}

export class StandIn {
  people = new Map([["ada", { uid: 1000, admin: true }], ["ben", { uid: 1001, admin: false }]]);
  passwords = new Map([["ada", "secret 12"], ["ben", "secret 12"]]);
  guest = undefined; // who everybody is in a cluster without users
  fresh = new Set(); // who must choose a password first
  sessions = new Map(); // cookie → {user, admin, …}
  cluster = new Cluster();
  listeners = new Set();
  files = new Files((event) => this.listeners.forEach((listener) => listener(event)));
  troubles = []; // [status, body] that the next uploads get instead of an answer

  // Resolves with the address.
  async start(port = 0) {
    fill_with_examples(this.files);
    this.server = createServer((request, response) => this.answer(request, response));
    await new Promise((resolve) => this.server.listen(port, "127.0.0.1", resolve));
    return `http://127.0.0.1:${this.server.address().port}`;
  }

  stop() {
    this.server.closeAllConnections();
    return new Promise((resolve) => this.server.close(resolve));
  }

  async answer(request, response) {
    const url = new URL(request.url, "http://host");
    try {
      if (!url.pathname.startsWith("/api/v1/")) return await this.static_file(url, response);
      const [kind, ...names] = url.pathname.slice(8).split("/").map(decodeURIComponent);
      const query = Object.fromEntries(url.searchParams);
      const answer = await this.act(request, response, { kind, query,
        path: `/${names.filter(Boolean).join("/")}` });
      if (answer === undefined) return undefined; // it was sent already
      response.writeHead(200, { "Content-Type": "application/json" });
      return response.end(JSON.stringify(answer));
    } catch (refusal) {
      const known = refusal instanceof Refusal;
      if (!known) console.error(refusal);
      response.writeHead(known ? refusal.status : 500, { "Content-Type": "application/json" });
      return response.end(JSON.stringify(known ? refusal.body : { text: String(refusal) }));
    }
  }

  async static_file({ pathname }, response) {
    const name = pathname === "/" ? "index.html" : pathname.slice(1).replaceAll("/", "");
    const content = await readFile(console_folder + name).catch(() => {
      throw new Refusal(404, "not found", `no file ${name}`);
    });
    response.writeHead(200, { "Content-Type": types[ending_of(name)],
      "Content-Security-Policy": strict, "X-Content-Type-Options": "nosniff" });
    return response.end(content);
  }

  async act(request, response, { kind, path, query }) {
    const { method } = request;
    const key = `${method} ${kind}`;
    const cookie = /zdfs=(\w+)/.exec(request.headers.cookie ?? "")?.[1];
    const user = this.sessions.get(cookie) ?? this.guest;
    if (!this.cluster.health.led && key !== "GET health") {
      throw new Refusal(503, "unavailable", "no head leads");
    }
    if (key === "PUT files") return this.upload(request, path, user);
    const body = JSON.parse((await body_of(request)).toString() || "{}");
    if (key === "POST session") return this.log_in(body, response);
    if (key === "POST users") return this.sign_up(body, response);
    if (key === "GET welcome") return { sign_up: true, logged_in: Boolean(user), session: user };
    if (!user) throw new Refusal(401, "no ticket", "log in first");
    this.check_csrf(request, user);
    if (key === "PUT session") return this.change_password(body, user, response);
    if (key === "DELETE session") return this.sessions.delete(cookie) && {};
    if (key === "GET session") return user;
    if (key === "GET events") return this.follow(request, response, query, user);
    if (key === "GET activity") return this.activity(query, user);
    if (key === "GET shared") return { entries: [], next: "", indexing: false };
    if (key === "GET files") return this.send(request, response, path, query, user);
    return this.of_files(key, path, query, body, user) ||
      this.of_cluster(key, path, query, body, user);
  }

  check_csrf(request, user) {
    if (request.method === "GET" || request.headers["x-csrf"] === user.csrf) return;
    throw new Refusal(403, "denied", "the X-CSRF header is missing");
  }

  log_in({ user, password }, response) {
    if (!user || this.passwords.get(user) !== password) {
      throw new Refusal(401, "denied", "wrong user name or password");
    }
    const cookie = randomBytes(16).toString("hex");
    const session = { user, ...this.people.get(user), must_change: this.fresh.has(user),
      csrf: randomBytes(8).toString("hex"), expires_ms: Date.now() + 3600000 };
    this.sessions.set(cookie, session);
    response.setHeader("Set-Cookie", `zdfs=${cookie}; HttpOnly; SameSite=Strict; Path=/`);
    return session;
  }

  change_password({ old_password: old, new_password: password }, { user }, response) {
    if (this.passwords.get(user) !== old) throw new Refusal(403, "denied", "wrong password");
    this.passwords.set(user, password);
    this.fresh.delete(user);
    return this.log_in({ user, password }, response);
  }

  sign_up({ user, password }, response) {
    if (this.people.has(user)) throw new Refusal(409, "exists", `there is a user ${user} already`);
    if (password.length < 8) throw new Refusal(400, "invalid", "a password has 8 letters or more");
    this.people.set(user, { uid: 1000 + this.people.size, admin: false, home: `/${user}` });
    this.passwords.set(user, password);
    this.files.make_dir(`/${user}`, { user, ...this.people.get(user) });
    return this.log_in({ user, password }, response);
  }

  async upload(request, path, user) {
    const content = await body_of(request);
    if (!user) throw new Refusal(401, "no ticket", "log in first");
    this.check_csrf(request, user);
    const trouble = this.troubles.shift();
    if (trouble) throw new Refusal(...trouble);
    return this.told({ entry: this.files.view(path, this.files.put(path, content, user)),
      copies: 2 });
  }

  told(answer = {}) {
    return { ...answer, receipt: { index: this.files.index, term: 6, synced: true, replicas: 3 } };
  }

  send(request, response, path, { at, download }, user) {
    const row = this.files.need(path, user, this.files.entry_at(at));
    const range = /bytes=(\d+)-(\d*)/.exec(request.headers.range ?? "");
    const part = range ? row.content.subarray(Number(range[1]), Number(range[2] || 1e15) + 1)
      : row.content;
    const picture = types[ending_of(path)]?.startsWith("image/") && ending_of(path) !== "svg";
    response.writeHead(range ? 206 : 200, { "Content-Length": part.length,
      "Content-Type": picture ? types[ending_of(path)] : "text/plain; charset=utf-8",
      "Content-Disposition": download ? "attachment" : "inline",
      "Content-Security-Policy": "sandbox", "X-Content-Type-Options": "nosniff" });
    response.end(part);
  }

  activity({ until = this.files.index }, user) {
    const events = this.files.events.filter((event) => event.index <= Number(until) &&
      (user.admin || event.fields.path)).reverse();
    return { events: events.slice(0, 100), until: Number(until), next: events[100]?.index ?? 0 };
  }

  follow(request, response, { since, path = "/" }, user) {
    response.writeHead(200, { "Content-Type": "text/event-stream" });
    const inside = (event) => [event.fields.path, event.fields.from, event.fields.to].some((each) =>
      each?.startsWith(path));
    const listener = (event) => {
      if (path === "/" ? !user.admin && !event.fields.path : !inside(event)) return;
      response.write(`id: ${event.index}\ndata: ${JSON.stringify(event)}\n\n`);
    };
    response.write(":\n\n");
    const begin = Number(request.headers["last-event-id"] ?? since);
    if (since !== undefined) {
      this.files.events.filter(({ index }) => !(index <= begin)).forEach(listener);
    }
    this.listeners.add(listener);
    request.on("close", () => this.listeners.delete(listener));
  }

  of_files(key, path, query, body, user) {
    const { files } = this;
    const at = this.files.entry_at(query.at);
    const acts = {
      "GET stat": () => files.view(path, files.need(path, user, at)),
      "GET list": () => this.page(path, query, at, user),
      "GET history": () => files.need(path, user) && { versions: files.history(path) },
      "GET blocks": () => user.admin && this.blocks(files.need(path, user).info),
      "GET user-names": () => ({ names: this.users() }),
      "GET find": () => this.find(path, query),
      "DELETE files": () => this.told(files.remove(path, user)),
      "POST mkdir": () => this.told(files.make_dir(path, user, query.parents)),
      "POST move": () => this.told(files.move(body.from, body.to, user, body.replace)),
      "POST restore": () => this.told(files.restore(path, at, user)),
    };
    return acts[key]?.();
  }

  page(path, { after = "", limit = 1000 }, at, user) {
    this.files.need(path, user, at);
    const rest = this.files.list(path, at).filter(({ name }) => name > after);
    const entries = rest.slice(0, Number(limit));
    return { entries, next: rest.length > entries.length ? entries.at(-1).name : null };
  }

  find(path, { name, limit = 100 }) {
    const pattern = new RegExp(`^${name.replace(/[.+^${}()|\\]/g, "\\$&").replaceAll("*", ".*")
      .replaceAll("?", ".")}$`);
    const found = this.files.below(path).map((each) => ({ path: each,
      ...this.files.view(each, this.files.row(each)) })).filter((each) => pattern.test(each.name));
    return { entries: found.slice(0, Number(limit)), more: found.length > limit };
  }

  blocks({ size }) {
    const block_bytes = 16 * 2 ** 20;
    const count = size > 4096 ? Math.ceil(size / block_bytes) : 0;
    const blocks = Array.from({ length: count }, (_, index) => ({ index, group: (index * 7) % 64,
      length: Math.min(block_bytes, size - index * block_bytes),
      nodes: [index % 4 + 1, (index + 1) % 4 + 1].sort() }));
    const nodes = {};
    for (const { nodes: holders, length } of blocks) {
      for (const node of holders) {
        nodes[node] ??= { blocks: 0, bytes: 0 };
        nodes[node].blocks += 1;
        nodes[node].bytes += length;
      }
    }
    return { copies_min: 2, nodes, blocks, durability: { complete: true, checksum_right: true,
      copies: count ? 2 : 3, copies_wanted: count ? 2 : 3, verified_ms: Date.now() - 86400000,
      metadata: { heads: 3, synced_on: 2 } } };
  }

  of_cluster(key, path, query, body, user) {
    if (!user.admin) throw new Refusal(403, "denied", "only administrators may do that");
    const { cluster } = this;
    const act = cluster.health.acts(cluster.nodes(), query, body)[key + path.replace(/\/$/, "")];
    if (act) return act();
    const [, node, action] = path.split("/");
    const acts = {
      "GET cluster": () => cluster.status(this.files),
      "GET nodes": () => ({ nodes: cluster.nodes() }),
      "GET heads": () => cluster.heads(),
      "GET trends": () => cluster.trends(),
      "GET tasks": () => ({ tasks: cluster.task_list() }),
      "GET locks": () => ({ locks: cluster.locks() }),
      "GET buckets": () => cluster.buckets(query),
      "GET agents": () => ({ agents: cluster.agents() }),
      "GET users": () => ({ sign_up: true, users: this.users() }),
      "GET quotas": () => ({ quotas: [] }),
      "POST tasks": () => cluster.control(path.slice(1), body) ?? {},
      "POST nodes": () => (node ? this.change_node(Number(node), action) : cluster.create()),
    };
    if (!acts[key]) throw new Refusal(404, "not found", `nothing answers ${key}`);
    return acts[key]();
  }

  users() {
    return [...this.people].map(([user, { uid, admin }]) => ({ user, uid, role: admin ? 2 : 1,
      groups: [],
      sessions: [...this.sessions.values()].filter((each) => each.user === user).length,
      login_ms: Date.now() }));
  }

  change_node(node, action) {
    const { standings } = this.cluster;
    if (action === "remove" && standings.get(node) === 1) {
      throw new Refusal(409, "conflict", `node ${node} holds the only copy of 12 groups; drain it`);
    }
    if (action === "remove") standings.delete(node);
    else standings.set(node, action === "drain" ? 2 : 1);
    this.files.note(`node-${{ drain: "draining", undrain: "in", remove: "removed" }[action]}`,
      { node: String(node) });
    return { groups_left: 11 };
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  console.log(await new StandIn().start(Number(process.argv[2] ?? 0)));
}
