#include "actors/monitor/census/suspicion.h"

#include "actors/monitor/leader/block_lists.h"
#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/rows/vault_rows.h"

namespace dfs {

namespace {

void add_facts_of_holders(const Leadership& head, const std::set<NodeId>& unreached,
                          const GroupView& band, Suspicion& found) {
  const Heartbeat none;
  for (const GroupView& slot : head.cluster.band_of(band)) {
    for (const NodeId node : all_holders_of(slot)) {
      const Heartbeat* const last = head.members.last(node);
      const Heartbeat& beat = last != nullptr ? *last : none;
      const uint64_t answers = head.cluster.is_up(node) && !unreached.contains(node) ? 1 : 0;
      found.facts.insert(Suspicion::Fact{band.group, node, answers, beat.boot, beat.losses,
                                         beat.blocks_bad, beat.directories_failed});
    }
  }
}

}  // namespace

Result<Suspicion> Suspicion::of(const Leadership& head, const std::set<NodeId>& unreached) {
  Suspicion found;
  const std::function is_good = [&](const GroupView& slot, NodeId node) {
    return is_good_holder(head.cluster, head.members, slot, node) && !unreached.contains(node);
  };
  for (const GroupView& group : head.cluster.map().groups) {
    if (group.slot == 0 && group.used && !has_enough_holders(head.cluster, group, is_good))
      found.bands.insert(group.group);
  }
  Rows rows(head.table);
  DFS_VALUE(const auto vault, rows.get<VaultRow>(keys::kVault));
  if (vault && vault->lost.objects > 0) {
    found.bands.insert(kBandOfAbsent);
    found.facts.insert(Fact{kBandOfAbsent, 0, 0, vault->lost.objects});
  }
  found.alarms = !found.bands.empty();
  DFS_VALUE(const auto suspects, rows_with_prefix<SuspectRow>(rows, keys::kSuspects));
  for (const SuspectRow& mark : suspects) {
    found.bands.insert(mark.band);
    found.marks[mark.band] = mark;
    found.facts.insert(Fact{mark.band, 0, mark.since});
    found.alarms = found.alarms || !mark.accepts;
  }
  for (const GroupId id : found.bands) {
    found.facts.insert(Fact{id});
    if (const GroupView* const band = head.cluster.group(id))
      add_facts_of_holders(head, unreached, *band, found);
  }
  return found;
}

}  // namespace dfs
