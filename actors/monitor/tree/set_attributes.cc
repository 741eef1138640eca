#include <algorithm>
#include <cstdio>

#include "actors/monitor/tree/given.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/user_shares.h"

namespace dfs {

namespace {

constexpr size_t kRetentionsMax = 1000;  // directories that have one

Result<void> set_pool_of(VersionedRows& rows, const SetAttributes& request, InodeRow& inode) {
  if (!rows.requester().admin) {
    return not_allowed(rows.requester(), inode, "may not choose the pool of", "administrator",
                       request.path);
  }
  if (inode.type != FileType::directory) {
    return error_at(Code::not_directory, "only a directory says which pool new files go to",
                    request.path);
  }
  if (!request.pool.empty()) {
    auto pool = rows.get<PoolRow>(keys::pool(request.pool));
    if (!pool) return pool.error();
    if (!*pool) {
      return Error{
          Code::not_found,
          "there is no pool " + shown(request.pool) + "; dfsctl pool list tells which there are",
          {{"pool", request.pool}}};
    }
  }
  inode.pool = request.pool;
  return {};
}

// The directory has a retention from now on, or none any more; its inode says which.
Result<void> note_retention(VersionedRows& rows, Ino directory, uint64_t retention_ms) {
  auto kept = rows.get<KeptRow>(keys::kept());
  if (!kept) return kept.error();
  // All that is kept is judged anew.
  if (*kept && !(*kept)->content_mark.bytes.empty()) {
    (*kept)->content_mark.bytes.clear();
    rows.put(keys::kept(), **kept);
  }
  const std::string key = keys::retention(directory);
  if (retention_ms == 0) {
    rows.erase<RetentionTimeRow>(key);
    return {};
  }
  const std::string prefix(1, keys::kRetention);
  const auto others = rows.first_keys(prefix, kRetentionsMax);
  if (!others) return others.error();
  const bool known = std::find(others->begin(), others->end(), key) != others->end();
  if (others->size() == kRetentionsMax && !known) {
    return Error{Code::too_large,
                 "there are " + std::to_string(kRetentionsMax) +
                     " directories with a retention, which is the most that there may be",
                 {{"limit", std::to_string(kRetentionsMax)}}};
  }
  const uint32_t uid = rows.level() >= kServersLevel ? rows.requester().uid : 0;
  if (!known) {
    DFS_CHECK(check_share_of_user<RetentionTimeRow>(
        rows, {keys::kRetention, kRetentionsMax, "retentions", "give one to a common directory"},
        others->size(), [&](const RetentionTimeRow& row) { return row.uid == uid; }));
  }
  rows.put(key, RetentionTimeRow{static_cast<int64_t>(retention_ms), uid});
  return {};
}

Result<void> set_retention(VersionedRows& rows, const SetAttributes& request, Ino ino,
                           InodeRow& inode) {
  if (!owns(rows.requester(), inode)) {
    return not_allowed(rows.requester(), inode, "may not change the retention of", "owner",
                       request.path);
  }
  if (inode.type != FileType::directory) {
    return error_at(Code::not_directory, "only a directory has a retention, for all below it",
                    request.path);
  }
  inode.retention_ms = request.retention_ms;
  return note_retention(rows, ino, request.retention_ms);
}

// Before the mode, as chmod and chown by one command would be done: a change of the owner ends what
// an earlier mode said.
Result<void> set_owners(const Requester& who, const SetAttributes& request, InodeRow& inode) {
  if (request.set_owner && request.uid != inode.uid && !who.admin) {
    return not_allowed(who, inode, "may not give away", "administrator", request.path);
  }
  if (request.set_group && !may_give_to_group(who, inode, request.gid)) {
    return not_allowed(
        who, inode,
        owns(who, inode) ? "is not in group " + std::to_string(request.gid) + ", so may not give it"
                         : "may not change the group of",
        "owner", request.path);
  }
  if (request.set_owner || request.set_group) drop_set_id(inode, who);
  if (request.set_group) inode.gid = request.gid;
  if (request.set_owner) inode.uid = request.uid;
  return {};
}

Result<void> set_mode_and_lists(const Requester& who, const SetAttributes& request, bool owner,
                                InodeRow& inode) {
  if (!request.set_mode && !request.set_acl && !request.set_default_acl) return {};
  if (!owner) return not_allowed(who, inode, "may not change the mode of", "owner", request.path);
  if (request.set_default_acl && inode.type != FileType::directory) {
    return error_at(Code::not_directory, "only a directory has a default access list",
                    request.path);
  }
  if (request.set_mode) change_mode(inode, who, request.mode);
  if (request.set_acl) change_acl(inode, who, request.acl);
  if (request.set_default_acl) inode.default_acl = in_order(request.default_acl);
  return {};
}

// As utimensat(2) has it.
Result<void> set_time(const VersionedRows& rows, const SetAttributes& request, bool owner,
                      InodeRow& inode) {
  if (!request.set_modified) return {};
  const Requester& who = rows.requester();
  if (!owner && request.modified_ns != kTimeOfChange) {
    return not_allowed(who, inode, "may set no other time than now of", "owner", request.path);
  }
  if (!owner) DFS_CHECK(check_rights(who, inode, kMayWrite, request.path));
  set_modified(rows, request.modified_ns, inode);
  if (request.set_mode) inode.mode_known = true;
  return {};
}

// Whether they are others now. Its owner could make it writable before.
Result<bool> set_xattrs(VersionedRows& rows, const SetAttributes& request, bool owner,
                        const Found& found) {
  if (!request.set_xattrs) return false;
  if (!owner) DFS_CHECK(check_may_set_xattrs(rows.requester(), found.inode, request.path));
  auto row = rows.get<XattrRow>(keys::xattrs(found.ino));
  if (!row) return row.error();
  const XattrRow wanted{request.xattrs, 0, 0};
  const XattrRow had{row->value_or(XattrRow()).xattrs, 0, 0};
  if (same(wanted, had)) return false;
  replace_xattrs(rows, found.ino, without_foreign_acl(rows, found.inode, request.xattrs));
  return true;
}

Result<void> check_type(const SetAttributes& request, FileType type) {
  if (type != FileType::link) return {};
  if (!request.of_link) return check_no_link(type, request.path);
  const bool more = request.set_pool || request.set_mode || request.set_acl ||
                    request.set_default_acl || request.set_retention || request.set_xattrs;
  if (!more) return {};
  return error_at(Code::invalid, "a symbolic link has an owner, a group and a time, and no more",
                  request.path);
}

std::map<std::string, std::string> what_changed(const SetAttributes& request,
                                                const InodeRow& inode) {
  std::map<std::string, std::string> fields = {{"path", request.path}};
  if (request.set_pool) fields["pool"] = request.pool;
  if (request.set_retention) fields["retention_ms"] = std::to_string(inode.retention_ms);
  if (request.set_owner) fields["uid"] = std::to_string(inode.uid);
  if (request.set_group) fields["gid"] = std::to_string(inode.gid);
  if (request.set_mode || request.set_acl) {
    char mode[8];
    std::snprintf(mode, sizeof mode, "%04o", inode.mode & kModeBits);
    fields["mode"] = mode;
  }
  if (request.set_acl) fields["acl"] = std::to_string(inode.acl.size()) + " entries";
  if (request.set_default_acl) {
    fields["default_acl"] = std::to_string(inode.default_acl.size()) + " entries";
  }
  if (request.set_modified) fields["modified_ns"] = std::to_string(inode.modified_ns());
  if (request.set_xattrs) fields["xattrs"] = std::to_string(request.xattrs.size());
  return fields;
}

}  // namespace

Result<void> apply_attributes(VersionedRows& rows, const SetAttributes& request,
                              const Found& found) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_type(request, found.inode.type));
  InodeRow inode = found.inode;
  const bool owner = owns(who, inode);
  if (request.set_pool && request.pool != inode.pool) {
    DFS_CHECK(set_pool_of(rows, request, inode));
  }
  if (request.set_retention && request.retention_ms != inode.retention_ms) {
    DFS_CHECK(set_retention(rows, request, found.ino, inode));
  }
  DFS_CHECK(set_owners(who, request, inode));
  DFS_CHECK(set_mode_and_lists(who, request, owner, inode));
  DFS_CHECK(set_time(rows, request, owner, inode));
  const auto new_xattrs = set_xattrs(rows, request, owner, found);
  if (!new_xattrs) return new_xattrs.error();
  // same() encodes both rows, so the usual differences come first.
  const bool differs = inode.mode != found.inode.mode ||
                       inode.modified_ms != found.inode.modified_ms || !same(inode, found.inode);
  if (!differs && !*new_xattrs) return {};
  rows.put(keys::inode(found.ino), inode);
  rows.note("attributes-set", what_changed(request, inode));
  return {};
}

Result<SetAttributesReply> set_attributes(VersionedRows& rows, const SetAttributes& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.path));
  auto found = find(rows, request.path, who);
  if (!found) return found.error();
  DFS_CHECK(apply_attributes(rows, request, *found));
  return SetAttributesReply{rows.receipt()};
}

}  // namespace dfs
