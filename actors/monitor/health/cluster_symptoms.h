// What speaks against the health in the map, the heartbeats and the counts of a status.
#pragma once

#include "actors/monitor/cluster/symptom.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

// Each one appends to `found`.
void note_troubled_files(const FileTroubles& files, SymptomList& found);
void note_absent_heads(const Leadership& leader, const ClusterStatus& status, SymptomList& found);
void note_nodes(const Leadership& head, const ClusterStatus& status, SymptomList& found);
void note_groups(const Leadership& head, const ClusterStatus& status, SymptomList& found);
// What does not hurt yet.
void note_risks(const Leadership& head, const ClusterStatus& status, SymptomList& found);

// The groups show a loss only after the next round of the repairs.
bool reports_new_losses(const Leadership& head, const NodeStatus& node);

}  // namespace dfs
