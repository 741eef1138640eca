// What the living cluster does for a head that rescues files.
#pragma once

#include "actors/monitor/cluster/symptom.h"
#include "actors/monitor/rescue/rows.h"
#include "actors/monitor/tree/tree.h"

namespace dfs::rescue {

// Operations.
Result<RescueNoted> commit_rescue(VersionedRows& rows, const CommitRescue& request);
Result<RescueNoted> note_rescue(VersionedRows& rows, const NoteRescue& request);

// Questions.
Result<ForkFound> find_fork(Rows& rows, const FindFork& request, const Requester& who);
Result<RescueCompared> compare_rescue(Rows& rows, const CompareRescue& request);  // without grants
Result<SymptomList> rescue_symptoms(Rows& rows, int64_t now_ms);

// /lost+found, unless that name is taken or closed to users. The directory may be missing.
Result<Place> find_rescue_directory(Rows& rows);

}  // namespace dfs::rescue
