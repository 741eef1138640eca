// What a replica lends to the archive: applied entries, and checkpoints of the table.
#include "actors/replica/replica_state.h"

namespace dfs {

namespace {

Result<AppliedRow> write_checkpoint(Disk& disk, Table& table, const std::string& directory) {
  if (const std::optional<Error> damage = table.damage()) return *damage;
  DFS_VALUE(const auto row, table.checkpoint(disk, directory, kAppliedKey));
  if (!row) return Error{Code::corrupt, "the checkpoint does not name its last entry"};
  return decode<AppliedRow>(*row);
}

}  // namespace

void Replica::State::read_log(LogIndex from, size_t bytes_max,
                              std::function<void(Result<LogEntries>)> done) {
  DFS_ASSERT(from <= applied.index);
  const auto read = std::make_shared<Result<LogEntries>>(
      Error{Code::expired, "the log no longer has entry " + std::to_string(from)});
  auto answer = guarded([read, until = applied.index, done = std::move(done)](State& state) {
    while (*read && (*read)->back()->index > until) (*read)->pop_back();
    done(std::move(*read));
    if (state.running()) return state.install();
    state.close_when_idle();
  });
  const bool in_log = running() && from >= core->log().first();
  std::optional<LogEntries> in_memory = in_log ? core->entries(from, bytes_max) : std::nullopt;
  if (in_memory && !in_memory->empty()) *read = std::move(*in_memory);
  if (*read || !in_log || installing) {
    jobs.after(Duration::zero(), std::move(answer));
    return;
  }
  log.run(
      [read, from, bytes_max](LogStore& store) {
        if (from >= store.first() && from <= store.last()) *read = store.read(from, bytes_max);
      },
      std::move(answer));
}

void Replica::State::lend_checkpoint(
    std::function<void(Result<std::shared_ptr<const Checkpoint>>)> done) {
  const std::string directory = snapshots + "/lent-" + std::to_string(++lent.made);
  const auto at = std::make_shared<Result<AppliedRow>>(not_leader());
  ++lent.making;
  jobs.run(
      [at, directory, leads = leading_term != 0, &disk = disk, &table = table] {
        if (leads) *at = write_checkpoint(disk, table, directory);
      },
      guarded([at, directory, done = std::move(done)](State& state) {
        --state.lent.making;
        auto give_back = state.guarded([directory](State& later) { later.take_back(directory); });
        if (*at) {
          const auto loan = std::make_shared<Checkpoint>(Checkpoint{directory, **at});
          done(std::shared_ptr<const Checkpoint>(
              loan.get(), [loan, give_back](const Checkpoint*) mutable { give_back(); }));
        } else {
          give_back();
          done(at->error());
        }
        if (state.running()) return state.install();
        state.close_when_idle();
      }));
}

// Through a timer, because the owner of the replica may be ending. The next start removes the rest.
void Replica::State::take_back(std::string directory) {
  jobs.after(Duration::zero(), guarded([directory](State& state) {
               state.jobs.run(
                   [directory, &disk = state.disk] {
                     (void)disk.remove_tree(directory);
                     (void)disk.remove_tree(directory + ".tmp");
                   },
                   [] {});
             }));
}

void Replica::read_log(LogIndex from, size_t bytes_max,
                       std::function<void(Result<LogEntries>)> done) {
  state_->read_log(from, bytes_max, std::move(done));
}

void Replica::keep_log_after(std::optional<LogIndex> index) {
  state_->lent.log_after = index;
}

void Replica::lend_checkpoint(std::function<void(Result<std::shared_ptr<const Checkpoint>>)> done) {
  state_->lend_checkpoint(std::move(done));
}

}  // namespace dfs
