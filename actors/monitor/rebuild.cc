// What the leader does, and leaves alone, while its cluster is being rebuilt.
#include "actors/monitor/monitor_state.h"

namespace dfs {

// A cluster that does not know yet what it has must not change files, nodes or groups.
bool Monitor::State::is_refused_for_rebuild(const Envelope& envelope) {
  const RequestRule* const rule = rule_of(envelope.header.type);
  if (!cluster().rebuilding() || rule == nullptr || rule->while_rebuilding) return false;
  refuse(envelope, {Code::denied,
                    "the cluster is being rebuilt from its storage nodes and cannot be changed "
                    "yet; run dfsctl rebuild"});
  return true;
}

// A node that outlived the heads still has their map, and takes none that is older.
void Monitor::State::outgrow(Epoch known) {
  if (!serving() || !cluster().rebuilding() || reign.raising) return;
  if (known < cluster().map().epoch) return;
  reign.raising = true;
  propose(RaiseEpoch{known}, [this](const Result<Outcome>& outcome) {
    reign.raising = false;
    if (!outcome) command_failed("RaiseEpoch", outcome.error());
  });
}

Result<RebuildStatus> Monitor::State::rebuild_status(Rows& rows) const {
  auto row = rows.get<RebuildRow>(keys::rebuild());
  if (!row) return row.error();
  const RebuildRow rebuild = row->value_or(RebuildRow());
  return RebuildStatus{rebuild.active, cluster().map().cluster, rebuild.groups, rebuild.files,
                       rebuild.lost};
}

}  // namespace dfs
