// Events in sentences.

import { bytes } from "./format.js";
import { is_partial } from "./kinds.js";
import { knows, t } from "./text.js";

export const event_kinds = ["files", "nodes", "heads", "tasks", "rights"];

const kinds = [
  ["files", /^(file-|directory-|removed|attributes-|link-|files-|name-|mounts?-|writes-)/],
  ["files", /^(snapshot-|history-|quota-|bucket-|version-)/],
  ["nodes", /^(node-|group-|groups-|block|disk-|storage-|segment-)/],
  ["rights", /^(denied|join-|grant-|pool-key)/],
  ["tasks", /^(task-|move-|scrub-|rebuild-|restore-|loss-)/],
];

export const kind_of_event = ({ topic }) =>
  kinds.find(([, pattern]) => pattern.test(topic))?.[0] ?? "heads";

// The pieces of an upload. Only its last step tells people something.
export const is_detail = ({ fields }) => is_partial(fields?.path ?? "");

export function sentence({ topic, fields = {} }) {
  if (topic === "file-renamed" && is_partial(fields.from ?? "")) return t("event_uploaded", fields);
  const key = `event_${topic.replaceAll("-", "_")}`;
  if (!knows(key)) return t("event_other", { what: topic.replaceAll("-", " ") });
  // A path in a folder that one may not read is left out.
  const values = { ...fields, size: fields.size && bytes(fields.size) };
  const text = t(key).replace(/\{(\w+)\}/g, (_, name) => values[name] ?? "…");
  return fields.reason ? `${text} (${fields.reason})` : text;
}
