// The first half of a count: which blocks of the suspect bands cannot be read.
#pragma once

#include "actors/monitor/census/block_finder.h"
#include "actors/monitor/census/commands.h"
#include "actors/monitor/census/pace.h"
#include "actors/monitor/census/suspicion.h"

namespace dfs {

class HarmSearch {
 public:
  // `suspicion` must outlive it.
  HarmSearch(const Leadership& head, const Suspicion& suspicion, const CensusLimits& limits)
      : head_(head),
        suspicion_(suspicion),
        limits_(limits),
        finder_(head, limits.node_lists),
        pace_(head.bus) {}

  // Goes through all objects. It gives up the lost ones of the bands whose loss is accepted.
  Task<Result<void>> run();

  // These are for the time after run(). An object that is given up counts as readable.
  const std::map<GroupId, Readability>& harmed_bands() const { return bands_; }
  bool is_certain() const { return !finder_.has_met_silence(); }
  // The worst of these slices. One without a length stands for its whole object.
  Task<Result<Readability>> judge(std::vector<Slice> slices);

 private:
  Task<Result<void>> examine(ObjectId id, ObjectRow object, NoteGivenUp* note);
  Task<Result<Readability>> ask_for(BlockName block);
  Task<Result<Readability>> judge_blocks(Slice slice, ObjectRow object);

  const Leadership& head_;
  const Suspicion& suspicion_;
  const CensusLimits limits_;
  BlockFinder finder_;
  CensusPace pace_;
  std::map<GroupId, Readability> bands_;
  std::map<BlockPlace, Readability> harmed_;
  ObjectId forgotten_from_ = UINT64_MAX;  // `harmed_` had no room from this object on
};

}  // namespace dfs
