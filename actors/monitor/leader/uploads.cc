#include "actors/monitor/leader/uploads.h"

#include <algorithm>

#include "actors/monitor/cluster/bands.h"
#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/content/replacement.h"
#include "actors/monitor/content/whole_blocks.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/rows/vault_rows.h"
#include "actors/monitor/tree/quotas.h"
#include "actors/monitor/tree/tree.h"
#include "actors/monitor/tree/under_locks.h"
#include "messages/erasure/cells.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr uint64_t kObjectsReserved = 4096;
constexpr size_t kWaitingPlansMax = 4096;
constexpr uint64_t kHintMax = 1ull << 62;  // what a writer says of the size may be anything
constexpr uint64_t kBandsPlanned = 16;     // the route of a band is long

// The writer shows this to the nodes in place of the bare key, as it does in an encrypted pool.
Blob key_for_transit(const Leadership& head, const PlanFile& request, ObjectId pack) {
  const std::string transit_key = head.settings.transit_key();
  if (transit_key.empty() || request.key.bytes.empty() || head.replica.level() < kServersLevel) {
    return {};
  }
  return into_transit(transit_key, pack, request.key, head.settings.random_bytes);
}

// So a small client needs no cipher but that of the parts.
Blob sealed_path_for(const Leadership& head, const PlanFile& request, ObjectId object) {
  if (request.codes || request.pack || request.in != 0) return {};
  return {wrap(key_of_paths(request.key.bytes), path_purpose(object), request.path,
               head.settings.random_bytes)};
}

}  // namespace

// A range is asked for while the previous one still lasts, so that uploads wait for none but the
// first. What a leader did not hand out before it ends is never used: ids are plentiful.
void UploadKeeper::reserve_objects() {
  if (reserving_ || next_ids_.count > 0) return;
  reserving_ = true;
  head_.service.propose(ReserveObjects{kObjectsReserved}, [this](Result<Outcome> outcome) {
    reserving_ = false;
    if (!outcome) {
      head_.command_failed("ReserveObjects", outcome.error());
      return refuse_waiting_plans(outcome.error());
    }
    auto range = decode<ObjectRange>(outcome->body);
    DFS_ASSERT(range.ok() && range->count > 0);
    (ids_.count == 0 ? ids_ : next_ids_) = *range;
    if (next_ids_.count == 0) reserve_objects();
    retry_waiting_plans();
  });
}

ObjectId UploadKeeper::take_id() {
  const ObjectId id = ids_.first++;
  if (--ids_.count == 0) ids_ = std::exchange(next_ids_, {});
  reserve_objects();
  return id;
}

Result<ObjectId> UploadKeeper::begin_own_upload() {
  reserve_objects();
  if (ids_.count > 0 && leases_.renew(ids_.first, superuser())) return take_id();
  return Error{Code::busy, "too many uploads are under way"};
}

bool UploadKeeper::must_wait(const PlanFile& request) const {
  return regrouping_.proposing() || (request.object == 0 && ids_.count == 0);
}

void UploadKeeper::plan(const Envelope& envelope, const PlanFile& request, const Requester& who) {
  regrouping_.hurry();
  if (!must_wait(request)) return plan_now(envelope, request, who);
  const auto own = std::ranges::count_if(
      waiting_plans_, [&](const WaitingPlan& each) { return each.who.uid == who.uid; });
  if (!has_fair_share(static_cast<uint64_t>(own), waiting_plans_.size(), kWaitingPlansMax)) {
    return head_.service.refuse(
        envelope, Error{Code::busy, "too many uploads begin at once; try again", {}, 100});
  }
  waiting_plans_.push_back({origin_of(envelope), request, who});
  reserve_objects();
}

void UploadKeeper::retry_waiting_plans() {
  while (!waiting_plans_.empty() && !must_wait(waiting_plans_.front().request)) {
    const WaitingPlan waiting = std::move(waiting_plans_.front());
    waiting_plans_.pop_front();
    plan_now(waiting.envelope, waiting.request, waiting.who);
  }
}

void UploadKeeper::refuse_waiting_plans(const Error& error) {
  for (const WaitingPlan& waiting : std::exchange(waiting_plans_, {})) {
    head_.service.refuse(waiting.envelope, error);
  }
}

void UploadKeeper::plan_now(const Envelope& envelope, const PlanFile& request,
                            const Requester& who) {
  PlanFileReply reply;
  Rows plain(head_.table);
  GuardedRows guarded(plain, recalls_.leases());
  // No queued change of a mount alters a pool, so the plan of a pack recalls no lease.
  auto pool = pool_of_plan(request.pack ? plain : guarded.rows, request, who, reply.path);
  if (const Result<void> free = recalls_.judge(guarded); !free) pool = free.error();
  if (!pool) return head_.service.refuse(envelope, pool.error());
  const bool is_whole = pool->code.is_set() && !request.codes;
  if (is_whole && (request.pack || request.moves || !head_.cluster.serves_whole_blocks())) {
    return head_.service.refuse(envelope, needs_shard_writer(*pool));
  }
  if (request.encrypts && !pool->encrypted && head_.replica.level() < kServersLevel) {
    return head_.service.refuse(
        envelope,
        {Code::unsupported, "encryption in a plain pool needs a newer version on all heads"});
  }
  if (request.replaces) {
    const Replacement kind = request.moves ? Replacement::move : Replacement::repack;
    pool->min_copies = copies_to_replace(head_.cluster, *pool, kind);
  }
  uint64_t block_bytes = head_.settings.block_bytes;
  if (pool->code.is_set() && !is_whole) block_bytes = coded_block_bytes(pool->code, block_bytes);
  if (request.block_bytes != 0) block_bytes = request.block_bytes;
  reply.frames = pool->frames && request.frames && head_.cluster.serves_frames();
  reply.compress = reply.frames && pool->compress && !request.moves;
  // A later plan of an upload must keep its blocks.
  if (reply.compress && request.object == 0)
    block_bytes = std::min(block_bytes, kCompressedBlockBytesMax);
  auto groups = choose_groups(request, *pool, block_bytes);
  if (groups.code() == Code::no_space && !request.replaces)
    return space_.refuse_full(envelope, groups.error(), who);
  if (!groups) return head_.service.refuse(envelope, groups.error());
  reply.object = request.object;
  if (reply.object == 0) {
    auto wrapped = pool_keys_.wrap_key(request, *pool, ids_.first);
    if (!wrapped) return head_.service.refuse(envelope, wrapped.error());
    reply.wrapped_key = std::move(*wrapped);
    if (pool->encrypted) reply.sealed_path = sealed_path_for(head_, request, ids_.first);
    if (request.pack && !pool->encrypted)
      reply.wrapped_key = key_for_transit(head_, request, ids_.first);
    reply.object = take_id();
  }
  if (!leases_.renew(reply.object, who)) {
    return head_.service.refuse(
        envelope, Error{Code::busy, "too many uploads are under way; try again", {}, 1000});
  }
  reply.lease_ms = lease_ms();
  reply.grant = grants_.make(reply.object, BlockRight::write, who, *groups);
  reply.block_bytes = block_bytes;
  reply.replicas = pool->replicas;
  reply.code = pool->code;
  reply.min_copies = pool->min_copies;
  reply.groups = std::move(*groups);
  if (is_whole) plan_whole_blocks(reply);
  reply.locked = !check_free(locks_.locks(), request.under, {{request.path}}, who.user);
  head_.service.answer_with(envelope, Result<PlanFileReply>(std::move(reply)));
}

// What CommitFile would refuse anyway is refused before gigabytes are sent.
Result<PoolView> UploadKeeper::pool_of_plan(Rows& rows, const PlanFile& request,
                                            const Requester& who, std::string& path) {
  if (request.frees && !who.admin) {
    return because(reason::kRole, {Code::denied, "only heads use the room for repairs"});
  }
  if (request.object != 0) {
    DFS_CHECK(grants_.check_upload_of(who, request.object, request.grant));
    if (request.moves) return pool_of_move(rows, request, who);
    DFS_CHECK(grants_.check_not_content(rows, request.object));
  }
  if (request.pack) return pool_of_pack(rows, request, who);
  if (request.in == 0) {
    PlanFile first = request;
    if (request.parents) first.path = first_missing(rows, request.path);
    DFS_CHECK(check_target(rows, first, who));
    if (request.parents && !request.pool.empty()) {
      DFS_CHECK(other_pool_for(rows, request.path, request.pool));
      return head_.cluster.pool_or_default(request.pool);
    }
    DFS_VALUE(const std::string pool, pool_for(rows, first_missing(rows, request.path)));
    return head_.cluster.pool_or_default(pool);
  }
  DFS_VALUE(const Requester caller, admit(rows, who, request.as));
  DFS_VALUE(const Located file,
            locate_content(rows, {request.in, request.path}, caller, kMayWrite));
  DFS_VALUE(const std::string pool, pool_of_file(rows, file));
  if (file.inode.links > 0 && file.path.size() <= kPathBytesMax) path = file.path;
  return head_.cluster.pool_or_default(pool);
}

Result<PoolView> UploadKeeper::pool_of_move(Rows& rows, const PlanFile& request,
                                            const Requester& who) {
  if (!who.admin || who.read_only || !who.below.empty()) {
    return because(reason::kRole, {Code::denied, "only heads move objects"});
  }
  const PoolView& pool = head_.cluster.pool_or_default(request.pool);
  DFS_VALUE(const std::vector<ObjectMove> moves, moves_under_way(rows));
  if (std::ranges::count(moves, ObjectMove{request.object, pool.id}) > 0) return pool;
  DFS_VALUE(const auto object, rows.get<ObjectRow>(keys::object(request.object)));
  if (object && object->absence == Absence::in_vault) return pool;
  if (!object && leases_.holds(request.object)) return pool;  // of begin_own_upload()
  DFS_VALUE(const auto saved, rows.get<SavedRow>(keys::saved(request.object)));
  if (object && saved) return pool;  // the vault heals it
  return Error{Code::conflict, "no move of the object to that pool is under way"};
}

// The commit checks the rights for each file.
Result<PoolView> UploadKeeper::pool_of_pack(Rows& rows, const PlanFile& request,
                                            const Requester& who) {
  if (!request.pool.empty()) {
    if (!who.admin || who.read_only || !who.below.empty()) {
      return because(reason::kRole, {Code::denied, "only heads and administrators name a pool"});
    }
    return head_.cluster.pool_or_default(request.pool);
  }
  if (request.in == 0) {
    PlanFile first = request;
    first.size = 0;
    if (request.parents) first.path = first_missing(rows, request.path);
    DFS_CHECK(check_target(rows, first, who));
    DFS_VALUE(const std::string pool, pool_for(rows, first.path));
    return head_.cluster.pool_or_default(pool);
  }
  DFS_VALUE(const Located above, locate(rows, At{request.in}, with_all_rights(who)));
  DFS_CHECK(who.read_only ? check_changes(who, above.path) : check_within(who, above.path));
  DFS_VALUE(const std::string inherited, pool_of_file(rows, above));
  return head_.cluster.pool_or_default(above.inode.pool.empty() ? inherited : above.inode.pool);
}

Result<void> UploadKeeper::check_target(Rows& rows, const PlanFile& request, const Requester& who) {
  DFS_CHECK(check_changes(who, request.path));
  auto place = find_place(rows, request.path, who);
  if (!place) return place.error();
  if (place->is_directory()) {
    return error_at(Code::is_directory, "a directory has that name", request.path);
  }
  const uint64_t known = request.size == UINT64_MAX ? 0 : request.size;
  const auto size = static_cast<int64_t>(std::min(known, kHintMax));
  if (!place->entry) {
    DFS_CHECK(check_may_add(rows, place->parent, who, request.path));
    return check_room(rows, place->parent, who.uid, {size, 1});
  }
  DFS_CHECK(check_regular(place->entry->type, request.path));
  auto inode = rows.require<InodeRow>(keys::inode(place->entry->ino));
  if (!inode) return inode.error();
  DFS_CHECK(check_rights(who, *inode, kMayWrite, request.path));
  return check_room(rows, place->parent, inode->uid, {size - usage_of(*inode).bytes, 0});
}

Result<std::vector<GroupRoute>> UploadKeeper::choose_groups(const PlanFile& request,
                                                            const PoolView& pool,
                                                            uint64_t block_bytes) {
  const ClusterMap& map = head_.cluster.map();
  // A node that has not told yet counts like the emptiest that has: to take its whole size for free
  // would send it everything.
  const ClassView disks(head_.cluster, head_.members, pool.disk_class);
  uint64_t most_free = 1;
  for (const NodeView& node : map.nodes) {
    most_free = std::max(most_free, disks.free_bytes(node.node).value_or(0));
  }
  const std::vector<NodeId> full = nodes_without_room(request, pool, block_bytes);
  std::vector<TargetNode> targets;
  for (const NodeView& node : map.nodes) {
    const bool live = node.state == NodeState::up && std::ranges::count(full, node.node) == 0;
    targets.push_back({node.node, live, disks.free_bytes(node.node).value_or(most_free),
                       node.standing == NodeStanding::in});
  }
  std::vector<GroupView> of_pool;
  for (const GroupView& group : map.groups) {
    if (map.pools.size() > 1 && group.pool == pool.id) of_pool.push_back(group);
  }
  if (pool.code.is_set()) of_pool = join_bands(of_pool);
  const std::vector<GroupView>& groups = map.pools.size() > 1 ? of_pool : map.groups;
  // A writer without codes counts nodes.
  const uint32_t asked =
      request.codes ? request.copies : pool.redundancy().copies_on(request.copies);
  const uint32_t copies = std::max(pool.min_copies, asked);
  const uint32_t nodes = pool.redundancy().nodes_for(copies);
  LayoutRequest layout;
  layout.blocks = request.size / block_bytes + (request.size % block_bytes != 0 ? 1 : 0);
  if (pool.code.is_set()) layout.blocks = std::min(layout.blocks, kBandsPlanned);
  layout.replicas = pool.redundancy().nodes();
  layout.min_copies = nodes;
  layout.avoid = request.avoid;
  if (const GroupBytes& crowded = growth_.crowding().full; !crowded.empty()) {
    layout.is_full = [&crowded](GroupId group) { return crowded.contains(group); };
  }
  std::vector<GroupRoute> routes;
  const auto chosen = choose_layout(targets, groups, layout, [this] { return head_.bus.random(); });
  for (const GroupId group : chosen) {
    routes.push_back(route_for(group, request, nodes, full));
    regrouping_.note_plan(group);
  }
  if (routes.empty()) return nowhere_to_write(pool, copies, full);
  return routes;
}

std::vector<NodeId> UploadKeeper::nodes_without_room(const PlanFile& request, const PoolView& pool,
                                                     uint64_t block_bytes) const {
  const PoolRoom room(head_.cluster, head_.members, pool, request.frees);
  std::vector<NodeId> full;
  for (const NodeView& node : head_.cluster.map().nodes) {
    if (!room.takes(node.node, std::min(request.size, block_bytes))) full.push_back(node.node);
  }
  return full;
}

// Members only: who is leaving gets no new blocks. The nodes the client should not write to are not
// flagged up, unless too little would be left.
GroupRoute UploadKeeper::route_for(GroupId group, const PlanFile& request, uint32_t nodes,
                                   const std::vector<NodeId>& shun) const {
  std::vector<NodeId> shun_all = shun;
  shun_all.insert(shun_all.end(), request.avoid.begin(), request.avoid.end());
  const auto route_without = [&](const std::vector<NodeId>& shunned) {
    GroupRoute route = head_.cluster.route(group, shunned);
    std::erase_if(route.members, [](const GroupMember& member) { return member.leaving; });
    return route;
  };
  GroupRoute route = route_without(shun_all);
  const auto live = std::count_if(route.members.begin(), route.members.end(),
                                  [](const GroupMember& member) { return member.up; });
  if (static_cast<uint64_t>(live) >= nodes) return route;
  return route_without(shun);
}

Error UploadKeeper::nowhere_to_write(const PoolView& pool, uint32_t copies,
                                     const std::vector<NodeId>& without_room) const {
  const ClusterMap& map = head_.cluster.map();
  const uint32_t needed = pool.redundancy().nodes_for(copies);
  Error error{Code::too_few_nodes, "", {{"min_copies", std::to_string(copies)}}};
  if (map.nodes.empty()) {
    error.text = "no storage node has joined this cluster yet; start one with: dfsd storage";
    return error;
  }
  const ClassView disks(head_.cluster, head_.members, pool.disk_class);
  const std::string of_class = pool.disk_class.empty() ? "" : " of class " + pool.disk_class;
  std::string states;
  size_t up = 0;
  size_t full = 0;
  for (const NodeView& node : map.nodes) {
    const bool is_up = node.state == NodeState::up;
    const bool takes = std::ranges::count(without_room, node.node) == 0;
    const Heartbeat* const beat = head_.members.last(node.node);
    const bool failed = !disks.is_on(node) || (beat != nullptr && beat->all_disks_failed());
    const std::string state = !is_up   ? "down"
                              : failed ? "without a disk" + of_class
                              : takes  ? "up"
                                       : "full";
    up += is_up && !failed ? 1 : 0;
    full += is_up && !failed && !takes ? 1 : 0;
    if (!states.empty()) states += ", ";
    states += "storage/" + std::to_string(node.node) + " at " + node.endpoint + " is " + state;
    error.cause["storage/" + std::to_string(node.node)] = state;
  }
  error.text = "no group of storage nodes has " + std::to_string(needed) +
               (needed == 1 ? " node that takes data" : " nodes that take data") +
               (of_class.empty() ? "" : " on disks" + of_class) + ": " + states;
  if (pool.id != 0) error.cause["pool"] = pool.name;
  if (full > 0 && up >= needed) {
    error.code = Code::no_space;
  } else {
    error.text += "; start the nodes that are down, or add new ones";
  }
  return error;
}

}  // namespace dfs
