// The conversation "holdings": what the heads keep alive besides the files of now. `fsck` and a
// restore ask it. Only administrators may ask.
//
//   client → monitor:  ListFormer → FormerList;  DescribeObjects → ObjectFactsList
#pragma once

#include <string>
#include <vector>

#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kDescribedMax = 256;

// Content that a file had, and that history or a snapshot keeps.
struct FormerFile {
  Blob row;                            // names it in ListFormer::named and in NoteMissing
  std::vector<ObjectId> objects = {};  // without those that the present file names too
  // Only for ListFormer::named:
  std::string path = {};      // that it had
  uint64_t version = 0;       // of its file
  std::string snapshot = {};  // the oldest one that keeps it; empty: only history does
  DFS_FIELDS(row, objects, path, version, snapshot)
};
// One page of former content. It may be empty although more follows.
struct FormerList {
  std::vector<FormerFile> files;
  Blob next = {};  // empty: nothing follows
  DFS_MESSAGE(FormerList, files, next)
};
// Lists the former content that was at or below an inode.
struct ListFormer {
  Ino below = kRootIno;
  Blob from = {};   // FormerList::next
  Blob named = {};  // not empty: the answer has only this row, with its names
  using Reply = FormerList;
  const char* invalid() const {
    return from.bytes.size() > 64 || named.bytes.size() > 64 ? "a row is over 64 bytes" : nullptr;
  }
  DFS_MESSAGE(ListFormer, below, from, named)
};

// An object that lives. It has blocks, or it is an index, or it is a small object.
struct ObjectFacts {
  ObjectId object = 0;
  uint64_t size = 0;
  uint32_t crc32c = 0;               // of what is stored; of a small object only with `ino`
  Layout layout = {};                // if it has blocks
  std::vector<ObjectId> parts = {};  // of an index or a forwarder
  ObjectId pack = 0;                 // of a small object; 0: its bytes are on the heads
  uint64_t proof = 0;                // as in PackEntry; an index has none
  Ino ino = 0;                       // it is the whole content of this file
  bool in_vault = false;             // its blocks are not on the nodes yet
  bool has_blocks() const { return layout.object != 0; }
  DFS_FIELDS(object, size, crc32c, layout, parts, pack, proof, ino, in_vault)
};
// What the heads know of objects. Those that do not live are left out.
struct ObjectFactsList {
  std::vector<ObjectFacts> objects;
  uint32_t answered = 0;  // so many of DescribeObjects::objects; ask again for the rest
  std::vector<GroupRoute> routes = {};
  DFS_MESSAGE(ObjectFactsList, objects, answered, routes)
};
// Asks where the bytes of objects are.
struct DescribeObjects {
  std::vector<ObjectId> objects;
  std::vector<Ino> files = {};  // also the small objects that are the whole content of these
  using Reply = ObjectFactsList;
  const char* invalid() const {
    return objects.size() + files.size() > kDescribedMax ? "more than 256 objects" : nullptr;
  }
  DFS_MESSAGE(DescribeObjects, objects, files)
};

}  // namespace dfs
