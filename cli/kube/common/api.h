// The few requests to the API of Kubernetes, in the name of the pod's service account. They block.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::kube {

using SecretData = std::map<std::string, std::string>;

// A Secret as JSON, which kubectl takes too.
std::string secret_manifest(const std::string& name, const SecretData& data);

struct StatefulSetView {
  uint32_t replicas = 0;
  std::string revision;  // that its pods shall have; empty: its controller has not said that yet
  bool is_deleted = false;
};

// Errors: `not_found`, `exists`, `denied`, `unavailable`.
class Api {
 public:
  // `usage` outside of a pod.
  static Result<Api> of_this_pod();

  // These are about the namespace of the pod.
  Result<SecretData> secret(const std::string& name) const;
  Result<void> create_secret(const std::string& name, const SecretData& data) const;
  // The Secret keeps its labels and annotations.
  Result<void> replace_secret(const std::string& name, const SecretData& data) const;
  Result<std::vector<std::string>> claims(const std::string& label_selector) const;
  Result<void> delete_claim(const std::string& name) const;
  Result<StatefulSetView> stateful_set(const std::string& name) const;

  // `not_found` also if the node lacks the label.
  Result<std::string> node_label(const std::string& node, const std::string& label) const;
  // `claim` is NAMESPACE/NAME. `source` is the name of the driver.
  Result<void> warn_claim(const std::string& claim, const std::string& source,
                          const std::string& reason, const std::string& message) const;

 private:
  Api(std::string url, std::string space) : url_(std::move(url)), space_(std::move(space)) {}
  // Returns the answer as msgpack.
  Result<std::string> send(const char* method, const std::string& path,
                           const std::string& body = {}) const;

  std::string url_;
  std::string space_;  // the namespace of the pod
};

}  // namespace dfs::kube
