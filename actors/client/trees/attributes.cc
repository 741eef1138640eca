#include "actors/client/trees/attributes.h"

#include <algorithm>

#include "actors/client/trees/job.h"

namespace dfs::trees {

uint32_t travelling_mode(FileType type, uint32_t mode, bool same_owner) {
  return type == FileType::directory || same_owner ? mode & 07777 : mode & 01777;
}

uint32_t travelling_mode(const InodeInfo& info, bool all) {
  return travelling_mode(info.type, all ? info.mode : info.plain_mode(), all);
}

// Times that nanoseconds cannot count become the last that they can.
int64_t time_of(const InodeInfo& info) {
  constexpr int64_t kNsPerMs = 1'000'000;
  constexpr int64_t kMsMax = INT64_MAX / kNsPerMs - 1;
  return std::clamp(info.modified_ms, -kMsMax, kMsMax) * kNsPerMs + info.modified_ns;
}

Told told_in(const InodeInfo& info, AttributeChoice choice) {
  Told told{travelling_mode(info, choice.all), info.mode_known};
  GivenAttributes& given = told.given;
  // What a writer did not say is no reason to change what is here.
  given.set_mode = choice.sets_mode() && info.mode_known && info.type != FileType::link;
  given.set_modified = true;
  given.modified_ns = time_of(info);
  if (!choice.all) return told;
  given.set_owner = given.set_group = true;
  given.uid = info.uid;
  given.gid = info.gid;
  return told;
}

Task<Result<Told>> read_told(Job& job, std::string path, InodeInfo info, Moment at,
                             AttributeChoice choice) {
  if (!choice.all || info.type == FileType::link) co_return told_in(info, choice);
  co_return DFS_AWAIT(read_all_told(job, std::move(path), std::move(at)));
}

Task<Result<Told>> read_all_told(Job& job, std::string path, Moment at) {
  DFS_AWAIT_VALUE(StatReply more, job.look_at(path, at));
  Told told = told_in(more.info, {.all = true});
  GivenAttributes& given = told.given;
  given.set_acl = given.set_xattrs = true;
  given.set_default_acl = more.info.type == FileType::directory;
  given.acl = std::move(more.acl);
  given.default_acl = std::move(more.default_acl);
  if (more.xattrs.empty()) co_return told;
  DFS_AWAIT_VALUE(XattrList all, job.client.xattrs(GetXattrs{path, "", job.stale, at}));
  given.xattrs = std::move(all.xattrs);
  co_return told;
}

}  // namespace dfs::trees
