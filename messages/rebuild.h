// The conversation "rebuild": how a cluster that has lost all of its heads gets its namespace back
// from what its storage nodes hold.
//
//   anyone → storage/N:  ReadHints → HintList
//   anyone → monitor:    GetRebuild → RebuildStatus
//   client → monitor:    ImportGroups → ImportGroupsReply, as often as needed, then
//                        AdoptLayouts → LayoutsAdopted, in a restore, then
//                        ImportFiles → ImportFilesReply, likewise, then
//                        EndRebuild → EndRebuildReply
//
// A head founded with --rebuild begins in the state of being rebuilt: nodes join and are listed,
// nothing is placed, repaired, declared dead or changed by users. All imports may be repeated: what
// is there already is left alone, so that an interrupted rebuild is begun again from the start.
#pragma once

#include <string>
#include <vector>

#include "messages/blocks.h"
#include "messages/cluster.h"
#include "messages/ids.h"
#include "messages/message.h"
#include "messages/namespace.h"
#include "messages/reclaim.h"

namespace dfs {

inline constexpr size_t kHintsMax = 200;  // with the longest paths still below 1 MiB
inline constexpr size_t kImportGroupsMax = 1000;
inline constexpr size_t kImportFilesMax = 200;
inline constexpr const char* kLostAndFound = "/lost+found";
// Objects made after a rebuild are numbered so far above all that was found, that what is on a node
// which was forgotten then never meets a new object of the same number.
inline constexpr uint64_t kObjectsLeftOut = uint64_t{1} << 32;

// What is known of a block's file, from the header of that block on the disk.
struct HintView {
  ObjectId object = 0;
  uint32_t index = 0;
  GroupId group = 0;
  bool found = false;  // false: the block is not here, or its header cannot be read
  std::string path;    // empty: the header names none
  FileHint file;
  Epoch epoch = 0;  // of the group when the block was written
  ShardHint shard = {};
  DFS_FIELDS(object, index, group, found, path, file, epoch, shard)
};
// A pool as a node remembers it, with those of its groups that have blocks on the node.
struct PoolHint {
  PoolView pool;
  std::vector<GroupId> groups = {};
  DFS_FIELDS(pool, groups)
};
// In the order asked.
struct HintList {
  std::vector<HintView> hints;
  std::vector<PoolHint> pools = {};
  DFS_MESSAGE(HintList, hints, pools)
};
// Only the first block of a file tells of the file. Each shard tells of its block.
struct ReadHints {
  std::vector<BlockName> blocks;
  bool pools = false;   // the answer has them too
  bool frames = false;  // the asker knows frames; else a hint with them makes the answer `invalid`
  using Reply = HintList;
  const char* invalid() const {
    return blocks.size() > kHintsMax ? "more than 200 blocks" : nullptr;
  }
  DFS_MESSAGE(ReadHints, blocks, pools, frames)
};

struct RebuildStatus {
  bool active = false;
  std::string cluster;
  uint64_t groups = 0;  // imported so far
  uint64_t files = 0;
  uint64_t lost = 0;      // of the files, those that went to /lost+found
  uint32_t archives = 0;  // so many nodes have an archive, which a restore could use
  DFS_MESSAGE(RebuildStatus, active, cluster, groups, files, lost, archives)
};
struct GetRebuild {
  using Reply = RebuildStatus;
  DFS_MESSAGE(GetRebuild)
};

// A node that holds blocks of a group. `complete`: every block that any node holds.
struct GroupHolder {
  NodeId node = 0;
  bool complete = false;
  DFS_FIELDS(node, complete)
};
struct FoundGroup {
  GroupId group = 0;
  std::vector<GroupHolder> holders;  // the first ones become members
  ErasureCode code = {};             // of a slot; that may have no holders
  uint32_t slot = 0;
  // For a group that the heads lack: its pool, which they make if needed. Without a name, copies go
  // to the default pool, and bands to one pool for each code.
  PoolView pool = {};
  DFS_FIELDS(group, holders, code, slot, pool)
};
struct ImportGroupsReply {
  uint32_t imported = 0;  // the others were there
  Receipt receipt;
  std::vector<GroupId> refused = {};  // they have another shape, or the cluster has 4096 groups
  DFS_MESSAGE(ImportGroupsReply, imported, receipt, refused)
};
// Makes groups of what was found. A rebuild also fills the gaps between low numbers with groups of
// the default pool.
// `invalid` unless the cluster is being rebuilt, and for nodes that have not joined.
struct ImportGroups {
  std::vector<FoundGroup> groups;
  Epoch above = 0;                 // of any block found; the groups' epochs are above it
  std::string default_class = {};  // in a rebuild: the class of disks of the default pool
  KeptKey kept = {};               // the head fills it in, for one new pool that is encrypted
  using Reply = ImportGroupsReply;
  const char* invalid() const;
  DFS_MESSAGE(ImportGroups, groups, above, default_class, kept)
};

// Blocks of an object that the heads know, in other groups than its row says.
struct FoundLayout {
  ObjectId object = 0;
  std::vector<Layout> layout = {};  // at most one, which has all blocks; none: the row stays right
  uint64_t size = 0;                // of those blocks together
  uint32_t crc32c = 0;
  std::vector<GroupId> leftovers = {};  // other groups that have blocks of it
  DFS_FIELDS(object, layout, size, crc32c, leftovers)
};
// The heads have the layouts.
struct LayoutsAdopted {
  std::vector<ObjectId> refused;  // their size, checksum or groups do not fit
  Receipt receipt = {};
  DFS_MESSAGE(LayoutsAdopted, refused, receipt)
};
// Tells a restore where objects have moved since its state. The nodes free the leftovers later.
struct AdoptLayouts {
  std::vector<FoundLayout> objects;
  using Reply = LayoutsAdopted;
  const char* invalid() const;
  DFS_MESSAGE(AdoptLayouts, objects)
};

struct FoundFile {
  std::string path;  // empty: not known, or not to be trusted
  std::string name;  // to be found by in /lost+found, behind the object's number; may be empty
  uint64_t size = 0;
  uint32_t crc32c = 0;
  uint32_t mode = 0644;
  int64_t written_ms = 0;
  Layout layout;
  Seal seal = {};            // with one, `size` and `crc32c` are of what is stored
  uint64_t file_offset = 0;  // of the object in its file
  ObjectId onto = 0;         // not 0: it is written over the file that this object was imported as
  // Not 0: `layout` is that of an imported pack (doors/found_packs.h), and the bytes are this
  // member of it, counted from 1.
  uint32_t member = 0;
  uint32_t onto_member = 0;  // likewise, of `onto`
  // Not 0: it becomes no file. It has the content of this object, whose blocks are gone.
  ObjectId stands_for = 0;
  static constexpr size_t kFieldsWrittenAlways = 12;
  std::string lost_name() const;  // in /lost+found: "1f.holiday.mkv"; of a member "1f-7.notes.txt"
  DFS_FIELDS(path, name, size, crc32c, mode, written_ms, layout, seal, file_offset, onto, member,
             onto_member, stands_for)
};
// Where file i of the request is now: at its path, or, when it had none or something else is there,
// in /lost+found.
struct ImportFilesReply {
  std::vector<std::string> paths;
  uint32_t imported = 0;  // the others were there
  Receipt receipt;
  DFS_MESSAGE(ImportFilesReply, paths, imported, receipt)
};
// Makes files of objects. An object that is content already is left as it is. `invalid` unless the
// cluster is being rebuilt, and for groups that were not imported.
struct ImportFiles {
  std::vector<FoundFile> files;
  using Reply = ImportFilesReply;
  const char* invalid() const;
  DFS_MESSAGE(ImportFiles, files)
};

struct EndRebuildReply {
  Receipt receipt;
  DFS_MESSAGE(EndRebuildReply, receipt)
};
// The cluster works as any other from here on. Repeated, it changes nothing.
struct EndRebuild {
  ObjectId highest = 0;  // of all objects found, imported or not
  using Reply = EndRebuildReply;
  DFS_MESSAGE(EndRebuild, highest)
};

}  // namespace dfs
