#include "actors/gateway/events/records.h"

#include <cinttypes>
#include <cstdio>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/text.h"

namespace dfs::gateway {

namespace {

std::string json_member(const char* name, std::string_view text) {
  return json_quote(name) + ":" + json_quote(text);
}

// As in a form, but slashes stay.
std::string key_in_record(const std::string& key) {
  std::string text = encoded_path(key);
  for (size_t at = text.find("%20"); at != text.npos; at = text.find("%20", at)) {
    text.replace(at, 3, "+");
  }
  return text;
}

std::string object_json(const KeyEvent& event, const std::string& key) {
  char sequencer[32];
  std::snprintf(sequencer, sizeof sequencer, "%016" PRIX64 "%08" PRIX32, event.place.entry,
                event.place.step);
  std::string json = "{" + json_member("key", key);
  if (!event.name.starts_with("s3:ObjectRemoved:"))
    json += ",\"size\":" + std::to_string(event.size);
  if (!event.etag.empty()) json += "," + json_member("eTag", event.etag);
  if (!event.version.empty()) json += "," + json_member("versionId", event.version);
  return json + "," + json_member("sequencer", sequencer) + "}";
}

// The log knows neither the address of a writer nor the id of its request. Strict readers want
// these fields, so they are empty.
std::string records_json(const KeyEvent& event, std::string_view name, const std::string& key) {
  return R"("Records":[{"eventVersion":"2.1","eventSource":"aws:s3","awsRegion":"zdfs",)" +
         json_member("eventTime", iso_time(event.time_ms)) + "," + json_member("eventName", name) +
         R"(,"userIdentity":{)" + json_member("principalId", event.user) +
         R"(},"requestParameters":{"sourceIPAddress":""},)"
         R"("responseElements":{"x-amz-request-id":"","x-amz-id-2":""},)"
         R"("s3":{"s3SchemaVersion":"1.0",)" +
         json_member("configurationId", event.rule) + R"(,"bucket":{)" +
         json_member("name", event.bucket) + R"(,"ownerIdentity":{"principalId":""},)" +
         json_member("arn", "arn:aws:s3:::" + event.bucket) + R"(},"object":)" +
         object_json(event, key) + "}}]";
}

}  // namespace

std::string webhook_json(const KeyEvent& event) {
  const std::string& key = event.place.key;
  return "{" + json_member("EventName", event.name) + "," +
         json_member("Key", event.bucket + "/" + key) + "," +
         records_json(event, cut_at(event.name, ':').second, key_in_record(key)) + "}";
}

std::string listener_json(const KeyEvent& event) {
  return "{" + records_json(event, event.name, event.place.key) + "}\n";
}

}  // namespace dfs::gateway
