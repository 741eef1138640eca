#include "actors/monitor/mounts/mount_fences.h"

#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/rows/lease_guard.h"
#include "messages/doors/rights.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr const char* kMountFencesKey = "mount-fences";

struct MountFence {
  LogIndex since = 0;
  MountId mount = 0;  // its first session, or its last one
  std::string host = {};
  bool by_successor = false;
  DFS_FIELDS(since, mount, host, by_successor)

  bool holds(MountId writer, MountId session, const std::string& machine) const {
    return host.empty() ? mount == writer || mount == session : host == machine && writer < since;
  }
};

struct MountFencesRow {
  static constexpr bool kVersioned = false;
  std::vector<MountFence> fences;  // the oldest first
  LogIndex forgotten = 0;          // `since` of the last fence that had to make room
  DFS_FIELDS(fences, forgotten)
};

struct SoleWriterRow {
  static constexpr bool kVersioned = false;
  MountId writer = 0;
  DFS_FIELDS(writer)
};

std::string sole_writer_key(const MountRow& session) {
  return "mount-writer" + session.path;
}

Error shut_out(const std::string& why) {
  return {Code::expired, why, {{"reason", reason::kShutOut}}};
}

Result<void> remember_fence(VersionedRows& rows, const MountFence& fence) {
  DFS_VALUE(const auto stored, rows.get<MountFencesRow>(kMountFencesKey));
  MountFencesRow row = stored.value_or(MountFencesRow());
  if (row.fences.size() == kMountFencesMax) {
    row.forgotten = row.fences.front().since;
    row.fences.erase(row.fences.begin());
  }
  row.fences.push_back(fence);
  rows.put(kMountFencesKey, std::move(row));
  return {};
}

Result<MountsFenced> raise_fence(VersionedRows& rows, const MountFence& fence) {
  DFS_CHECK(remember_fence(rows, fence));
  rows.note("mounts-fenced", {{"mount", std::to_string(fence.mount)}, {"host", fence.host}});
  MountsFenced reply{.receipt = rows.receipt()};
  DFS_VALUE(const auto sessions, rows.first_keys(std::string(1, keys::kMount), kMountsMax));
  for (const std::string& key : sessions) {
    const MountId mount = read_u64(key, 1);
    DFS_VALUE(const MountRow session, rows.require<MountRow>(key));
    if (!fence.holds(session.writer(mount), mount, session.host)) continue;
    DFS_CHECK(end_session(rows, mount, session, "fenced"));
    if (++reply.ended <= kFencedMountsShown) reply.mounts.push_back(session.view(mount));
  }
  return reply;
}

}  // namespace

Result<MountsFenced> fence_mounts(VersionedRows& rows, const FenceMounts& request) {
  if ((request.mount == 0) == request.host.empty()) {
    return Error{Code::invalid,
                 "name either a mount or a host; dfsctl mount list --all shows both"};
  }
  if (request.mount >= rows.index()) {
    return Error{Code::not_found, "no mount has had this number; see dfsctl mount list --all"};
  }
  DFS_VALUE(const auto session, rows.get<MountRow>(mount_key(request.mount)));
  const MountId mount = session ? session->writer(request.mount) : request.mount;
  return raise_fence(rows, {rows.index(), mount, request.host});
}

Result<MountsFenced> become_sole_writer(VersionedRows& rows, const BecomeSoleWriter& request) {
  const Requester& who = rows.requester();
  if (who.read_only || others_of(who) == ForOthers::none) {
    return Error{Code::denied,
                 "only an administrator, or a token for others that may write, fences a mount",
                 {{"reason", reason::kTicket}}};
  }
  DFS_VALUE(const MountRow session, session_of(rows, request.mount, who));
  const MountId writer = session.writer(request.mount);
  DFS_VALUE(const auto former, rows.get<SoleWriterRow>(sole_writer_key(session)));
  rows.put(sole_writer_key(session), SoleWriterRow{writer});
  if (!former || former->writer == writer) return MountsFenced{.receipt = rows.receipt()};
  // A former writer that still answers sends its queue first.
  DFS_CHECK(admit_holder(rows, who, {request.mount, UINT64_MAX}));
  DFS_VALUE(const MountRoot root, find_mount_root(rows, {kRootIno, session.path}, who));
  LeaseGuard::note_whole_tree(rows, root.reply.root.ino);
  return raise_fence(rows, {.since = rows.index(), .mount = former->writer, .by_successor = true});
}

Result<void> check_not_fenced(Rows& rows, const OpenMount& request) {
  const ChangeOrigin& former = request.former;
  if (former.writer == 0) return {};
  DFS_VALUE(const auto row, rows.get<MountFencesRow>(kMountFencesKey));
  if (!row) return {};
  for (const MountFence& fence : row->fences) {
    if (!fence.holds(former.writer, former.session, request.host)) continue;
    return shut_out(fence.by_successor ? "another mount has become the sole writer of this volume"
                                       : "an administrator has fenced this mount");
  }
  if (former.heard >= row->forgotten) return {};
  return shut_out("this mount was away for so long that the heads cannot rule out a fence");
}

Result<void> end_sole_writer(VersionedRows& rows, MountId mount, const MountRow& session) {
  DFS_VALUE(const auto row, rows.get<SoleWriterRow>(sole_writer_key(session)));
  if (row && row->writer == session.writer(mount)) {
    rows.erase<SoleWriterRow>(sole_writer_key(session));
  }
  return {};
}

}  // namespace dfs
