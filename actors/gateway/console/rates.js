// How much the nodes write and read, from counters that only grow.

const points_max = 90; // three minutes

class Rates {
  #before = new Map(); // node → its last heartbeat
  #history = new Map(); // node, or 0 for all → [{written, read}]
  #seen_ms = 0;

  take(nodes, now_ms = performance.now()) {
    const seconds = (now_ms - this.#seen_ms) / 1000;
    if (seconds < 1) return; // two views looked at once
    const all = { written: 0, read: 0 };
    for (const { view, heartbeat } of nodes) {
      const before = this.#before.get(view.node);
      this.#before.set(view.node, heartbeat);
      // A node that was started again counts from 0.
      if (!before || before.boot !== heartbeat.boot || seconds > 60) continue;
      const rate = {
        written: Math.max(0, heartbeat.bytes_written - before.bytes_written) / seconds,
        read: Math.max(0, heartbeat.bytes_read - before.bytes_read) / seconds,
      };
      this.#add(view.node, rate);
      all.written += rate.written;
      all.read += rate.read;
    }
    if (this.#seen_ms !== 0) this.#add(0, all);
    this.#seen_ms = now_ms;
  }

  #add(node, rate) {
    const points = this.#history.get(node) ?? [];
    points.push(rate);
    this.#history.set(node, points.slice(-points_max));
  }

  of(node, what) {
    return (this.#history.get(node) ?? []).map((point) => point[what]);
  }
}

export const rates = new Rates();
