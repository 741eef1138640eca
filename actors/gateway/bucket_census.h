// Fetches the objects and bytes of each bucket in the background. It walks a bucket only if the
// heads have no sums yet. A scrape gets the result of the last pass.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs::gateway {

class BucketCensus {
 public:
  static constexpr size_t kBucketsMax = 1000;
  static constexpr Duration kRestMin = std::chrono::seconds(30);  // between two passes
  static constexpr int kRestFactor = 20;  // it rests so many times as long as a pass took

  struct Size {
    uint64_t objects = 0;
    uint64_t bytes = 0;
    int64_t counted_ms = 0;
  };

  explicit BucketCensus(std::string root) : root_(std::move(root)) {}

  // Begins a pass if one is due, and waits up to 1 s for it. The pass runs with the rights of
  // `client`, and ends with it. So this object must outlive `client`.
  Task<void> refresh(Client& client);

  const std::string& root() const { return root_; }
  const std::map<std::string, Size>& sizes() const { return sizes_; }

 private:
  Task<void> run_pass(Client& client);
  Task<Result<void>> count_all(Client& client);
  Task<Result<void>> count_some(Client& client, std::vector<std::string> names);
  Task<Result<Size>> walk(Client& client, std::string bucket) const;

  const std::string root_;
  std::map<std::string, Size> sizes_;
  std::weak_ptr<bool> pass_;  // it lives while a pass runs
  std::optional<Instant> due_;
};

}  // namespace dfs::gateway
