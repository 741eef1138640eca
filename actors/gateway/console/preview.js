// Shows a file, if it is a picture, a film, music, a PDF or text. Nothing of it is ever run.

import { address, ask } from "./api.js";
import { charsets, decode, guess_charset } from "./charsets.js";
import { select } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { bytes } from "./format.js";
import { is_special, kind_of } from "./kinds.js";
import { t } from "./text.js";

const text_bytes_max = 256 * 1024;
const image_bytes_max = 64 * 1024 * 1024;

// `url_of(query)` is the address of the content.
export async function preview(file, url_of, signal) {
  if (is_special(file)) return empty("info", "", t("no_content"));
  if (file.size === 0) return empty("file", "", t("empty_file"));
  const kind = kind_of(file.name);
  if (kind === "image" && file.size <= image_bytes_max) {
    return framed(h("img", { alt: file.name, src: url_of() }));
  }
  // The browser asks for the parts it needs.
  if (kind === "video" || kind === "audio") {
    return framed(h(kind, { src: url_of(), controls: true, preload: "metadata" }));
  }
  if (kind === "pdf") {
    return navigator.pdfViewerEnabled
      ? h("iframe", { class: "pdf", title: file.name, src: url_of({ preview: 1 }) })
      : empty("text", "", t("no_pdf_viewer"));
  }
  const beginning = await read_beginning(url_of(), file.size, signal);
  return beginning.charset ? text_view(beginning) : empty("file", "", t("no_preview"));
}

async function read_beginning(url, size, signal) {
  const response = await ask("GET", url, { signal,
    headers: { Range: `bytes=0-${text_bytes_max - 1}` } });
  const content = new Uint8Array(await response.arrayBuffer());
  const cut = size > text_bytes_max;
  return { content, cut, charset: guess_charset(content, cut) };
}

// The beginning of a file, or null when that is not text. `at` is an entry of the log.
export async function read_text(path, info, { at, signal } = {}) {
  if (info.size === 0) return "";
  const { content, cut, charset } =
    await read_beginning(address("files", path, { at }), info.size, signal);
  return charset && decode(content, charset, cut);
}

// A guess may be wrong, so the reader can choose another character set.
function text_view({ content, cut, charset }) {
  const text = h("pre", { class: "text" }, decode(content, charset, cut));
  const choice = select("charset", Object.entries(charsets), charset);
  choice.addEventListener("change", () => text.replaceChildren(decode(content, choice.value, cut)));
  return h("div", {},
    charset !== "utf-8" && h("label", { class: "charset faint" }, t("charset"), choice), text,
    cut && h("p", { class: "faint" }, t("only_beginning", { size: bytes(text_bytes_max) })));
}

function framed(media) {
  const box = h("div", { class: "picture" }, media);
  media.addEventListener("error", () => box.replaceChildren(empty("file", "", t("no_preview"))));
  return box;
}
