#include "actors/monitor/content/applier.h"

namespace dfs {

Applier::Applier(VersionedRows& rows, const StoredPack* pack) {
  if (pack != nullptr) pack_.emplace(rows, *pack);
}

Result<void> Applier::run(size_t steps, const std::function<Result<void>(size_t)>& step) {
  if (pack_) DFS_CHECK(pack_->accept());
  for (size_t i = 0; i < steps; ++i) DFS_CHECK(step(i));
  return pack_ ? pack_->finish() : Result<void>();
}

Result<ObjectId> Applier::make_member(Reasons& reasons, const FileRange& place) {
  return reasons.make_member(*pack_, place);
}

Result<void> Applier::make_content(Reasons& reasons, const FileRange& place, FileContent& content) {
  DFS_VALUE(const ObjectId member, make_member(reasons, place));
  content.slices = {{0, place.length, member, 0}};
  content.sliced = true;
  return {};
}

}  // namespace dfs
