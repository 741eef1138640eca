// Reads and stores the documents of a bucket: its policy, and its rules as XML.

import { address, ask } from "./api.js";
import { ask_for } from "./dialog.js";
import { h } from "./dom.js";
import { area_field } from "./forms.js";
import { t } from "./text.js";

export const bucket_address = (name, part = "", query = {}) =>
  address("buckets", part ? `/${name}/${part}` : `/${name}`, query);

// {text, store}. The text of a missing document is empty, and an empty text removes it. `store`
// fails if somebody else has changed the document since.
export async function read_document(bucket, name, signal) {
  const url = bucket_address(bucket.name, `documents/${name}`);
  const answer = await ask("GET", url, { signal });
  const headers = { "If-Match": answer.headers.get("ETag") };
  return { text: await answer.text(), store: (text) => (text.trim()
    ? ask("PUT", url, { body: new Blob([text]), headers }) : ask("DELETE", url, { headers })) };
}

// A button for all that the simple forms cannot do. `hint` names the format.
export function text_button({ title, hint, text, store, changed }) {
  const edit = () => ask_for({ title, text: `${hint} ${t("empty_removes")}`, roomy: true,
    button: t("save"), fields: area_field("text", title, text, 16),
    send: (fields) => store(fields.text) }).then(changed);
  return h("button", { onclick: edit }, t("edit_as_text"));
}
