// An echo is a system call that the mount makes on itself, so that its kernel tells the watchers of
// inotify of a change (notify.md). The mount answers it from this description, and changes nothing.
#pragma once

#include <string>
#include <vector>

#include "actors/mount/past_views.h"

namespace dfs::mount {

// A phantom is an inode that exists only for one echo. Its number tells its type.
inline constexpr Ino kPhantomBit = Ino{1} << 46;
constexpr Ino phantom_of(uint64_t count, bool is_directory) {
  return kPhantomBit | (count << 1 & (kPhantomBit - 1)) | (is_directory ? 1 : 0);
}
constexpr bool is_phantom(Node node) {
  return (node & (kPhantomBit | kPastBit)) == kPhantomBit;
}
constexpr bool is_phantom_directory(Ino phantom) {
  return (phantom & 1) != 0;
}

// This directory stands for each place that the kernel does not know. It has no watchers.
inline constexpr Ino kElsewhere = phantom_of(0, true);
// Its name in the root is too long for a real one.
inline std::string name_of_elsewhere() {
  return std::string(kNameBytesMax + 1, '~');
}

enum class EchoCall : uint8_t {
  look,    // no event; it moves a directory to this name, or drops the name
  make,    // IN_CREATE
  write,   // IN_MODIFY
  close,   // IN_CLOSE_WRITE
  touch,   // IN_ATTRIB
  remove,  // IN_DELETE, IN_DELETE_SELF
  move,    // IN_MOVED_FROM, IN_MOVED_TO, IN_MOVE_SELF
};

// The names from the root on, each with the inode that its look-up finds. The last one may find
// nothing: the number 0. An empty way leads to the root.
using EchoWay = std::vector<CachedName>;

struct Echo {
  EchoCall call = EchoCall::look;
  LogIndex index = 0;  // of the change
  bool is_directory = false;
  EchoWay way = {};
  EchoWay to = {};  // of a move
  Node node = 0;    // that `make` makes; the earlier generation that `remove` ends
};

}  // namespace dfs::mount
