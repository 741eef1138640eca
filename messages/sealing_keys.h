// The sealing keys of a cluster (actors/monitor/sealing.md). The present one seals, and all open.
#pragma once

#include <algorithm>
#include <concepts>
#include <string>
#include <string_view>
#include <vector>

#include "messages/message.h"

namespace dfs {

inline constexpr size_t kSealingKeysMax = 64;

class SealingKeys {
 public:
  SealingKeys() = default;
  // `ring` is the result of ring().
  template <std::convertible_to<std::string_view> Text>
  SealingKeys(const Text& present, const std::vector<Blob>& ring = {}) {
    for (const Blob& key : ring) add(key.bytes);
    use(std::string(present));
  }
  bool operator==(const SealingKeys&) const = default;

  bool empty() const { return present_.empty(); }
  const std::string& present() const { return present_; }
  // The first key of the cluster. It makes the proofs that must outlive a change.
  const std::string& first() const { return all_.empty() ? present_ : all_.front(); }
  const std::vector<std::string>& all() const { return all_; }  // the oldest first
  bool has(const std::string& key) const { return std::ranges::count(all_, key) > 0; }
  bool has_all_of(const SealingKeys& more) const {
    return std::ranges::all_of(more.all_, [this](const std::string& key) { return has(key); });
  }
  // All but the present one, the newest first.
  std::vector<std::string> others() const {
    std::vector<std::string> keys(all_.rbegin(), all_.rend());
    std::erase(keys, present_);
    return keys;
  }
  // all(), for a message or a file. It is empty if there is only one key.
  std::vector<Blob> ring() const {
    std::vector<Blob> keys;
    for (const std::string& key : all_) keys.push_back({key});
    if (keys.size() == 1) keys.clear();
    return keys;
  }

  void learn(const SealingKeys& more) {
    for (const std::string& key : more.all_) add(key);
  }
  void use(std::string key) {
    add(key);
    present_ = std::move(key);
  }

 private:
  void add(const std::string& key) {
    if (!key.empty() && !has(key)) all_.push_back(key);
  }

  std::string present_;
  std::vector<std::string> all_;
};

}  // namespace dfs
