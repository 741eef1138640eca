// The events that the activity page knows: an unbroken stretch of the log, the oldest first.

const pages_max = 20; // for one wish; a page may have no event that the reader wants
const live_events_max = 1000;

// `read(until, signal)` gives {events, until, next} as /api/v1/activity does.
export class ActivityFeed {
  events = [];
  next = 0; // `until` of the events before these; 0: there are none
  #read;
  #room = live_events_max;

  constructor(read) {
    this.#read = read;
  }

  copy() {
    return Object.assign(new ActivityFeed(this.#read), { events: [...this.events],
      next: this.next });
  }

  // Returns the entry after which the live events must begin. After a long break, the feed starts
  // again with the newest events. It does not work through all that it has missed.
  async resume(since, signal) {
    const page = await this.#read(undefined, signal);
    signal?.throwIfAborted();
    if (since !== undefined && page.next <= Number(since)) return since;
    this.events = page.events.reverse();
    this.next = page.next;
    this.#room = live_events_max;
    return page.until;
  }

  add(event) {
    if (this.events.push(event) <= 2 * this.#room) return;
    const last = this.events[this.events.length - this.#room - 1].index;
    if (last === event.index) return; // more events of this entry may follow
    this.events = this.events.filter(({ index }) => index > last);
    this.next = last;
  }

  // Reads older events until `is_enough()`.
  async extend(is_enough, signal) {
    for (let pages = 0; pages < pages_max && this.next > 0 && !is_enough(); pages += 1) {
      const until = this.next;
      const page = await this.#read(until, signal);
      if (this.next !== until) continue; // the feed has moved meanwhile
      this.events = [...page.events.reverse(), ...this.events];
      this.next = page.next;
      this.#room += page.events.length;
    }
  }
}
