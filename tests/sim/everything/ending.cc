#include "tests/sim/everything/ending.h"

#include "actors/client/memory_files.h"
#include "actors/storage/blocks/block_index.h"
#include "messages/cluster/moves.h"
#include "messages/cluster/space.h"
#include "messages/doors/packs.h"
#include "tests/sim/everything/disaster.h"
#include "tests/sim/everything/set_up.h"
#include "tests/sim/sim_bus.h"

namespace dfs::sim::everything {

namespace {

constexpr Duration kEndsWithin = std::chrono::minutes(3);

// Repeats the flow until it succeeds. It returns the last error when the time is over.
Done eventually(Stage& stage, std::function<Done()> attempt) {
  const Duration end = stage.world.now() + kEndsWithin;
  while (true) {
    const Result<void> done = DFS_AWAIT(attempt());
    if (done || stage.world.now() >= end || !stage.findings.good()) co_return done;
    DFS_AWAIT(sleep(stage.client().bus(), std::chrono::seconds(1)));
  }
}

Done forget_all_history(Stage& stage) {
  Ledger::Claim claim(stage.ledger, {});
  stage.ledger.will_forget_history(claim);
  DFS_AWAIT_OK(ask_monitor(stage.client(), ForgetHistory{"/"}));
  claim.end(Ledger::End::done);
  co_return Result<void>();
}

Done put_zeros(Client& client, std::string path, uint64_t bytes) {
  const auto zeros = std::make_shared<MemorySource>(std::string(bytes, '\0'));
  DFS_AWAIT_OK(client.put(zeros, path, impatient()));
  co_return Result<void>();
}

// Nodes delete nothing that the archive lacks, and it may still wait for a lost answer.
Done expect_fresh_archive(Client& client) {
  DFS_AWAIT_VALUE(const ClusterStatus status, client.status());
  if (status.archive.age_ms <= 3000) co_return Result<void>();
  co_return Error{Code::busy, "the archive is old: " + to_json(status.archive)};
}

bool has_work(const TaskView& task) {
  const bool rests = task.kind == "reclaim" && task.state == TaskState::waiting;
  return task.state != TaskState::done && !rests && task.kind != "scrub";
}

Done expect_no_work(Client& client) {
  DFS_AWAIT_VALUE(const TaskList list, client.tasks());
  for (const TaskView& task : list.tasks) {
    if (!has_work(task)) continue;
    co_return Error{Code::busy, "a task has unfinished work: " + to_json(task)};
  }
  DFS_AWAIT_VALUE(const MoveList moves, ask_monitor(client, ListMoves{}));
  for (const MoveOrder& order : moves.orders) {
    if (order.state != MoveState::open) continue;
    co_return Error{Code::busy, "a move is open: " + to_json(order)};
  }
  DFS_AWAIT_VALUE(const Packing packing, ask_monitor(client, GetPacking{}));
  if (packing.waiting == 0 && packing.to_rewrite == 0) co_return Result<void>();
  co_return Error{Code::busy, "the packer has work: " + to_json(packing)};
}

// The trouble of these lists all nodes with their states.
bool writes_like_users(const TaskView& task) {
  return task.kind == "move" || task.kind == "pack";
}

bool copies_without_room(const TaskView& task) {
  const auto says = [&task](const char* text) {
    return task.trouble.find(text) != task.trouble.npos;
  };
  if (writes_like_users(task)) return says(" is full") || says(" lacks space");
  return (task.kind == "rebalance" || task.kind == "repair") && says(" lacks room");
}

// It counts the blocks themselves, and not what the node reports. A job stops before the disk is
// full: it leaves room for users, and its next pack must fit into one directory.
bool has_full_disk(const Stage& stage, Process& node) {
  const uint64_t capacity = stage.options.capacity_bytes + stage.cluster.added_bytes;
  const uint64_t margin = capacity / 5;
  const uint64_t size = capacity / node.tables();
  for (size_t i = 0; i < node.tables(); ++i) {
    uint64_t bytes = 0;
    const auto add = [&bytes](const storage::BlockKey&, const storage::BlockRow& row) {
      bytes += row.bytes();
      return true;
    };
    if (!storage::scan_blocks(node.table(i), {}, add)) return false;
    if (100 * (bytes + margin) / size >= stage.options.full_percent) return true;
  }
  return false;
}

bool blames(const TaskView& task, Process& node) {
  if (!node.running()) return false;
  const std::string state =
      writes_like_users(task) ? " at " + node.settings().listen + " is full" : "";
  return task.trouble.find(node.bus().address() + state) != task.trouble.npos;
}

// Each node that the task blames must have a full disk. If it blames none, one node must.
bool disks_confirm(const Stage& stage, const TaskView& task) {
  bool has_full_node = false;
  for (Process* node : stage.cluster.storages()) {
    const bool is_full = has_full_disk(stage, *node);
    if (!is_full && blames(task, *node)) return false;
    has_full_node = has_full_node || is_full;
  }
  return has_full_node;
}

// Nothing is left to free, and no other job has work.
Task<Result<bool>> only_copies_lack_room(Stage& stage) {
  Client& client = stage.client();
  DFS_AWAIT_VALUE(TaskList list, client.tasks());
  DFS_AWAIT_VALUE(const Packing packing, ask_monitor(client, GetPacking{}));
  DFS_AWAIT_VALUE(const ClusterStatus status, client.status());
  const size_t waiting = std::erase_if(list.tasks, [&stage](const TaskView& task) {
    return copies_without_room(task) && disks_confirm(stage, task);
  });
  co_return waiting > 0 && std::ranges::none_of(list.tasks, has_work) && packing.to_rewrite == 0 &&
      status.content.dead_bytes == 0;
}

Done await_no_work(Stage& stage) {
  DFS_AWAIT_OK(eventually(stage, [&] { return expect_no_work(stage.client()); }));
  DFS_AWAIT_VALUE(const MoveList moves, ask_monitor(stage.client(), ListMoves{}));
  for (const MoveOrder& order : moves.orders) {
    stage.count(order.state == MoveState::done ? "jobs: an order is done"
                                               : "jobs: an order is aborted");
  }
  co_return Result<void>();
}

Done remove_everything(Stage& stage) {
  Client& client = stage.client();
  DFS_AWAIT_VALUE(const SnapshotList list, client.snapshots(0));
  for (const SnapshotView& each : list.snapshots) DFS_AWAIT_OK(client.delete_snapshot(each.name));
  DFS_AWAIT_VALUE(const std::vector<KeyName> versions, list_versions(client, kVersioned));
  for (auto name = versions.rbegin(); name != versions.rend(); ++name) {
    DFS_AWAIT_OK(ask_monitor(client, DeleteKey{*name}));
  }
  DFS_AWAIT_VALUE(const ListReply top, client.list("/", "", kListEntriesMax));
  for (const ListEntry& entry : top.entries) DFS_AWAIT_OK(client.remove("/" + entry.name, true));
  co_return Result<void>();
}

Result<void> check_is_empty(const Stage& stage, Process& node) {
  Result<void> verdict;
  const auto look = [&](const storage::BlockKey& key, const storage::BlockRow&) {
    if (stage.left_alone.contains(key.object)) return true;
    verdict = Error{Code::busy, node.name() + " still has block " + storage::to_string(key)};
    return false;
  };
  for (size_t i = 0; i < node.tables(); ++i)
    DFS_CHECK(storage::scan_blocks(node.table(i), {}, look));
  return verdict;
}

// The files that dead mounts had open become history only when their sessions end.
Done expect_no_blocks(Stage& stage) {
  DFS_AWAIT_OK(forget_all_history(stage));
  for (Process* node : stage.cluster.storages()) DFS_CO_CHECK(check_is_empty(stage, *node));
  co_return Result<void>();
}

}  // namespace

Done release_tasks(Stage& stage) {
  DFS_AWAIT_VALUE(const TaskList list, ask_monitor(stage.client(), ListTasks{.idle = true}));
  for (const TaskView& task : list.tasks) {
    // A stopped rebalance shows as paused only when its last groups have moved.
    const bool may_be_stopped = task.kind == "rebalance" && task.groups_left > 0;
    if (task.state == TaskState::paused || may_be_stopped) {
      DFS_AWAIT_OK(stage.client().control_task({task.id, TaskAction::resume}));
    }
    if (task.limit != 0) DFS_AWAIT_OK(stage.client().control_task({task.id, TaskAction::limit}));
  }
  co_return Result<void>();
}

// The cluster counts as full when it still refuses after a pause. Else dead blocks of the users
// make room by chance.
Done thin_out_full_cluster(Stage& stage) {
  DFS_AWAIT_OK(eventually(stage, [&] { return expect_fresh_archive(stage.client()); }));
  for (int round = 0; round < 3; ++round) {
    DFS_AWAIT_OK(forget_all_history(stage));
    DFS_AWAIT(sleep(stage.client().bus(), std::chrono::seconds(3)));
    const uint64_t capacity = stage.options.capacity_bytes + stage.cluster.added_bytes;
    DFS_AWAIT_VALUE(const bool is_full, add_ballast(stage, 4 * capacity));
    if (!is_full) co_return Error{Code::invalid, "the cluster takes more than its capacity"};
  }
  uint64_t freed = 0;
  size_t seen = 0;
  const auto is_ballast = [](const Promise& promise) {
    return promise.kind == Promise::Kind::name && promise.content &&
           is_within(promise.path(), kBallast);
  };
  for (const PromisePointer& file : stage.ledger.promises(is_ballast)) {
    if (seen++ % 10 == 0) continue;
    stage.ledger.drop(file);
    freed += file->content->choices.front().size();
    DFS_AWAIT_OK(stage.client().remove(file->path(), false));
  }
  DFS_AWAIT_OK(forget_all_history(stage));
  // A block lies on one disk, and the room of a node may be on two. So a quarter goes in two files.
  const std::string large = std::string(kBallast) + "/large";
  const std::array halves = {large + "1", large + "2"};
  for (const std::string& path : halves) {
    DFS_AWAIT_OK(eventually(stage, [&] { return put_zeros(stage.client(), path, freed / 8); }));
  }
  for (const std::string& path : halves) DFS_AWAIT_OK(stage.client().remove(path, false));
  stage.count("endings: a full cluster has room again");
  co_return DFS_AWAIT(forget_all_history(stage));
}

// The files of the users can fill a node without the ballast. Then a move, a first pack, a
// rebalance or a repair rightly waits.
bool await_end_of_jobs(Stage& stage) {
  const Result<void> ended = stage.await(await_no_work(stage));
  if (ended) return stage.findings.good();
  const Result<bool> lacks_room = stage.await(only_copies_lack_room(stage));
  if (!stage.scenario.nearly_full || !lacks_room || !*lacks_room) {
    stage.findings.fault("the jobs do not end: " + ended.error().describe());
    return false;
  }
  stage.count("endings: a job waits for larger disks");
  stage.enlarge_disks(stage.options.capacity_bytes);
  return stage.must("ending the jobs on larger disks", await_no_work(stage));
}

// A rule may add a delete marker meanwhile.
Done empty_cluster(Stage& stage) {
  stage.ledger.give_up([](const Promise&) { return true; });
  DFS_AWAIT_OK(eventually(stage, [&] { return remove_everything(stage); }));
  DFS_AWAIT_OK(eventually(stage, [&] { return expect_no_blocks(stage); }));
  stage.count("endings: all space is back");
  DFS_AWAIT_VALUE(const TaskList list, ask_monitor(stage.client(), ListTasks{.idle = true}));
  for (const TaskView& task : list.tasks) {
    if (task.deleted > 0) stage.count("deleted by the last leader: " + task.id, task.deleted);
  }
  co_return Result<void>();
}

}  // namespace dfs::sim::everything
