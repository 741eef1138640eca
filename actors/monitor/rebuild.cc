// What the leader does, and leaves alone, while its cluster is being rebuilt or restored.
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/recovery/holdings.h"

namespace dfs {

namespace {

// Those who only log in can still look at an old copy.
bool changes_users_or_locks(Type type) {
  constexpr Type kLooking[] = {Type::Ping,          Type::ListHeads,      Type::GetTicketKeys,
                               Type::LogIn,         Type::RenewTicket,    Type::ListUsers,
                               Type::ListLocks,     Type::GetUserNames,   Type::ListSessions,
                               Type::ReadEvents,    Type::GetSignUp,      Type::ListShares,
                               Type::OpenAccessKey, Type::GetHeadsTime,   Type::NoteCertificate,
                               Type::GetFormerUids, Type::OpenBucket,     Type::IssueTemporaryKey,
                               Type::ListGroups,    Type::BeginOidcLogIn, Type::FinishOidcLogIn,
                               Type::ExportPeople};
  return std::ranges::count(kLooking, type) == 0;
}

}  // namespace

// Why the cluster takes no changes; empty if it does.
std::string Monitor::State::recovery_text() const {
  if (cluster().recovery() == Recovery::outdated ||
      (reign->archiving && reign->archiving->is_outdated())) {
    return "the heads run on an old copy of their data: the storage nodes know later changes. Stop "
           "all heads, start one with: dfsd head --restore " +
           identity.cluster + ", and run: dfsctl restore-heads";
  }
  if (cluster().recovery() == Recovery::restore) {
    return "the heads are being restored; run dfsctl restore-heads to finish";
  }
  if (!cluster().rebuilding()) return {};
  return "the cluster is being rebuilt from its storage nodes; run dfsctl rebuild when all of them "
         "are up";
}

Error Monitor::State::recovery_refusal() const {
  // A leader that was deposed looks like an old copy, until the log says which it is.
  if (cluster().recovery() == Recovery::none) {
    return {Code::unavailable, "the storage nodes know a later leader than this head; ask again"};
  }
  if (cluster().recovery() != Recovery::rebuild) return {Code::denied, recovery_text()};
  return {Code::denied,
          "the cluster is being rebuilt from its storage nodes and cannot be changed "
          "yet; run dfsctl rebuild"};
}

// A cluster that does not know yet what it has must not change files, nodes or groups.
bool Monitor::State::is_refused_for_rebuild(const Envelope& envelope) {
  if (!cluster().rebuilding()) return is_refused_as_doubtful(envelope);
  refuse(envelope, recovery_refusal());
  return true;
}

bool Monitor::State::is_refused_for_old_copy(const Envelope& envelope) {
  return reign->archiving && changes_users_or_locks(envelope.header.type) &&
         is_refused_as_doubtful(envelope);
}

// The data of this leader is an old copy, or no node has said yet that it is not.
bool Monitor::State::is_refused_as_doubtful(const Envelope& envelope) {
  if (reign->archiving->is_outdated()) {
    refuse(envelope, recovery_refusal());
  } else if (reign->archiving->awaits_nodes()) {
    refuse(envelope, {Code::unavailable, "this head waits for a storage node; ask again", {}, 20});
  } else {
    return false;
  }
  return true;
}

// Health is not "ok" while a file that lacked blocks after a restore is still there, or in a
// snapshot.
Result<std::string> Monitor::State::missing_text(Rows& rows) const {
  DFS_VALUE(const auto missing, rows.get<MissingRow>(keys::kMissing));
  size_t left = 0;
  if (!missing) return std::string();
  Pins pins(rows);
  if (!missing->files.empty()) DFS_CHECK(pins.load());
  for (const MissingFile& file : missing->files) {
    if (!file.row.bytes.empty()) {
      DFS_VALUE(const bool is_kept, is_kept_by_snapshot(rows, pins, file.row.bytes));
      left += is_kept ? 1 : 0;
      continue;
    }
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(file.ino)));
    left += inode && inode->version == file.version ? 1 : 0;
  }
  if (left == 0) return std::string();
  return std::to_string(left) + (left == 1 ? " file lacks" : " files lack") +
         " blocks since the restore; dfsctl restore-heads lists them";
}

Result<FormerList> Monitor::State::former_files(Rows& rows, const ListFormer& request,
                                                const Requester&) const {
  return list_former(rows, replica.applied(), request);
}

Result<ObjectFactsList> Monitor::State::object_facts(Rows& rows, const DescribeObjects& request,
                                                     const Requester&) const {
  return describe_objects(rows, cluster(), settings.archive.secret, request);
}

Result<RebuildStatus> Monitor::State::rebuild_status(Rows& rows, const GetRebuild&,
                                                     const Requester&) const {
  auto row = rows.get<RebuildRow>(keys::rebuild());
  if (!row) return row.error();
  const RebuildRow rebuild = row->value_or(RebuildRow());
  const size_t archives = reign->archiving ? reign->archiving->nodes_with_archive() : 0;
  return RebuildStatus{rebuild.active && rebuild.kind == Recovery::rebuild,
                       cluster().map().cluster,
                       rebuild.groups,
                       rebuild.files,
                       rebuild.lost,
                       static_cast<uint32_t>(archives)};
}

}  // namespace dfs
