#include "actors/monitor/vault/table_check.h"

#include "actors/monitor/jobs/proposal.h"

namespace dfs {

namespace {

constexpr size_t kTableKeysAtOnce = 1000;  // are deleted together
constexpr Duration kClockStepsIgnored = std::chrono::hours(24);

}  // namespace

Task<Result<void>> TableCheck::run() {
  const Leadership& head = inspection_.head;
  note_.token = inspection_.open.settings.token;
  if (inspection_.writes()) {
    DFS_AWAIT_OK(inspection_.confirm_lead(true));
    const auto mend_label = [](vault::Store& store) {
      const Result<void> good = store.check_label();
      return vault::is_bad_key(good.code()) || good.code() == Code::exists ? store.put_label()
                                                                           : good;
    };
    DFS_AWAIT_OK(inspection_.open.call(mend_label));
    DFS_AWAIT_OK(prune_points());
  }
  DFS_AWAIT_OK(check_points());
  DFS_CO_VALUE(const auto chain, Rows(head.table).get<ChainRow>(keys::kVaultChain));
  DFS_AWAIT_OK(check_heads(chain && inspection_.writes() ? chain->chain : vault::Chain()));
  if (!note_.needs_base && !note_.needs_point) co_return Result<void>();
  co_return DFS_AWAIT(apply_command(head, note_));
}

// The newest of the old points stays, because it has the state at the beginning of the kept time.
// A younger point is never the floor: a former leader may still write one before it.
Task<Result<void>> TableCheck::prune_points() {
  const Replica& replica = inspection_.head.replica;
  if (replica.doubts_time()) {
    inspection_.found.refusal = "the heads doubt their clocks, so they delete nothing";
    co_return Result<void>();
  }
  const int64_t old_ms = replica.steady_ms(kClockStepsIgnored) -
                         static_cast<int64_t>(inspection_.open.settings.keep_ms);
  // After a late restore all points are old, and the newest one may be the work of an attacker.
  if (old_ms < inspection_.open.settings.begun_ms) co_return Result<void>();
  NameCursor names(inspection_, vault::kPoints);
  VaultPoint newest_old;
  for (bool goes_on = true; goes_on && inspection_.deletes();) {
    std::vector<std::string> older;
    while (goes_on && older.size() < kTableKeysAtOnce) {
      DFS_AWAIT_VALUE(const auto name, names.next());
      const std::optional<VaultPoint> point = name ? vault::parse_point_name(*name) : std::nullopt;
      goes_on = name && (!point || point->time_ms <= old_ms);
      if (!goes_on || !point) continue;
      if (newest_old.index != 0) older.push_back(vault::point_name(newest_old));
      newest_old = *point;
    }
    DFS_AWAIT_OK(inspection_.remove(std::move(older)));
  }
  if (inspection_.deletes()) floor_ = newest_old;
  co_return Result<void>();
}

Task<Result<void>> TableCheck::check_points() {
  const VaultRow& row = inspection_.open.row;
  const std::string oldest = vault::point_name(floor_);
  // The writer may have made a later point meanwhile, and the prune may have taken this one.
  const std::string newest = vault::point_name(row.point);
  const bool checks_newest = inspection_.writes() && row.point.index != 0 && newest >= oldest;
  if (checks_newest) {
    DFS_AWAIT_VALUE(const auto point, inspection_.read(newest));
    note_.needs_point = !point;
  }
  if (floor() != 0) DFS_AWAIT_OK(read_point(oldest));
  NameCursor names(inspection_, vault::kPoints);
  vault::Parallel reads(inspection_.head.bus, Inspection::kRequestsAtOnce);
  while (!reads.has_failed()) {
    DFS_AWAIT_VALUE(const auto name, names.next());
    if (!name) break;
    if (*name < oldest || !vault::parse_point_name(*name)) continue;
    ++inspection_.found.listed;
    if (!reads_all_ || (note_.needs_point && *name == newest)) continue;
    DFS_AWAIT(reads.await_room());
    if (*name != oldest || floor() == 0) reads.start(read_point(*name));
  }
  co_return DFS_AWAIT(reads.join());
}

// The list may still show a point that was pruned.
Task<Result<void>> TableCheck::read_point(std::string name) {
  DFS_AWAIT_VALUE(const auto bytes, inspection_.read(name, true));
  if (!bytes) co_return Result<void>();
  DFS_CO_VALUE(vault::Point point, decode<vault::Point>(bytes->view()));
  if (floor() != 0 && point.at.index == floor()) floor_base_ = point.chain.base;
  vault::Chain& longest = chains_[point.chain.serial];
  if (reads_all_ && longest.end() < point.chain.end()) longest = std::move(point.chain);
  co_return Result<void>();
}

// A later point never has an earlier base, because the log has each base before a point names it.
bool TableCheck::is_needless(const vault::TableName& name) const {
  if (floor_base_ == 0 || name.writer > floor_.writer) return false;
  return name.writer < floor_.writer || name.index < floor_base_ + (name.is_base ? 0 : 1);
}

Task<Result<void>> TableCheck::check_heads(vault::Chain present) {
  const std::vector<std::string> own = vault::names_of(present);
  present_ = {own.begin(), own.end()};
  std::set<std::string> unread = present_;
  for (const auto& [serial, chain] : chains_) {
    for (std::string& name : vault::names_of(chain)) unread.insert(std::move(name));
  }
  Bus& bus = inspection_.head.bus;
  const std::string sample = own.empty() ? "" : own[bus.random() % own.size()];
  NameCursor names(inspection_, vault::kHeads);
  std::vector<std::string> needless;
  for (bool has_ended = false; !has_ended;) {
    DFS_AWAIT_VALUE(const auto name, names.next());
    has_ended = !name;
    if (const auto parsed = name ? vault::parse_table_name(*name) : std::nullopt) {
      ++inspection_.found.listed;
      if (is_needless(*parsed)) needless.push_back(*name);
      if (!reads_all_ && *name != sample) unread.erase(*name);
    }
    if (needless.empty() || (!has_ended && needless.size() < kTableKeysAtOnce)) continue;
    DFS_AWAIT_OK(inspection_.confirm_lead());
    DFS_AWAIT_OK(inspection_.remove(std::exchange(needless, {})));
  }
  vault::Parallel reads(bus, Inspection::kRequestsAtOnce);
  for (const std::string& name : unread) {
    DFS_AWAIT(reads.await_room());
    if (reads.has_failed()) break;
    reads.start(read_head(name));
  }
  co_return DFS_AWAIT(reads.join());
}

Task<Result<void>> TableCheck::read_head(std::string name) {
  // The writer may have begun a new chain, and the prune may have taken the former one.
  if (is_needless(vault::parse_table_name(name).value_or(vault::TableName()))) {
    co_return Result<void>();
  }
  DFS_AWAIT_VALUE(const auto bytes, inspection_.read(name));
  if (bytes) co_return Result<void>();
  if (present_.contains(name)) {
    note_.needs_base = true;
  } else {
    ++inspection_.found.beyond_repair;
  }
  co_return Result<void>();
}

}  // namespace dfs
