// Reads the content of objects of a point from the bucket. It decrypts and expands their bytes.
#pragma once

#include <map>
#include <memory>

#include "actors/monitor/retrieval/point_content.h"
#include "actors/monitor/vault/chunk_window.h"

namespace dfs::retrieval {

class PointReader {
 public:
  PointReader(Bus& bus, VaultConnection& connection, std::shared_ptr<const PointPools> pools,
              ChunkWindow::Gate gate);
  ~PointReader();

  // `range` counts in the content of the object. `corrupt`: no attempt will do.
  Task<Result<std::string>> read(const PointObject* object, FileRange range);

 private:
  struct OpenObject;

  Result<std::shared_ptr<OpenObject>> open(const PointObject& object);
  Task<Result<std::string>> read_member(const PointObject* member, OpenObject* pack);
  Task<Result<std::string>> expand(const PointObject* object, OpenObject* stored, FileRange range);

  Bus& bus_;
  VaultConnection& connection_;
  const std::shared_ptr<const PointPools> pools_;
  const ChunkWindow::Gate gate_;
  std::map<ObjectId, std::shared_ptr<OpenObject>> open_;  // the slices of a file alternate
};

}  // namespace dfs::retrieval
