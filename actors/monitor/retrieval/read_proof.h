// Reads content of the living cluster from the nodes. The table cannot tell that a block has
// rotted.
#pragma once

#include <map>
#include <set>

#include "actors/monitor/retrieval/context.h"

namespace dfs::retrieval {

class ReadProof {
 public:
  static constexpr size_t kReadsAtOnce = 8;

  explicit ReadProof(const RetrievalContext& context) : context_(context) {}

  // Call it when no flow of this class runs.
  void begin_page();
  // Whether a reader gets all of the object that a slice names. If the nodes have lost it, the
  // vault heals it first, as far as it can. Several flows may call.
  Task<Result<bool>> can_read(ObjectId named);
  Task<Result<bool>> can_read_all(std::vector<Slice> slices);
  // A read has failed after the proof. So each object needs a new one.
  void doubt_all() { verdicts_.clear(); }
  // Those that have come from the vault since the last call.
  uint64_t take_healed_bytes() { return std::exchange(healed_bytes_, 0); }

 private:
  enum class Reading : uint8_t {
    good,
    lost,    // no holder has good blocks
    silent,  // the holders do not answer
  };

  // These take an object with blocks.
  Task<Result<bool>> verdict_of(ObjectId id);
  Task<Result<bool>> read_or_heal(ObjectId id);
  Task<Result<Reading>> read_whole(ObjectId id);
  Task<Result<Reading>> read_range(ObjectId id, FileRange range, uint32_t* crc);

  const RetrievalContext& context_;
  std::map<ObjectId, bool> verdicts_;
  std::set<ObjectId> under_way_;
  uint64_t healed_bytes_ = 0;
};

}  // namespace dfs::retrieval
