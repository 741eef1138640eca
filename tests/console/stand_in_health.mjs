// The health of the stand-in, its checks and its settings. A journey sets the findings.

const gib = 2 ** 30;

export const finding = (code, severity, effect, cause, step) => ({ id: code, code, severity, effect,
  cause, step, command: "dfsctl health", since_ms: Date.now() - 600000, muted_until_ms: 0,
  details: ["storage/2 at tcp://10.0.2.7:7100 is silent"] });

const setting = (name, form, value, help) =>
  ({ name, form, value, default_value: value, help, source: "default", local: [] });

export class Health {
  findings = [finding("copies-missing", "notice", "Some blocks have fewer copies.",
    "The cluster has not finished copying them.", "Wait for that task.")];
  led = true;
  silent = []; // nodes
  fsck = { state: "none", faults: [], fault_count: 0 };
  scrubs = new Map(); // node → state
  changes = []; // of settings

  machines(nodes) {
    return nodes.map(({ view: { node, host }, heartbeat: { used_bytes, total_bytes } }) => ({
      name: host.split(".")[0], address: `10.0.${node}.7`, answers: !this.silent.includes(node),
      nodes: [node], heads: node <= 3 ? [node] : [], gateways: [host], version: "1.2.3",
      uptime_ms: 3 * 86400000,
      disks: [{ node, path: "/srv/zdfs", state: "ok", disk_class: "hdd", used_bytes, total_bytes }],
    }));
  }

  // By "METHOD kind/path".
  acts(nodes, query, body) {
    const troubles = { unreadable: 1, lost: 2, counting: false };
    const scrub = (node) => ({ node, state: this.scrubs.get(node) ?? "waiting", bytes_done: gib,
      bytes_total: 900 * gib, bad_now: 0, last_finished_ms: Date.UTC(2026, 0), next_ms: 0 });
    return {
      "GET health": () => ({ health: "ok", led: this.led, findings: this.findings,
        machines: this.machines(nodes), troubled_files: troubles }),
      "POST health/mute": () => Object.assign(this.findings.find(({ id }) => id === body.id),
        { muted_until_ms: body.for_ms && Date.now() + body.for_ms }),
      "GET health/files": () => ({ troubles, next: query.after ? "" : "01",
        files: query.after ? [{ path: "/<i>thesis", lost: true }, { path: "/b" }] : [] }),
      "POST health/accept-loss": () => body.files === troubles.lost && this.findings.shift(),
      "POST health/test-webhook": () => ({ head: 1, failure: "" }),
      "GET fsck": () => this.fsck,
      "POST fsck": () => Object.assign(this.fsck, { state: "running", path: body.path, files: 7,
        began_ms: Date.now(), bytes: gib, fault_count: 1,
        faults: [{ path: "/<i>thesis", text: "block 0 has 1 of 2 copies" }] }),
      "DELETE fsck": () => Object.assign(this.fsck, { state: "stopped" }),
      ...Object.fromEntries(nodes.flatMap(({ view: { node } }) => [
        [`GET nodes/${node}/scrub`, () => scrub(node)],
        [`POST nodes/${node}/scrub`,
          () => this.scrubs.set(node, body.action === "start" ? "running" : "paused")]])),
      "GET jobs": () => ({ jobs: [{ purpose: "moves small files into packs", takes_limit: true,
        task: { id: "pack", kind: "pack", state: 3, idle: true, failures: 0 } }] }),
      "GET usage/pools": () => ({ silent: [], pools: [{ pool: "default",
        content_bytes: 4850 * gib, disk_bytes: 9700 * gib, free_bytes: 3000 * gib }] }),
      "GET usage/users": () => ({ users: [
        { uid: 1001, home_bytes: gib, buckets: 2, bucket_bytes: 4 * gib }] }),
      "GET settings": () => ({ lists: ["s3-webhook"], named: ["s3-webhook"], settings: [
        setting("health-webhook", "address", "", "a head posts each finding to this URL"),
        setting("s3-webhook", "address", "", "a target for the events of buckets"),
        setting("history-retention", "value", "1d", "old versions stay readable this long"),
        setting("repair-after", "value", "10m", "a node may be down this long")] }),
      "GET tls": () => ({ source: "authority", names: [], fingerprint: `${"AB:".repeat(31)}CD`,
        gateways: [{ gateway: "gateway of storage/1", source: "authority", ends_ms: 2e12,
          names: ["10.0.1.7", "localhost"] }] }),
      "POST tls": () => this.changes.push(body) && { remarks: [] },
      "PATCH settings": () => this.changes.push(...body.changes) && { remarks: [] },
    };
  }
}
