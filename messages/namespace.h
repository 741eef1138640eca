// The conversations "namespace", "upload" and "download": the monitor's part.
//
//   Stat, List, MakeDir, Rename, Remove, SetAttributes, CopyFile, GetHistory: one reply or Error.
//   put:  PlanFile → PlanFileReply, blocks to storage (blocks.h), CommitFile → CommitFileReply.
//         A file of at most kInlineBytesMax bytes travels inside CommitFile, without PlanFile.
//         In a cluster with packs (doors/packs.h), the limit is kSmallWriteBytesMax.
//         PlanFile with `object` set asks for other groups for the same object, after a failure.
//   get:  OpenFile → OpenFileReply, blocks from storage.
//
// Stat, List and OpenFile are linearizable: the answer holds all that was acknowledged before they
// were asked. With `stale` set they may be asked of any head (service "monitor-replica"), which
// answers from what it knows at once and says in `freshness` how old that may be.
//
// Each of the three, and what CopyFile copies, may be `at` a moment of the past: names, content and
// rights are those of then. `expired` when what was then is no longer all kept (cause
// "kept_since_ms" and "kept_since", a log entry), `invalid` when it is still to come.
//
// A path is absolute, '/'-separated, at most 4096 bytes; a name is 1 to 255 bytes without '/' and
// NUL, and neither "." nor "..". A request that changes something may be repeated with the same
// `from` and `request` of its header: it is applied once and answered the same.
//
// Who may do what is as in POSIX: the bits of owner, group and others, the sticky bit, access
// control lists. `denied` names what was missing: cause `at` the path, `right` ("read", "write",
// "search", "owner", …), `owner` whose it is.
#pragma once

#include <string>
#include <vector>

#include "messages/attributes.h"
#include "messages/caller.h"
#include "messages/ids.h"
#include "messages/inode_info.h"
#include "messages/message.h"
#include "messages/redundancy.h"
#include "messages/seal.h"

namespace dfs {

// Says why `path` is not acceptable, or returns nullptr. "/" is the root; no trailing slash.
const char* bad_path(const std::string& path);
// Says why `name` cannot be a directory entry, or returns nullptr.
const char* bad_name(const std::string& name);

// What an acknowledgement promises.
struct Receipt {
  LogIndex index = 0;  // of the log entry that holds the change
  uint64_t term = 0;
  bool synced = false;    // the entry was on stable storage before this reply left
  uint32_t replicas = 0;  // heads that vote; a majority of them had it before this reply left
  DFS_FIELDS(index, term, synced, replicas)
};

// Which state of the cluster an answer tells.
struct Freshness {
  bool stale = false;     // changes acknowledged in the last stale_ms may be missing
  uint32_t stale_ms = 0;  // by the wall clock, when the head heard no leader since it started
  LogIndex applied = 0;   // the answer is the state after this entry of the log
  DFS_FIELDS(stale, stale_ms, applied)
};

// A state of the namespace: that of a snapshot (snapshots.h), else that after a log entry, else the
// last one of a time by the log's clock. None of them: that of now.
struct Moment {
  LogIndex index = 0;
  int64_t time_ms = 0;
  std::string snapshot = {};
  bool is_now() const { return index == 0 && time_ms == 0 && snapshot.empty(); }
  bool operator==(const Moment&) const = default;
  DFS_FIELDS(index, time_ms, snapshot)
};

struct StatReply {
  InodeInfo info;
  Freshness freshness = {};
  std::vector<AclEntry> acl = {};          // empty: the mode says all
  std::vector<AclEntry> default_acl = {};  // of a directory: what is made in it gets this
  uint64_t retention_ms = 0;               // of a directory, as SetAttributes gave it
  std::vector<std::string> xattrs = {};    // names of its extended attributes (xattrs.h)
  Ino parent = 0;                          // for LookUp: the directory of its first name
  OpenPermit permit = {};                  // for a LookUp that names a mount
  // These two answer `measures`. 0 also means that the heads do not tell.
  uint64_t blocks = 0;       // of a file that is one object
  uint64_t saved_bytes = 0;  // of one copy, by compression
  static constexpr size_t kFieldsWrittenAlways = 8;
  DFS_MESSAGE(StatReply, info, freshness, acl, default_acl, retention_ms, xattrs, parent, permit,
              blocks, saved_bytes)
};
struct Stat {
  std::string path;
  bool stale = false;  // any head may answer, from what it knows
  Moment at = {};
  bool measures = false;  // the answer tells how the content is stored
  using Reply = StatReply;
  const char* invalid() const { return bad_path(path); }
  DFS_MESSAGE(Stat, path, stale, at, measures)
};

struct ListEntry {
  std::string name;
  InodeInfo info;
  DFS_FIELDS(name, info)
};
struct ListReply {
  std::vector<ListEntry> entries;  // by name, bytewise
  bool more = false;               // ask again with `after` = the last name
  Freshness freshness = {};
  DFS_MESSAGE(ListReply, entries, more, freshness)
};
struct List {
  std::string path;
  std::string after;  // list names greater than this
  uint32_t limit = kListEntriesMax;
  bool stale = false;
  Moment at = {};
  bool sparse = false;      // each `info` may lack the fields that have their default (sparse.h)
  bool names_only = false;  // each `info` may lack all fields but `ino` and `type`
  using Reply = ListReply;
  const char* invalid() const {
    if (limit == 0 || limit > kListEntriesMax) return "limit is not between 1 and 1000";
    if (after.size() > kNameBytesMax) return "after is longer than a name";
    return bad_path(path);
  }
  DFS_MESSAGE(List, path, after, limit, stale, at, sparse, names_only)
};

struct MakeDirReply {
  Ino ino = 0;
  Receipt receipt;
  uint32_t left_out = 0;  // of `given` (attributes.h)
  DFS_MESSAGE(MakeDirReply, ino, receipt, left_out)
};
struct MakeDir {
  std::string path;
  bool parents = false;  // make missing parents too; an existing directory is no error then
  uint32_t mode = 0755;
  GivenAttributes given = {};  // of the last directory of the path, when it is new
  using Reply = MakeDirReply;
  const char* invalid() const {
    const char* why = bad_path(path);
    return why != nullptr ? why : given.invalid();
  }
  DFS_MESSAGE(MakeDir, path, parents, mode, given)
};

// How a change gets along with locks (locks.h). The log entry of the change looks at them itself:
// it is `locked` while somebody else holds or awaits what it changes (cause `holder`, `lock`), and
// `fenced` if a lock that it was made under has ended.
struct UnderLocks {
  bool heeded = false;               // false: the locks of others do not matter
  std::string owner = {};            // whose locks are not in the way; empty: nobody's
  std::vector<uint64_t> locks = {};  // of that owner, which the change was made under
  DFS_FIELDS(heeded, owner, locks)
  const char* invalid() const;
};

struct RenameReply {
  Receipt receipt;
  DFS_MESSAGE(RenameReply, receipt)
};
// rename(2): an existing file at `to` is replaced atomically, an existing empty directory too when
// `from` is a directory.
struct Rename {
  std::string from;
  std::string to;
  bool replace = true;  // false: `exists` when there is something at `to`
  uint64_t fence = 0;   // of the lock on `from` (locks.h); 0: none is held
  uint64_t to_fence = 0;
  Blob fence_proof = {};  // LockReply::fence_proof
  Blob to_fence_proof = {};
  UnderLocks under = {};
  using Reply = RenameReply;
  const char* invalid() const {
    const char* why = bad_path(from);
    if (why == nullptr) why = bad_path(to);
    return why != nullptr ? why : under.invalid();
  }
  DFS_MESSAGE(Rename, from, to, replace, fence, to_fence, fence_proof, to_fence_proof, under)
};

struct ShowFenceReply {
  uint64_t seen = 0;  // the highest shown for that path; more than one's own: somebody has it since
  Receipt receipt;
  DFS_MESSAGE(ShowFenceReply, seen, receipt)
};
// From now on what was sent under earlier locks of that file, or tree, is `fenced`, though nothing
// has been changed under this one yet: whoever reads now knows that it stays so.
struct ShowFence {
  std::string path;
  bool subtree = false;
  uint64_t fence = 0;
  Blob fence_proof = {};  // LockReply::fence_proof
  using Reply = ShowFenceReply;
  const char* invalid() const { return fence == 0 ? "fence is missing" : bad_path(path); }
  DFS_MESSAGE(ShowFence, path, subtree, fence, fence_proof)
};

struct SetAttributesReply {
  Receipt receipt;
  DFS_MESSAGE(SetAttributesReply, receipt)
};
// Changes what is given. `pool`, of a directory: new files below it go there, unless a directory
// nearer to them says otherwise; files that are there stay where they are. `retention_ms`, of a
// directory: for so long the content of former versions below it is kept, and no longer, unless a
// nearer directory says otherwise. The mode and the retention are the owner's to change, and so is
// the group, to one of their own; all else is an administrator's.
struct SetAttributes {
  std::string path;
  bool set_pool = false;
  std::string pool = {};  // empty: as the directory above says
  bool set_mode = false;
  uint32_t mode = 0;  // 07777 at most; with an access list its mask gets the bits of the group
  bool set_owner = false;
  uint32_t uid = 0;
  bool set_group = false;
  uint32_t gid = 0;
  bool set_acl = false;  // its entries of owner, group (or mask) and others become the mode
  std::vector<AclEntry> acl = {};  // empty: none
  bool set_default_acl = false;    // of a directory
  std::vector<AclEntry> default_acl = {};
  bool set_retention = false;
  uint64_t retention_ms = 0;  // a second at least; 0: as the directory above says
  bool set_modified = false;  // by its owner; to kTimeOfChange by all who may write it
  int64_t modified_ns = 0;    // since 1970
  bool set_xattrs = false;    // these and no others
  std::vector<Xattr> xattrs = {};
  bool of_link = false;  // of a symbolic link itself: owner, group and time
  using Reply = SetAttributesReply;
  const char* invalid() const;
  DFS_MESSAGE(SetAttributes, path, set_pool, pool, set_mode, mode, set_owner, uid, set_group, gid,
              set_acl, acl, set_default_acl, default_acl, set_retention, retention_ms, set_modified,
              modified_ns, set_xattrs, xattrs, of_link)
};

struct RemoveReply {
  Receipt receipt;
  DFS_MESSAGE(RemoveReply, receipt)
};
struct Remove {
  std::string path;
  bool recursive = false;                  // a directory with all below it, at once
  uint64_t fence = 0;                      // of the lock on it (locks.h); 0: none is held
  Blob fence_proof = {};                   // LockReply::fence_proof
  uint64_t expected_version = UINT64_MAX;  // of a file: `conflict` when it is at another one
  Ino expected_ino = 0;                    // `conflict` when another has the name; 0: any
  UnderLocks under = {};
  using Reply = RemoveReply;
  const char* invalid() const {
    const char* why = bad_path(path);
    return why != nullptr ? why : under.invalid();
  }
  DFS_MESSAGE(Remove, path, recursive, fence, fence_proof, expected_version, expected_ino, under)
};

// Where the blocks of an object are. Block i is in groups[i % groups.size()] unless overridden.
// With a code, that group is the first slot of a band, and shard s is in the group s places after
// it.
struct Override {
  uint32_t index = 0;
  GroupId group = 0;
  DFS_FIELDS(index, group)
};
struct Layout {
  ObjectId object = 0;
  uint64_t block_bytes = 0;
  std::vector<GroupId> groups;
  std::vector<Override> overrides;  // by index
  ErasureCode code = {};
  DFS_FIELDS(object, block_bytes, groups, overrides, code)

  const char* invalid() const;
  GroupId group_of(uint32_t index) const;     // of a valid layout
  std::vector<GroupId> named_groups() const;  // each once, in order; each has a route
  std::vector<GroupId> all_groups() const;    // likewise, with all slots of the bands
};

// A group with all a client needs to reach it.
struct GroupMember {
  NodeId node = 0;
  std::string endpoint;
  bool up = true;
  bool complete = true;  // has every acknowledged block; ask others first when not
  bool leaving = false;  // to be read, and not to be written
  uint32_t slot = 0;     // in a band
  Epoch epoch = 0;       // of that slot
  DFS_FIELDS(node, endpoint, up, complete, leaving, slot, epoch)
};
// The route of a band has the holders of all its slots, and the newest of their epochs.
struct GroupRoute {
  GroupId group = 0;
  Epoch epoch = 0;
  std::vector<GroupMember> members;  // chain order
  DFS_FIELDS(group, epoch, members)
};

struct PlanFileReply {
  ObjectId object = 0;
  uint64_t block_bytes = 0;
  uint32_t replicas = 0;
  uint32_t min_copies = 1;
  std::vector<GroupRoute>
      groups;             // the layout's groups, in order; each has ≥ min_copies live members
  uint32_t lease_ms = 0;  // renew the upload before half of it passed (reclaim.h); 0: no need
  Blob grant = {};        // to write the object's blocks (grant.h); empty where none is needed
  Blob wrapped_key = {};  // PlanFile's, for CommitFile and the first block; empty: do not encrypt
  bool locked = false;    // somebody else has a lock that the commit will have to wait for
  std::string path = {};  // with PlanFile::in: where the file is now
  ErasureCode code = {};
  Blob sealed_path = {};  // for the FileHint of a writer without `codes` that has to encrypt
  bool frames = false;    // a writer that encrypts makes a framed object (seal.h)
  bool compress = false;  // the writer compresses
  Redundancy redundancy() const { return {replicas, code}; }
  const char* invalid() const;
  DFS_MESSAGE(PlanFileReply, object, block_bytes, replicas, min_copies, groups, lease_ms, grant,
              wrapped_key, locked, path, code, sealed_path, frames, compress)
};
// Opens an upload. Nothing is logged; an object that is never committed is never seen.
// `unsupported` without a key when the file would go to an encrypted pool.
struct PlanFile {
  std::string path;
  uint64_t size = 0;          // a hint; UINT64_MAX: unknown (a stream)
  uint64_t block_bytes = 0;   // 0: the cluster's choice
  ObjectId object = 0;        // not 0: other groups for this object
  std::vector<NodeId> avoid;  // nodes that just failed the caller
  uint32_t copies = 0;        // offer no group with fewer live members; 0: the pool's min_copies
  Blob grant = {};  // with `object`: the one of its first plan, which shows whose upload it is
  Blob key = {};    // without `object`: made for it, in case its pool is encrypted
  UnderLocks under = {};  // as its CommitFile will have it
  Ino in = 0;  // not 0: the object is for CommitWrites (slices.h), and `path` begins at this inode
  Caller as = {};        // with `in`
  bool parents = false;  // the commit will make missing directories (PutKey)
  // The object is a pack. `path` is one of its files; with `in`, it is a directory above them.
  bool pack = false;
  // Of a pack or a move, in place of `path`. With `parents`, it is the pool of a storage class.
  std::string pool = {};
  bool codes = false;     // the writer can make shards; else a node makes them (kWholeBand)
  bool moves = false;     // `object` is content, and the leader moves it to `pool`
  bool replaces = false;  // the bytes exist already, and their old copies will go
  bool frees = false;     // they then take less space, so a head may use the room for repairs
  KeyId pool_key = 0;     // of a pack with `pool`: this key wraps `key`; 0: the newest of the pool
  bool encrypts = false;  // in a plain pool, the server key wraps `key` (seal.h)
  bool frames = false;    // the writer can compress, and make framed objects
  using Reply = PlanFileReply;
  const char* invalid() const {
    if (!key.bytes.empty() && key.bytes.size() != kKeyBytes) return "key is not of 32 bytes";
    if (const char* why = as.invalid()) return why;
    if (block_bytes != 0 && (block_bytes < kBlockBytesMin || block_bytes > kBlockBytesMax ||
                             block_bytes % kPartBytes != 0)) {
      return "block_bytes is not a multiple of 1 MiB between 1 MiB and 128 MiB";
    }
    return bad_path(path);
  }
  DFS_MESSAGE(PlanFile, path, size, block_bytes, object, avoid, copies, grant, key, under, in, as,
              parents, pack, pool, codes, moves, replaces, frees, pool_key, encrypts, frames)
};

// Who acknowledged the blocks of one group: the nodes that hold every one of them. For a band,
// `nodes` has one entry for each slot, 0 if no node has them all, and `epoch` is that of the route.
struct GroupWrites {
  GroupId group = 0;
  Epoch epoch = 0;
  std::vector<NodeId> nodes;
  DFS_FIELDS(group, epoch, nodes)
};

struct CommitFileReply {
  Ino ino = 0;
  uint64_t version = 0;
  bool created = false;  // false: an existing file got new content
  Receipt receipt;
  uint32_t left_out = 0;  // of `given` (attributes.h)
  DFS_MESSAGE(CommitFileReply, ino, version, created, receipt, left_out)
};
// Makes a file visible, or gives it new content, atomically. `stale_map` when fewer than min_copies
// of `writes[k].nodes` are still members of their group, or its epoch fenced the write; cause
// `groups`, "3 7 9": those whose blocks must be written again.
struct CommitFile {
  std::string path;
  uint64_t size = 0;
  uint32_t crc32c = 0;
  uint32_t mode = 0644;
  Blob content;  // the bytes, when layout.object is 0
  Layout layout;
  std::vector<GroupWrites> writes;
  uint64_t expected_version = UINT64_MAX;  // UINT64_MAX: any; 0: must not exist; else must match
  uint32_t copies = 0;  // fewer copies of any block are `stale_map`; 0: the pool's min_copies
  uint64_t fence = 0;   // of the lock on the path (locks.h); 0: none is held
  Blob grant = {};      // of layout.object, which shows whose upload it is
  Seal seal = {};       // of layout.object, when it is encrypted
  bool content_wrapped = false;  // by the head, for the log; refused from anybody else
  Blob fence_proof = {};         // LockReply::fence_proof
  GivenAttributes given = {};
  Ino expected_ino = 0;  // of the file to be replaced: `conflict` when another has the name; 0: any
  UnderLocks under = {};
  bool edits = false;  // the content is the former one, made longer or shorter: it replaces nothing
  using Reply = CommitFileReply;
  const char* invalid() const;
  DFS_MESSAGE(CommitFile, path, size, crc32c, mode, content, layout, writes, expected_version,
              copies, fence, grant, seal, content_wrapped, fence_proof, given, expected_ino, under,
              edits)
};

struct OpenFileReply {
  InodeInfo info;
  Blob content;  // when info.object is 0
  Layout layout;
  std::vector<GroupRoute> routes;  // of every group the layout and its overrides name
  Freshness freshness = {};
  Blob grant = {};   // to read the object's blocks (grant.h); empty where none is needed
  Seal seal = {};    // of the object, with its key as it is: not wrapped
  Blob slices = {};  // with OpenFile::packs, of a small sliced file: its encoded SliceList
  const char* invalid() const;
  DFS_MESSAGE(OpenFileReply, info, content, layout, routes, freshness, grant, seal, slices)
};
struct OpenFile {
  std::string path;
  bool stale = false;
  Moment at = {};
  bool slices = false;  // the asker can read a file that is `sliced`; else that is `unsupported`
  // The asker only looks where the bytes are. Else content with a customer's key is `denied`.
  bool locates = false;
  // The asker reads packs. Else the head fetches their bytes, and answers `busy` until it has them.
  bool packs = false;
  bool codes = false;   // the asker reads shards; else a node joins them (kWholeBand)
  bool frames = false;  // the asker reads frames; else content with them is `unsupported`
  using Reply = OpenFileReply;
  const char* invalid() const { return bad_path(path); }
  DFS_MESSAGE(OpenFile, path, stale, at, slices, locates, packs, codes, frames)
};

struct CopyFileReply {
  Ino ino = 0;
  uint64_t version = 0;
  uint64_t size = 0;
  bool created = false;  // false: an existing file got the content
  Receipt receipt;
  DFS_MESSAGE(CopyFileReply, ino, version, size, created, receipt)
};
// Gives the file at `to` the content that the one at `from` has, or had, without copying a byte:
// both name the same object, which lives for as long as either does. A new file gets the mode of
// the other one. `conflict` with the reason "pool" unless the pool of `to` stores content that way.
struct CopyFile {
  std::string from;
  std::string to;                          // may be `from`, with `at`
  Moment at = {};                          // of `from`
  uint64_t expected_version = UINT64_MAX;  // of `to`, as in CommitFile
  uint64_t fence = 0;                      // of the lock on `to` (locks.h); 0: none is held
  Blob fence_proof = {};                   // LockReply::fence_proof
  bool plain_mode = false;                 // a new file gets InodeInfo::plain_mode(), else `mode`
  UnderLocks under = {};                   // on `to`
  using Reply = CopyFileReply;
  const char* invalid() const {
    const char* why = bad_path(from);
    if (why == nullptr) why = bad_path(to);
    return why != nullptr ? why : under.invalid();
  }
  DFS_MESSAGE(CopyFile, from, to, at, expected_version, fence, fence_proof, plain_mode, under)
};

// What a name stood for during a time: a content, or the attributes that it had.
struct PastVersion {
  InodeInfo info;
  LogIndex since = 0;  // the entry that made it so
  int64_t since_ms = 0;
  LogIndex until = 0;  // the entry that ended it; 0: it is so still
  int64_t until_ms = 0;
  DFS_FIELDS(info, since, since_ms, until, until_ms)
};
struct HistoryList {
  std::vector<PastVersion> versions;  // the oldest first; of a directory: since it has its name
  bool more = false;                  // ask again with `after` = the last one's `since`
  LogIndex kept_since = 0;            // what was before is not known, or not all of it
  int64_t kept_since_ms = 0;
  DFS_MESSAGE(HistoryList, versions, more, kept_since, kept_since_ms)
};
// What was at a path, and when. The directories on the way are those of now, or of `at`.
struct GetHistory {
  std::string path;
  LogIndex after = 0;  // tell what began after this entry
  uint32_t limit = kListEntriesMax;
  Moment at = {};
  using Reply = HistoryList;
  const char* invalid() const {
    if (limit == 0 || limit > kListEntriesMax) return "limit is not between 1 and 1000";
    return bad_path(path);
  }
  DFS_MESSAGE(GetHistory, path, after, limit, at)
};

}  // namespace dfs
