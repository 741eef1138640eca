#include "cli/kube/common/api.h"

#include <cstdlib>

#include "actors/accounts/outside/web_request.h"
#include "broker/text_file.h"
#include "cli/parsing/time_text.h"
#include "cli/terminal/output.h"
#include "messages/codec.h"
#include "messages/crypto/hashes.h"
#include "messages/encoding/json.h"

namespace dfs::kube {

namespace {

const std::string kAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount/";
constexpr std::chrono::seconds kApiAnswers(10);

std::string text_of(const Value& value) {
  std::string_view text;
  return value.as_str(text) ? std::string(text) : "";
}

Code code_of_status(long status) {
  if (status == 404) return Code::not_found;
  if (status == 409) return Code::exists;
  return status == 401 || status == 403 ? Code::denied : Code::unavailable;
}

uint64_t count_of(const Value& value) {
  uint64_t count = 0;
  return value.as_uint(count) ? count : 0;
}

std::string core_path(const std::string& space, const std::string& rest) {
  return "/api/v1/namespaces/" + space + rest;
}

std::string json_of_texts(const Value& texts) {
  cli::JsonLine line;
  for (size_t i = 0; i < texts.size(); ++i)
    line.add(text_of(texts.key_at(i)), text_of(texts.value_at(i)));
  return line.str();
}

std::string manifest_with(const cli::JsonLine& metadata, const SecretData& data) {
  cli::JsonLine values;
  for (const auto& [key, value] : data) values.add(key, to_base64(value));
  cli::JsonLine secret;
  secret.add("apiVersion", "v1").add("kind", "Secret");
  return secret.raw("metadata", metadata.str()).raw("data", values.str()).str();
}

}  // namespace

std::string secret_manifest(const std::string& name, const SecretData& data) {
  return manifest_with(cli::JsonLine().add("name", name), data);
}

Result<Api> Api::of_this_pod() {
  const char* const host = std::getenv("KUBERNETES_SERVICE_HOST");
  const char* const port = std::getenv("KUBERNETES_SERVICE_PORT");
  const Result<std::string> space = read_text_file(kAccountFolder + "namespace", only_word);
  if (host == nullptr || port == nullptr || !space) {
    return Error{Code::usage, "this command runs in a pod with a service account; use the chart"};
  }
  const bool is_ipv6 = std::string_view(host).contains(':');
  const std::string url =
      "https://" + (is_ipv6 ? "[" + std::string(host) + "]" : std::string(host)) + ":" + port;
  DFS_CHECK(lock::parse_web_address(url));
  return Api(url, *space);
}

Result<std::string> Api::send(const char* method, const std::string& path,
                              const std::string& body) const {
  // kubelet renews the token.
  DFS_VALUE(const std::string token, read_text_file(kAccountFolder + "token", only_word));
  const Result<lock::WebAnswer> answer = lock::send_web_request(
      {url_ + path, body, "Bearer " + token, kAccountFolder + "ca.crt", kApiAnswers, true, method});
  if (!answer) {
    return Error{Code::unavailable,
                 "the API of Kubernetes does not answer: " + answer.error().text};
  }
  Result<std::string> packed = msgpack_of(answer->body);
  if (answer->status / 100 == 2) return packed;
  const Result<Document> refusal = Document::parse(packed ? std::string_view(*packed) : "");
  // Only the API itself says that an object is missing. A proxy before it may say 404 too.
  if (!refusal || text_of(refusal->root().find("kind")) != "Status") {
    return Error{Code::unavailable,
                 "the API of Kubernetes answers with status " + std::to_string(answer->status)};
  }
  return Error{code_of_status(answer->status),
               "Kubernetes says: " + text_of(refusal->root().find("message"))};
}

Result<SecretData> Api::secret(const std::string& name) const {
  DFS_VALUE(const std::string packed, send("GET", core_path(space_, "/secrets/") + name));
  DFS_VALUE(const Document secret, Document::parse(packed));
  const Value values = secret.root().find("data");
  SecretData data;
  for (size_t i = 0; i < values.size(); ++i)
    data[text_of(values.key_at(i))] = from_base64(text_of(values.value_at(i))).value_or("");
  return data;
}

Result<void> Api::create_secret(const std::string& name, const SecretData& data) const {
  DFS_CHECK(send("POST", core_path(space_, "/secrets"), secret_manifest(name, data)));
  return {};
}

Result<void> Api::replace_secret(const std::string& name, const SecretData& data) const {
  const std::string path = core_path(space_, "/secrets/") + name;
  DFS_VALUE(const std::string packed, send("GET", path));
  DFS_VALUE(const Document former, Document::parse(packed));
  cli::JsonLine metadata;
  metadata.add("name", name);
  for (const char* kept : {"labels", "annotations"})
    metadata.raw(kept, json_of_texts(former.root().find("metadata").find(kept)));
  DFS_CHECK(send("PUT", path, manifest_with(metadata, data)));
  return {};
}

Result<std::vector<std::string>> Api::claims(const std::string& label_selector) const {
  const std::string list = core_path(space_, "/persistentvolumeclaims?limit=50&labelSelector=") +
                           lock::form_value(label_selector);
  std::vector<std::string> names;
  std::string next;
  do {
    DFS_VALUE(const std::string packed, send("GET", list + "&continue=" + lock::form_value(next)));
    DFS_VALUE(const Document page, Document::parse(packed));
    const Value items = page.root().find("items");
    for (size_t i = 0; i < items.size(); ++i)
      names.push_back(text_of(items.at(i).find("metadata").find("name")));
    next = text_of(page.root().find("metadata").find("continue"));
  } while (!next.empty());
  return names;
}

Result<void> Api::delete_claim(const std::string& name) const {
  DFS_CHECK(send("DELETE", core_path(space_, "/persistentvolumeclaims/") + name));
  return {};
}

Result<StatefulSetView> Api::stateful_set(const std::string& name) const {
  DFS_VALUE(const std::string packed,
            send("GET", "/apis/apps/v1/namespaces/" + space_ + "/statefulsets/" + name));
  DFS_VALUE(const Document set, Document::parse(packed));
  const Value metadata = set.root().find("metadata");
  const Value status = set.root().find("status");
  const bool is_observed =
      count_of(metadata.find("generation")) == count_of(status.find("observedGeneration"));
  return StatefulSetView{static_cast<uint32_t>(count_of(set.root().find("spec").find("replicas"))),
                         is_observed ? text_of(status.find("updateRevision")) : "",
                         !text_of(metadata.find("deletionTimestamp")).empty()};
}

Result<std::string> Api::node_label(const std::string& node, const std::string& label) const {
  DFS_VALUE(const std::string packed, send("GET", "/api/v1/nodes/" + lock::form_value(node)));
  DFS_VALUE(const Document found, Document::parse(packed));
  std::string value = text_of(found.root().find("metadata").find("labels").find(label));
  if (value.empty()) return Error{Code::not_found, "the node " + node + " has no label " + label};
  return value;
}

Result<void> Api::warn_claim(const std::string& claim, const std::string& source,
                             const std::string& reason, const std::string& message) const {
  const size_t slash = claim.find('/');
  if (slash == std::string::npos) return {Code::not_found, "the volume names no claim"};
  const std::string space = claim.substr(0, slash);
  const std::string name = claim.substr(slash + 1);
  const std::string place = lock::form_value(space);
  DFS_VALUE(const std::string packed,
            send("GET", core_path(place, "/persistentvolumeclaims/") + lock::form_value(name)));
  DFS_VALUE(const Document found, Document::parse(packed));
  cli::JsonLine about;
  about.add("apiVersion", "v1").add("kind", "PersistentVolumeClaim").add("namespace", space);
  about.add("name", name).add("uid", text_of(found.root().find("metadata").find("uid")));
  const std::string now = cli::machine_time(cli::wall_ms());
  cli::JsonLine event;
  event.raw("metadata", cli::JsonLine().add("generateName", "zdfs-").str());
  event.raw("involvedObject", about.str());
  event.raw("source", cli::JsonLine().add("component", source).str());
  event.add("type", "Warning").add("reason", reason).add("message", message).add("count", 1);
  event.add("firstTimestamp", now).add("lastTimestamp", now);
  DFS_CHECK(send("POST", core_path(place, "/events"), event.str()));
  return {};
}

}  // namespace dfs::kube
