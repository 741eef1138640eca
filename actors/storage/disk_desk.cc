#include "actors/storage/disk_desk.h"

#include <algorithm>
#include <set>

#include "messages/dispatch.h"

namespace dfs::storage {

namespace {

std::string without_last_slashes(std::string path) {
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  return path;
}

std::string mebibytes_text(uint64_t bytes) {
  return std::to_string(bytes >> 20) + " MiB";
}

}  // namespace

void DiskDesk::on(const Envelope& envelope, const ControlDisk& request) {
  if (scope_.size() < kWaitingMax) return scope_.spawn(serve(origin_of(envelope), request));
  const Error busy{Code::busy, "many requests wait for the disks of this node", {}, 100};
  (void)bus_.reply(reply_to(envelope, busy));
}

Task<void> DiskDesk::serve(Envelope origin, ControlDisk request) {
  while (is_serving_) DFS_AWAIT(served_.wait());
  is_serving_ = true;
  const Result<NodeDisks> reply = DFS_AWAIT(control(request));
  (void)bus_.reply(reply ? reply_to(origin, *reply) : reply_to(origin, reply.error()));
  is_serving_ = false;
  served_.notify();
}

Task<Result<NodeDisks>> DiskDesk::control(ControlDisk request) {
  if (request.action == DiskAction::list && request.path.empty()) co_return DFS_AWAIT(list());
  DFS_CO_VALUE(const size_t number, number_of(request.path));
  if (request.action != DiskAction::list && membership_.epoch() == 0) {
    co_return Error{Code::unavailable, "this node joins its cluster; ask again in a moment"};
  }
  if (request.action == DiskAction::remove) {
    DFS_AWAIT_OK(remove(number));
  } else if (request.action != DiskAction::list) {
    DFS_AWAIT_OK(set_draining(number, request.action == DiskAction::drain));
  }
  DFS_AWAIT_VALUE(NodeDisks all, list());
  all.named = static_cast<uint32_t>(number);
  co_return all;
}

Task<Result<void>> DiskDesk::on_pool(std::function<Result<void>()> work) {
  const auto outcome = std::make_shared<Result<void>>();
  DFS_AWAIT_OK(run(bus_, [outcome, work] { *outcome = work(); }));
  co_return *outcome;
}

Task<Result<void>> DiskDesk::set_draining(size_t number, bool draining) {
  DFS_CO_CHECK(check_works(number));
  if (store_.is_draining(number) == draining) co_return Result<void>();
  if (draining) DFS_CO_CHECK(check_drain(number));
  const std::string path = store_.path(number);
  const auto mark = [&disk = disk_, path, draining] { return mark_draining(disk, path, draining); };
  DFS_AWAIT_OK(on_pool(mark));
  store_.set_draining(number, draining);
  if (draining) drain_.begin(number);
  bus_.log(Level::info, draining ? "directory drains" : "directory stays", {{"directory", path}});
  co_return Result<void>();
}

// It takes no block from the moment of the check on.
Task<Result<void>> DiskDesk::remove(size_t number) {
  if (store_.is_removed(number)) co_return Result<void>();
  DFS_CO_CHECK(check_works(number));
  const NodeDisk view = view_of(number);
  if (view.state == DiskState::in_use) {
    co_return Error{Code::invalid,
                    view.path + " is in use; empty it first with: dfsctl disk drain"};
  }
  if (view.state == DiskState::draining) {
    co_return Error{Code::conflict,
                    view.path + " is not empty yet (blocks: " + std::to_string(view.blocks) +
                        "); " + (view.trouble.empty() ? "wait with --wait" : view.trouble)};
  }
  if (store_.staying_paths().empty()) {
    co_return Error{Code::invalid, view.path +
                                       " is the last disk of the node that works; drain "
                                       "the whole node with: dfsctl node drain"};
  }
  const std::string path = store_.path(number);
  const auto rest = std::make_shared<OpenDirectories>(membership_.directories());
  rest->locks.clear();
  rest->forget(path);
  const auto retire = [&disk = disk_, rest, path] { return mark_removed(disk, *rest, path); };
  store_.set_removed(number, true);
  const Result<void> marked = DFS_AWAIT(on_pool(retire));
  store_.set_removed(number, marked.ok());
  if (!marked) {
    drain_.begin(number);
    co_return marked;
  }
  membership_.forget_directory(path);
  bus_.log(Level::info, "directory removed", {{"directory", path}});
  co_return Result<void>();
}

Task<Result<NodeDisks>> DiskDesk::list() {
  const auto all = std::make_shared<NodeDisks>();
  all->node = membership_.identity().node;
  for (size_t number = 0; number < store_.size(); ++number) all->disks.push_back(view_of(number));
  const auto find_folders = [&disk = disk_, all] {
    for (NodeDisk& view : all->disks) {
      if (view.state == DiskState::failed) continue;  // it may hang
      for (const char* const folder : {"head", "keys"}) {
        const Result<bool> is_there = disk.exists(view.path + "/" + folder);
        if (is_there && *is_there) view.folders.emplace_back(folder);
      }
    }
    return Result<void>();
  };
  if (is_in_server_) DFS_AWAIT_OK(on_pool(find_folders));
  co_return *all;
}

std::string DiskDesk::name_of(size_t number) const {
  const std::string path = without_last_slashes(store_.path(number));
  return is_in_server_ ? path.substr(0, path.rfind('/')) : path;
}

Result<size_t> DiskDesk::number_of(std::string path) const {
  path = without_last_slashes(std::move(path));
  std::string known;
  for (size_t number = 0; number < store_.size(); ++number) {
    if (path == name_of(number) || path == store_.path(number)) return number;
    known += (known.empty() ? "" : ", ") + name_of(number);
  }
  return Error{Code::not_found, "the node has no data directory " + path + "; it has " + known};
}

NodeDisk DiskDesk::view_of(size_t number) {
  NodeDisk view{name_of(number), DiskState::in_use, store_.disk_class(number)};
  const BlockStore* const store = store_.store(number);
  if (store == nullptr) {
    view.state = store_.is_removed(number) ? DiskState::removed : DiskState::failed;
    if (view.state == DiskState::failed) view.trouble = store_.failure(number);
    return view;
  }
  const BlockStoreStats stats = store->stats();
  view.total_bytes = stats.total_bytes;
  view.used_bytes = stats.used_bytes;
  view.blocks = stats.blocks;
  view.block_bytes = stats.live_bytes;
  if (!store_.is_draining(number)) return view;
  view.state = drain_.is_empty(number) ? DiskState::drained : DiskState::draining;
  if (view.state == DiskState::draining) view.trouble = drain_.trouble(number);
  return view;
}

Result<void> DiskDesk::check_works(size_t number) {
  if (store_.store(number) != nullptr) return {};
  if (store_.is_removed(number)) {
    return {Code::invalid, name_of(number) +
                               " was removed; to use it again, stop the node, delete " +
                               store_.path(number) + ", and start the node"};
  }
  return {Code::invalid, name_of(number) +
                             " has failed, so the node cannot read it; replace the disk, or start "
                             "the node without it"};
}

// A drain that cannot end would only fill the other disks.
Result<void> DiskDesk::check_drain(size_t number) {
  uint64_t needed = 0;
  uint64_t room = 0;
  size_t others = 0;
  bool class_stays = false;
  for (size_t other = 0; other < store_.size(); ++other) {
    const BlockStore* const store = store_.store(other);
    if (store == nullptr) continue;
    if (other == number || store_.is_draining(other)) {
      needed += store->stats().live_bytes;
      continue;
    }
    ++others;
    room += room_in(store->stats());
    class_stays = class_stays || store_.disk_class(other) == store_.disk_class(number);
  }
  if (others == 0) {
    return {Code::invalid, name_of(number) +
                               " is the last disk of the node; add a disk, or drain the whole node "
                               "with: dfsctl node drain"};
  }
  if (!class_stays) DFS_CHECK(check_class_elsewhere(store_.disk_class(number)));
  if (needed <= room || may_others_take_groups()) return {};
  return {Code::no_space, "the other disks of the node have room for " + mebibytes_text(room) +
                              " of " + mebibytes_text(needed) +
                              ", and no other node can take the rest; add a disk or a node first"};
}

// The heads move the groups of a class away from a node that no longer has it.
Result<void> DiskDesk::check_class_elsewhere(const std::string& disk_class) const {
  const ClusterMap& map = membership_.map();
  for (const PoolView& pool : map.pools) {
    if (disk_class.empty() || pool.disk_class != disk_class || pool.retired) continue;
    std::set<std::string> places;  // copies need a node each, and shards a host each
    for (const NodeView& node : map.nodes) {
      if (node.node == membership_.identity().node || node.standing != NodeStanding::in ||
          !node.has_class(disk_class)) {
        continue;
      }
      places.insert(pool.code.is_set() && !node.host.empty() ? node.host : node.uuid);
    }
    if (places.size() >= pool.redundancy().nodes()) continue;
    return {Code::invalid, "it is the node's last disk of class " + disk_class +
                               ", and too few other nodes have that class for the pool " +
                               pool.name + "; add such a disk first"};
  }
  return {};
}

bool DiskDesk::may_others_take_groups() const {
  const ClusterMap& map = membership_.map();
  const auto takers = static_cast<size_t>(std::ranges::count_if(map.nodes, [](const auto& node) {
    return node.state == NodeState::up && node.standing == NodeStanding::in;
  }));
  return std::ranges::any_of(store_.groups(), [&](GroupId id) {
    const GroupView* const group = membership_.group(id);
    const PoolView* const pool = group == nullptr ? nullptr : find_pool(map.pools, group->pool);
    return pool != nullptr && takers > pool->redundancy().nodes();
  });
}

}  // namespace dfs::storage
