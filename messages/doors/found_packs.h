// The part of a rebuild or a restore (rebuild.h) that is about packs (doors/packs.h). Only
// administrators may ask.
//
//   client → monitor:  OpenPack → OpenedPack; the client then reads the table from a storage node
//   client → monitor:  ImportPack, then ImportFiles for its members, then ReleasePack
#pragma once

#include <vector>

#include "messages/doors/packs.h"

namespace dfs {

inline constexpr Ino kFoundInoMax = Ino{1} << 46;

struct OpenedPack {
  Blob grant;  // to read its blocks
  Blob key;    // not wrapped; empty: the heads lack the key of its pool
  DFS_MESSAGE(OpenedPack, grant, key)
};
// Opens a pack that the heads need not know.
struct OpenPack {
  ObjectId object = 0;
  Blob key = {};  // from the header of its block
  using Reply = OpenedPack;
  const char* invalid() const;
  DFS_MESSAGE(OpenPack, object, key)
};

struct PackImported {
  Receipt receipt;
  DFS_MESSAGE(PackImported, receipt)
};
// Makes a small object of each member. All of them live until ReleasePack. A pack that the heads
// know stays as it is. `invalid` as for ImportFiles.
struct ImportPack {
  StoredPack pack;
  std::vector<FileRange> members = {};  // all that its table has, in order
  // In the tables of all packs. New files get higher numbers, so no table names a wrong file.
  Ino highest_ino = 0;
  // In a restore, for each member: the small object whose own pack is gone, and whose bytes it has;
  // else 0. It may be empty.
  std::vector<ObjectId> adopted = {};
  using Reply = PackImported;
  const char* invalid() const;
  DFS_MESSAGE(ImportPack, pack, members, highest_ino, adopted)
};
// Ends the members that no file has taken. A repetition changes nothing.
struct ReleasePack {
  ObjectId pack = 0;
  using Reply = PackImported;
  DFS_MESSAGE(ReleasePack, pack)
};

}  // namespace dfs
