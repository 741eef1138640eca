// Applies the mount's own changes to its memory: those that the heads have confirmed, and those
// that it has foreseen for its queue.
#pragma once

#include "actors/mount/heads/inquiry.h"

namespace dfs::mount {

// The names and inodes that a request changes.
std::vector<NameIn> subjects_of(const MakeInode& request);
std::vector<NameIn> subjects_of(const AddName& request);
std::vector<NameIn> subjects_of(const RemoveName& request);
std::vector<NameIn> subjects_of(const MoveName& request);
std::vector<NameIn> subjects_of(const ChangeInode& request);
std::vector<NameIn> subjects_of(const ChangeXattr& request);
std::vector<NameIn> subjects_of(const CommitWrites& request);

// It must live from before the request leaves, because replies may overtake each other.
class OwnChange {
 public:
  explicit OwnChange(Memory& memory) : memory_(memory), tree_(memory.tree), watch_(memory.tree) {}

  void apply(const MakeInode& request, const InodesChanged& reply);
  void apply(const AddName& request, const InodesChanged& reply);
  void apply(const RemoveName& request, const InodesChanged& reply);
  void apply(const MoveName& request, const InodesChanged& reply);
  void apply(const ChangeInode& request, const InodesChanged& reply);
  void apply(const ChangeXattr& request, const InodesChanged& reply);
  void apply(const CommitWrites& request, const CommitWritesReply& reply);

 private:
  void link(const At& at, const InodeInfo& info, LogIndex index);
  void unlink(const At& at, LogIndex index);
  void update(const InodeInfo& info, LogIndex index);
  void update_all(const InodesChanged& reply);
  void forget_lists(Ino ino);

  Memory& memory_;
  TreeCache& tree_;
  const TreeCache::Watch watch_;
};

// Keeps the permit for later opens of that user.
void keep_permit(TreeCache& tree, const OpenPermit& permit, uint32_t uid);

}  // namespace dfs::mount
