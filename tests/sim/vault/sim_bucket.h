// A bucket in memory that misbehaves as real ones do. Several worlds may share one.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>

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

// What a provider does all the time.
struct BucketHabits {
  size_t page_entries = 20;    // so that small vaults have several pages
  bool keeps_markers = false;  // a deleted key takes room in a page, so pages may be empty
  bool ignores_after = false;  // only a token continues a list
  bool hides_missing = false;  // 403 for a missing key; the lists of such providers never lag
  bool never_replaces = false;
  int64_t retention_ms = 0;  // so long, it neither replaces nor deletes a new key
  bool tells_date = true;    // a list has the time of the answer
  bool dates_keys = true;    // and the time at which each key was written

  static BucketHabits draw(Random& random);
  std::string describe() const;
};

class SimBucket {
 public:
  static constexpr const char* kKeeperKey = "keeper";  // this access key may not delete
  static constexpr const char* kReaderKey = "reader";  // this one may only get and list

  SimBucket(std::function<int64_t()> now_ms, uint64_t seed)
      : now_ms_(std::move(now_ms)), random_(seed) {}

  // As vault::OpenBucket. The bucket must outlive all calls.
  std::shared_ptr<vault::RemoteBucket> open(const VaultKey& key);
  // A view without faults and habits, which counts nothing.
  std::shared_ptr<vault::RemoteBucket> open_directly();

  int64_t now_ms() const { return now_ms_(); }
  size_t count(const std::string& prefix) const;
  // Of the requests since `requests` was cleared, those that begin so, such as "PUT objects/".
  size_t count_requests(const std::string& beginning) const;

  std::map<std::string, std::string> keys;
  BucketFaults faults;
  BucketHabits habits;
  std::set<std::string> archived;  // these keys are in a class such as Glacier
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
    std::optional<uint64_t> former_size;  // nothing: the key is new
  };

  Result<void> admit(const std::string& request);
  Result<void> write(const std::string& name, std::optional<std::string> bytes);
  void apply(const std::string& name, std::optional<std::string> bytes);
  bool is_locked(const std::string& name, bool for_put) const;
  vault::NamePage list(const vault::NameQuery& query, const BucketHabits& shown,
                       int64_t lag_ms) const;

  const std::function<int64_t()> now_ms_;
  Random random_;
  std::vector<Late> late_;
  std::deque<Change> recent_;
  std::map<std::string, int64_t> written_ms_;  // also of deleted keys
};

}  // namespace dfs::sim
