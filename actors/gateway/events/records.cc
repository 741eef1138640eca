#include "actors/gateway/events/records.h"

#include <cinttypes>
#include <cstdio>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/text.h"

namespace dfs::gateway {

namespace {

using JsonMembers = std::vector<std::pair<const char*, std::string>>;  // each value is JSON

std::string json_object(const JsonMembers& members) {
  std::string json;
  for (const auto& [name, value] : members) {
    json.append(json.empty() ? "{" : ",").append(json_quote(name)).append(":").append(value);
  }
  return json + "}";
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
  JsonMembers members = {{"key", json_quote(key)}};
  if (!event.name.starts_with("s3:ObjectRemoved:")) {
    members.emplace_back("size", std::to_string(event.size));
  }
  if (!event.etag.empty()) members.emplace_back("eTag", json_quote(event.etag));
  if (!event.version.empty()) members.emplace_back("versionId", json_quote(event.version));
  members.emplace_back("sequencer", json_quote(sequencer));
  return json_object(members);
}

// The log knows neither the address of a writer nor the id of its request. Strict readers want
// these fields, so they are empty.
std::string records_json(const KeyEvent& event, std::string_view name, const std::string& key) {
  const std::string bucket = json_object({{"name", json_quote(event.bucket)},
                                          {"ownerIdentity", R"({"principalId":""})"},
                                          {"arn", json_quote("arn:aws:s3:::" + event.bucket)}});
  const std::string s3 = json_object({{"s3SchemaVersion", json_quote("1.0")},
                                      {"configurationId", json_quote(event.rule)},
                                      {"bucket", bucket},
                                      {"object", object_json(event, key)}});
  const std::string record =
      json_object({{"eventVersion", json_quote("2.1")},
                   {"eventSource", json_quote("aws:s3")},
                   {"awsRegion", json_quote("zdfs")},
                   {"eventTime", json_quote(iso_time(event.time_ms))},
                   {"eventName", json_quote(name)},
                   {"userIdentity", json_object({{"principalId", json_quote(event.user)}})},
                   {"requestParameters", R"({"sourceIPAddress":""})"},
                   {"responseElements", R"({"x-amz-request-id":"","x-amz-id-2":""})"},
                   {"s3", s3}});
  return "[" + record + "]";
}

}  // namespace

std::string webhook_json(const KeyEvent& event) {
  const std::string& key = event.place.key;
  const std::string_view name = cut_at(event.name, ':').second;
  return json_object({{"EventName", json_quote(event.name)},
                      {"Key", json_quote(event.bucket + "/" + key)},
                      {"Records", records_json(event, name, key_in_record(key))}});
}

std::string listener_json(const KeyEvent& event) {
  return json_object({{"Records", records_json(event, event.name, event.place.key)}}) + "\n";
}

}  // namespace dfs::gateway
