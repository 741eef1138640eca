// The leases of the uploads under way. One user never takes them all.
#pragma once

#include <unordered_map>

#include "actors/common/leases.h"
#include "messages/cluster/requester.h"
#include "messages/fair_share.h"
#include "messages/ids.h"

namespace dfs {

class UploadLeases {
 public:
  explicit UploadLeases(size_t most = kLeasesMax) : leases_(most), most_(most) {}

  // Opens or renews. False when there are too many to take another in.
  bool renew(ObjectId object, const Requester& who) {
    if (leases_.holds(object)) return leases_.renew(object);
    const auto own = counts_.find(who.uid);
    const size_t count = who.admin || own == counts_.end() ? 0 : own->second;
    if (!has_fair_share(count, users_.size(), most_)) return false;
    users_.emplace(object, who.uid);
    ++counts_[who.uid];
    return leases_.renew(object);
  }
  void end(ObjectId object) {
    leases_.end(object);
    const auto user = users_.extract(object);
    if (user && --counts_[user.mapped()] == 0) counts_.erase(user.mapped());
  }
  void tick() {
    for (const ObjectId over : leases_.tick()) end(over);
  }

  // As in Leases.
  bool holds(ObjectId object) const { return leases_.holds(object); }
  bool empty() const { return leases_.empty(); }
  bool complete() const { return leases_.complete(); }
  std::optional<ObjectId> first() const { return leases_.first(); }

 private:
  Leases<ObjectId> leases_;
  const size_t most_;
  std::unordered_map<ObjectId, uint32_t> users_;
  std::unordered_map<uint32_t, size_t> counts_;  // by user
};

}  // namespace dfs
