// Reads folders page by page, and searches below them.

import { address, get } from "./api.js";
import { name_of } from "./paths.js";

// Calls `page(entries, more)` with each page, until that returns false. `at`: as it was then.
export async function read_folder(path, page, signal, at) {
  let after;
  do {
    const answer = await get(address("list", path, { at, after, limit: 1000 }), signal);
    after = answer.next || undefined;
    // Only what a search finds shows where it is.
    const entries = answer.entries.map((entry) => ({ ...entry, path: undefined }));
    if (page(entries, after !== undefined) === false) return;
  } while (after !== undefined);
}

// By the mode alone. Groups and access lists may say more, so whoever might write is let try.
export function may_write({ uid, mode }, session) {
  const bits = parseInt(mode, 8);
  return session.admin || (uid === session.uid ? (bits & 0o200) !== 0 : (bits & 0o022) !== 0);
}

// "mkv" finds all names with it in them, "*.mkv" is a pattern already.
export async function search_below(path, words, signal) {
  const name = /[*?[]/.test(words) ? words : `*${words}*`;
  const answer = await get(address("find", path, { name, limit: 500 }), signal);
  const entries = answer.entries.map((entry) => ({ ...entry, name: name_of(entry.path) }));
  return { entries, more: answer.more };
}
