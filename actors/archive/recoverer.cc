#include "actors/archive/recoverer.h"

#include <algorithm>

#include "actors/archive/pool.h"
#include "actors/raft/log.h"

namespace dfs::archive {

namespace {

constexpr size_t kReadBytes = 1 << 20;
constexpr size_t kWarningsMax = 32;

// The log of this head, if it goes on from the table. Its end may have entries that were never
// committed. Their clients got no answer, so the entries may count or not.
Result<std::unique_ptr<LogStore>> log_behind(Disk& disk, const ReplicaSettings& settings,
                                             const AppliedRow& table) {
  std::unique_ptr<LogStore> none;
  DFS_VALUE(const auto identity, load_identity(disk, settings.directory));
  if (!identity) return none;
  DFS_VALUE(auto log, LogStore::open(disk, {settings.directory, settings.segment_bytes}));
  if (table.index < log->base() || table.index >= log->last()) return none;
  const raft::Log terms(log->base(), log->base_term(), log->terms(), log->last());
  if (table.index > 0 && terms.term_at(table.index) != table.term) return none;
  return log;
}

}  // namespace

Recoverer::Recoverer(const Tools& tools, Machinery machinery, std::shared_ptr<Replay> replay,
                     Sources sources)
    : tools_(tools),
      machinery_(std::move(machinery)),
      replay_(std::move(replay)),
      sources_(std::move(sources)) {}

void Recoverer::consider(const char* source, Position position, int64_t time_ms) {
  if (position.index == 0 || position <= best_.position) return;
  best_ = {source, position, time_ms, std::move(best_.warnings)};
}

Error Recoverer::nothing_survived() const {
  std::string text =
      "this head has no usable table, and no node that has reported has an "
      "archive that it can read";
  const std::vector<std::string>& reasons = damage_.empty() ? best_.warnings : damage_;
  if (!reasons.empty()) text += " (" + reasons.front() + ")";
  return {Code::not_found, text +
                               "; start all storage nodes and give this head the keys of the "
                               "lost heads, or see dfsctl rebuild --help"};
}

Task<Result<Recovered>> Recoverer::plan() {
  DFS_AWAIT_OK(look_at_disk());
  if (!sources_.backup.empty()) DFS_AWAIT_OK(look_at_backup());
  for (const NodeArchive& node : sources_.nodes) DFS_AWAIT(look_at_node(node));
  if (best_.position.index == 0) co_return nothing_survived();
  co_return best_;
}

Task<Result<void>> Recoverer::look_at_disk() {
  const auto look = [replay = replay_, lineage_of = sources_.lineage_of]() -> Result<Lineage> {
    if (const std::optional<Error> damage = replay->table().damage()) return *damage;
    DFS_CHECK(replay->load());
    return lineage_of(replay->table());
  };
  const Result<Lineage> lineage = DFS_AWAIT(on_pool(tools_.bus, look));
  lineage_ = lineage ? *lineage : Lineage{0, true};
  if (!lineage) {  // a base replaces a table that has rotted
    damage_.push_back(lineage.error().text);
    co_return Result<void>();
  }
  const auto last = [&disk = tools_.disk, settings = machinery_.replica,
                     table = replay_->applied()]() -> Result<AppliedRow> {
    DFS_VALUE(const auto log, log_behind(disk, settings, table));
    return log ? AppliedRow{log->last(), log->last_term(), log->last_time_ms()} : table;
  };
  Result<AppliedRow> end = DFS_AWAIT(on_pool(tools_.bus, last));
  if (!end) {
    best_.warnings.push_back(end.error().text);
    end = replay_->applied();
  }
  // An old copy counts only if nothing else is left.
  consider("disk", {lineage_.incarnation, lineage_.outdated ? 1 : end->index}, end->time_ms);
  co_return Result<void>();
}

Task<Result<void>> Recoverer::look_at_backup() {
  FileReader file(tools_, sources_.backup);
  DFS_AWAIT_VALUE(const Record first, file.first(RecordKind::base));
  backup_ = Position{first.head.incarnation, first.head.at.index};
  consider("backup", *backup_, first.head.at.time_ms);
  co_return Result<void>();
}

Task<void> Recoverer::look_at_node(NodeArchive node) {
  const auto warn = [&](const Error& error) {
    if (best_.warnings.size() < kWarningsMax) best_.warnings.push_back(error.text);
  };
  Result<Catalog> catalog = DFS_AWAIT(node.list());
  if (!catalog) {
    warn({catalog.code(), node.address() + ": " + catalog.error().text});
    co_return;
  }
  for (auto base = catalog->bases.rbegin(); base != catalog->bases.rend(); ++base) {
    const Result<AppliedRow> reach = DFS_AWAIT(reach_of(tools_, node, *catalog, *base));
    if (reach) {
      consider("archive", {base->position.incarnation, reach->index}, reach->time_ms);
      break;
    }
    warn(reach.error());
  }
  copies_.push_back({node, std::move(*catalog)});
}

Task<Result<Recovered>> Recoverer::load() {
  const Position first = lineage_.outdated ? Position{lineage_.incarnation, 0} : position();
  DFS_AWAIT_OK(load_newest_base(first));
  if (replay_->applied().index == 0 && best_.source != "disk") co_return nothing_survived();
  Result<void> replayed = DFS_AWAIT(replay_archives());
  const bool misfits = replayed.code() == Code::conflict || replayed.code() == Code::corrupt;
  if (misfits && source_ != "base") {
    // The table on the disk has rotted, or it is an old copy that went its own way.
    DFS_AWAIT_OK(load_newest_base({lineage_.incarnation, 0}));
    replayed = DFS_AWAIT(replay_archives());
  }
  if (!replayed && replayed.code() != Code::conflict) co_return replayed.error();
  if (!replayed) best_.warnings.push_back(replayed.error().text);
  DFS_AWAIT_OK(replay_own_log());
  const auto look = [replay = replay_, lineage_of = sources_.lineage_of] {
    return lineage_of(replay->table());
  };
  DFS_AWAIT_VALUE(lineage_, on_pool(tools_.bus, look));
  if (position() < best_.position && best_.source != "disk") {
    best_.warnings.push_back(
        "the " + best_.source + " promised log entry " + std::to_string(best_.position.index) +
        ", but could not be read so far" + (damage_.empty() ? "" : " (" + damage_.front() + ")"));
  }
  co_return Recovered{source_ == "base" ? "archive" : source_, position(),
                      replay_->applied().time_ms, best_.warnings};
}

// If a base is damaged, the next one is tried: the same on another node, then an older one.
Task<Result<void>> Recoverer::load_newest_base(Position above) {
  std::vector<Base> bases;
  if (backup_) bases.push_back({*backup_, nullptr, sources_.backup});
  for (const Copy& copy : copies_) {
    for (const Catalog::File& base : copy.catalog.bases) {
      bases.push_back({base.position, &copy, base.name});
    }
  }
  std::ranges::stable_sort(bases, std::greater(), &Base::position);
  for (const Base& base : bases) {
    if (base.position <= above) break;
    FileReader file = base.copy == nullptr ? FileReader(tools_, base.name)
                                           : FileReader(tools_, base.copy->node, base.name);
    const Result<void> loaded =
        DFS_AWAIT(load_base(std::move(file), replay_, machinery_.scratch + "/base"));
    if (loaded) {
      lineage_ = {base.position.incarnation, false};
      source_ = base.copy == nullptr ? "backup" : "base";
      break;
    }
    if (loaded.code() == Code::no_space || loaded.code() == Code::unsupported) co_return loaded;
    tools_.bus.log(Level::warn, "base not loaded", {{"why", loaded.error().text}});
    damage_.push_back(loaded.error().text);
  }
  co_return Result<void>();
}

// One node may have the entries that another one lacks.
Task<Result<void>> Recoverer::replay_archives() {
  for (LogIndex before = 0; before != replay_->applied().index;) {
    before = replay_->applied().index;
    for (const Copy& copy : copies_) {
      const Result<void> replayed =
          DFS_AWAIT(replay_logs(tools_, copy.node, copy.catalog, lineage_.incarnation, replay_));
      const bool of_node = is_retryable(replayed.code()) || replayed.code() == Code::not_found;
      if (!replayed && !of_node) co_return replayed;
    }
    if (before != replay_->applied().index && source_ != "base") source_ = "archive";
  }
  co_return Result<void>();
}

Task<Result<void>> Recoverer::replay_own_log() {
  if (lineage_.outdated) co_return Result<void>();
  const LogIndex before = replay_->applied().index;
  const auto apply = [&disk = tools_.disk, settings = machinery_.replica,
                      replay = replay_]() -> Result<void> {
    const auto log = log_behind(disk, settings, replay->applied());
    while (log && *log && replay->applied().index < (*log)->last()) {
      const auto entries = (*log)->read(replay->applied().index + 1, kReadBytes);
      if (!entries) break;
      DFS_CHECK(replay->apply(*entries));
    }
    return {};
  };
  DFS_AWAIT_OK(on_pool(tools_.bus, apply));
  if (replay_->applied().index != before) source_ = "disk";
  co_return Result<void>();
}

}  // namespace dfs::archive
