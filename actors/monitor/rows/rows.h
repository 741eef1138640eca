// The rows of the monitor's table: their formats (drawn in formats.md). A row is
// encoded like a message, so it evolves like one: fields are added with a default, never renamed,
// retyped or reused, and their defaults never change, because a field at its default is left out.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "actors/monitor/rows/keys.h"
#include "actors/replica/event_rows.h"
#include "actors/replica/rows.h"
#include "messages/agents.h"
#include "messages/cluster.h"
#include "messages/cluster/requester.h"
#include "messages/ids.h"
#include "messages/message.h"
#include "messages/namespace.h"
#include "messages/xattrs.h"

namespace dfs {

// Ids carry the namespace shard in their top 16 bits; the first shard is 0.
inline constexpr int kShardShift = 48;
inline constexpr uint64_t kShard = 0;

// A stretch of a file's content. It may name an index, which has more slices (slice_tree.h).
struct Slice {
  uint64_t file_offset = 0;
  uint64_t length = 0;
  ObjectId object = 0;
  uint64_t object_offset = 0;  // of an index: how many bytes its slices have
  uint64_t end() const { return file_offset + length; }
  DFS_FIELDS(file_offset, length, object, object_offset)
};

// `since` and `since_ms` of a versioned row say which log entry gave it its current value, and
// when.
struct InodeRow {
  static constexpr bool kVersioned = true;
  static constexpr bool kDecodedOnce = true;
  FileType type = FileType::file;
  uint32_t mode = 0;
  uint32_t uid = 0;
  uint32_t gid = 0;
  uint64_t size = 0;
  uint64_t links = 1;    // 0: a mount keeps the file open (nameless.h)
  uint64_t entries = 0;  // of a directory
  Ino parent = 0;        // the directory it is in
  int64_t created_ms = 0;
  int64_t modified_ms = 0;
  uint64_t version = 0;
  uint64_t fence = 0;  // of the last writer's lock; outlives the file in its history
  uint32_t crc32c = 0;
  uint64_t block_bytes = 0;
  Blob content;  // of a small file; of a link its target
  std::vector<Slice> slices;
  LogIndex since = 0;
  int64_t since_ms = 0;
  std::string pool;                   // of a directory: where new files below it go
  std::vector<AclEntry> acl;          // empty: the mode says all (rights.h)
  std::vector<AclEntry> default_acl;  // of a directory: what is made in it begins with this
  bool encrypted = false;  // of a file; then `content` is wrapped with its pool's key (key_wrap.h)
  bool crc32c_unknown = false;
  uint64_t retention_ms = 0;       // of a directory: how long former content below it is kept
  bool content_forgotten = false;  // of a former version: all but its content is known
  bool mode_known = false;         // a writer told it who knows of modes (given.h)
  // What the times have below a millisecond, in 20 bits each; the lowest are of modified_ms.
  uint64_t times_ns = 0;
  std::string name;                 // in `parent`, once the cluster indexes names (names.h)
  int64_t accessed_ns = INT64_MIN;  // INT64_MIN: never set
  int64_t changed_ms = 0;           // of the last change that made no new version; 0: none
  uint64_t device = 0;
  bool sliced = false;      // else the content is inline, or one whole object on the nodes
  bool unfinished = false;  // messages/doors/slices.h
  uint64_t appends = 0;     // so many of the latest versions only added bytes at the end
  std::string etag;         // that S3 gave to this content, or to this directory
  uint64_t replaced = 0;    // InodeInfo::replaced
  bool stays = false;       // of a directory that no put of S3 has made: no delete prunes it
  bool by_put = false;      // a put made the directory; it has this or `stays` from level 7 on
  Blob key_check;           // of content with a customer's key (customer_key.h)
  int64_t written_ms = 0;   // when the file got its content; 0: with the last change of this row
  // These three tell a late change of a mount what it would replace (mounts/late_changes.h).
  uint64_t writer = 0;   // of the last change, as in ChangeOrigin; 0: no mount
  LogIndex amended = 0;  // the last change, if it has made no new version
  LogIndex foreign = 0;  // the last change by any other client than `writer`
  // Only content from another store has these two (buckets/key_origins.h).
  int64_t origin_ms = 0;    // when it was written there
  int64_t imported_ms = 0;  // when it came here, by the log's clock
  // Of the content. Another timeline gives the same `version` another stamp. 0: the content is from
  // before kSafeDefaultsLevel.
  uint32_t stamp = 0;
  DFS_FIELDS(type, mode, uid, gid, size, links, entries, parent, created_ms, modified_ms, version,
             fence, crc32c, block_bytes, content, slices, since, since_ms, pool, acl, default_acl,
             encrypted, crc32c_unknown, retention_ms, content_forgotten, mode_known, times_ns, name,
             accessed_ns, changed_ms, device, sliced, unfinished, appends, etag, replaced, stays,
             by_put, key_check, written_ms, writer, amended, foreign, origin_ms, imported_ms, stamp)

  LogIndex last_change() const { return std::max(since, amended); }

  // The modification time as POSIX has it; those that no 64 bits can hold become the nearest.
  int64_t modified_ns() const;
  void set_modified_ns(int64_t ns);
  void touch(int64_t time_ms);  // it becomes the time of a change, by the log's clock
  // When the file got its content, by the log's clock. No user can set this time.
  int64_t content_ms() const;
};

// For content that the entry with this index and time has written. It is never 0.
uint32_t content_stamp(LogIndex index, int64_t time_ms, uint32_t crc);

// Only a new name writes this row. So `since_ms` tells when the inode got the name.
struct EntryRow {
  static constexpr bool kVersioned = true;
  static constexpr bool kDecodedOnce = true;
  Ino ino = 0;
  FileType type = FileType::file;
  LogIndex since = 0;
  int64_t since_ms = 0;
  DFS_FIELDS(ino, type, since, since_ms)
};

// The extended attributes of an inode, which has a new version with each change of them. They are
// no part of its row: that of a directory becomes history with every entry that is made in it.
struct XattrRow {
  static constexpr bool kVersioned = true;
  std::vector<Xattr> xattrs;  // by name
  LogIndex since = 0;
  int64_t since_ms = 0;
  DFS_FIELDS(xattrs, since, since_ms)
};

enum class ObjectState : uint8_t { live = 1, dead = 2 };

// After a restore from a vault, an object has no blocks until it is fetched (../vault.md). Its
// layout then tells only its pool.
enum class Absence : uint8_t { none = 0, in_vault = 1, lost = 2 };

// The immutable bytes of one upload. Its layout changes when it moves to another pool (moves.md).
struct ObjectRow {
  static constexpr bool kVersioned = false;
  ObjectState state = ObjectState::live;
  Ino ino = 0;  // whose content it became
  uint64_t size = 0;
  uint32_t crc32c = 0;
  uint64_t block_bytes = 0;
  std::vector<GroupId> groups;
  std::vector<Override> overrides;
  int64_t created_ms = 0;
  int64_t died_ms = 0;
  Seal seal;  // of an encrypted one: size and crc32c are of what is stored
  // Whose content it became by copying, besides: so many times versions of a file began to name it.
  uint64_t copies = 0;
  std::vector<Slice> slices;  // of an index, or of a forwarder (content/forwarders.h)
  // A small object has a `size` once it waits for a pack or is in one (content/packs.h).
  PoolId pool = 0;  // while it waits
  ObjectId pack = 0;
  uint64_t pack_offset = 0;
  ErasureCode code = {};
  bool placed = false;               // a move or a storage class has chosen its pool
  std::vector<PoolId> visited = {};  // pools that may have blocks which a move has left behind
  std::vector<PoolId> left = {};     // pools that it has moved out of
  std::vector<ObjectId> former_packs = {};  // of those pools; they may still have its bytes
  bool resident = false;                    // it waits until the heads lack room for it
  // These three belong to the tallies (tallies/object_uses.h).
  uint64_t uses = 0;
  uint64_t used_bytes = 0;  // of a small object in use that has no `size`
  bool passes_on = false;   // of an index: it is one use of each object that it names
  Absence absence = Absence::none;
  bool given_up = false;              // an administrator has accepted its loss (../census.md)
  ObjectId stands_for = 0;            // the forwarder that names it
  bool incompressible = false;        // a move has tried it
  std::vector<uint32_t> frames = {};  // of a member, as in PackMember
  DFS_FIELDS(state, ino, size, crc32c, block_bytes, groups, overrides, created_ms, died_ms, seal,
             copies, slices, pool, pack, pack_offset, code, placed, visited, left, former_packs,
             resident, uses, used_bytes, passes_on, absence, given_up, stands_for, incompressible,
             frames)

  bool has_own_bytes() const { return state == ObjectState::live && slices.empty(); }
  Layout layout(ObjectId id) const { return {id, block_bytes, groups, overrides, code}; }
};

struct NodeRow {
  static constexpr bool kVersioned = false;
  std::string uuid;
  std::string endpoint;
  std::string host;
  std::string rack;
  NodeState state = NodeState::up;
  uint64_t total_bytes = 0;
  uint32_t feature_level = 1;
  int64_t joined_ms = 0;
  int64_t state_ms = 0;  // when it came into its state
  NodeStanding standing = NodeStanding::in;
  // So many losses were dealt with of those that it told since its start `boot`.
  uint64_t boot = 0;
  uint64_t losses = 0;
  std::string key = {};
  Welcome welcome = Welcome::node;  // of the token that let it in
  std::vector<ClassSize> classes = {};
  DFS_FIELDS(uuid, endpoint, host, rack, state, total_bytes, feature_level, joined_ms, state_ms,
             standing, boot, losses, key, welcome, classes)
};

// An administrator's word that a node is gone for good and that what only it had of these groups is
// lost. The node is in the key.
struct LossRow {
  static constexpr bool kVersioned = false;
  LogIndex index = 0;  // of the entry
  int64_t time_ms = 0;
  std::string uuid;
  std::string endpoint;
  std::vector<GroupId> groups;
  DFS_FIELDS(index, time_ms, uuid, endpoint, groups)
};

// `removed`: an administrator took the node out for good; it may not come back.
struct NodeUuidRow {
  static constexpr bool kVersioned = false;
  NodeId node = 0;
  bool removed = false;
  DFS_FIELDS(node, removed)
};

struct PoolRow {
  static constexpr bool kVersioned = false;
  uint32_t replicas = 2;
  uint32_t min_copies = 1;
  uint32_t groups = 64;
  PoolId id = 0;
  KeyId key = 0;                // of its new files; 0: they are not encrypted
  ErasureCode code = {};        // as in PoolView; it never changes
  std::string disk_class = {};  // empty: every disk
  bool retired = false;         // it counts only while none of its groups is used
  bool frames = false;          // these two as in PoolView
  bool compress = false;
  bool had_frames = false;  // `frames` is off again, but content may still have them
  Redundancy redundancy() const { return {replicas, code}; }
  DFS_FIELDS(replicas, min_copies, groups, id, key, code, disk_class, retired, frames, compress,
             had_frames)
};

// A key that a pool has or had. Its id is in the key of the row.
struct PoolKeyRow {
  static constexpr bool kVersioned = false;
  PoolId pool = 0;
  Blob key;
  bool wrapped = false;  // with the key of keys (KeptKey)
  int64_t created_ms = 0;
  DFS_FIELDS(pool, key, wrapped, created_ms)
};

struct GroupRow {
  static constexpr bool kVersioned = false;
  Epoch epoch = 0;
  Epoch fenced = 0;  // what was written under an older epoch than this may not be committed
  std::vector<NodeId> members;
  bool used = false;
  PoolId pool = 0;
  std::vector<NodeId> leaving;
  std::vector<Lack> lacking;  // by node
  uint32_t slot = 0;          // in a coded pool: its place in its band
  bool unwritten = false;     // no commit has named it since its pool began to retire
  DFS_FIELDS(epoch, fenced, members, used, pool, leaving, lacking, slot, unwritten)
};

struct ClusterRow {
  static constexpr bool kVersioned = false;
  std::string cluster;
  int64_t created_ms = 0;
  Epoch map_epoch = 0;
  NodeId last_node = 0;
  ObjectId next_object = 0;  // below it every id is reserved by some leader
  JoinRule join_rule = JoinRule::open;
  Authentication authentication = Authentication::off;
  // That heads sign block grants with, or two (messages/crypto/grant.h); empty without
  // authentication.
  Blob grant_key;
  // While the key changes, when the next step is due, by the clock of whoever leads; else 0. First
  // the other key is used, then the one before is dropped.
  int64_t grant_turn_ms = 0;
  int64_t grant_drop_ms = 0;
  bool new_users = false;  // they were founded in this log, and not taken over
  uint64_t incarnation = 0;
  bool grows = false;  // the default pool gets its second copy with the second node
  DFS_FIELDS(cluster, created_ms, map_epoch, last_node, next_object, join_rule, authentication,
             grant_key, grant_turn_ms, grant_drop_ms, new_users, incarnation, grows)
};

// Lets so many new nodes in. Its hash is in the key; the token itself is known to nobody here.
struct JoinTokenRow {
  static constexpr bool kVersioned = false;
  int64_t created_ms = 0;
  int64_t expires_ms = 0;
  uint32_t uses = 1;
  uint32_t used = 0;
  NodeId last_node = 0;  // that it let in
  std::string by;        // who made it
  Welcome welcome = Welcome::node;
  DFS_FIELDS(created_ms, expires_ms, uses, used, last_node, by, welcome)
};

// Counts files and directories that exist, removed ones until their rows are pruned.
struct TreeRow {
  static constexpr bool kVersioned = false;
  Ino last_ino = 0;
  uint64_t files = 0;
  uint64_t directories = 0;
  uint64_t quotas = 0;  // so many there are
  bool names = false;   // inodes know their names, since the first mount (names.h)
  LogIndex kept_at =
      0;  // since then: the last snapshot or new quota; versions up to it are finished
  uint64_t mounts = 0;
  DFS_FIELDS(last_ino, files, directories, quotas, names, kept_at, mounts)
};

// A directory that was removed with all below it, and whose rows still await pruning.
struct OrphanRow {
  static constexpr bool kVersioned = false;
  LogIndex ended = 0;  // when it was removed; its rows' history says the same
  int64_t ended_ms = 0;
  std::vector<Ino> quotas;  // the directories whose quotas its rows are counted in until then
  DFS_FIELDS(ended, ended_ms, quotas)
};

// A former value of a versioned row. The log index at which it ended is part of the key.
struct HistoryRow {
  static constexpr bool kVersioned = false;
  int64_t ended_ms = 0;
  Blob value;
  bool holds = false;  // its objects are counted for it alone (former_content.h)
  DFS_FIELDS(ended_ms, value, holds)
};

// A state of a directory that is kept: that after the log entry in the key.
struct SnapshotRow {
  static constexpr bool kVersioned = false;
  std::string name;
  std::string path;
  Ino ino = 0;
  std::vector<Ino> way;  // the directories above it, the root first
  int64_t created_ms = 0;
  uint32_t uid = 0;  // whose the directory was
  uint32_t by_uid = 0;
  std::string by;
  bool deleted = false;   // what it kept is being let go of
  bool indexed = false;   // history/snapshot_index.h
  LogIndex schedule = 0;  // ScheduleRow::id of the schedule that has made it
  DFS_FIELDS(name, path, ino, way, created_ms, uid, by_uid, by, deleted, indexed, schedule)
};

// That the directory in the key has a retention.
struct RetentionTimeRow {
  static constexpr bool kVersioned = false;
  int64_t retention_ms = 0;
  uint32_t uid = 0;  // who gave it
  DFS_FIELDS(retention_ms, uid)
};

// The log entry of the snapshot whose name is in the key.
struct SnapshotNameRow {
  static constexpr bool kVersioned = false;
  LogIndex index = 0;
  DFS_FIELDS(index)
};

// How much there may be, and is, below a directory or of a user; which, is in the key. Used is what
// there was after the entry `since`, as far as it is counted, and what was changed from then on.
struct QuotaRow {
  static constexpr bool kVersioned = false;
  std::string path;  // of the directory
  uint64_t bytes_max = 0;
  uint64_t files_max = 0;
  int64_t bytes = 0;
  int64_t files = 0;
  LogIndex since = 0;
  int64_t since_ms = 0;
  bool counting = false;
  uint32_t by_uid = 0;  // the owner of the bucket who has set it; 0: an administrator
  DFS_FIELDS(path, bytes_max, files_max, bytes, files, since, since_ms, counting, by_uid)
};

// A directory that is still to be counted for a quota.
struct UncountedRow {
  static constexpr bool kVersioned = false;
  LogIndex since = 0;  // QuotaRow::since
  std::string after;   // the names up to this one are counted
  DFS_FIELDS(since, after)
};

// Counts objects (those that died, until their rows are forgotten). Every object below `settled`
// that has no row is dead and will stay so: that is why the rows of the dead may be forgotten.
struct ContentRow {
  static constexpr bool kVersioned = false;
  uint64_t live = 0;
  uint64_t live_bytes = 0;
  uint64_t dead = 0;
  uint64_t dead_bytes = 0;
  ObjectId settled = 0;
  ObjectId unknown_below = 0;  // of these, none without a row is dead: nobody knows what they are
  uint64_t in_table = 0;  // the last number of an object that lives in the table (table_objects.h)
  DFS_FIELDS(live, live_bytes, dead, dead_bytes, settled, unknown_below, in_table)
};

// Where what is kept begins: nothing is before. It saves a search among rows that were erased,
// which a table may remember for long.
struct KeptRow {
  static constexpr bool kVersioned = false;
  int64_t history_ms = 0;
  int64_t dead_ms = 0;
  int64_t fences_ms = 0;
  LogIndex history_index = 0;  // of the states before this entry something was forgotten
  Blob content_mark;           // key of the last former value that was asked for its retention
  DFS_FIELDS(history_ms, dead_ms, fences_ms, history_index, content_mark)
};

// The highest fence seen of a path that was removed or renamed (fences.h). The path is in the key.
struct FenceRow {
  static constexpr bool kVersioned = false;
  uint64_t fence = 0;
  uint64_t below = 0;   // of all paths below
  int64_t kept_ms = 0;  // since then
  DFS_FIELDS(fence, below, kept_ms)
};

// A row that says all in its key.
struct MarkRow {
  static constexpr bool kVersioned = false;
  DFS_FIELDS()
};

// Settings of a task that can be controlled; its id is in the key.
struct TaskRow {
  static constexpr bool kVersioned = false;
  bool active = false;  // of a rebalance: moves are wanted
  bool paused = false;
  uint64_t bytes_per_second = 0;  // 0: no limit
  int64_t began_ms = 0;
  bool stopped = false;  // a rebalance: it begins no moves, and ends those under way
  DFS_FIELDS(active, paused, bytes_per_second, began_ms, stopped)
};

// From this feature level on, operations follow the fields that it added to their requests. Heads
// of a lower level ignore these fields, and all heads must make the same of an entry.
inline constexpr uint32_t kOpenFilesLevel = 4;

// The cluster's heads, as the log last said.
struct HeadsRow {
  static constexpr bool kVersioned = false;
  std::vector<HeadView> heads;
  uint32_t voters = 0;
  std::vector<std::string> uuids;  // of the heads, in the same order
  uint32_t level = 0;              // their feature level; 0: below kOpenFilesLevel
  DFS_FIELDS(heads, voters, uuids, level)
};

// A head that was taken out. Who it was is in the key, and it never comes back: a late repetition
// of its request to join would make a member of a disk that is gone.
struct RemovedHeadRow {
  static constexpr bool kVersioned = false;
  MemberId head = 0;
  DFS_FIELDS(head)
};

inline constexpr const char* kDefaultPool = "default";

}  // namespace dfs
