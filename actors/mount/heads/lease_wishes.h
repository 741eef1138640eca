// Decides when the mount asks for a lease, and on which directory: on the lowest one that contains
// the recent requests. Where the heads refuse it, the mount tries a directory further down.
#pragma once

#include <deque>
#include <map>

#include "actors/mount/heads/inquiry.h"

namespace dfs::mount {

class LeaseWishes {
 public:
  static constexpr size_t kRequestsForLease = 32;
  static constexpr size_t kChangesForWriteLease = 8;
  // Asks a question again, so that memory has the answer next time.
  using Repeat = std::function<Task<void>()>;

  explicit LeaseWishes(Memory& memory) : memory_(memory) {}

  // A request about this inode goes to the heads. A change has no `repeat`.
  void note(Ino ino, bool is_directory, const Caller& as, Repeat repeat = {});
  // For a new directory in this one.
  LeaseKind kind_for_child(Ino directory) const;

 private:
  using Chain = std::vector<Ino>;  // the directories from the top of the mount downwards
  struct Asked {
    Instant at;
    Chain chain;
    Repeat repeat;
  };
  Chain chain_to(Ino ino, bool is_directory) const;
  size_t first_useful(const Chain& chain, LeaseKind kind) const;
  bool is_covered(const Chain& chain, LeaseKind kind) const;
  std::optional<TakeLease> choose(const Chain& chain, LeaseKind kind, Caller as);
  Task<void> take(TakeLease request);

  Memory& memory_;
  std::deque<Asked> recent_;
  size_t requests_ = 0;  // since the last wish
  size_t changes_ = 0;
  std::map<std::pair<Ino, LeaseKind>, Instant> refused_;  // until then
  bool taking_ = false;
  TaskScope scope_;  // last: its flows use the above
};

}  // namespace dfs::mount
