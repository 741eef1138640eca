#include "actors/monitor/tree/ways.h"

namespace dfs {

const Ways::Way* Ways::nearest(const std::string& path, const Requester& who) const {
  if (ways_.empty() || !(who == who_)) return nullptr;
  const Way* nearest = nullptr;
  for (const Way& way : ways_) {
    const size_t size = way.path.size();
    if (nearest != nullptr && size <= nearest->path.size()) continue;
    if (path.size() > size && path[size] == '/' && path.starts_with(way.path)) nearest = &way;
  }
  return nearest;
}

void Ways::remember(std::string path, Ino directory, const Requester& who) {
  if (!(who == who_)) {
    ways_.clear();
    who_ = who;
  }
  for (const Way& way : ways_) {
    if (way.directory == directory) return;
  }
  if (ways_.size() < kWaysMax) {
    ways_.push_back({std::move(path), directory});
    return;
  }
  ways_[oldest_] = {std::move(path), directory};
  oldest_ = (oldest_ + 1) % kWaysMax;
}

}  // namespace dfs
