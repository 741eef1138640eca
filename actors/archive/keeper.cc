#include "actors/archive/keeper.h"

#include "actors/archive/pool.h"
#include "actors/replica/log/log_record.h"
#include "broker/backoff.h"

namespace dfs::archive {

namespace {

constexpr size_t kPieceBytes = 512 << 10;
constexpr uint64_t kSyncBytes = 16 << 20;  // of a base
constexpr Duration kAwaitedPause = std::chrono::milliseconds(100);
constexpr Duration kRetryFirst = std::chrono::milliseconds(250);
constexpr Duration kRetryLongest = std::chrono::seconds(2);
constexpr Duration kRetryWhenFull = std::chrono::seconds(10);
constexpr Duration kBaseAgain = std::chrono::minutes(1);

}  // namespace

Keeper::Keeper(Duty& duty, NodeArchive node)
    : duty_(duty),
      node_(std::move(node)),
      incarnation_(duty.mark().incarnation),
      next_scrub_(duty.tools.bus.now() + duty.settings.base_period) {
  scope_.spawn(run());
}

LogIndex Keeper::needs_log_after() const {
  return index_ != 0 ? index_ : base_begun_at_ != 0 ? base_begun_at_ : duty_.replica.applied();
}

Task<void> Keeper::run() {
  Bus& bus = duty_.tools.bus;
  Backoff backoff(kRetryFirst, kRetryLongest);
  bool told = false;
  while (true) {
    const Error error = DFS_AWAIT(keep()).error();
    beside_.clear();
    log_.reset();
    works_ = false;
    base_begun_at_ = 0;
    failure_ = error.text;
    if (!fails_since_) {
      fails_since_ = bus.now();
      backoff.reset();
      told = false;
    }
    // A node that has just joined or restarted refuses for a moment.
    if (bus.now() - *fails_since_ >= kRetryLongest && !std::exchange(told, true)) {
      bus.log(Level::warn, "archive not written", {{"node", node_.node()}, {"why", error.text}});
    }
    duty_.advanced();
    const Duration pause = backoff.next();
    DFS_AWAIT(sleep(bus, error.code == Code::no_space ? kRetryWhenFull : pause));
  }
}

// It ends only with an error.
Task<Result<void>> Keeper::keep() {
  DFS_AWAIT_OK(resume());
  while (true) {
    if (index_ == 0 || damaged_) {
      beside_.clear();
      log_.reset();
      works_ = false;
      index_ = 0;
      DFS_AWAIT_VALUE(index_, write_base());
      damaged_ = false;
    }
    const Result<void> caught_up = DFS_AWAIT(catch_up());
    if (caught_up.code() == Code::expired) {  // the log of this head does not reach back
      index_ = 0;
      continue;
    }
    DFS_CO_CHECK(caught_up);
    works_ = true;
    fails_since_.reset();
    failure_.clear();
    duty_.advanced();
    tend();
    DFS_AWAIT(duty_.look_again.wait());
  }
}

// Finds out where the copy ends. Without a base of this incarnation there is none.
Task<Result<void>> Keeper::resume() {
  DFS_AWAIT_VALUE(catalog_, node_.list());
  DFS_AWAIT_OK(node_.drop(duty_.mark(), catalog_.unfinished));
  index_ = 0;
  if (catalog_.bases.empty()) co_return Result<void>();
  const Catalog::File base = catalog_.bases.back();
  if (base.position.incarnation < incarnation_) co_return Result<void>();
  FileReader reader(duty_.tools, node_, base.name);
  const Result<Record> first = DFS_AWAIT(reader.first(RecordKind::base));
  if (first.code() == Code::corrupt) co_return Result<void>();
  DFS_CO_CHECK(first);
  DFS_AWAIT_VALUE(const AppliedRow reach, reach_of(duty_.tools, node_, catalog_, base));
  if (Position{base.position.incarnation, reach.index} >
      Position{incarnation_, duty_.replica.applied()}) {
    co_return Error{Code::fenced, "its archive is newer than the data of this head"};
  }
  index_ = reach.index;
  base_ms_ = first->head.at.time_ms;
  log_bytes_ = 0;
  for (const Catalog::File& log : catalog_.logs_after(base.position)) log_bytes_ += log.bytes;
  co_return Result<void>();
}

// Writes the entries that are applied now, if a piece is due.
Task<Result<void>> Keeper::catch_up() {
  const Instant now = duty_.tools.bus.now();
  const LogIndex wanted = duty_.replica.applied();
  const uint64_t hash = duty_.replica.state_hash();
  if (index_ < wanted) {
    const Duration period = duty_.settings.piece_period;
    const Instant due =
        next_piece_ - (duty_.awaited > index_ ? period - kAwaitedPause : Duration());
    if (works_ && now < due) co_return Result<void>();
    next_piece_ = now + period;
  }
  while (index_ < wanted) {
    Completion<Result<LogEntries>> reading;
    duty_.replica.read_log(index_ + 1, kPieceBytes, reading.fire());
    Result<LogEntries> read = co_await reading;
    DFS_CO_VALUE(LogEntries entries, std::move(read));
    while (entries.back()->index > wanted) entries.pop_back();
    const LogIndex last = entries.back()->index;
    DFS_AWAIT_OK(append(std::move(entries), last == wanted ? hash : 0));
    index_ = last;
  }
  current_at_ = now;
  co_return Result<void>();
}

Task<Result<void>> Keeper::append(LogEntries entries, uint64_t hash) {
  const bool is_long = log_ && log_->bytes >= duty_.settings.log_file_bytes;
  const bool has_present_key = log_ && log_->sealer->has_key(duty_.tools.key());
  if (std::exchange(ends_log_, false) || is_long || !has_present_key) DFS_AWAIT_OK(begin_log());
  const LogEntry& last = *entries.back();
  const RecordHead head{.kind = RecordKind::piece,
                        .at = {last.index, last.term, last.time_ms, hash}};
  const RecordHead first{RecordKind::log, duty_.tools.cluster, incarnation_};
  const auto seal = [sealer = log_->sealer, begins = log_->bytes == 0, first, head,
                     entries]() -> Result<std::string> {
    const std::string before = begins ? sealer->seal({first}) : "";
    return before + sealer->seal({head, encode_entries(entries)});
  };
  DFS_AWAIT_VALUE(std::string bytes, on_pool(duty_.tools.bus, seal));
  const uint64_t length = bytes.size();
  DFS_AWAIT_OK(node_.write({duty_.mark(), log_->name, log_->bytes, true}, std::move(bytes)));
  log_->bytes += length;
  log_bytes_ += length;
  catalog_.bytes += length;
  co_return Result<void>();
}

// A node that has lost the disk with its archive would take a new file too.
Task<Result<void>> Keeper::begin_log() {
  DFS_AWAIT_VALUE(catalog_, node_.list());
  if (catalog_.bases.empty()) co_return Error{Code::not_found, "the node has lost its archive"};
  log_ = OpenLog{log_name({incarnation_, index_ + 1}, duty_.replica.term(), ++duty_.files),
                 std::make_shared<Sealer>(duty_.tools.key(), duty_.tools.random)};
  co_return Result<void>();
}

void Keeper::tend() {
  const Instant now = duty_.tools.bus.now();
  if (beside_.size() > 0 || now < next_base_ || catalog_.bases.empty()) return;
  const Settings& settings = duty_.settings;
  const Catalog::File& base = catalog_.bases.back();
  const auto age = std::chrono::milliseconds(duty_.replica.time_ms() - base_ms_);
  const bool is_old = age >= settings.base_period && index_ > base.position.index;
  if (is_old || log_bytes_ > std::max(base.bytes, settings.log_bytes_min)) {
    beside_.spawn(renew_base());
  } else if (now >= next_scrub_) {
    beside_.spawn(scrub());
  }
}

Task<void> Keeper::renew_base() {
  const Result<LogIndex> written = DFS_AWAIT(write_base());
  if (written) co_return;
  Bus& bus = duty_.tools.bus;
  next_base_ = bus.now() + kBaseAgain;
  bus.log(Level::warn, "no new base in the archive",
          {{"node", node_.node()}, {"why", written.error().text}});
}

// The base gets its name only after it was read back. So older files go only for a good one.
Task<Result<LogIndex>> Keeper::write_base() {
  base_begun_at_ = duty_.replica.applied();
  const uint64_t log_bytes = log_bytes_;
  BaseWriter base(duty_.tools, incarnation_);
  DFS_AWAIT_OK(base.begin(duty_.replica));
  const std::string name = unfinished_name(duty_.replica.term(), ++duty_.files);
  uint64_t offset = 0;
  Result<void> written;
  while (written && !base.ended()) {
    DFS_AWAIT_VALUE(std::string bytes, base.next());
    const uint64_t end = offset + bytes.size();
    const bool sync = base.ended() || end / kSyncBytes != offset / kSyncBytes;
    written = DFS_AWAIT(node_.write({duty_.mark(), name, offset, sync}, std::move(bytes)));
    offset = end;
  }
  if (written) written = DFS_AWAIT(verify_base(FileReader(duty_.tools, node_, name)));
  if (written.code() == Code::no_space || written.code() == Code::corrupt) {
    DFS_AWAIT_OK(node_.drop(duty_.mark(), {name}));
  }
  DFS_CO_CHECK(written);
  const AppliedRow state = base.state();
  const std::string final_name = base_name({incarnation_, state.index});
  DFS_AWAIT_OK(node_.write({duty_.mark(), name, offset, true, final_name}, {}));
  base_ms_ = duty_.replica.time_ms();
  log_bytes_ -= log_bytes;
  ends_log_ = true;
  next_scrub_ = duty_.tools.bus.now() + duty_.settings.base_period;
  duty_.tools.bus.log(Level::info, "base archived",
                      {{"node", node_.node()}, {"index", state.index}, {"bytes", offset}});
  DFS_AWAIT_OK(prune());
  co_return state.index;
}

Task<Result<void>> Keeper::prune() {
  DFS_AWAIT_VALUE(const Catalog before, node_.list());
  DFS_AWAIT_OK(node_.drop(duty_.mark(), before.unfinished));
  DFS_AWAIT_OK(node_.drop(duty_.mark(), before.needless()));
  DFS_AWAIT_VALUE(catalog_, node_.list());
  co_return Result<void>();
}

// A cluster without changes writes no new base, but its files can rot too.
Task<void> Keeper::scrub() {
  next_scrub_ = duty_.tools.bus.now() + duty_.settings.base_period;
  const Result<void> good = DFS_AWAIT(verify());
  if (good || is_retryable(good.code())) co_return;
  duty_.tools.bus.log(Level::error, "archive damaged",
                      {{"node", node_.node()}, {"why", good.error().text}});
  distrust();
}

Task<Result<void>> Keeper::verify() {
  const LogIndex wanted = index_;
  DFS_AWAIT_VALUE(const Catalog catalog, node_.list());
  if (catalog.bases.empty()) co_return Error{Code::not_found, "it has no base"};
  const Catalog::File& base = catalog.bases.back();
  DFS_AWAIT_OK(verify_base(FileReader(duty_.tools, node_, base.name)));
  LogIndex reach = base.position.index;
  const std::vector<Catalog::File> logs = catalog.logs_after(base.position);
  for (const Catalog::File& log : logs) {
    if (log.position.index > reach + 1) break;
    DFS_AWAIT_VALUE(const AppliedRow end, end_of_log(FileReader(duty_.tools, node_, log.name)));
    reach = std::max(reach, end.index);
  }
  if (reach >= wanted) co_return Result<void>();
  co_return Error{Code::corrupt, "it lacks log entry " + std::to_string(reach + 1)};
}

}  // namespace dfs::archive
