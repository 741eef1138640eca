#include <algorithm>
#include <set>

#include "actors/monitor/cluster/band_rows.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/cluster/moves.h"
#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

// Whether all of them are nodes of this cluster, each named once.
Result<bool> are_nodes(VersionedRows& rows, const std::vector<NodeId>& members) {
  if (members.empty() || members.size() > kReplicasMax) return false;
  if (std::set<NodeId>(members.begin(), members.end()).size() != members.size()) return false;
  for (const NodeId member : members) {
    auto row = rows.get<NodeRow>(keys::node(member));
    if (!row) return row.error();
    if (!*row) return false;
  }
  return true;
}

// A command moves a group once.
Result<std::vector<GroupMembers>> possible_moves(VersionedRows& rows, const MoveGroups& request) {
  std::vector<GroupMembers> moves;
  std::set<GroupId> moved;
  for (const GroupMove& move : request.moves) {
    DFS_VALUE(const auto group, rows.get<GroupRow>(keys::group(move.group)));
    if (!group || group->epoch != move.epoch || group->members == move.members) continue;
    DFS_VALUE(const bool known, are_nodes(rows, move.members));
    if (known && moved.insert(move.group).second) moves.push_back({move.group, move.members});
  }
  DFS_CHECK(keep_slots_apart(rows, moves));
  return moves;
}

}  // namespace

void move_to(GroupRow& group, const std::vector<NodeId>& members, LogIndex index) {
  for (const NodeId member : members) {
    if (!is_holder(group, member)) become_lacking(group, member, index);
  }
  const std::vector<NodeId> before = holders(group);
  group.members = members;
  group.leaving.clear();
  for (const NodeId node : before) {
    if (!includes(members, node)) group.leaving.push_back(node);
  }
  std::sort(group.leaving.begin(), group.leaving.end());
}

Result<Done> move_groups(VersionedRows& rows, const MoveGroups& request) {
  Epoch epoch = 0;  // of the map, grown with the first group that changes
  size_t changed = 0;
  DFS_VALUE(const std::vector<GroupMembers> moves, possible_moves(rows, request));
  for (const GroupMembers& move : moves) {
    if (epoch == 0) {
      auto grown = grow_map_epoch(rows);
      if (!grown) return grown.error();
      epoch = *grown;
    }
    DFS_VALUE(GroupRow group, rows.require<GroupRow>(keys::group(move.group)));
    move_to(group, move.members, rows.index());
    group.epoch = epoch;
    // A move back to nodes that lack nothing is over at once.
    auto finished = finish_group_move(rows, move.group, group, epoch);
    if (!finished) return finished.error();
    rows.put(keys::group(move.group), std::move(group));
    ++changed;
  }
  if (changed > 0) {
    rows.note("groups-changed", {{"groups", std::to_string(changed)},
                                 {"epoch", std::to_string(epoch)},
                                 {"reason", request.reason}});
  }
  return Done{};
}

}  // namespace dfs
