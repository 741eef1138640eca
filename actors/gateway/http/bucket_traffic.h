// The requests and bytes of each bucket at this gateway.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "actors/gateway/http/http.h"
#include "broker/bus.h"

namespace dfs::gateway {

class BucketTraffic {
 public:
  static constexpr size_t kBucketsMax = 1000;
  static constexpr const char* kOthers = "(others)";  // counts for all further buckets
  static constexpr Duration kIdleKept = std::chrono::hours(24);

  struct Counts {
    std::map<int, uint64_t> requests = {};  // by the first digit of their status
    uint64_t received_bytes = 0;
    std::shared_ptr<ByteCount> sent_bytes = std::make_shared<ByteCount>(0);
    Instant used = {};
  };

  // Counts a request. Returns the counter for the bytes of its answer.
  std::shared_ptr<ByteCount> note(const std::string& bucket, int status, uint64_t received_bytes,
                                  Instant now) {
    if (now - tidied_ >= std::chrono::minutes(1)) {
      tidied_ = now;
      std::erase_if(all_, [&](const auto& each) { return now - each.second.used >= kIdleKept; });
    }
    const bool has_place = all_.contains(bucket) || all_.size() < kBucketsMax;
    Counts& counts = all_[has_place ? bucket : kOthers];
    ++counts.requests[status / 100];
    counts.received_bytes += received_bytes;
    counts.used = now;
    return counts.sent_bytes;
  }

  const std::map<std::string, Counts>& all() const { return all_; }

 private:
  std::map<std::string, Counts> all_;
  Instant tidied_ = {};
};

}  // namespace dfs::gateway
