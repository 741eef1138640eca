// The conversation "name changes": the events below a directory, by inodes and not by paths. A
// mount repeats them in its kernel, for inotify. The monitor answers, and meets no lease.
#pragma once

#include <string>
#include <vector>

#include "messages/namespace.h"

namespace dfs {

enum class NameDeed : uint8_t { made = 1, written = 2, attributes = 3, removed = 4, moved = 5 };

// The directory is 0 if it is outside the tree, or if the asker could not list it.
struct ChangedName {
  Ino directory = 0;
  std::string name = {};
  DFS_FIELDS(directory, name)
};

// Inodes are as the log entry has left them, with `links` 0 if it has ended them. `changed_ms` 0:
// only the number, the type and `links` are told.
struct NameChange {
  LogIndex index = 0;
  NameDeed deed = NameDeed::made;
  ChangedName at = {};  // no name, if the top of the tree has got new attributes
  InodeInfo inode = {};
  ChangedName to = {};      // of a move
  InodeInfo replaced = {};  // by a move; number 0: none
  bool recursive = false;   // a removed directory was not empty
  bool unfinished = false;  // its writer still had the file open
  // Of a directory that has moved: the name of `to.directory`, that of its directory, and so on.
  // It ends before the first name that the asker could not list.
  std::vector<ChangedName> above = {};
  DFS_FIELDS(index, deed, at, inode, to, replaced, recursive, unfinished, above)
};

// The changes in their order. All those of a log entry are in one page.
struct NameChanges {
  std::vector<NameChange> changes;
  LogIndex next = 0;  // `since` of the next request
  bool more = false;  // there are more already
  DFS_NUMBERED_MESSAGE(NameChanges, 576, changes, next, more)
};
// What the log entries after `since` have changed below the directory `top`. `expired` if the
// cluster has forgotten some of them, or was restored.
struct ReadNameChanges {
  Ino top = kRootIno;
  LogIndex since = 0;
  uint64_t writer = 0;  // as in ChangeOrigin: the changes of this mount are left out
  using Reply = NameChanges;
  const char* invalid() const { return since == 0 ? "since is 0" : nullptr; }
  DFS_NUMBERED_MESSAGE(ReadNameChanges, 575, top, since, writer)
};

}  // namespace dfs
