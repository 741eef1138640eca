#include "actors/monitor/health/cluster_symptoms.h"

#include "actors/common/disk_hang.h"
#include "actors/common/fill_room.h"
#include "actors/monitor/cluster/class_view.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/cluster/tolerance.h"
#include "actors/monitor/leader/repairs.h"
#include "actors/replica/laggards.h"

namespace dfs {

namespace {

std::string blocks_text(uint64_t count) {
  return std::to_string(count) + (count == 1 ? " block" : " blocks");
}

Symptom of_node(const NodeStatus& node, Ailment ailment, const std::string& text,
                ToldAs told_as = ToldAs::reason) {
  const NodeView& view = node.view;
  return {ailment, "storage/" + std::to_string(view.node) + " at " + view.endpoint + " " + text,
          told_as, view.node};
}

Symptom of_node_that_is_down(const ClusterStatus& status, const NodeStatus& node) {
  Symptom down = of_node(node, Ailment::node_down,
                         "is down, silent for " + std::to_string(node.silent_ms / 1000) + " s");
  down.age_ms = node.silent_ms;
  if (has_hanging_disk(node.heartbeat)) {
    down.ailment = Ailment::disk_hangs;
    down.text += ", because a disk hangs";
  } else if (has_slow_disk(node.heartbeat)) {
    down.ailment = Ailment::disk_slow;
    down.text += ", and a disk is very slow";
  }
  if (node.view.standing == NodeStanding::out) down.text += ", and was given up";
  if (includes(status.maintenance.nodes, node.view.node)) down.text += ", in maintenance";
  return down;
}

void note_node_that_is_up(const Leadership& head, const NodeStatus& node, SymptomList& found) {
  const Heartbeat& beat = node.heartbeat;
  const auto add = [&](Ailment ailment, const std::string& text) {
    found.push_back(of_node(node, ailment, text));
  };
  if (beat.directories_failed != 0) {
    add(Ailment::disk_failed, "has lost " + std::to_string(beat.directories_failed) + " of its " +
                                  std::to_string(beat.directories) + " disks");
  }
  if (!beat.accepts_writes && !beat.all_disks_failed()) add(Ailment::disk_full, "is full");
  if (has_hanging_disk(beat)) {
    add(Ailment::disk_hangs, "has a disk that hangs");
  } else if (has_slow_disk(beat)) {
    found.push_back(
        of_node(node, Ailment::disk_slow, "has a very slow disk", ToldAs::finding_only));
  }
  if (beat.blocks_bad != 0) {
    add(Ailment::blocks_damaged,
        "has " + blocks_text(beat.blocks_bad) + " with damage that is not repaired");
  }
  if (beat.blocks_stranded != 0) {
    add(Ailment::copies_missing, "is a former holder, and may have the only good copy of " +
                                     blocks_text(beat.blocks_stranded));
  }
  if (reports_new_losses(head, node)) add(Ailment::blocks_damaged, "may lack blocks");
}

// What is being copied, and where it is most urgent.
void note_repairs(const ClusterView& cluster, SymptomList& found) {
  size_t repaired = 0;
  std::vector<GroupId> single;
  std::vector<GroupId> lost;
  for (const GroupView& group : cluster.map().groups) {
    repaired += group.lacking.empty() && group.leaving.empty() ? 0 : 1;
    if (!group.used || group.slot != 0) continue;
    const size_t complete = Repairs::complete_live(cluster, group);
    if (complete == 0) lost.push_back(group.group);
    if (complete == 1 && cluster.pool_of(group).replicas > 1) single.push_back(group.group);
  }
  const auto add = [&](std::string text) {
    found.push_back({Ailment::copies_missing, std::move(text)});
  };
  if (repaired > 0) {
    add(std::to_string(repaired) + (repaired == 1 ? " group is" : " groups are") +
        " being repaired");
  }
  if (!single.empty()) add("only one complete copy can be reached of group " + enumerated(single));
  if (!lost.empty()) add("no complete copy can be reached of group " + enumerated(lost));
}

// The used bytes of a disk include those of other programs. So the share of the blocks limits them.
void note_tight_repair(const ClassView& disks, const ClusterStatus& status, SymptomList& found) {
  struct Load {
    NodeId node = 0;
    double blocks = 0;
    uint64_t used = 0;
    uint64_t room = 0;
  };
  std::map<std::string, Load> machines;
  Load all;
  for (const NodeStatus& node : status.nodes) {
    const std::optional<ClassSpace> space = disks.space(node.view.node);
    if (!space || !disks.is_on(node.view) || node.view.standing != NodeStanding::in) continue;
    for (Load* const load : {&all, &machines[machine_of(node.view)]}) {
      load->node = node.view.node;
      load->blocks += static_cast<double>(node.heartbeat.blocks);
      load->used += space->used_bytes;
      load->room += room_for_fills(*space);
    }
  }
  uint64_t copies = 0;  // 0: no pool has a spare machine, so nothing would be repaired
  for (const PoolView& pool : status.pools) {
    if (!pool.retired && pool.disk_class == disks.name() &&
        pool.redundancy().nodes() < machines.size())
      copies = std::max<uint64_t>(copies, pool.replicas);
  }
  const double block_bytes =
      static_cast<double>(copies * status.content.live_bytes) / std::max(all.blocks, 1.0);
  for (const auto& [name, load] : machines) {
    const uint64_t bytes = std::min(load.used, static_cast<uint64_t>(block_bytes * load.blocks));
    if (bytes <= all.room - load.room) continue;
    found.push_back({Ailment::repair_would_not_fit,
                     name + " has about " + amount(bytes) + ", and the others have room for " +
                         amount(all.room - load.room),
                     ToldAs::finding_only, load.node});
  }
}

}  // namespace

bool reports_new_losses(const Leadership& head, const NodeStatus& node) {
  if (node.heartbeat.losses == 0) return false;
  Rows rows(head.table);
  const auto row = rows.require<NodeRow>(keys::node(node.view.node));
  return !row || has_new_losses(*row, &node.heartbeat);
}

void note_troubled_files(const FileTroubles& files, SymptomList& found) {
  const auto number = [](uint64_t count) {
    return std::to_string(count) + (count == 1 ? " file" : " files");
  };
  if (files.lost > 0)
    found.push_back(
        {Ailment::files_lost, number(files.lost) + (files.lost == 1 ? " is lost" : " are lost")});
  if (files.unreadable > 0)
    found.push_back({Ailment::files_unreadable, number(files.unreadable) + " cannot be read"});
  if (files.counting)
    found.push_back({Ailment::copies_missing, "the leader looks for files that cannot be read"});
}

void note_absent_heads(const Leadership& leader, const ClusterStatus& status, SymptomList& found) {
  const std::set<MemberId> stuck = stuck_members(leader.replica, leader.bus.now());
  const std::set<MemberId> behind = voters_behind(leader.replica);
  for (const HeadStatus& head : status.heads.heads) {
    Symptom absent{.ailment = Ailment::head_silent,
                   .text = "monitor/" + std::to_string(head.head) + " at " + head.endpoint,
                   .head = head.head};
    const std::string time = std::to_string(head.silent_ms / 1000) + " s";
    if (std::chrono::milliseconds(head.silent_ms) >= leader.settings.down_after) {
      absent.text += stuck.contains(head.head)
                         ? " has stored nothing in time for " + time + ": check its disk"
                         : " is silent for " + time;
      absent.age_ms = head.silent_ms == UINT32_MAX ? 0 : head.silent_ms;
    } else if (behind.contains(head.head)) {
      absent.ailment = Ailment::head_behind;
      absent.text += " lacks changes, and catches up";
    } else {
      continue;
    }
    found.push_back(std::move(absent));
  }
}

void note_nodes(const Leadership& head, const ClusterStatus& status, SymptomList& found) {
  for (const NodeStatus& node : status.nodes) {
    if (node.view.state == NodeState::down) {
      found.push_back(of_node_that_is_down(status, node));
    } else {
      note_node_that_is_up(head, node, found);
    }
  }
  if (const uint32_t copies = head.cluster.pool(0).replicas; status.nodes.size() < copies) {
    found.push_back({Ailment::too_few_machines,
                     "there are fewer storage nodes (" + std::to_string(status.nodes.size()) +
                         ") than copies asked for (" + std::to_string(copies) + ")"});
  }
  found += class_troubles(head.cluster, head.members);
}

void note_groups(const Leadership& head, const ClusterStatus& status, SymptomList& found) {
  const auto of_all = [&](uint32_t some) {
    return std::to_string(some) + " of " + std::to_string(head.cluster.map().groups.size()) +
           " groups";
  };
  if (status.groups_degraded > 0) {
    found.push_back(
        {Ailment::copies_missing,
         of_all(status.groups_degraded) + " have fewer live and complete copies than asked for"});
  }
  note_repairs(head.cluster, found);
  if (status.groups_down > 0) {
    found.push_back({Ailment::writes_refused,
                     of_all(status.groups_down) + " have too few live copies to be written"});
  }
}

void note_risks(const Leadership& head, const ClusterStatus& status, SymptomList& found) {
  if (status.groups_degraded + status.groups_down == 0) {
    for (const ClassView& disks : ClassView::all(head.cluster, head.members))
      note_tight_repair(disks, status, found);
  }
  for (const Ending& ending : status.endings) {
    if (ending.kind == "certificate") continue;  // any stranger can report one in that way
    found.push_back({Ailment::token_ends,
                     "the " + ending.kind + " \"" + ending.name + "\" of " + ending.user +
                         " ends within seven days",
                     ToldAs::finding_only});
  }
  if (status.unsaved_keys)
    found.push_back({Ailment::keys_unsaved, "the keys are not saved", ToldAs::finding_only});
}

}  // namespace dfs
