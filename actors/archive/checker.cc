#include "actors/archive/checker.h"

#include "actors/archive/pool.h"

namespace dfs::archive {

namespace {

// The table removes its directory when the last job has let go of it.
Result<std::shared_ptr<Table>> open_scratch(const Settings& settings, Disk& disk,
                                            const std::string& directory, uint64_t bytes) {
  DFS_CHECK(disk.make_directories(directory));
  DFS_VALUE(const DiskSpace space, disk.space(directory));
  if (space.free_bytes < 2 * bytes) {
    return Error{Code::no_space, "the check needs " + std::to_string((2 * bytes >> 20) + 1) +
                                     " MiB on the disk of the leading head; free some space there"};
  }
  DFS_VALUE(std::shared_ptr<Table> table, settings.open_table(directory + "/table"));
  Table* const rows = table.get();
  return std::shared_ptr<Table>(rows, [table, &disk, directory](Table*) mutable {
    table.reset();
    (void)disk.remove_tree(directory);
  });
}

// The last owner closes the table, which blocks.
struct ScratchReplay {
  ~ScratchReplay() {
    if (replay) (void)bus.run([held = std::move(replay)]() mutable { held.reset(); }, [] {});
  }
  Bus& bus;
  std::shared_ptr<Replay> replay;
};

}  // namespace

Result<ArchiveCheck> Checker::check(const CheckArchive& request) {
  if (id_ == request.check) return result_;
  if (id_ && !result_.done) {
    return Error{Code::busy, "another check is under way; try again later", {}, 1000};
  }
  id_ = request.check;
  result_ = {};
  scope_.spawn(run());
  return result_;
}

Task<void> Checker::run() {
  Completion<Result<void>> archived;  // so the check covers all changes up to now
  archiver_.when_archived(archived.fire());
  [[maybe_unused]] const Result<void> is_current = co_await archived;
  DFS_AWAIT(sleep(tools_.bus, Duration::zero()));
  const std::vector<NodeArchive> copies = archiver_.copies();
  for (const NodeArchive& node : copies) {
    const std::string directory = machinery_.scratch + "/" + std::to_string(tools_.bus.random());
    const Result<AppliedRow> state = DFS_AWAIT(restore(node, directory));
    const AppliedRow at = state ? *state : AppliedRow();
    result_.copies.push_back(
        {node.node(), at.index, at.time_ms, at.hash, state ? "" : state.error().text});
    if (state.code() == Code::corrupt || state.code() == Code::conflict) {
      archiver_.distrust(node.node());
    }
  }
  result_.done = true;
}

Task<Result<AppliedRow>> Checker::restore(NodeArchive node, std::string directory) {
  const LogIndex promised = archiver_.index_of(node.node());
  DFS_AWAIT_VALUE(const Catalog catalog, node.list());
  if (catalog.bases.empty()) co_return Error{Code::corrupt, "the node has no base"};
  const Catalog::File& base = catalog.bases.back();
  const auto open = [settings = settings_, &disk = tools_.disk, directory, bytes = base.bytes,
                     machinery = machinery_]() -> Result<std::shared_ptr<Replay>> {
    DFS_VALUE(std::shared_ptr<Table> table, open_scratch(settings, disk, directory, bytes));
    return std::make_shared<Replay>(std::move(table), machinery.make_machine, machinery.replica);
  };
  ScratchReplay scratch{tools_.bus, nullptr};
  DFS_AWAIT_VALUE(scratch.replay, on_pool(tools_.bus, open));
  DFS_AWAIT_OK(load_base(FileReader(tools_, node, base.name), scratch.replay, directory + "/base"));
  DFS_AWAIT_OK(replay_logs(tools_, node, catalog, base.position.incarnation, scratch.replay));
  const AppliedRow reached = scratch.replay->applied();
  if (reached.index >= promised) co_return reached;
  co_return Error{Code::corrupt,
                  "log entry " + std::to_string(reached.index + 1) + " is damaged or missing"};
}

}  // namespace dfs::archive
