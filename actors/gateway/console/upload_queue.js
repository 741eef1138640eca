// Files on their way into the cluster, a few at a time. It knows nothing of how that looks.

// An item: {path, file, state, sent, text}. States: waiting → sending → done | failed.
// `send(item, progress, signal)` moves one file, from where it stopped, and may throw
// {status, message}. `give_up(item)` removes what it has left behind.
const at_once = 3; // browsers have six connections to one server, and the pages need some
const first_pause_ms = 1000;
const longest_pause_ms = 5000;
const passing = new Set([0, 429, 502, 503, 504]); // these are tried again without a limit

const no_sum = () => ({ items: 0, files: 0, done: 0, size: 0, done_bytes: 0 });

export class UploadQueue extends EventTarget {
  paused = false;
  preparing = null; // how many files were found so far, while a drop is being read
  #send;
  #give_up;
  #needs_login = false;
  #waiting = new Set();
  #running = new Map(); // item → AbortController
  #failed = new Set();
  #done = [];
  #sum = no_sum();

  constructor(send, give_up = () => {}) {
    super();
    this.#send = send;
    this.#give_up = give_up;
  }

  prepare(count) {
    this.preparing = count;
    this.#tell();
  }

  add(items) {
    for (const item of items) {
      this.#waiting.add({ ...item, state: "waiting", sent: 0, tries: 0 });
      this.#sum.items += 1;
      this.#sum.files += Number(!item.folder);
      this.#sum.size += item.file?.size ?? 0;
    }
    this.#go_on();
  }

  pause() {
    this.paused = true;
    for (const stop of this.#running.values()) stop.abort();
    this.#tell();
  }

  resume() {
    this.paused = false;
    this.#go_on();
  }

  resume_after_login() {
    this.#needs_login = false;
    this.#go_on();
  }

  retry() {
    for (const item of this.#failed) {
      this.#waiting.add(Object.assign(item, { state: "waiting", tries: 0, text: "" }));
    }
    this.#failed.clear();
    this.resume();
  }

  clear() {
    for (const stop of this.#running.values()) stop.abort();
    for (const item of this.unfinished()) this.#give_up(item);
    for (const items of [this.#waiting, this.#running, this.#failed]) items.clear();
    this.#done = [];
    this.#sum = no_sum();
    this.paused = false;
    this.#needs_login = false;
    this.#tell();
  }

  unfinished() {
    return [...this.#running.keys(), ...this.#waiting, ...this.#failed];
  }

  // Why nothing moves, if all that could waits for its next try.
  obstacle() {
    const texts = [...this.#running.keys()].map(({ text }) => text);
    return texts.every(Boolean) && texts[0];
  }

  summary() {
    const { done_bytes, ...sum } = this.#sum;
    // Only the first of those that wait can have begun.
    const begun = [...this.#running.keys(), ...first_of(this.#waiting, at_once)];
    return { ...sum, failed: this.#failed.size, open: this.#running.size + this.#waiting.size,
      sent: begun.reduce((total, item) => total + item.sent, done_bytes) };
  }

  // Those one wants to know about first: what failed, what moves, then the others.
  notable(count) {
    return [this.#failed, this.#running.keys(), this.#waiting, this.#done]
      .flatMap((items) => first_of(items, count)).slice(0, count);
  }

  #tell() {
    this.dispatchEvent(new Event("change"));
  }

  #go_on() {
    for (const item of this.#waiting) {
      if (this.paused || this.#needs_login || this.#running.size >= at_once) break;
      this.#waiting.delete(item);
      this.#move(item);
    }
    this.#tell();
  }

  async #move(item) {
    const stop = new AbortController();
    this.#running.set(item, stop);
    do await this.#try(item, stop.signal);
    while (item.state === "waiting" && !stop.signal.aborted && !this.#needs_login);
    if (!this.#running.delete(item)) return; // the queue was cleared
    if (item.state === "waiting") this.#waiting = new Set([item, ...this.#waiting]);
    if (item.state === "failed") this.#failed.add(item);
    if (item.state === "done") {
      this.#done.push(item);
      this.#sum.done += Number(!item.folder);
      this.#sum.done_bytes += item.file?.size ?? 0;
      this.dispatchEvent(new Event("stored"));
    }
    this.#go_on();
  }

  async #try(item, signal) {
    const progress = (sent) => { Object.assign(item, { sent, text: "" }); this.#tell(); };
    try {
      item.state = "sending";
      item.answer = await this.#send(item, progress, signal);
      item.state = "done";
    } catch (refusal) {
      item.state = "waiting";
      if (refusal.status === 401) this.#needs_login = true;
      if (signal.aborted || refusal.status === 401) return;
      item.text = refusal.message;
      if (passing.has(refusal.status)) await this.#rest(item, signal);
      else item.state = "failed";
    }
  }

  #rest(item, signal) {
    this.#tell();
    item.tries += 1;
    return new Promise((resolve) => {
      setTimeout(resolve, Math.min(first_pause_ms * item.tries, longest_pause_ms));
      signal.addEventListener("abort", resolve, { once: true });
    });
  }
}

function first_of(items, count) {
  const first = [];
  for (const item of items) if (first.push(item) === count) break;
  return first;
}
