#include "tests/sim/everything/restore_ordeal.h"

#include "actors/client/ask.h"
#include "messages/cluster/jobs.h"
#include "messages/cluster/moves.h"
#include "messages/encoding/json.h"
#include "tests/sim/copies_checker.h"
#include "tests/sim/everything/folder_drill.h"
#include "tests/sim/mounts/audit.h"

namespace dfs::sim::everything {

namespace {

Done pause_vault_and_healing(Client& client) {
  for (const JobKind* const kind : {&job::kVault, &job::kFetch}) {
    const ControlTask pause{kind->id, TaskAction::pause};
    DFS_AWAIT_OK(client.control_task(pause));
  }
  co_return Result<void>();
}

}  // namespace

void rot_all_blocks(Cluster& cluster, int bit) {
  for (Process* node : cluster.storages()) {
    for (size_t directory = 0; directory < node->tables(); ++directory) {
      const auto rot = [&](const BlockKey& key, const BlockRow& row) {
        const std::string path = Copy{node, directory, key, row}.path();
        if (!node->disk().holds(path)) return true;
        for (uint64_t offset = 0; offset < row.length; offset += storage::kAlignment)
          node->disk().flip(path, row.offset + row.header + offset,
                            static_cast<uint8_t>(1u << bit));
        return true;
      };
      (void)storage::scan_blocks(node->table(directory), {}, rot);
    }
  }
}

bool RestoreOrdeal::run() {
  Random random = stage_.world.random().fork();
  const Scenario& scenario = stage_.scenario;
  std::vector<std::string> pools(1, "default");
  const size_t made = scenario.pools.size() - (scenario.late_pool ? 1 : 0);
  if (made > 0) pools.push_back(scenario.pools[random.below(made)].name);
  if (scenario.nearly_full) stage_.enlarge_disks(stage_.options.capacity_bytes);
  if (!save_folders(pools)) return false;
  // After each of these two, the vault lacks the objects that the files have.
  if (scenario.formats && random.chance(0.5)) {
    if (!stage_.must("compressing", compress_all())) return false;
  } else if (random.chance(0.4)) {
    if (!remove_folders()) return false;
    rot_all_blocks(stage_.cluster, 1);
    if (!restore_folders(RestoreWay::missing)) return false;
  }
  rot_all_blocks(stage_.cluster);
  stage_.count("vault: a restore meets rotten content");
  return restore_folders(static_cast<RestoreWay>(random.below(4)));
}

bool RestoreOrdeal::save_folders(const std::vector<std::string>& pools) {
  if (!stage_.must("making a tree", make_rich_tree(stage_, folders_[0].path, pools)) ||
      !stage_.must("making a bucket", make_rich_bucket(stage_, folders_[1].path))) {
    return false;
  }
  stage_.world.run_for(stage_.options.pack_after + std::chrono::seconds(2));
  return stage_.must("reading the folders", take_pictures()) && drill_.await_point() &&
         stage_.must("pausing", pause_vault_and_healing(stage_.client()));
}

Done RestoreOrdeal::take_pictures() {
  for (Folder& folder : folders_) {
    DFS_AWAIT_VALUE(folder.picture, picture_of(stage_.client(), folder.path));
  }
  co_return Result<void>();
}

Done RestoreOrdeal::compress_all() {
  Client& client = stage_.client();
  DFS_AWAIT_VALUE(const ClusterStatus status, client.status());
  for (const PoolView& pool : status.pools) {
    const SetPool compress{.name = pool.name, .compress = PoolSwitch::on};
    if (!pool.retired) DFS_AWAIT_OK(ask_monitor(client, compress));
  }
  const MovePath move{folders_[0].path};
  DFS_AWAIT_OK(ask_monitor(client, move));
  DFS_AWAIT(sleep(client.bus(), std::chrono::seconds(8)));
  co_return Result<void>();
}

bool RestoreOrdeal::remove_folders() {
  return std::ranges::all_of(folders_, [this](const Folder& folder) {
    return stage_.must("removing a folder", remove_with_versions(stage_.client(), folder.path));
  });
}

bool RestoreOrdeal::restore_folders(RestoreWay way) {
  fetched_bytes = 0;
  if (way == RestoreWay::after_removal && !remove_folders()) return false;
  for (const Folder& folder : folders_) {
    if (!stage_.must("the restore of " + folder.path, restore(folder, way))) return false;
  }
  const std::string wrong = audit(stage_.cluster.monitors().front()->table());
  if (!wrong.empty()) stage_.findings.fault(wrong);
  return wrong.empty();
}

Done RestoreOrdeal::restore(const Folder& folder, RestoreWay way) {
  Client& client = stage_.client();
  const RestoreFromVault wish{.path = folder.path,
                              .to = way == RestoreWay::elsewhere ? folder.path + "-copy" : "",
                              .missing = way == RestoreWay::missing,
                              .overwrite = way == RestoreWay::overwrite};
  DFS_AWAIT_VALUE(const RestoreProgress begun, ask_monitor(client, wish));
  DFS_AWAIT_VALUE(const VaultRestoreList list, await_restore(client, begun.number));
  const RestoreProgress& ended = list.restores.front();
  if (ended.state != kRestoreDone) co_return Error{Code::corrupt, to_json(list)};
  fetched_bytes += ended.fetched_bytes;
  const Result<std::string> picture = DFS_AWAIT(picture_of(client, ended.to));
  if (!picture) co_return Error{Code::corrupt, "it says done, but " + picture.error().text};
  if (*picture == folder.picture) co_return Result<void>();
  co_return Error{Code::corrupt, "it was\n" + folder.picture + "and is\n" + *picture};
}

}  // namespace dfs::sim::everything
