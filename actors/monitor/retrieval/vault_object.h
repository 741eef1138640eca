// Reads an object of a point from the bucket or from the nodes, and stores it under a new number.
#pragma once

#include "actors/monitor/retrieval/context.h"
#include "actors/monitor/vault/chunk_window.h"

namespace dfs::retrieval {

class VaultObject {
 public:
  VaultObject(const RetrievalContext& context, ObjectId id, const SavedRow& saved);

  // `corrupt`: no attempt will do. It also fails when the restore has ended.
  Task<Result<std::string>> read(FileRange range);

 private:
  const RetrievalContext& context_;
  ChunkWindow window_;
};

// `no_space` if the pool cannot take so many bytes.
Result<void> check_pool_room(const Leadership& head, const std::string& pool, uint64_t bytes);

// The restore then holds the object. `corrupt` as above. `living` is an object of the cluster with
// the same content; 0: it must come from the bucket.
Task<Result<void>> fetch_object(const RetrievalContext* context, PointObject object,
                                RetrievedObject wanted, ObjectId living);

}  // namespace dfs::retrieval
