#include "actors/monitor/status.h"

#include <algorithm>
#include <numeric>
#include <unordered_map>

#include "actors/monitor/cluster/class_view.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/cluster/tolerance.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/health/cluster_symptoms.h"
#include "actors/monitor/health/findings.h"
#include "actors/monitor/health/machine_list.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/operation_table.h"
#include "actors/monitor/recovery/holdings.h"
#include "actors/monitor/rescue/operations.h"
#include "actors/monitor/secrets/key_copies.h"
#include "actors/monitor/tallies/savings.h"
#include "actors/replica/laggards.h"

namespace dfs {

namespace {

void count_groups(const ClusterView& cluster, ClusterStatus& status) {
  for (const GroupView& group : cluster.map().groups) {
    const PoolView& pool = cluster.pool_of(group);
    if (pool.retired) continue;
    size_t up = 0;
    bool whole = true;
    for (const GroupView& slot : cluster.band_of(group)) {
      for (const NodeId node : slot.members) {
        up += cluster.is_up(node) ? 1 : 0;
        whole = whole && cluster.is_up(node);
      }
      whole = whole && slot.lacking.empty() && slot.leaving.empty();
    }
    if (whole && up >= pool.redundancy().nodes()) {
      ++status.groups_healthy;
    } else if (pool.redundancy().copies_on(up) >= pool.min_copies) {
      ++status.groups_degraded;
    } else {
      ++status.groups_down;
    }
  }
}

// Health is not "ok" while a file that lacked blocks after a restore is still there, or in a
// snapshot.
Result<std::string> missing_text(Rows& rows) {
  DFS_VALUE(const auto missing, rows.get<MissingRow>(keys::kMissing));
  size_t left = 0;
  if (!missing) return std::string();
  Pins pins(rows);
  if (!missing->files.empty()) DFS_CHECK(pins.load());
  for (const MissingFile& file : missing->files) {
    if (!file.row.bytes.empty()) {
      DFS_VALUE(const bool is_kept, is_kept_by_snapshot(rows, pins, file.row.bytes));
      left += is_kept ? 1 : 0;
      continue;
    }
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(file.ino)));
    left += inode && inode->version == file.version ? 1 : 0;
  }
  if (left == 0) return std::string();
  return std::to_string(left) + (left == 1 ? " file lacks" : " files lack") +
         " blocks since the restore; dfsctl restore-heads lists them";
}

// Fills in `health`, `reason` and `warnings`.
void put_into_words(const SymptomList& symptoms, ClusterStatus& status) {
  const auto halt = std::ranges::find_if(symptoms, [](const Symptom& each) {
    return each.ailment == Ailment::no_leader || each.ailment == Ailment::recovering;
  });
  for (const Symptom& each : symptoms) {
    if (each.told_as == ToldAs::warning) status.warnings.push_back(each.text);
    if (each.told_as == ToldAs::reason)
      status.reason += (status.reason.empty() ? "" : "; ") + each.text;
  }
  if (halt != symptoms.end()) status.reason = halt->text;
  const bool serves = halt == symptoms.end() && !status.nodes.empty() &&
                      status.groups_healthy + status.groups_degraded > 0;
  status.health = !serves ? "unavailable" : status.reason.empty() ? "ok" : "degraded";
}

}  // namespace

SymptomList HeadReports::symptoms_of_machines(const ClusterStatus& status) const {
  if (status.heads.leader == 0) {
    return {
        {Ailment::no_leader, "no head leads: too few of the heads are in contact with each other"}};
  }
  if (const std::string recovery = world_.guard.recovery_text(); !recovery.empty())
    return {{Ailment::recovering, recovery}};
  SymptomList found;
  // Only the leader hears from all heads.
  if (head_.service.serving()) note_absent_heads(head_, status, found);
  found += ailments(status);
  if (status.nodes.empty()) {
    found.push_back({Ailment::no_nodes, "no storage node has joined yet"});
    return found;
  }
  note_nodes(head_, status, found);
  note_groups(head_, status, found);
  if (reign_->repairs) found += reign_->repairs->troubles();
  return found;
}

Result<void> HeadReports::tell_health(Rows& rows, ClusterStatus& status) {
  const SymptomList watched = world_.watched(status);
  reign_->census.note_unreached(status.nodes);
  status.troubled_files = reign_->census.troubles();
  tell_tolerance(status);
  SymptomList found;
  note_troubled_files(status.troubled_files, found);
  DFS_VALUE(const std::string missing, missing_text(rows));
  if (!missing.empty()) found.push_back({Ailment::files_lost, missing});
  if (reign_->archiving) {
    status.archive = reign_->archiving->status();
    const std::string ailment = reign_->archiving->ailment();
    if (!ailment.empty()) found.push_back({Ailment::archive_old, ailment});
  }
  found += watched;
  DFS_VALUE(const SymptomList of_vault, reign_->vault.add_to(rows, status));
  found += of_vault;
  DFS_VALUE(const SymptomList of_rescues, rescue::rescue_symptoms(rows, head_.replica.time_ms()));
  found += of_rescues;
  found += symptoms_of_machines(status);
  found += reign_->jobs.runner().failing();
  note_risks(head_, status, found);
  put_into_words(found, status);
  status.machines = list_machines(head_, status);
  status.findings = findings_of(status, found, head_.replica.time_ms());
  return world_.add_times(status.findings);
}

void HeadReports::list_nodes(ClusterStatus& status) {
  std::unordered_map<NodeId, uint32_t> groups;
  for (const GroupView& group : head_.cluster.map().groups) {
    for (const NodeId node : group.members) ++groups[node];
  }
  for (const NodeView& node : head_.cluster.map().nodes) {
    const Heartbeat* heartbeat = head_.members.last(node.node);
    const Duration silent = head_.members.silence(node.node, head_.bus.now());
    status.nodes.push_back({node, heartbeat != nullptr ? *heartbeat : Heartbeat(),
                            static_cast<uint32_t>(silent / std::chrono::milliseconds(1)),
                            groups[node.node]});
    status.nodes.back().heartbeat.disks.clear();  // the machines have them
  }
}

void HeadReports::tell_tolerance(ClusterStatus& status) const {
  const ClusterView& cluster = head_.cluster;
  const MaintenanceRow* const row = cluster.maintenance(head_.replica.time_ms());
  if (row != nullptr) status.maintenance = {row->nodes, row->until_ms, row->by};
  if (!head_.service.serving()) return;  // only the leader hears from all heads
  const std::vector<HeadStatus>& heads = status.heads.heads;
  Absent absent =
      absent_now(cluster, head_.members, heads, head_.settings.down_after, head_.bus.now());
  absent.heads.merge(voters_behind(head_.replica));
  for (const NodeId node : status.maintenance.nodes) {
    absent = std::move(absent) + whole_machine(cluster, heads, *cluster.node(node));
  }
  for (const NodeStatus& node : status.nodes) {
    if (reports_new_losses(head_, node)) absent.nodes.insert(node.view.node);
  }
  status.may_fail = tolerance(cluster, heads, absent + unreached_among(status.nodes));
  const FileTroubles& files = status.troubled_files;
  if (status.may_fail.machines > 0 && (files.unreadable + files.lost > 0 || files.counting)) {
    status.may_fail = {
        .text = "no machine may fail now; some files may have no good copy within reach"};
  }
  if (row != nullptr) status.may_fail.text += "; the machine in maintenance counts as stopped";
}

void HeadReports::watch_ailments() {
  ClusterStatus now;
  list_nodes(now);
  for (Event& event : reign_->ailments.look(head_.replica.status().heads, now.nodes)) {
    world_.news.tell(std::move(event));
  }
}

Result<ClusterStatus> HeadReports::status(Rows& rows, const GetStatus&, const Requester&) {
  auto tree = rows.require<TreeRow>(keys::tree());
  if (!tree) return tree.error();
  const ClusterMap& map = head_.cluster.map();
  ClusterStatus status;
  status.cluster = map.cluster;
  status.epoch = map.epoch;
  status.monitor = head_.bus.address();
  status.applied = head_.replica.applied();
  status.uptime_ms =
      static_cast<uint64_t>((head_.bus.now() - world_.started) / std::chrono::milliseconds(1));
  status.files = tree->files;
  status.directories = tree->directories;
  status.authentication = world_.authority.authenticates();
  status.denied = world_.authority.denied();
  status.mounts = world_.lease_counts;
  status.mounts.leases = world_.leases.size();
  status.pools = map.pools;
  status.heads = head_.replica.status();
  auto content = rows.get<ContentRow>(keys::content());
  if (!content) return content.error();
  const ContentRow counts = content->value_or(ContentRow());
  status.content = {counts.live, counts.live_bytes, counts.dead, counts.dead_bytes};
  DFS_VALUE(status.savings, savings_of_pools(rows, head_.cluster));
  status.secure = head_.settings.secure;
  if (head_.replica.level() >= kServersLevel) {
    DFS_VALUE(status.unsaved_keys, are_unsaved(rows, head_.settings.head_keys));
  }
  if (head_.settings.socket_refusals) status.refused = head_.settings.socket_refusals();
  if (world_.lock) {
    DFS_VALUE(status.endings, world_.lock->endings());
  }
  list_nodes(status);
  count_groups(head_.cluster, status);
  status.incarnation = world_.guard.incarnation();
  DFS_CHECK(tell_health(rows, status));
  return status;
}

void HeadReports::on(const Envelope& envelope, const GetSpace&) {
  reign_->space.tell_report(envelope);
}

// The counts in the rows know neither the room for resident objects, nor which packs are due.
Result<Packing> HeadReports::packing(Rows& rows, const GetPacking& request, const Requester& who) {
  DFS_VALUE(const Packing stored, get_packing(rows, request, who));
  if (!stored.on || !who.admin || !who.below.empty()) return stored;
  Packing counts = small_load(head_).counts();
  counts.many_pools = stored.many_pools;
  for (const PoolView& pool : head_.cluster.map().pools) {
    DFS_VALUE(const auto tiny, due_tiny_packs(rows, {pool.id, packs_due_ms(head_)}));
    counts.to_rewrite += tiny.size();
  }
  return counts;
}

Result<RoomReply> HeadReports::room(Rows& rows, const GetRoom& request, const Requester& who) {
  const auto raw_room = [this](const std::string& disk_class) {
    const ClassView disks(head_.cluster, head_.members, disk_class);
    RoomReply raw;
    for (const NodeView& node : head_.cluster.map().nodes) {
      if (node.state != NodeState::up) continue;
      const ClassSpace space = disks.assumed_space(node);
      raw.bytes += space.total_bytes;
      const uint64_t kept = space.kept.for_repairs + space.kept.for_node;
      raw.bytes_free += space.free_bytes() - std::min(space.free_bytes(), kept);
    }
    return raw;
  };
  return get_room(rows, request, who, raw_room, head_.replica.status());
}

// Agents are in no log, and whoever leads has heard the same of them as any other head.
void HeadReports::on(const Envelope& envelope, const ListAgents&) {
  head_.service.answer_with(envelope, Result<AgentList>(agents_.list(head_.bus.now())));
}

std::map<std::string, uint64_t> HeadReports::requests_about_files() {
  std::map<std::string, uint64_t> by_head;
  const CountsList heard = counts_.list("monitor", head_.bus.now());
  for (const ActorCounts& actor : heard.actors) {
    if (!actor.actor.starts_with("monitor/")) break;
    uint64_t& sum = by_head[actor.actor];
    for (const RequestCounts& request : actor.requests) {
      const OperationRow* const row = request_row(request.type);
      if (row == nullptr ||
          (row->access != Access::users && row->access != Access::heads_or_users)) {
        continue;
      }
      sum = std::accumulate(request.answers.classes.begin(), request.answers.classes.end(), sum);
    }
  }
  return by_head;
}

void HeadReports::on(const Envelope& envelope, const GetCounts& request) {
  head_.service.answer_with(envelope,
                            Result<CountsList>(counts_.list(request.after, head_.bus.now())));
}

}  // namespace dfs
