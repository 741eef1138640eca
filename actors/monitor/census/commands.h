// The commands of the census, and their operations (../census.md).
#pragma once

#include "actors/monitor/rows/census_rows.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/cluster/troubled_files.h"

namespace dfs {

// What the leader makes of AcceptLoss.
struct GiveUpLost {
  std::vector<GroupId> bands = {};
  uint64_t files = 0;
  DFS_NUMBERED_MESSAGE(GiveUpLost, 554, bands, files)
};
Result<LossAccepted> give_up_lost(VersionedRows& rows, const GiveUpLost& command);

// Sets or clears ObjectRow::given_up.
struct NoteGivenUp {
  std::vector<ObjectId> lost = {};
  std::vector<ObjectId> regained = {};
  DFS_NUMBERED_MESSAGE(NoteGivenUp, 555, lost, regained)
};
Result<Done> note_given_up(VersionedRows& rows, const NoteGivenUp& command);

// The verdict on suspect bands, of a count that began after the entry `as_of`.
struct NoteCensus {
  LogIndex as_of = 0;
  std::vector<GroupId> sound = {};
  std::vector<GroupId> harmed = {};
  DFS_NUMBERED_MESSAGE(NoteCensus, 556, as_of, sound, harmed)
};
Result<Done> note_census(VersionedRows& rows, const NoteCensus& command);

}  // namespace dfs
