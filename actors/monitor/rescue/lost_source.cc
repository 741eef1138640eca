#include "actors/monitor/rescue/lost_source.h"

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/replica/milestones.h"

namespace dfs::rescue {

namespace {

Result<std::shared_ptr<const LostSource::Facts>> facts_of(Replay& replay) {
  Rows rows(replay.table());
  auto facts = std::make_shared<LostSource::Facts>();
  facts->applied = replay.applied();
  DFS_VALUE(facts->milestones, milestones_after(replay.table(), 0, SIZE_MAX));
  DFS_VALUE(facts->row, rows.require<ClusterRow>(keys::cluster()));
  DFS_VALUE(facts->cluster, ClusterView::load(rows));
  DFS_VALUE(const auto users, rows.get<lock::UsersRow>(kLockRows + lock::keys::users()));
  facts->tickets = users ? users->told_version() : 0;
  return std::shared_ptr<const LostSource::Facts>(std::move(facts));
}

}  // namespace

Task<Result<void>> LostSource::open(LostTable lost) {
  const Leadership& head = world_.head;
  scratch_ = std::make_unique<archive::ScratchReplay>(head.bus, world_.machinery);
  DFS_AWAIT_OK(scratch_->open(head.settings.archive, &world_.disk, 0));
  const auto load = [replay = scratch_->replay(), &disk = world_.disk, lost,
                     directory =
                         scratch_->base_directory()]() -> Result<std::shared_ptr<const Facts>> {
    DFS_CHECK(load_lost_table(disk, lost, directory, *replay));
    return facts_of(*replay);
  };
  DFS_AWAIT_VALUE(facts_, archive::on_pool(head.bus, load));
  own_grants_.emplace(head.bus, head.replica, facts_->cluster, head.settings.grant_lasts);
  signs_itself_ = lost.loss.was_alone;
  co_return Result<void>();
}

Task<Result<std::vector<Blob>>> LostSource::grants_for(std::vector<ObjectId> objects) {
  std::vector<Blob> grants;
  if (signs_itself_ || objects.empty()) {
    for (const ObjectId object : objects) {
      grants.push_back(own_grants_->make(
          object, object == 0 ? BlockRight::inside : BlockRight::read, superuser()));
    }
    co_return grants;
  }
  const CompareRescue request{.grants = objects};
  DFS_AWAIT_VALUE(RescueCompared reply, ask_cluster(world_.head, request));
  reply.grants.resize(objects.size());
  co_return std::move(reply.grants);
}

void LostSource::notice(Code outcome) {
  if (outcome == Code::denied) signs_itself_ = !signs_itself_;
}

Task<Result<void>> LostSource::read_slices(SliceList list, FileRange range, std::string* bytes) {
  const auto is_trusted = [this](const GroupMember& each) { return trusted_.contains(each.node); };
  for (GroupRoute& route : list.routes) {
    if (std::ranges::any_of(route.members, is_trusted))
      std::erase_if(route.members, std::not_fn(is_trusted));
  }
  std::vector<ObjectId> objects;
  for (const ObjectView& each : list.objects) objects.push_back(each.layout.object);
  DFS_AWAIT_VALUE(const std::vector<Blob> grants, grants_for(objects));
  for (size_t i = 0; i < grants.size(); ++i) list.objects[i].grant = grants[i];
  const Result<std::vector<Payload>> pieces = DFS_AWAIT(world_.nodes.read(list, range));
  notice(pieces.code());
  if (!pieces) co_return pieces.error();
  for (const Payload& piece : *pieces) *bytes += piece.view();
  co_return Result<void>();
}

Task<Result<std::string>> LostSource::read_content(Found file, FileRange range) {
  std::string bytes;
  while (bytes.size() < range.length) {
    FileRange rest{range.offset + bytes.size(), range.length - bytes.size()};
    const auto locate = [facts = facts_, master = world_.head.settings.key_of_keys, file,
                         rest](Table& table) {
      Rows rows(table);
      const RandomBytes no_random;
      const PoolKeys pool_keys(table, facts->cluster, master, no_random);
      return slices_of(rows, facts->cluster, file, rest, pool_keys.unwrapper(rows));
    };
    DFS_AWAIT_VALUE(const SliceList list, with_table(locate));
    rest.length = std::min(rest.length, list.until - rest.offset);
    DFS_AWAIT_OK(read_slices(list, rest, &bytes));
  }
  co_return bytes;
}

Task<Result<std::string>> LostSource::read_stored(ObjectId object, FileRange range) {
  const auto locate = [facts = facts_, object](Table& table) {
    Rows rows(table);
    return slices_of_pack(rows, facts->cluster, object);
  };
  DFS_AWAIT_VALUE(SliceList list, with_table(locate));
  list.objects.front().seal = {};
  std::string bytes;
  DFS_AWAIT_OK(read_slices(list, range, &bytes));
  co_return bytes;
}

Task<Result<void>> LostSource::tell_node(NodeView node, LeaveTimeline request) {
  const std::vector<ObjectId> pass(1, 0);
  DFS_AWAIT_VALUE(const std::vector<Blob> grants, grants_for(pass));
  const CallOptions options{.ticket = grants.front().bytes};
  const Result<Answer<LeaveTimeline>> answer = DFS_AWAIT(world_.head.calls.call(
      node.endpoint, "storage/" + std::to_string(node.node), request, options));
  notice(answer.code());
  co_return answer ? Result<void>() : answer.error();
}

}  // namespace dfs::rescue
