// The kernel's numbers for the past. A view is one directory of one snapshot, with all below it. A
// number has the slot of a view, and the number that the inode has in the cluster:
//
//   bit 63: 0 | 62..48: slot, high part | 47: 1 | 46..40: slot, low part | 39..0: inode
//
// So the mount needs no table of inodes, and no file of the past has the number of a present one.
#pragma once

#include "actors/mount/kept/notes.h"
#include "actors/mount/kernel.h"
#include "messages/lru_list.h"

namespace dfs::mount {

inline constexpr Node kPastBit = Node{1} << 47;
inline constexpr Ino kPastInoMax = (Ino{1} << 40) - 1;
// In these two slots, the inode is the present directory that has the hidden one.
inline constexpr uint64_t kByNameSlot = 0;
inline constexpr uint64_t kByTimeSlot = 1;

constexpr Node past_node(uint64_t slot, Ino ino) {
  return (slot >> 7) << 48 | kPastBit | (slot & 127) << 40 | ino;
}
constexpr uint64_t slot_in(Node node) {
  return (node >> 48) << 7 | (node >> 40 & 127);
}

class PastViews {
 public:
  // A call in a view that is forgotten fails with ESTALE. The kernel then walks its path again.
  static constexpr size_t kViewsMax = 16 * 1024;

  explicit PastViews(Notebook& notebook) : notebook_(notebook) {}

  void inherit();
  // Gives the view a slot. That follows from the view, so a later mount most likely takes the same.
  const PastView& enter(PastView view);
  // Good until the next enter(). Null if it is forgotten.
  const PastView* find(uint64_t slot);

 private:
  struct Entered {
    PastView view;
    Note note;
  };

  Notebook& notebook_;
  LruList<uint64_t, Entered> views_;
};

}  // namespace dfs::mount
