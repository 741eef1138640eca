#include "actors/archive/backups.h"

namespace dfs::archive {

namespace {

constexpr Duration kSilenceMax = std::chrono::seconds(30);
// A client that has asked this lately still runs.
constexpr Duration kActive = std::chrono::seconds(3);

}  // namespace

Result<Answer<ReadBackup>> Backups::read(const ReadBackup& request, uint64_t incarnation) {
  const Instant now = tools_.bus.now();
  const bool known = backup_ && backup_->id == request.backup;
  if (!known && request.part == 0) {
    if (backup_ && !backup_->ended && now - backup_->asked < kActive) {
      return Error{Code::busy, "another backup is under way; try again later", {}, 1000};
    }
    scope_.clear();
    backup_ = Backup{request.backup, 0, now};
    scope_.spawn(serve(incarnation));
  } else if (!known || request.part - backup_->part > 1) {
    return Error{Code::expired, "this backup has ended, or another head leads now; begin again"};
  }
  backup_->asked = now;
  if (request.part > backup_->part && backup_->answer && !backup_->ended) {
    backup_->part = request.part;
    backup_->answer.reset();
    asked_.notify();
  }
  return backup_->answer.value_or(Answer<ReadBackup>());
}

Task<void> Backups::serve(uint64_t incarnation) {
  const Result<void> written = DFS_AWAIT(write(incarnation));
  backup_->ended = true;
  if (!written) backup_->answer = written.error();
}

// It reads one part ahead of the client.
Task<Result<void>> Backups::write(uint64_t incarnation) {
  BaseWriter base(tools_, incarnation);
  DFS_AWAIT_OK(base.begin(replica_));
  for (uint64_t part = 0; !base.ended(); ++part) {
    DFS_AWAIT_VALUE(std::string bytes, base.next());
    DFS_AWAIT_OK(await_part(part));
    const BackupPart told{true, base.ended(), base.state().index, base.state().time_ms};
    backup_->answer = Answer<ReadBackup>{told, Payload::of(std::move(bytes))};
  }
  co_return Result<void>();
}

Task<Result<void>> Backups::await_part(uint64_t part) {
  const Instant until = backup_->asked + kSilenceMax;
  const Bus::TimerId timer =
      tools_.bus.after(until - tools_.bus.now(), [this] { asked_.notify(); });
  const struct Cancel {
    Bus& bus;
    Bus::TimerId timer;
    ~Cancel() { bus.cancel(timer); }
  } cancel{tools_.bus, timer};
  if (backup_->part < part) DFS_AWAIT(asked_.wait());
  if (backup_->part == part) co_return Result<void>();
  co_return Error{Code::expired, "nobody read this backup for 30 s; begin again"};
}

}  // namespace dfs::archive
