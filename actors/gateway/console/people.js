// Names for the numbers that files have as their owners.

import { address, get } from "./api.js";

const names = new Map(); // by number; "" while it is asked for, or if nobody has the number
const asked_max = 1000;

export const owner_name = (uid) => names.get(uid) || String(uid);

// Calls `learnt` if it finds new names. Without an answer, the numbers stay.
export async function learn_owners(entries, learnt) {
  const uids = [...new Set(entries.map(({ uid }) => uid))].filter((uid) => !names.has(uid))
    .slice(0, asked_max);
  if (uids.length === 0) return;
  for (const uid of uids) names.set(uid, "");
  const answer = await get(address("user-names", "", { uids })).catch(() => ({ names: [] }));
  for (const { uid, user } of answer.names) names.set(uid, user);
  learnt();
}
