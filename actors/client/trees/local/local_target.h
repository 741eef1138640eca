// This machine as the target of a tree.
#pragma once

#include "actors/client/trees/local/attribute_bridge.h"
#include "actors/client/trees/target.h"

namespace dfs::trees {

class LocalTarget : public Target {
 public:
  LocalTarget(Job& job, AttributeBridge& attributes) : Target(job), attributes_(attributes) {}

  Task<Result<void>> add(PlacedLink name) override;
  Task<Result<void>> set(std::string path, FileType type, Told told) override;
  Task<Result<void>> remove(std::string path, bool whole) override;

 private:
  Task<Result<void>> make_one(PlacedDirectory& directory, bool with_those_above) override;
  Task<Result<bool>> keep_link(PlacedLink link) override;
  Task<Result<void>> replace(std::string from, std::string to) override;

  AttributeBridge& attributes_;
};

}  // namespace dfs::trees
