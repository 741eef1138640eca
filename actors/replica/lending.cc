#include "actors/replica/lending.h"

namespace dfs {

namespace {

Result<AppliedRow> write_checkpoint(Disk& disk, Table& table, const std::string& directory) {
  if (const std::optional<Error> damage = table.damage()) return *damage;
  DFS_VALUE(const auto row, table.checkpoint(disk, directory, kAppliedKey));
  if (!row) return Error{Code::corrupt, "the checkpoint does not name its last entry"};
  return decode<AppliedRow>(*row);
}

}  // namespace

void Lender::read_log(LogIndex from, size_t bytes_max,
                      std::function<void(Result<LogEntries>)> done) {
  DFS_ASSERT(from <= applied_.index());
  const auto read = std::make_shared<Result<LogEntries>>(
      Error{Code::expired, "the log no longer has entry " + std::to_string(from)});
  auto answer = [this, read, until = applied_.index(), done = std::move(done)] {
    while (*read && (*read)->back()->index > until) (*read)->pop_back();
    done(std::move(*read));
    if (seat_.running()) return finished_();
    tools_.loop.close_when_idle();
  };
  const bool in_log = seat_.running() && from >= seat_.core().log().first();
  std::optional<LogEntries> in_memory =
      in_log ? seat_.core().entries(from, bytes_max) : std::nullopt;
  if (in_memory && !in_memory->empty()) *read = std::move(*in_memory);
  if (*read || !in_log || installation_.replacing) {
    tools_.jobs.after(Duration::zero(), std::move(answer));
    return;
  }
  tools_.log.run(
      [read, from, bytes_max](LogStore& store) {
        if (from >= store.first() && from <= store.last()) *read = store.read(from, bytes_max);
      },
      std::move(answer));
}

void Lender::lend_checkpoint(std::function<void(Result<std::shared_ptr<const Checkpoint>>)> done) {
  const std::string directory = tools_.snapshots + "/lent-" + std::to_string(++made_);
  const auto at = std::make_shared<Result<AppliedRow>>(seat_.not_leader());
  ++making_;
  tools_.jobs.run(
      [at, directory, leads = seat_.leads(), &disk = tools_.disk, &table = tools_.table] {
        if (leads) *at = write_checkpoint(disk, table, directory);
      },
      [this, at, directory, done = std::move(done)] {
        --making_;
        // The loan may outlive the replica.
        const auto give_back = [this, weak = tools_.loop.weak_from_this(), directory] {
          if (const auto alive = weak.lock(); alive && !seat_.gone()) take_back(directory);
        };
        if (*at) {
          const auto loan = std::make_shared<Checkpoint>(Checkpoint{directory, **at});
          done(std::shared_ptr<const Checkpoint>(
              loan.get(), [loan, give_back](const Checkpoint*) { give_back(); }));
        } else {
          give_back();
          done(at->error());
        }
        if (seat_.running()) return finished_();
        tools_.loop.close_when_idle();
      });
}

// Through a timer, because the owner of the replica may be ending. The next start removes the rest.
void Lender::take_back(std::string directory) {
  tools_.jobs.after(Duration::zero(), [this, directory] {
    tools_.jobs.run(
        [directory, &disk = tools_.disk] {
          (void)disk.remove_tree(directory);
          (void)disk.remove_tree(directory + ".tmp");
        },
        [] {});
  });
}

}  // namespace dfs
