// The cluster as the target of a tree.
#pragma once

#include "actors/client/trees/target.h"

namespace dfs::trees {

class ClusterTarget : public Target {
 public:
  // Removals heed `lock`.
  explicit ClusterTarget(Job& job, LockOptions lock = {}) : Target(job), lock_(std::move(lock)) {}

  Task<Result<void>> add(PlacedLink name) override;
  Task<Result<void>> set(std::string path, FileType type, Told told) override;
  Task<Result<void>> remove(std::string path, bool whole) override;

 private:
  Task<Result<void>> make_one(PlacedDirectory& directory, bool with_those_above) override;
  Task<Result<void>> open_up(PlacedDirectory& directory);
  Task<Result<bool>> keep_link(PlacedLink link) override;
  Task<Result<void>> replace(std::string from, std::string to) override;
  Task<Result<void>> change(SetAttributes request);

  const LockOptions lock_;
};

// Makes one link or special file. With `replace`, it takes the place of a file or link at once.
Task<Result<void>> make_name(Client& client, PlacedLink name, bool replace);

}  // namespace dfs::trees
