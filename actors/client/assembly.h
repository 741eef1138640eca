// Puts files together again from the blocks that storage nodes hold and from what the first block
// of each says of its file. Nobody is asked here: lists go in, files and groups come out, and the
// same lists make the same files, in whatever order they came.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/client/group_shapes.h"
#include "messages/cluster/holdings.h"
#include "messages/doors/found_packs.h"
#include "messages/packs/pack_format.h"
#include "messages/rebuild.h"

namespace dfs {

// Why a file is not certain. The first of these that holds is told.
enum class Guess : uint8_t {
  none = 0,   // every block is there, and their number is what the writer meant to write
  no_path,    // no first block that says whose it is
  missing,    // some blocks are on no node
  damaged,    // some blocks have only copies that are known to be damaged
  differing,  // some blocks are there with different content
  lengths,    // the blocks' lengths do not fit each other, or not what the writer meant to write
  open_end,   // a stream that ends with a full block: more may have followed
  newer,      // complete, and a newer one of the same path is not: one of the two was the file
  older,      // complete, and so is a newer one of the same path
  pieces,     // written by a mount or appended to: only the heads knew all parts
};
const char* name_of(Guess guess);  // "no-path"

struct AssembledFile {
  FoundFile found;   // `path` only where it is to have it
  std::string path;  // as the first block tells; empty: unknown
  Guess guess = Guess::none;
  std::string text;             // why, a sentence
  uint64_t blocks = 0;          // that there are
  uint64_t blocks_missing = 0;  // as far as is known
  uint64_t bytes = 0;           // of the blocks that there are
  Ino ino = 0;                  // as FileHint has them
  uint64_t file_offset = FileHint::kWhole;
  std::vector<FoundFile> pieces = {};  // later objects that are written over it, in order
  ObjectId first_upload = 0;           // Descent::first
};

// Steps of Assembly::assemble() for packs (members.cc). Each entry of a table becomes a file. Of a
// member that the packer has copied, the newest good copy stays. The packer numbers a pack long
// after its members were written, so their times say which content is newer.
AssembledFile member_of(const AssembledFile& pack, const PackEntry& entry, uint32_t member);
void order_by_uploads(std::vector<AssembledFile>& files);
void drop_copied_members(std::vector<AssembledFile>& files);
void order_by_writing(std::vector<AssembledFile>& files);

// Steps of Assembly::assemble() for files that were written in parts (pieces.cc). All pieces of an
// inode get its last path, in the order of their objects. Each joins the latest content of that
// path, in the order of writing. No such file is certain.
void name_pieces(std::vector<AssembledFile>& files);
void join_pieces(std::vector<AssembledFile>& files);
void doubt_pieces(std::vector<AssembledFile>& files);

// Blocks that stay on the nodes, and that no file gets.
struct LeftObject {
  ObjectId object = 0;
  std::string why;
  DFS_FIELDS(object, why)
};

struct Assembled {
  std::vector<AssembledFile> files;    // by object
  std::vector<ObjectId> unplaceable;   // empty, or too scattered for a layout to say where they are
  std::vector<ImportPack> packs;       // by object; they have no files of their own
  std::vector<ObjectId> packs_unread;  // no copy gave the table, or no key opened it
  std::vector<FoundGroup> groups;      // by number
  Epoch epoch = 0;                     // of the newest block whose header was read
  ObjectId highest = 0;
  uint64_t blocks = 0;
  uint64_t copies = 0;
  uint64_t copies_bad = 0;
  std::vector<LeftObject> odd = {};  // some or all of their blocks fit no group
  std::string default_class = {};    // of the default pool, as the nodes remember it
  // Only in a restore: the objects with blocks outside of their layouts.
  std::vector<FoundLayout> moved = {};      // that the table knows
  std::vector<FoundLayout> leftovers = {};  // of `files`
  std::vector<FoundFile> successors = {};   // of objects whose blocks a move has ended
};

// What a block is, by most of its good copies; by most of the damaged ones when there are no
// others.
struct ChosenBlock {
  GroupId group = 0;
  uint64_t length = 0;
  uint32_t crc32c = 0;
  bool good = false;
  bool differing = false;
  ErasureCode code = {};  // with it, `group` is a band
  uint32_t copies = 0;    // good ones, or what the good shards are worth
};
using ChosenBlocks = std::map<uint32_t, ChosenBlock>;
uint32_t fewest_copies(const ChosenBlocks& blocks);

// The file of one object. There must be a block.
AssembledFile assemble_file(ObjectId id, const HintView& hint, const ChosenBlocks& blocks,
                            int64_t written_ms);

// A pack whose table is to be read.
struct WantedTable {
  ObjectId object = 0;
  Blob key;                                        // as StoredPack has it
  std::vector<std::pair<NodeId, GroupId>> copies;  // of its first block; the good ones first
  ChosenBlock block = {};                          // that one
};

class Assembly {
 public:
  void add(NodeId node, const BlockView& block);
  void add(NodeId node, const HintView& hint);
  void add(const PoolHint& hint);
  // For a restore: the map of its table, before all else; and the row of an object that has blocks
  // outside of its layout, after those blocks.
  void add(const ClusterMap& map);
  void add(const ObjectFacts& facts);
  void add_band(GroupId first, ErasureCode code);  // that the monitor knows
  // The monitor knows the object. Its blocks count for their groups, and make no file.
  void has_file(ObjectId object) { objects_[object].known = true; }
  // First blocks and shards to ask each node for, because no copy has told yet. Each copy is named
  // once.
  std::map<NodeId, std::vector<BlockName>> hints_wanted();
  // When all hints are there: first this, then the tables.
  void drop_odd_copies();
  // For a restore: the objects that unknown ones claim to stand for. It wants their rows and those
  // of their parts, and then the hints once more.
  std::vector<ObjectId> ancestors_wanted() const;
  void add_ancestor(const ObjectFacts& facts);
  std::vector<WantedTable> tables_wanted() const;
  // `members` as known_members() returns them.
  void add(ObjectId pack, std::vector<PlacedEntry> table, std::vector<ObjectFacts> members = {}) {
    objects_[pack].table = std::move(table);
    objects_[pack].members = std::move(members);
  }

  Assembled assemble() const;

 private:
  struct Copy {
    NodeId node = 0;
    GroupId group = 0;
    uint64_t length = 0;
    uint32_t crc32c = 0;
    bool bad = false;
    bool asked = false;  // for the hint
    int64_t created_ms = 0;
  };
  struct Object {
    std::map<uint32_t, std::vector<Copy>> blocks;
    HintView hint;  // with a path once one was found
    bool known = false;
    std::vector<PlacedEntry> table;                                     // of a pack
    std::map<std::pair<uint32_t, ErasureCode>, ShardHint> shards;       // by block and code
    bool has_header = false;                                            // some header was read
    std::map<std::pair<uint32_t, GroupId>, GroupShapes::Shape> shapes;  // as its headers say
    std::optional<ObjectFacts> row;    // of a known one that may have moved
    std::vector<ObjectFacts> members;  // of a pack
    bool is_pack() const { return hint.file.file_offset == FileHint::kPack; }
  };
  // Per group and node: how many of the group's blocks it has.
  struct Holding {
    uint64_t blocks = 0;
    std::map<NodeId, uint64_t> nodes;
  };

  static ChosenBlock choose(const std::vector<Copy>& copies);
  ChosenBlocks choose_all(const Object& object) const;
  ChosenBlocks choose_with(const Object& object, ErasureCode code) const;
  static int64_t first_written_ms(const Object& object);
  void hold(const Object& object, const ChosenBlocks& blocks,
            std::map<GroupId, Holding>& holdings) const;
  std::vector<FoundGroup> found_groups(const std::map<GroupId, Holding>& holdings) const;

  // assembly_shards.cc
  void add_shard(Object& object, const HintView& hint);
  std::optional<ErasureCode> code_of(GroupId group) const;  // nothing: no header has told
  std::set<ErasureCode> codes_of(const Object& object) const;
  std::optional<GroupShapes::Shape> slot_of(GroupId group) const;  // nothing: no slot of a band
  bool has_odd_header(const Object& object) const;
  bool wants_shard_hint(const Object& object, uint32_t index, const Copy& copy) const;
  std::optional<uint32_t> good_slot(const Object& object, uint32_t index, const Copy& copy) const;
  ChosenBlock choose_band(const Object& object, uint32_t index, ErasureCode code) const;
  void hold_shards(const Object& object, uint32_t index, const ChosenBlock& chosen,
                   std::map<GroupId, Holding>& holdings) const;

  // assembly_restore.cc
  template <class Keeps>
  static Object part_of(const Object& object, Keeps keeps);
  std::vector<ChosenBlocks> homes_of(const Object& object) const;
  ChosenBlocks follow(const Object& object, Assembled& out) const;
  static std::vector<GroupId> leftovers_of(const Object& object, const Layout& layout);
  void hold_leftovers(const Object& object, std::map<GroupId, Holding>& holdings) const;
  bool has_lost_blocks(ObjectId named) const;
  void take_successors(const std::map<ObjectId, uint32_t>& copies, Assembled& out) const;
  void unpack(std::vector<AssembledFile> packs, const std::map<ObjectId, uint32_t>& copies,
              Assembled& out) const;

  GroupShapes shapes_;
  bool has_table_ = false;
  std::set<GroupId> known_groups_;
  std::map<GroupId, PoolView> pools_;
  std::string default_class_;
  std::map<ObjectId, std::string> odd_;
  std::map<ObjectId, Object> objects_;
  std::map<ObjectId, ObjectFacts> ancestors_;
  Epoch epoch_ = 0;
};

}  // namespace dfs
