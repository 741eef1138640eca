#include "cli/kube/common/cluster_link.h"

namespace dfs::kube {

Result<std::shared_ptr<Session>> ClusterLink::session() {
  DFS_VALUE(const Credentials present, credentials());
  const std::lock_guard lock(guard_);
  if (session_ && present == used_) return session_;
  DFS_VALUE(SessionSettings settings, session_settings(present));
  auto fresh = std::make_shared<Session>(std::move(settings));
  DFS_CHECK(Result<void>(fresh->ready()));
  used_ = present;
  session_ = std::move(fresh);
  return session_;
}

Error ClusterLink::with_advice(Error error) const {
  const std::string token = "the " + std::string(token_key_) + " in the Secret " + folder_.name;
  const bool is_silent = error.code == Code::unavailable || error.code == Code::timeout;
  if (is_silent && error.cause.contains("brokers")) {
    error.text =
        "the ZDFS cluster does not answer; check that its servers run, and that this "
        "node reaches " +
        error.cause["brokers"];
  } else if (error.code == Code::login_needed) {
    error.text = token +
                 " is not valid; the servers of the chart replace it; for a cluster outside, " +
                 "make the Secret again with zdfs-kube secret (" + error.text + ")";
  } else if (error.code == Code::denied) {
    error.text = token + " is refused; make the Secret again with zdfs-kube secret, and give it " +
                 "the root of the chart (" + error.text + ")";
  }
  return error;
}

}  // namespace dfs::kube
