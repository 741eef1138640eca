// A bucket in memory that misbehaves as real ones do. Several worlds may share one.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>

#include "actors/vault/bucket.h"
#include "tests/sim/random.h"

namespace dfs::sim {

struct BucketFaults {
  double lost_request = 0;
  double lost_answer = 0;
  double slow_down = 0;     // it answers 503
  double late_request = 0;  // the sender gives up, and the request takes effect later
  int64_t late_ms_max = 0;
  int64_t list_lag_ms = 0;  // a list shows the keys of so long ago, at most
};

class SimBucket {
 public:
  static constexpr const char* kKeeperKey = "keeper";  // this access key may not delete

  SimBucket(std::function<int64_t()> now_ms, uint64_t seed)
      : now_ms_(std::move(now_ms)), random_(seed) {}

  // As vault::OpenBucket. The bucket must outlive all calls.
  std::shared_ptr<vault::RemoteBucket> open(const VaultKey& key);
  // A view without faults, which counts nothing.
  std::shared_ptr<vault::RemoteBucket> open_directly();

  int64_t now_ms() const { return now_ms_(); }
  size_t count(const std::string& prefix) const;
  // Of the requests since `requests` was cleared, those that begin so, such as "PUT objects/".
  size_t count_requests(const std::string& beginning) const;

  std::map<std::string, std::string> keys;
  BucketFaults faults;
  // Not empty: the request fails if this says so.
  std::function<bool(const std::string& request)> refuses;
  std::vector<std::string> requests;  // "PUT objects/…"
  uint64_t bytes_put = 0;
  // Called after a request has changed a key. `before` is its former content.
  std::function<void(const std::string& name, const std::optional<std::string>& before)> changed;

 private:
  class Door;
  struct Late {
    int64_t due_ms;
    std::string name;
    std::optional<std::string> bytes;
  };
  struct Change {
    int64_t time_ms;
    std::string name;
    bool existed;
  };

  Result<void> admit(const std::string& request);
  Result<void> write(const std::string& name, std::optional<std::string> bytes);
  void apply(const std::string& name, std::optional<std::string> bytes);
  vault::NamePage list(const std::string& prefix, const std::string& after, int64_t lag_ms) const;

  const std::function<int64_t()> now_ms_;
  Random random_;
  std::vector<Late> late_;
  std::deque<Change> recent_;
};

}  // namespace dfs::sim
