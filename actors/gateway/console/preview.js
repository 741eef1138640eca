// Shows a file, if it is a picture, a film, music or text. Nothing of it is ever run.

import { address, ask } from "./api.js";
import { h } from "./dom.js";
import { bytes } from "./format.js";
import { icon } from "./icons.js";
import { is_special, kind_of } from "./kinds.js";
import { name_of } from "./paths.js";
import { t } from "./text.js";

const text_bytes_max = 256 * 1024;
const image_bytes_max = 64 * 1024 * 1024;

export async function preview(path, info, { at, signal }) {
  if (is_special(info)) return nothing("info", t("no_content"));
  if (info.size === 0) return nothing("file", t("empty_file"));
  const kind = kind_of(path);
  const source = address("files", path, { at, v: info.version });
  if (kind === "image" && info.size <= image_bytes_max) return picture(path, source);
  if (kind === "video" || kind === "audio") return player(kind, source);
  const text = await read_text(path, info, { at, signal });
  if (text === null) return nothing("file", t("no_preview"));
  return h("div", {}, h("pre", { class: "text" }, text),
    info.size > text_bytes_max && h("p", { class: "faint" },
      t("only_beginning", { size: bytes(text_bytes_max) })));
}

// The beginning of a file, or null when that is not text. `at` is an entry of the log.
export async function read_text(path, info, { at, signal } = {}) {
  if (info.size === 0) return "";
  const response = await ask("GET", address("files", path, { at }), {
    signal, headers: { Range: `bytes=0-${text_bytes_max - 1}` } });
  const content = new Uint8Array(await response.arrayBuffer());
  if (content.includes(0)) return null;
  try {
    // The last letter may be cut in two when there is more.
    return new TextDecoder("utf-8", { fatal: true }).decode(content, {
      stream: info.size > text_bytes_max });
  } catch {
    return null;
  }
}

// The browser asks for the parts it needs.
function player(kind, source) {
  const box = h("div", { class: "picture" });
  const media = h(kind, { src: source, controls: true, preload: "metadata" });
  media.addEventListener("error", () => box.replaceChildren(nothing("file", t("no_preview"))));
  box.append(media);
  return box;
}

function picture(path, source) {
  const box = h("div", { class: "picture" });
  const image = h("img", { alt: name_of(path), src: source });
  image.addEventListener("error", () => box.replaceChildren(nothing("image", t("no_preview"))));
  box.append(image);
  return box;
}

const nothing = (name, text) => h("div", { class: "empty" }, icon(name), h("p", {}, text));
