// Remembers which accepted changes the cluster has not got, until a person has taken note of that.
// It tells the programs that depend on them, and `dfsctl mount list`. All other work goes on.
#pragma once

#include <map>

#include "actors/mount/heads/mount_session.h"
#include "actors/mount/heads/pending_change.h"

namespace dfs::mount {

class Losses {
 public:
  static constexpr size_t kInodesMax = 65'536;  // then each directory reports the loss

  Losses(Bus& bus, Notebook& notebook) : bus_(bus), notebook_(notebook) {}

  void add(const std::vector<PendingChange>& lost, const Error& why);
  // Writes that were not in the queue. Their own CommitQueue tells the programs.
  void add_writes(const Error& why);
  void add_writes_of_any_file(const Error& why);  // the mount cannot remember of which
  void add_rescued(RescuedView rescued);
  void resume();
  void inherit();

  uint64_t events() const { return events_; }  // it grows with each loss
  Result<void> state() const;
  // For fsync(2). It fails for a file with a lost change, and for the directories above that.
  Result<void> state_at(Ino ino) const;
  bool is_spoiled(Ino ino) const { return has(ino, kSpoiled); }
  const std::vector<RescuedView>& rescued() const { return noted_.rescued; }

  // A new name must not publish what lacks its content. A file whose new name is lost must keep
  // the old one. So the next such change fails, once.
  bool guards_names() const { return guarded_ > 0; }
  bool guards_name_of(Ino ino, bool removes) const {
    return has(ino, removes ? kKeepsName : kGetsNoName);
  }
  Result<void> pass_guard(Ino ino, bool removes);

 private:
  enum Mark : uint8_t { kAffected = 1, kSpoiled = 2, kGetsNoName = 4, kKeepsName = 8 };
  bool has(Ino ino, uint8_t mark) const;
  void mark(Ino ino, uint8_t marks);
  void note();

  Bus& bus_;
  Notebook& notebook_;
  LossesNote noted_;
  std::map<Ino, uint8_t> marks_;
  size_t guarded_ = 0;
  uint64_t events_ = 0;
  Note note_;
};

}  // namespace dfs::mount
