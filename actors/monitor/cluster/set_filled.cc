#include <algorithm>

#include "actors/monitor/cluster/band_rows.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/rows/census_rows.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

enum class FillReach : uint8_t { too_few, all_holders, complete_source };

// Whether the fill has seen all that the band has acknowledged: one of its sources is complete, or
// it has asked every holder. A complete sibling is enough, because it lists all blocks. The fill
// has restored each of them, or has counted it as unreadable.
FillReach reach_of(const std::vector<GroupRow>& band, uint32_t own_slot,
                   const GroupFilled& filled) {
  bool all = true;
  for (const GroupRow& slot : band) {
    for (const NodeId node : holders(slot)) {
      const bool own = slot.slot == own_slot;
      if (own && node == filled.node) continue;
      const bool source =
          own ? includes(filled.sources, node)
              : std::ranges::count(filled.siblings, SlotHolder{slot.slot, node}) > 0;
      if (source && is_complete(slot, node)) return FillReach::complete_source;
      all = all && source;
    }
  }
  return all ? FillReach::all_holders : FillReach::too_few;
}

}  // namespace

Result<Done> set_filled(VersionedRows& rows, const SetFilled& request) {
  Epoch epoch = 0;  // of the map, grown with the first group that changes
  for (const GroupFilled& filled : request.filled) {
    auto row = rows.get<GroupRow>(keys::group(filled.group));
    if (!row) return row.error();
    if (!*row) continue;
    GroupRow& group = **row;
    const auto lack = std::find_if(group.lacking.begin(), group.lacking.end(),
                                   [&](const Lack& its) { return its.node == filled.node; });
    if (lack == group.lacking.end() || lack->since > filled.as_of) continue;
    DFS_VALUE(const std::vector<GroupRow> band, band_of(rows, filled.group, group));
    // The leader names a node as its own source if it has found each live block there.
    const bool is_proven = rows.level() >= kFencingLevel && includes(filled.sources, filled.node);
    const FillReach reach = reach_of(band, group.slot, filled);
    if (!is_proven && reach == FillReach::too_few) continue;
    const bool has_all =
        is_proven || (reach == FillReach::complete_source && filled.unreadable == 0);
    if (!has_all && rows.level() >= kFencingLevel)
      DFS_CHECK(suspect_band(rows, filled.group - group.slot));
    group.lacking.erase(lack);
    if (epoch == 0) {
      auto grown = grow_map_epoch(rows);
      if (!grown) return grown.error();
      epoch = *grown;
    }
    rows.note("group-filled",
              {{"group", std::to_string(filled.group)}, {"node", std::to_string(filled.node)}});
    if (filled.unreadable > 0) {
      rows.note("blocks-unreadable", {{"group", std::to_string(filled.group)},
                                      {"node", std::to_string(filled.node)},
                                      {"blocks", std::to_string(filled.unreadable)}});
    }
    auto finished = finish_group_move(rows, filled.group, group, epoch);
    if (!finished) return finished.error();
    rows.put(keys::group(filled.group), std::move(group));
  }
  return Done{};
}

}  // namespace dfs
