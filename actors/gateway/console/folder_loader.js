// Fills the listing of a page with a folder, or with what a search finds below it.

import { pause } from "./dom.js";
import { read_folder, search_below } from "./folder_reader.js";
import { Listing } from "./listing.js";
import { t } from "./text.js";

const entries_max = 200000; // browsers cannot scroll much further
const reload_pause_ms = 300;
const retry_ms = 2000;

export class FolderLoader {
  listing = new Listing();
  searched = null; // the words of a search below; null: the listing is the folder
  loading = true; // for the first time; later the old entries stay until the new ones are there
  refusal = null;
  #cut = false; // there are more entries than the listing has
  #outdated = false; // the last reload got no answer
  #reading = new AbortController();
  #latest = null; // the promise of the last reload
  #stale = false;
  #waiting = false;

  constructor(folder, at, signal, changed) {
    Object.assign(this, { folder, at, signal, changed });
  }

  filter(words) {
    this.listing.filter = words;
    if (this.searched === null) this.changed();
    else this.#begin(null);
  }

  search(words) {
    this.listing.filter = "";
    this.#begin(words);
  }

  #begin(searched) {
    Object.assign(this, { searched, loading: true });
    this.listing.take(new Listing());
    this.reload();
  }

  // It ends the reading before it, so that no late answer replaces a newer one.
  reload() {
    this.#reading.abort();
    this.#reading = new AbortController();
    this.#latest = this.#read(AbortSignal.any([this.signal, this.#reading.signal]));
    return this.#latest;
  }

  async #read(signal) {
    const fresh = new Listing();
    const take = (entries, more) => {
      signal.throwIfAborted();
      fresh.add(entries);
      this.#cut = more && (this.searched !== null || fresh.entries.length >= entries_max);
      const complete = !more || this.#cut;
      if (complete || this.loading) {
        this.listing.take(fresh);
        this.#outdated = false;
        Object.assign(this, { refusal: null, loading: !complete });
        this.changed();
      }
      return !complete;
    };
    if (this.loading) this.changed();
    try {
      if (this.searched === null) {
        await read_folder(this.folder, take, signal, this.at);
      } else {
        const { entries, more } = await search_below(this.folder, this.searched, signal);
        take(entries, more);
      }
    } catch (refusal) {
      if (signal.aborted) return;
      // A short outage does not take away what one is looking at.
      const passes = [0, 503].includes(refusal.status);
      if (passes && !this.loading) this.#outdated = true;
      else this.refusal = refusal;
      this.changed();
      if (passes) setTimeout(() => signal.aborted || this.reload_soon(), retry_ms);
    }
  }

  // Many events in a row are one reason to look again. A large folder is read less often.
  async reload_soon() {
    this.#stale = true;
    if (this.#waiting) return;
    this.#waiting = true;
    for (let took_ms = 0; this.#stale && !this.signal.aborted;) {
      await this.#latest;
      await pause(Math.max(reload_pause_ms, took_ms));
      this.#stale = false;
      const began = performance.now();
      await this.reload();
      took_ms = performance.now() - began;
    }
    this.#waiting = false;
  }

  // A sentence, unless the listing is complete.
  what_is_missing() {
    const n = this.listing.entries.length;
    if (this.#outdated) return t("maybe_outdated");
    const searches = this.searched !== null;
    if (this.loading) return searches ? t("searching") : n > 0 && t("loading_more", { n });
    return this.#cut && t(searches ? "first_found" : "first_entries", { n });
  }
}
