// What a folder holds as one looks at it: in which order, which part, what is chosen.

const collator = new Intl.Collator(undefined, { numeric: true, sensitivity: "base" });
const by_name = (a, b) => collator.compare(a.path ?? a.name, b.path ?? b.name);

export const is_folder = (entry) => entry.type === "directory";

// Comparing names is slow. So each new entry finds its place by a binary search.
function merged(sorted, more) {
  const all = [];
  let taken = 0;
  for (const entry of more.toSorted(by_name)) {
    let [low, high] = [taken, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (by_name(sorted[middle], entry) <= 0) low = middle + 1;
      else high = middle;
    }
    while (taken < low) all.push(sorted[taken++]);
    all.push(entry);
  }
  return all.concat(sorted.slice(taken));
}

export class Listing {
  entries = []; // by name
  sort = { by: "name", down: false };
  chosen = new Set(); // keys
  #filter = "";
  #visible = null; // in order; null: to be found out again
  #anchor = null; // where a range begins

  // What was found by searching has paths, what is in a folder has names.
  static key_of(entry) {
    return entry.path ?? entry.name;
  }

  add(entries) {
    for (const entry of entries) entry.lower = entry.name.toLocaleLowerCase();
    this.entries = merged(this.entries, entries);
    this.#visible = null;
  }

  // Shows the entries of another listing. Those that are gone are no longer chosen.
  take(other) {
    this.entries = other.entries;
    this.#visible = null;
    if (this.chosen.size === 0) return;
    this.chosen = new Set(this.entries.map(Listing.key_of).filter((key) => this.chosen.has(key)));
  }

  get filter() {
    return this.#filter;
  }

  set filter(words) {
    this.#filter = words;
    this.#visible = null;
  }

  visible() {
    this.#visible ??= this.#in_order();
    return this.#visible;
  }

  // Folders come first in any order; equal ones are in the order of their names.
  #in_order() {
    const wanted = this.#filter.toLocaleLowerCase();
    const { by, down } = this.sort;
    const fitting = this.entries.filter((entry) => entry.lower.includes(wanted));
    if (by !== "name") fitting.sort((a, b) => (down ? b[by] - a[by] : a[by] - b[by]));
    else if (down) fitting.reverse();
    return fitting.filter(is_folder).concat(fitting.filter((entry) => !is_folder(entry)));
  }

  sort_by(by) {
    const down = this.sort.by === by ? !this.sort.down : by !== "name"; // the newest, the largest
    this.sort = { by, down };
    this.#visible = null;
  }

  chosen_entries() {
    return this.visible().filter((entry) => this.chosen.has(Listing.key_of(entry)));
  }

  // As people know it: alone, with Ctrl one more or less, with Shift all from the last one to here.
  choose(key, { more = false, range = false } = {}) {
    if (range && this.#anchor !== null) {
      const keys = this.visible().map(Listing.key_of);
      const ends = [keys.indexOf(this.#anchor), keys.indexOf(key)].sort((a, b) => a - b);
      this.chosen = new Set(keys.slice(Math.max(ends[0], 0), ends[1] + 1));
      return;
    }
    if (!more) this.chosen.clear();
    if (!this.chosen.delete(key)) this.chosen.add(key);
    this.#anchor = key;
  }

  choose_all(all = true) {
    this.chosen = new Set(all ? this.visible().map(Listing.key_of) : []);
  }
}
