// Events in words. One that has none here is shown with its fields.

import { bytes } from "./format.js";
import { knows, t } from "./text.js";

export const event_kinds = ["files", "nodes", "heads", "tasks", "rights"];

const kinds = [
  ["files", /^(file-|directory-|removed|attributes-|link-|files-|name-|mount-|writes-)/],
  ["nodes", /^(node-|group-|groups-|block|disk-|storage-|segment-)/],
  ["rights", /^(denied|join-|grant-|pool-key)/],
  ["tasks", /^(task-|scrub-|rebuild-|loss-)/],
];

export const kind_of_event = ({ topic }) =>
  kinds.find(([, pattern]) => pattern.test(topic))?.[0] ?? "heads";

export function sentence({ topic, fields = {} }) {
  const values = { ...fields, size: fields.size && bytes(fields.size) };
  const key = `event_${topic.replaceAll("-", "_")}`;
  if (knows(key)) {
    // A path in a folder that one may not read is left out.
    const text = t(key, values).replace(/\{\w+\}/g, "…");
    return fields.reason ? `${text} (${fields.reason})` : text;
  }
  return [topic, ...Object.entries(fields).map(([name, value]) => `${name}=${value}`)].join("  ");
}
