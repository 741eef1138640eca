// The driver's connection to its cluster. It follows the Secret, so a new token needs no restart.
#pragma once

#include <memory>
#include <mutex>

#include "cli/kube/common/credentials.h"

namespace dfs::kube {

// Any thread may call any method.
class ClusterLink {
 public:
  ClusterLink(SecretFolder folder, const char* token_key)
      : folder_(std::move(folder)), token_key_(token_key) {}

  Result<Credentials> credentials() const { return read_credentials(folder_, token_key_); }
  // The same session for as long as the Secret stays the same.
  Result<std::shared_ptr<Session>> session();

  template <class T>
  Result<T> run(std::function<Task<Result<T>>(Client&)> flow) {
    DFS_VALUE(const std::shared_ptr<Session> own, session());
    Result<T> result = own->run<T>(std::move(flow));
    if (!result) return with_advice(result.error());
    return result;
  }

  // Kubernetes shows the text as an event. So it must say what to do there.
  Error with_advice(Error error) const;

 private:
  const SecretFolder folder_;
  const char* const token_key_;
  std::mutex guard_;  // of the next two
  Credentials used_;
  std::shared_ptr<Session> session_;
};

}  // namespace dfs::kube
