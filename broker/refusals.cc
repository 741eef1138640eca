#include "broker/refusals.h"

#include "broker/security.h"

namespace dfs {

void Refusals::unknown_connection(const std::string& key) {
  const std::lock_guard lock(mutex_);
  ++connections;
  remember(key, {});
}

void Refusals::unknown_request(const std::string& key, const std::string& name) {
  const std::lock_guard lock(mutex_);
  ++requests;
  remember(key, name);
}

void Refusals::remember(const std::string& key, const std::string& name) {
  const std::pair claim(key, name);
  if (unknown_.size() < kUnknownMax || unknown_.contains(claim)) ++unknown_[claim];
}

void Refusals::excuse(const KnownKeys& known) {
  const std::lock_guard lock(mutex_);
  std::erase_if(unknown_, [&](const auto& entry) {
    const auto& [key, claimed] = entry.first;
    const std::string name = known.name_of(key);
    if (name == kUnknownPeer) return false;
    if (claimed.empty()) {
      connections -= entry.second;
      early_connections += entry.second;
    } else if (claimed == name) {
      requests -= entry.second;
    }
    return true;
  });
}

}  // namespace dfs
