// Sends one file: a small one in one request, a large one in pieces that can be continued.

import { Refusal, address, ask, get, headers_of, post, refusal_of } from "./api.js";
import { BodyLimit, body_bytes_min, is_too_large } from "./body_limit.js";
import { t } from "./text.js";

const mib = 2 ** 20;
const whole_bytes_max = 2 * mib;
const piece_bytes = { least: mib / 4, most: 64 * mib };
const piece_ms = 4000; // a piece should take about so long
const silence_ms_max = 45000; // after a closed lid, a connection may be dead without a word
const limit = new BodyLimit();

const time_of = (file) => ({ "X-ZDFS-Mtime": (file.lastModified / 1000).toFixed(3) });

export async function send(item, progress, signal) {
  if (item.folder) return post(address("mkdir", item.path, { parents: 1 }));
  try {
    const { size } = item.file;
    if (size > Math.min(whole_bytes_max, limit.bytes())) {
      return await send_in_pieces(item, progress, signal);
    }
    return await send_whole(item, progress, signal).catch(async (refusal) => {
      await check_worth_less(item, size, refusal, signal);
      progress(0);
      return send_in_pieces(item, progress, signal, size);
    });
  } catch (refusal) {
    if (refusal.status === 0) {
      limit.forget(); // no size gets through, so the size was not the cause
      await check_readable(item);
    }
    throw is_too_large(refusal) ? new Error(t("proxy_refuses")) : refusal;
  }
}

// The browser reports a file that it cannot read like a network that is down.
const check_readable = ({ file }) => file.slice(0, 1).arrayBuffer().catch(() => {
  throw new Error(t("file_unreadable"));
});

// Throws the refusal of a body of `size` bytes, unless a smaller body may get through.
async function check_worth_less(item, size, refusal, signal) {
  const of_proxy = is_too_large(refusal) || refusal.status === 0;
  if (!of_proxy || signal.aborted || size <= body_bytes_min) throw refusal;
  await check_readable(item);
}

export function give_up({ location }) {
  if (location) ask("DELETE", location).catch(() => {}); // else it stays as an unfinished upload
}

async function send_whole({ path, file }, progress, signal) {
  const request = await transmit("PUT", address("files", path, { parents: 1 }), time_of(file), file,
    progress, signal);
  return parsed(request.responseText);
}

// The same name, size and time lead to the same upload, also after a reload of the page.
// `refused`: the size of the last body, if it did not get through.
async function send_in_pieces(item, progress, signal, refused = 0) {
  const { path, file } = item;
  if (item.sent === file.size && await has_arrived(item, signal)) return {};
  const begun = await transmit("POST", address("uploads", path, { parents: 1 }),
    { ...time_of(file), "Upload-Length": file.size }, null, () => {}, signal).catch((refusal) => {
    if (refusal.status !== 403) throw refusal;
  });
  // One may have the right to change a file, and none to add another beside it.
  if (!begun) return send_whole(item, progress, signal);
  limit.narrow(refused); // the gateway answers, so the size was the cause
  item.location = begun.getResponseHeader("Location");
  let answer = begun;
  let copies = Infinity;
  let size = whole_bytes_max;
  for (let offset; (offset = Number(answer.getResponseHeader("Upload-Offset"))) < file.size;) {
    const began = performance.now();
    size = Math.min(size, limit.bytes(), file.size - offset);
    try {
      answer = await send_piece(item, offset, size, progress, signal);
    } catch (refusal) {
      await check_worth_less(item, size, refusal, signal);
      return send_in_pieces(item, progress, signal, size);
    }
    copies = Math.min(copies, Number(answer.getResponseHeader("X-ZDFS-Copies") ?? Infinity));
    size = performance.now() - began < piece_ms ? Math.min(size * 2, piece_bytes.most)
      : Math.max(size / 2, piece_bytes.least);
  }
  return copies === Infinity ? {} : { copies };
}

function send_piece({ location, file }, offset, size, progress, signal) {
  const headers = { "Upload-Offset": offset, "Content-Type": "application/offset+octet-stream" };
  return transmit("PATCH", location, headers, file.slice(offset, offset + size),
    (sent) => progress(offset + sent), signal).catch((refusal) => {
    // The gateway was still storing an earlier try. The next one asks for the offset again.
    throw refusal.name === "conflict" ? new Refusal(503) : refusal;
  });
}

// The answer to the last piece may have been lost.
async function has_arrived({ path, file }, signal) {
  const there = await get(address("stat", path), signal).catch((refusal) => {
    if (refusal.status !== 404) throw refusal;
  });
  return there?.size === file.size && there.modified_ms === file.lastModified;
}

// XMLHttpRequest, for fetch does not tell how much has been sent.
function transmit(method, url, headers, body, progress, signal) {
  const request = new XMLHttpRequest();
  const abort = () => request.abort();
  let silence;
  const heard = () => {
    clearTimeout(silence);
    silence = setTimeout(abort, silence_ms_max);
  };
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    request.open(method, url);
    for (const [name, value] of Object.entries({ ...headers_of(method), ...headers })) {
      request.setRequestHeader(name, value);
    }
    request.upload.onprogress = ({ loaded }) => { heard(); progress(loaded); };
    request.onload = () => (request.status < 300 ? resolve(request)
      : reject(refusal_of(request.status, parsed(request.responseText))));
    request.onerror = () => reject(new Refusal(0));
    request.onabort = request.onerror;
    signal.addEventListener("abort", abort);
    heard();
    request.send(body);
  }).finally(() => {
    clearTimeout(silence);
    signal.removeEventListener("abort", abort);
  });
}

function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
