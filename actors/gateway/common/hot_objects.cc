#include "actors/gateway/common/hot_objects.h"

#include <algorithm>

namespace dfs::gateway {

namespace {

// One object displaces at most this part of the others.
constexpr uint64_t kHotShare = 8;

}  // namespace

// After a restore of the heads, an inode and a version may come again with other content.
std::string HotObjects::name_of(const InodeInfo& info) const {
  const bool fits = info.size > 0 && info.size <= std::min(kObjectBytesMax, bytes_max_ / kHotShare);
  if (!fits || info.unfinished) return {};
  const uint64_t numbers[] = {info.ino,    info.version, info.size,
                              info.crc32c, info.object,  static_cast<uint64_t>(info.changed_ms)};
  return {reinterpret_cast<const char*>(numbers), sizeof numbers};
}

Payload HotObjects::find(const std::string& name) {
  const auto place = kept_.find(name);
  if (place == kept_.end()) {
    ++misses_;
    return {};
  }
  ++hits_;
  kept_.touch(place);
  return place->second;
}

HotObjects::Buffer HotObjects::admit(const std::string& name, uint64_t size) {
  const uint64_t weight = size + kBesideContent;
  fetched_ += weight;
  const uint64_t* const seen = seen_.find(name);
  const bool is_hot = seen != nullptr && fetched_ - *seen <= bytes_max_;
  seen_.forget(name);
  if (!is_hot) {
    seen_.remember(name, fetched_);
    return nullptr;
  }
  while (bytes() + weight > bytes_max_ && !kept_.empty()) kept_.erase(kept_.oldest());
  if (bytes() + weight > bytes_max_) return nullptr;
  *bytes_ += weight;
  Buffer buffer(new std::string(), [bytes = bytes_, weight](const std::string* released) {
    delete released;
    *bytes -= weight;
  });
  buffer->reserve(size);
  return buffer;
}

void HotObjects::keep(const std::string& name, const Buffer& content) {
  if (kept_.contains(name)) return;
  const Payload bytes(content, reinterpret_cast<const uint8_t*>(content->data()), content->size());
  kept_.add(name, bytes);
}

}  // namespace dfs::gateway
