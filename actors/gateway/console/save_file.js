// Lets the browser save bytes that the page has.

import { h } from "./dom.js";

const kept_ms = 60000; // the browser has begun to save by then

// `content` is a text or a Blob.
export function save_file(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), kept_ms);
}
