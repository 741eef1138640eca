#include "actors/monitor/retrieval/point_cache.h"

#include "actors/vault/names.h"
#include "actors/vault/points.h"

namespace dfs::retrieval {

namespace {

Error no_such_point(const PointChoice& choice) {
  std::string text = "the vault has no point";
  if (choice.timeline != 0) text += " in timeline " + std::to_string(choice.timeline);
  if (choice.time_ms != 0) text += " as old as " + vault::moment_text(choice.time_ms);
  return {Code::not_found, text + "; dfsctl vault points lists them"};
}

Error about_point(const VaultPoint& point, Error error) {
  if (!vault::is_bad_key(error.code) && error.code != Code::conflict) return error;
  if (error.code == Code::corrupt) error.text += ", or this cluster lacks its sealing key";
  return {Code::corrupt,
          point_text(point) + " does not load: " + error.text + "; choose another one with --at"};
}

// Such a timeline is the work of a cluster beside this one, as in a drill.
bool is_side_timeline(const OpenVault& open, uint64_t timeline) {
  if (timeline > open.row.writer)
    return open.row.role != VaultRole::rehearsal && open.row.writer != 0;
  const TimelineOrigin& origin = open.proof.origin;
  return origin.cause == kTimelineOfResume && origin.continues.writer < timeline &&
         timeline < open.row.writer;
}

}  // namespace

std::string point_text(const VaultPoint& point) {
  return "the point of " + vault::moment_text(point.time_ms) + " in timeline " +
         std::to_string(point.writer);
}

Task<Result<VaultPoint>> choose_point(OpenVault open, PointChoice choice) {
  if (choice.index != 0) co_return VaultPoint{choice.timeline, choice.index, choice.time_ms};
  VaultPoint best;
  const auto weigh = [&](const VaultPoint& point) {
    if (choice.timeline != 0 && point.writer != choice.timeline) return;
    if (choice.timeline == 0 && is_side_timeline(open, point.writer)) return;
    if (choice.time_ms != 0 && point.time_ms > choice.time_ms) return;
    if (point.index != 0 && !open.proof.lost.has(point)) best = std::max(best, point);
  };
  weigh(open.row.point);  // a list may lag
  for (std::string after;;) {
    const auto list = [after](vault::Store& store) { return store.list(vault::kPoints, after); };
    DFS_AWAIT_VALUE(const vault::NamePage page, open.call(list));
    for (const std::string& name : page.names) {
      weigh(vault::parse_point_name(name).value_or(VaultPoint()));
    }
    if (!page.more) break;
    after = page.names.back();
  }
  if (best.index == 0) co_return no_such_point(choice);
  co_return best;
}

Task<Result<void>> confirm_point(OpenVault open, VaultPoint point) {
  const auto get = [point](vault::Store& store) { return store.get(vault::point_name(point)); };
  const Result<Payload> got = DFS_AWAIT(open.call(get));
  if (!got) co_return about_point(point, got.error());
  co_return Result<void>();
}

Task<Result<std::shared_ptr<LoadedPoint>>> PointCache::load(OpenVault open, VaultPoint point) {
  if (const auto known = tables_.find(point); known != tables_.end()) {
    const std::shared_ptr<LoadedPoint> shared = known->second;
    while (!shared->loaded_) DFS_AWAIT(sleep(head_.bus, std::chrono::milliseconds(50)));
    if (!*shared->loaded_) co_return shared->loaded_->error();
    co_return shared;
  }
  drop_idle(Duration::zero());
  if (tables_.size() == kTablesMax) {
    co_return Error{Code::busy, "the head reads too many points at once; try again later"};
  }
  const auto own = std::make_shared<LoadedPoint>(head_, disk_);
  tables_.emplace(point, own);
  timer_.set(kIdleMax, [this] { drop_idle(kIdleMax); });
  const Result<vault::Point> loaded = DFS_AWAIT(own->table_.load(std::move(open), point));
  own->loaded_.emplace();
  own->lacks_objects_ = loaded && loaded->unreadable != 0;
  if (loaded) co_return own;
  tables_.erase(point);
  co_return own->loaded_.emplace(about_point(point, loaded.error())).error();
}

void PointCache::drop_idle(Duration idle) {
  std::erase_if(tables_, [&](const auto& each) {
    return each.second.use_count() == 1 && head_.bus.now() >= each.second->used_ + idle;
  });
  if (!tables_.empty()) timer_.set(kIdleMax / 5, [this] { drop_idle(kIdleMax); });
}

void PointCache::stop() {
  timer_.cancel();
  tables_.clear();
}

}  // namespace dfs::retrieval
