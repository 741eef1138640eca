#include "actors/client/transfers/part_cache.h"

namespace dfs {

namespace {

constexpr uint64_t kSmallPartBytes = 128 * 1024;  // a range of it costs as much as all of it
// A reader has gone away if it leaves a part unread for so long.
constexpr Duration kUnreadMax = std::chrono::seconds(10);
constexpr size_t kPassedKept = 3;  // parts; reads of the kernel may overtake each other

}  // namespace

std::shared_ptr<PartCache::Fetch> PartCache::fetch(const std::shared_ptr<RemoteObject>& object,
                                                   FileRange range, bool in_order) {
  const FileRange part = object->part_at(range.offset);
  const auto known = parts_.find({object->id(), part.offset});
  std::shared_ptr<Fetch> fetch;
  if (known != parts_.end()) {
    fetch = known->second;
  } else {
    const bool must = object->needs_whole_parts();
    const uint64_t small_max = object->has_frames() ? kFrameBytes : kSmallPartBytes;
    const bool is_small = part.length <= small_max && (!of_packs_ || object->has_cache());
    const bool kept = (must || in_order || is_small) && make_room();
    fetch = start(object, kept || must ? part : range, kept);
  }
  if (!in_order || range.end() == part.end()) fetch->consumed = true;
  return fetch;
}

bool PartCache::read_ahead(const std::shared_ptr<RemoteObject>& object, FileRange part) {
  if (parts_.contains({object->id(), part.offset})) return true;
  if (!make_room()) return false;
  start(object, part, true);
  return true;
}

// Each part counts as a full one: it may lie in a buffer of that size.
bool PartCache::make_room() {
  for (auto at = parts_.oldest(); bytes_ + kPartBytes > bytes_max_;) {
    if (at == parts_.end()) return false;
    const std::shared_ptr<Fetch> old = (at++)->second;
    if (old->settled && (old->consumed || bus_.now() - old->begun > kUnreadMax)) drop(old);
  }
  return true;
}

void PartCache::passed(const std::shared_ptr<Fetch>& fetch) {
  passed_.push_back(fetch);
  if (passed_.size() <= kPassedKept) return;
  const std::shared_ptr<Fetch> old = passed_.front().lock();
  passed_.pop_front();
  if (old && old->settled) drop(old);
}

void PartCache::drop(const std::shared_ptr<Fetch>& fetch) {
  const auto known = parts_.find({fetch->object, fetch->range.offset});
  if (known == parts_.end() || known->second != fetch) return;
  parts_.erase(known);
  bytes_ -= kPartBytes;
}

void PartCache::drop_all() {
  parts_.clear();
  bytes_ = 0;
}

std::shared_ptr<PartCache::Fetch> PartCache::start(const std::shared_ptr<RemoteObject>& object,
                                                   FileRange range, bool kept) {
  auto fetch = std::make_shared<Fetch>();
  fetch->object = object->id();
  fetch->range = range;
  fetch->begun = bus_.now();
  if (kept) {
    parts_.add({fetch->object, range.offset}, fetch);
    bytes_ += kPartBytes;
  }
  scope_.spawn(load(object, fetch));
  return fetch;
}

Task<void> PartCache::load(std::shared_ptr<RemoteObject> object, std::shared_ptr<Fetch> fetch) {
  ++loading_;
  Result<Payload> bytes = DFS_AWAIT(object->read(fetch->range));
  if (!bytes) drop(fetch);
  bytes_cached_ += object->take_bytes_cached();
  fetch->outcome.emplace(std::move(bytes));
  fetch->done.notify();
  const Result<void> settled = DFS_AWAIT(object->settle());
  if (!settled) pinned_ = settled;
  fetch->settled = true;
  --loading_;
  loaded_.notify();
}

Task<Result<void>> PartCache::finish() {
  while (loading_ > 0) DFS_AWAIT(loaded_.wait());
  DFS_AWAIT(sleep(bus_, Duration::zero()));  // not on the stack of a flow of this cache
  co_return pinned_;
}

}  // namespace dfs
