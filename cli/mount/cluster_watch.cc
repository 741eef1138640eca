#include "cli/mount/cluster_watch.h"

#include <filesystem>

#include "broker/log.h"
#include "cli/local/client_file.h"
#include "cli/local/introduction.h"

namespace dfs::cli {

namespace {

constexpr Duration kNewBrokerAnswers = std::chrono::seconds(2);

bool is_same_way(const ClusterCard& one, const ClusterCard& other) {
  return one.brokers == other.brokers && one.cluster_keys == other.cluster_keys;
}

}  // namespace

std::optional<ClusterCard> ClusterWatch::look(const std::string& file, const ClusterCard& used) {
  std::error_code ignored;
  if (used.cluster.empty() || steady_now() < next_question_ ||
      !std::filesystem::is_regular_file(file, ignored)) {
    return std::nullopt;
  }
  Result<ClusterCard> named = read_client_file(file);
  if (!named || named->brokers.empty()) return std::nullopt;
  // A mount never turns its encryption on or off.
  if (named->cluster_keys.empty() || used.cluster_keys.empty())
    named->cluster_keys = used.cluster_keys;
  if (is_same_way(*named, used) || is_same_way(*named, foreign_)) return std::nullopt;
  const Result<ClusterCard> answer = describe_cluster(*named, {}, kNewBrokerAnswers);
  next_question_ = steady_now() + kNewBrokerAnswers;
  if (!answer) return std::nullopt;
  if (answer->cluster == used.cluster) return *named;
  log_event(Level::warn, "mount",
            "the file names another cluster now; the mount stays with its own", {{"file", file}});
  foreign_ = *named;
  return std::nullopt;
}

}  // namespace dfs::cli
