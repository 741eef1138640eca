#include "actors/monitor/vault/table_check.h"

#include "actors/monitor/jobs/proposal.h"

namespace dfs {

namespace {

constexpr size_t kPointsJudgedAtOnce = 512;  // then the requests of clients come in between
constexpr LogIndex kUnbroken = UINT64_MAX;

Result<void> mend_label(vault::Store& store) {
  Result<void> good = store.check_label();
  return vault::is_bad_key(good.code()) || good.code() == Code::exists ? store.put_label() : good;
}

}  // namespace

// The newest point of a chain names all keys that the older ones need.
Task<Result<void>> TableCheck::run() {
  const bool writes = inspection_.writes();
  NoteChecked note{inspection_.open.settings.token};
  if (writes) {
    DFS_AWAIT_OK(inspection_.confirm_lead());
    DFS_AWAIT_OK(inspection_.open.call(&mend_label));
  }
  DFS_AWAIT_OK(list_points());
  if (writes) DFS_AWAIT_OK(add_unlisted_points());
  DFS_CO_VALUE(const auto present, Rows(head_.table).get<ChainRow>(keys::kVaultChain));
  if (present && writes) DFS_AWAIT_OK(check_chain(present->chain));
  const LogIndex present_broken_at = present && writes ? broken_at_ : kUnbroken;
  note.needs_base = present_broken_at != kUnbroken;
  for (size_t left = points_.size(); left > 0; --left) {
    DFS_AWAIT_OK(judge(&points_[left - 1]));
    if (left % kPointsJudgedAtOnce == 0) DFS_AWAIT(sleep(head_.bus, Duration::zero()));
  }
  note.needs_point = writes && !points_.empty() && points_.back().is_lost;
  if (!note.needs_base && !note.needs_point) co_return Result<void>();
  note.lost = {lost_from({})};
  DFS_CO_VALUE(const auto last, Rows(head_.table).get<ChainRow>(keys::kVaultChain));
  DFS_AWAIT_OK(apply_command(head_, note));
  if (!note.needs_base) co_return Result<void>();
  const bool has_new_base = last && last->chain.serial != present->chain.serial;
  co_return add_late_points(present_broken_at, has_new_base ? last->chain.base : kUnbroken);
}

// During the check, the writer has gone on with the broken chain.
Result<void> TableCheck::add_late_points(LogIndex broken_at, LogIndex next_base) {
  Rows rows(head_.table);
  DFS_VALUE(const VaultRow vault, require_vault(rows));
  const std::string from = keys::own_point({vault.writer, broken_at});
  const std::string end = keys::own_point({vault.writer, std::min(next_base, vault.revised)});
  return head_.table.scan(from, std::max(from, end), [this](std::string_view key, auto) {
    const VaultPoint point = keys::own_point_in(key);
    if (points_.empty() || point > points_.back().name)
      points_.push_back({.name = point, .is_lost = true});
    return true;
  });
}

Task<Result<void>> TableCheck::list_points() {
  NameCursor names(inspection_, vault::kPoints);
  while (true) {
    DFS_AWAIT_VALUE(const auto name, names.next());
    if (!name) co_return Result<void>();
    const std::optional<VaultPoint> point = vault::parse_point_name(*name);
    if (!point) continue;
    ++inspection_.found.listed;
    DFS_CO_VALUE(const auto row, Rows(head_.table).get<PointRow>(keys::own_point(*point)));
    const uint64_t size = row ? row->stored_bytes : 0;
    const bool has_other_size = size != 0 && names.facts().size.value_or(size) != size;
    points_.push_back({.name = *point,
                       .is_listed = true,
                       .is_suspect = has_other_size || looks_bad(names.facts()),
                       .written_ms = names.facts().written_ms});
  }
}

Task<Result<void>> TableCheck::add_unlisted_points() {
  const auto listed = static_cast<ptrdiff_t>(points_.size());
  const auto promise = [&](const VaultPoint& name) {
    const auto end = points_.begin() + listed;
    const auto known = std::ranges::lower_bound(points_.begin(), end, name, {}, &JudgedPoint::name);
    if (known == end || known->name != name) return points_.push_back({name, false, true, true});
    known->is_promised = true;
  };
  const VaultRow& vault = inspection_.open.row;
  for (std::string from = keys::own_point(inspection_.open.proof.trusted); !from.empty();) {
    size_t seen = 0;
    const auto visit = [&](std::string_view key, std::string_view value) {
      const Result<PointRow> row = decode<PointRow>(value);
      if (row && row->stored_bytes != 0) promise(keys::own_point_in(key));
      if (++seen == kPointsJudgedAtOnce) from = std::string(key) + '\0';
      return from.empty();
    };
    const std::string first = std::exchange(from, {});
    const std::string end = std::max(first, keys::own_point(vault.point));
    DFS_CO_CHECK(head_.table.scan(first, end, visit));
    DFS_AWAIT(sleep(head_.bus, Duration::zero()));
  }
  // A former leader may have put a later point, and the prune may have taken this one.
  if (vault.point.index != 0 && vault.point >= inspection_.open.proof.trusted) promise(vault.point);
  std::ranges::inplace_merge(points_, points_.begin() + listed, {}, &JudgedPoint::name);
  co_return Result<void>();
}

bool TableCheck::is_on_chain(const VaultPoint& point) const {
  return point.writer == chain_.writer &&
         (point.index == chain_.base || std::ranges::binary_search(chain_.ends, point.index));
}

Task<Result<void>> TableCheck::judge(JudgedPoint* point) {
  const std::string name = vault::point_name(point->name);
  point->is_lost = !point->is_listed && inspection_.open.proof.lost.has(point->name);
  if (point->is_lost) co_return Result<void>();
  if (reads_all_ || point->is_suspect || point->name >= inspection_.open.row.point ||
      was_bad(name) || !is_on_chain(point->name)) {
    const Result<Payload> bytes = DFS_AWAIT(inspection_.read(name));
    // The list may still show a point that was pruned.
    if (bytes.code() == Code::not_found && !point->is_promised) co_return Result<void>();
    point->is_lost = vault::is_bad_key(bytes.code());
    if (point->is_lost) {
      note_bad(name, bytes.error());
      co_return Result<void>();
    }
    DFS_CO_CHECK(bytes);
    DFS_CO_VALUE(vault::Point value, decode<vault::Point>(bytes->view()));
    if (!is_on_chain(point->name)) DFS_AWAIT_OK(check_chain(std::move(value.chain)));
  }
  point->is_lost = point->name.index >= broken_at_;
  if (!point->is_lost) point->base = chain_.base;
  co_return Result<void>();
}

Task<Result<std::map<std::string, vault::KeyFacts>>> TableCheck::list_chain(std::string last) {
  std::map<std::string, vault::KeyFacts> listed;
  NameCursor names(inspection_, vault::kHeads, vault::name_before(chain_));
  while (true) {
    DFS_AWAIT_VALUE(const auto name, names.next());
    if (!name || *name > last) co_return listed;
    listed.emplace(*name, names.facts());
  }
}

Task<Result<void>> TableCheck::check_chain(vault::Chain chain) {
  const bool takes_sample = chain_.parts == 0;
  chain_ = std::move(chain);
  broken_at_ = kUnbroken;
  const std::vector<std::string> names = vault::names_of(chain_);
  DFS_AWAIT_VALUE(const auto listed, list_chain(names.back()));
  std::vector<std::string> suspects;
  uint64_t stored_bytes = 0;
  for (const std::string& name : names) {
    const auto key = listed.find(name);
    if (key == listed.end() || looks_bad(key->second) || was_bad(name)) suspects.push_back(name);
    if (key == listed.end()) continue;
    ++inspection_.found.listed;
    stored_bytes += key->second.size.value_or(0);
  }
  // Only the sum of the sizes is known. Damage that the last check has found explains another sum.
  const bool has_other_size = chain_.stored_bytes != 0 && stored_bytes != chain_.stored_bytes;
  const bool is_explained =
      std::ranges::any_of(suspects, std::bind_front(&TableCheck::was_bad, this));
  if (reads_all_ || (has_other_size && !is_explained)) suspects = names;
  const bool is_sample = suspects.empty() && takes_sample;
  if (is_sample) suspects.push_back(names[head_.bus.random() % names.size()]);
  vault::Parallel reads(head_.bus, Inspection::kRequestsAtOnce);
  for (const std::string& name : suspects) {
    DFS_AWAIT(reads.await_room());
    if (reads.has_failed() || broken_at_ != kUnbroken) break;
    reads.start(read_of_chain(name, is_sample));
  }
  co_return DFS_AWAIT(reads.join());
}

Task<Result<void>> TableCheck::read_of_chain(std::string name, bool is_sample) {
  const Result<Payload> bytes = DFS_AWAIT(inspection_.read(name));
  if (bytes) co_return Result<void>();
  if (!vault::is_bad_key(bytes.code())) co_return bytes.error();
  note_bad(name, bytes.error());
  inspection_.is_sample_bad = inspection_.is_sample_bad || is_sample;
  broken_at_ =
      std::min(broken_at_, vault::parse_table_name(name).value_or(vault::TableName()).index);
  co_return Result<void>();
}

bool TableCheck::was_bad(const std::string& name) const {
  return std::ranges::contains(inspection_.open.proof.lost.bad_keys, name);
}

void TableCheck::note_bad(const std::string& name, const Error& error) {
  if (!was_bad(name)) inspection_.note_bad(error);
  if (bad_keys_.size() < LostPoints::kListedMax) bad_keys_.push_back(name);
}

LostPoints TableCheck::lost_from(const VaultPoint& floor) const {
  LostPoints lost{.bad_keys = bad_keys_};
  bool is_in_run = false;
  for (const JudgedPoint& point : points_) {
    if (point.name < floor) continue;
    const bool was_in_run = std::exchange(is_in_run, point.is_lost);
    if (!point.is_lost) continue;
    ++lost.count;
    if (!was_in_run && lost.runs.size() < LostPoints::kListedMax) lost.runs.push_back({point.name});
    lost.runs.back().last = point.name;
  }
  return lost;
}

}  // namespace dfs
