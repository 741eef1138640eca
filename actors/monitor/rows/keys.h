// The keys of the rows in rows.h (drawn in formats.md).
#pragma once

#include <string>
#include <string_view>

#include "messages/ids.h"

namespace dfs::keys {

inline constexpr char kInode = 'i';
inline constexpr char kEntry = 'e';
inline constexpr char kXattrs = 'a';
inline constexpr char kObject = 'o';
inline constexpr char kNode = 'n';
inline constexpr char kNodeUuid = 'u';
inline constexpr char kPool = 'p';
inline constexpr char kGroup = 'g';
inline constexpr char kOrphan = 'x';
inline constexpr char kHistory = 'h';
inline constexpr char kHistoryByTime = 'q';
inline constexpr char kDead = 'd';
inline constexpr char kTask = 'k';
inline constexpr char kRemovedHead = 'b';
inline constexpr char kRebuild = 'r';
inline constexpr char kJoinToken = 'j';
inline constexpr char kLoss = 'l';
inline constexpr char kFence = 'f';
inline constexpr char kFenceByTime = 'y';
inline constexpr char kPoolKey = 'w';
inline constexpr char kSnapshot = 'S';
inline constexpr char kSnapshotName = 'N';
inline constexpr char kPinned = 'P';
inline constexpr char kRetention = 'R';
inline constexpr char kContentDue = 'D';
inline constexpr char kQuota = 'Q';
inline constexpr char kUncounted = 'U';
inline constexpr char kOtherName = 'H';
inline constexpr char kUnindexed = 'I';
inline constexpr char kSmallBytes = 'B';
inline constexpr char kDeadIndex = 'T';
inline constexpr char kMount = 'M';
inline constexpr char kEndedMount = 'E';
inline constexpr char kHeldFile = 'Y';
inline constexpr char kFileLocks = 'W';
inline constexpr char kNameless = 'Z';
inline constexpr char kLease = 'A';
inline constexpr char kStream = 'J';
inline constexpr char kBucket = 'K';
inline constexpr char kKeyVersion = 'V';
inline constexpr char kNullKeyVersion = 'X';
inline constexpr char kFormerRules = 'C';
inline constexpr char kVersionUse = 'O';

std::string with_u64(char kind, uint64_t id);
std::string inode(Ino ino);
std::string entries(Ino parent);  // the prefix of all entries of a directory
std::string entry(Ino parent, std::string_view name);
std::string xattrs(Ino ino);
std::string object(ObjectId object);
std::string node(NodeId node);
std::string node_uuid(std::string_view uuid);
std::string pool(std::string_view name);
std::string group(GroupId group);
std::string cluster();
std::string tree();
std::string heads();
std::string rebuild();
std::string task(std::string_view id);
std::string removed_head(std::string_view uuid);
std::string join_token(std::string_view hash);
std::string orphan(Ino ino);
std::string loss(NodeId node);
std::string history_of(std::string_view key);  // the prefix of a row's history
std::string history(std::string_view key, LogIndex ended);
std::string row_of_history(std::string_view history);  // the key it is the history of
std::string history_since(int64_t time_ms);            // before all that became history then
std::string history_by_time(int64_t time_ms, std::string_view history);
std::string died(int64_t died_ms);  // before all objects that died then
std::string dead(int64_t died_ms, ObjectId object);
std::string content();
std::string kept();
std::string pool_key(KeyId key);
std::string fence(std::string_view path);
std::string fence_by_time(int64_t kept_ms, std::string_view path);
std::string snapshot(LogIndex index);
std::string snapshot_name(std::string_view name);
std::string pinned_by(LogIndex snapshot);  // the prefix of all that it keeps
std::string pinned(LogIndex snapshot, std::string_view history);
std::string retention(Ino directory);
std::string contents_due(int64_t due_ms);  // before all that is due then
std::string content_due(int64_t due_ms, std::string_view history);
std::string quota_of_directory(Ino directory);
std::string quota_of_user(uint32_t uid);
std::string uncounted_for(std::string_view quota);  // the prefix; `quota` is the key of one
std::string uncounted(std::string_view quota, Ino directory);

}  // namespace dfs::keys
