// The fields of the simple form for each kind of rule, and the XML that they stand for.

import { children_of, meaning_of, node, text_at, texts_of } from "./xml_tree.js";

const words_in = (text) => text.split(/[\s,]+/).filter(Boolean);
const tick = (is_set) => (is_set ? "on" : undefined);
const number_in = (parent, name, value) => value && node(parent, [node(name, Number(value))]);

export const lifecycle_form = {
  root: "LifecycleConfiguration",
  fields_of: (rule) => ({ id: text_at(rule, "ID"), prefix: text_at(rule, "Filter", "Prefix"),
    enabled: tick(text_at(rule, "Status") === "Enabled"), days: text_at(rule, "Expiration", "Days"),
    former_days: text_at(rule, "NoncurrentVersionExpiration", "NoncurrentDays"),
    upload_days: text_at(rule, "AbortIncompleteMultipartUpload", "DaysAfterInitiation") }),
  rule_of: ({ id, prefix, enabled, days, former_days, upload_days }) => node("Rule", [
    node("ID", id), node("Status", enabled ? "Enabled" : "Disabled"),
    node("Filter", [node("Prefix", prefix)]), number_in("Expiration", "Days", days),
    number_in("NoncurrentVersionExpiration", "NoncurrentDays", former_days),
    number_in("AbortIncompleteMultipartUpload", "DaysAfterInitiation", upload_days)]),
};

export const cors_methods = ["GET", "HEAD", "PUT", "POST", "DELETE"];
const cors_lists = { origins: "AllowedOrigin", headers: "AllowedHeader", exposed: "ExposeHeader" };
export const cors_form = {
  root: "CORSConfiguration",
  fields_of: (rule) => ({ seconds: text_at(rule, "MaxAgeSeconds"),
    ...Object.fromEntries(Object.entries(cors_lists)
      .map(([field, name]) => [field, texts_of(rule, name).join(", ")])),
    ...Object.fromEntries(texts_of(rule, "AllowedMethod").map((method) => [method, "on"])) }),
  rule_of: (fields) => node("CORSRule", [
    ...Object.entries(cors_lists)
      .map(([field, name]) => words_in(fields[field]).map((word) => node(name, word))),
    cors_methods.map((method) => fields[method] && node("AllowedMethod", method)),
    fields.seconds && node("MaxAgeSeconds", Number(fields.seconds))]),
};

export const event_kinds = { created: "s3:ObjectCreated:*", removed: "s3:ObjectRemoved:*",
  tagged: "s3:ObjectTagging:*" };
const key_parts = ["prefix", "suffix"];
export const events_form = {
  root: "NotificationConfiguration",
  fields_of(rule) {
    const filters = children_of(children_of(children_of(rule, "Filter")[0], "S3Key")?.[0],
      "FilterRule") ?? [];
    return { id: text_at(rule, "Id"), target: text_at(rule, "Queue").split(":")[4] ?? "",
      ...Object.fromEntries(key_parts.map((part) => [part,
        text_at(filters.find((each) => text_at(each, "Name") === part), "Value")])),
      ...Object.fromEntries(Object.entries(event_kinds)
        .map(([kind, name]) => [kind, tick(texts_of(rule, "Event").includes(name))])) };
  },
  rule_of(fields) {
    const filters = key_parts.filter((part) => fields[part])
      .map((part) => node("FilterRule", [node("Name", part), node("Value", fields[part])]));
    return node("QueueConfiguration", [fields.id && node("Id", fields.id),
      node("Queue", `arn:minio:sqs::${fields.target}:webhook`),
      Object.entries(event_kinds).map(([kind, name]) => fields[kind] && node("Event", name)),
      filters.length > 0 && node("Filter", [node("S3Key", filters)])]);
  },
};

// Null if the form would lose or change a part of the rule. An input drops line breaks.
export function simple_fields(form, rule) {
  const fields = form.fields_of(rule);
  const fits = meaning_of(form.rule_of(fields)) === meaning_of(rule) &&
    !Object.values(fields).some((value) => /[\r\n]/.test(value ?? ""));
  return fits ? fields : null;
}
