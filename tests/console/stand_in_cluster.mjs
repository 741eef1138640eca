// What administrators see, with numbers that move as those of a cluster with some load.

import { Health } from "./stand_in_health.mjs";

const gib = 2 ** 30;
const mib = 2 ** 20;
const racks = ["north", "north", "south", "south", "south"];
const began_ms = Date.now();

const wave = (node, length_ms) => 1.2 + Math.sin((Date.now() / length_ms) * 2 * Math.PI + node);

export class Cluster {
  standings = new Map([[1, 1], [2, 1], [3, 1], [4, 2]]); // node → in, draining, out
  tasks = new Map([
    ["repair", { state: 1, limit: 0, text: "group 17 gets its copies back" }],
    ["drain/4", { state: 1, limit: 50 * mib, text: "node 4 hands over 11 groups" }],
    ["scrub/2", { state: 3, limit: 0, text: "goes on in 6 days" }],
  ]);
  health = new Health();
  more_buckets = 0;
  moved = new Map(); // node → bytes written and read so far

  node(node) {
    const before = this.moved.get(node) ?? { written: 0, read: 0, at: began_ms };
    const seconds = (Date.now() - before.at) / 1000;
    const now = { at: Date.now(), written: before.written + seconds * 80 * mib * wave(node, 20000),
      read: before.read + seconds * 150 * mib * wave(node + 2, 33000) };
    this.moved.set(node, now);
    return {
      view: { node, uuid: `00${node}`, endpoint: `tcp://10.0.${node}.7:7100`, state: 1,
        host: `storage-${node}.example`, rack: racks[node - 1] ?? "", total_bytes: 4000 * gib,
        standing: this.standings.get(node), key: "" },
      heartbeat: { node, boot: 7 + node, sequence: 9, total_bytes: 4000 * gib,
        used_bytes: (900 + node * 610) * gib, blocks: 41000 + node * 977, jobs_queued: node % 3,
        bytes_written: Math.round(now.written), bytes_read: Math.round(now.read),
        accepts_writes: true, blocks_bad: 0, directories: 1, directories_failed: 0 },
      silent_ms: 120 * node, groups: this.standings.get(node) === 2 && node === 3 ? 0 : 32,
    };
  }

  nodes() {
    return [...this.standings.keys()].map((node) => this.node(node));
  }

  heads() {
    const head = (number, role, lag) => ({ head: number, endpoint: `tcp://10.0.0.${number}:7002`,
      broker: `tcp://10.0.0.${number}:7000`, role, standing: 2, term: 6, match: 18340 - lag,
      commit: 18340 - lag, applied: 18340 - lag, lag, silent_ms: number * 40, installing: false });
    return { leader: 2, from: 2, term: 6, heads: [head(1, 2, 0), head(2, 1, 0), head(3, 2, 4)] };
  }

  status(files) {
    const all = files.below("/").map((path) => files.row(path).info.type);
    return { cluster: "1a1713acc80b12f2bac243b3fd8d27ef", health: "degraded",
      reason: "3 of 64 groups have fewer live copies than asked for; they are being made",
      files: all.filter((type) => type === "file").length,
      directories: all.filter((type) => type === "directory").length + 1,
      pools: [{ name: "default", replicas: 2, min_copies: 1, groups: 64 }],
      savings: [],
      groups_healthy: 61, groups_degraded: 3, groups_down: 0, nodes: this.nodes(),
      may_fail: { machines: 0, by_heads: false, by_pools: ["default"], text: "no machine" },
      maintenance: { nodes: [], until_ms: 0, by: "" },
      findings: this.health.findings, machines: this.health.machines(this.nodes()),
      heads: this.heads(), secure: true, applied: files.index };
  }

  // An hour, with a gap.
  trends() {
    const [time_ms, step_ms] = [Date.now(), 30000];
    const points = Array.from({ length: 120 }, (_, i) => ({ time_ms: time_ms - (119 - i) * step_ms,
      covered_ms: step_ms, used_bytes: (9000 + i * 6) * gib, total_bytes: 16000 * gib,
      bytes_written: 9 * gib * (1.1 + Math.sin(i / 9)), bytes_read: 5 * gib * (1 + Math.cos(i / 5)),
      requests: 4000 + (i % 7) * 900 })).filter((_, i) => i < 40 || i > 47);
    return { time_ms, step_ms, span_ms: 120 * step_ms, points, forecast: { free_bytes: 6000 * gib,
      content_bytes: 3000 * gib,
      basis_ms: 7 * 86400000, bytes_per_day: 40 * gib, full_in_ms: 150 * 86400000 } };
  }

  task_list() {
    const share = Math.min(1, ((Date.now() - began_ms) / 120000) % 1 + 0.2);
    return [...this.tasks].map(([id, task]) => ({ id, kind: id.split("/")[0], ...task,
      groups_left: task.state === 3 ? 0 : 4, blocks_done: 90,
      bytes_total: task.state === 3 ? 0 : 96 * gib,
      bytes_done: Math.round(96 * gib * share), eta_ms: task.state === 1 ? 240000 : -1,
      bytes_per_second: task.state === 1 ? 118 * mib : 0, began_ms }));
  }

  control(id, { action, limit }) {
    const task = this.tasks.get(id) ?? { state: 1, limit: 0, text: "evens out the nodes" };
    if (action === "limit") task.limit = limit;
    else task.state = { start: 1, resume: 1, pause: 2, abort: 4 }[action];
    this.tasks.set(id, task);
  }

  buckets({ after = "", prefix = "", limit = 1000 }) {
    const use = { known: true, objects: 1200, bytes: 3 * gib, stored_bytes: 4 * gib };
    const usual = { backups: "no", logos: "objects", photos: "policy", website: "acl" };
    const all = Object.entries(usual)
      .concat(Array.from({ length: this.more_buckets }, (_, i) => [`x-${100 + i}`, "no"]))
      .filter(([name]) => name > after && name.startsWith(prefix))
      .map(([name, publicity]) =>
        ({ name, uid: 0, created_ms: Date.UTC(2026, 0), publicity, use }));
    return { root: "/s3", buckets: all.slice(0, limit),
      next: all.length > limit ? all[limit - 1].name : "" };
  }

  locks() {
    const lock = (number, path, mode, state, user, label) => ({ lock: number, mode, state, user,
      label, fence: 40 + number, owner: `${user}@desk`, since_ms: Date.now() - 90000 * number,
      silent_ms: 300, target: { path, subtree: number === 2, from: 0, until: 2 ** 64 } });
    return [lock(1, "/films/summer.mkv", 2, 1, "ada", "put"), lock(2, "/project", 1, 1, "ben",
      "lock run make"), lock(3, "/project/notes.txt", 2, 2, "ada", "put")];
  }

  agents() {
    return ["storage-1.example", "storage-5.example"].map((host, i) => ({ silent_ms: 200,
      beat: { host, rack: racks[i * 4], directory: "/srv/zdfs", total_bytes: 4000 * gib,
        free_bytes: (1200 + i * 2000) * gib, nodes_max: 8, nodes: i === 0 ? [{}] : [] } }));
  }

  create() {
    const node = Math.max(...this.standings.keys()) + 1;
    this.standings.set(node, 1);
    return { node };
  }
}
