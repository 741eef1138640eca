#include "actors/monitor/census/commands.h"

#include "actors/monitor/rows/recovery_rows.h"

namespace dfs {

namespace {

Result<void> set_given_up(VersionedRows& rows, ObjectId id, bool is_given_up) {
  DFS_VALUE(auto object, rows.get<ObjectRow>(keys::object(id)));
  if (!object || !object->has_own_bytes()) return {};
  object->given_up = is_given_up;
  rows.put(keys::object(id), std::move(*object));
  return {};
}

}  // namespace

Result<LossAccepted> give_up_lost(VersionedRows& rows, const GiveUpLost& command) {
  if (command.bands.empty()) return LossAccepted();
  for (const GroupId band : command.bands) {
    DFS_CHECK(suspect_band(rows, band, true));
    if (band != kBandOfAbsent)
      rows.put(keys::numbered(keys::kGivenUpBands, band), SuspectRow{band});
  }
  rows.erase<MissingRow>(keys::kMissing);  // the census still counts those that are only away
  rows.note("files-given-up", {{"files", std::to_string(command.files)}});
  return LossAccepted{command.files};
}

Result<Done> note_given_up(VersionedRows& rows, const NoteGivenUp& command) {
  for (const ObjectId id : command.lost) DFS_CHECK(set_given_up(rows, id, true));
  for (const ObjectId id : command.regained) DFS_CHECK(set_given_up(rows, id, false));
  return Done{};
}

Result<Done> note_census(VersionedRows& rows, const NoteCensus& command) {
  for (const GroupId band : command.sound) {
    DFS_VALUE(const auto row, rows.get<SuspectRow>(keys::suspect(band)));
    if (row && row->since <= command.as_of) rows.erase<SuspectRow>(keys::suspect(band));
  }
  for (const GroupId band : command.harmed) {
    DFS_VALUE(const auto row, rows.get<SuspectRow>(keys::suspect(band)));
    const LogIndex since = row ? row->since : 0;
    if (since <= command.as_of) rows.put(keys::suspect(band), SuspectRow{band, since});
  }
  return Done{};
}

}  // namespace dfs
