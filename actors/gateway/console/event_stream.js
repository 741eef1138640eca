// What happens in the cluster, as it happens. EventSource cannot slow a sender down: a backlog of
// many thousand events would stop the page. So this reads the server-sent events itself.

import { address } from "./api.js";

const again_ms = 2000;
const busy_ms_max = 20; // then clicks and keys get their turn

const pause = (ms) => new Promise((resolve) => { setTimeout(resolve, ms); });

async function* lines_of(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  let rested = performance.now();
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const lines = (rest + piece.value).split("\n");
    rest = lines.pop();
    for (const line of lines) {
      if (performance.now() - rested > busy_ms_max) {
        await pause(0);
        rested = performance.now();
      }
      yield line;
    }
  }
}

// Calls `heard(event)` until `signal` ends it. After a break it goes on where it was.
// Nobody listens while the page is hidden: each connection is one of six that a browser has.
// Before each connection, `resume(since)` may choose another place to go on from.
export function follow(query, heard, signal, { connected = () => {}, resume } = {}) {
  let listening = null;
  let since = query.since;

  async function read(ended) {
    if (resume) since = await resume(since, ended);
    const response = await fetch(address("events", "", { ...query, since, follow: 1 }),
      { signal: ended });
    if (!response.ok) return;
    connected(true);
    let id = null;
    for await (const line of lines_of(response)) {
      if (ended.aborted) return;
      if (line.startsWith("id: ")) id = line.slice(4);
      if (!line.startsWith("data: ")) continue;
      since = id ?? since;
      heard(JSON.parse(line.slice(6)));
    }
  }
  async function begin() {
    if (listening || document.hidden || signal.aborted) return;
    listening = new AbortController();
    const ended = listening.signal;
    while (!ended.aborted) {
      await read(ended).catch(() => {}); // a broken connection, or the end
      if (!ended.aborted) connected(false);
      await pause(again_ms);
    }
  }
  function end() {
    listening?.abort();
    listening = null;
  }
  document.addEventListener("visibilitychange", () => (document.hidden ? end() : begin()),
    { signal });
  signal.addEventListener("abort", end);
  begin();
}
