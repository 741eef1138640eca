#include <deque>

#include "actors/monitor/history/forgetting.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/history/operations.h"
#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/moments.h"
#include "actors/monitor/tree/tree.h"
#include "actors/monitor/tree/user_shares.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace keys {

std::string forgetting(LogIndex index) {
  std::string key(1, kForgetting);
  append_u64(key, index);
  return key;
}

std::string to_forget(LogIndex index) {
  std::string key(1, kToForget);
  append_u64(key, index);
  return key;
}

std::string to_forget(LogIndex index, Ino directory) {
  std::string key = to_forget(index);
  append_u64(key, directory);
  return key;
}

}  // namespace keys

namespace {

constexpr size_t kForgettingMax = 100;  // at a time
constexpr uint32_t kAtOnce = 256;       // rows, by the command that asks for it
constexpr size_t kDirectoriesMax = 64;  // that one command looks at

LogIndex ended_in(std::string_view history) {
  return read_u64(history, history.size() - sizeof(LogIndex));
}

// While a name stood for an inode. What ended then is a former version of that name.
struct Tenure {
  std::string key;  // of its row, of now or of history
  EntryRow entry;
  LogIndex until = 0;  // 0: it still does
};

struct Directory {
  Ino ino = 0;
  ToForgetRow row;
};

// Goes through a directory as it is, and then through what its entries were. A directory in it
// waits in a row of its own, so no command recurses, however deep the tree.
class Forgetting {
 public:
  Forgetting(VersionedRows& rows, LogIndex index, ForgettingRow row, uint32_t limit)
      : rows_(rows), index_(index), row_(std::move(row)), limit_(limit) {
    contents_.forget_for_good();
  }

  void add(Directory directory) { left_.push_back(std::move(directory)); }

  Result<void> collect() {
    std::optional<Error> failed;
    const std::string prefix = keys::to_forget(index_);
    DFS_CHECK(rows_.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
      more_ = left_.size() == kDirectoriesMax;
      if (more_) return false;
      auto row = decode<ToForgetRow>(value);
      if (!row) failed = row.error();
      if (row) left_.push_back({read_u64(key, prefix.size()), std::move(*row)});
      return !failed;
    }));
    if (failed) return *failed;
    return {};
  }

  // Returns whether there is more to do.
  Result<bool> run() {
    const auto ready = is_ready();
    if (!ready) return ready.error();
    if (*ready) {
      DFS_CHECK(pins_.load());
      while (!left_.empty() && !is_enough()) DFS_CHECK(go_through_first());
    }
    for (const Directory& each : left_) rows_.put(keys::to_forget(index_, each.ino), each.row);
    const bool more = more_ || !left_.empty();
    if (more) {
      rows_.put(keys::forgetting(index_), row_);
    } else {
      rows_.erase<ForgettingRow>(keys::forgetting(index_));
      std::map<std::string, std::string> told{{"path", row_.path},
                                              {"versions", std::to_string(row_.versions)},
                                              {"bytes", std::to_string(row_.bytes)}};
      if (!row_.by.empty()) told.emplace("by", row_.by);
      rows_.note("history-forgotten", std::move(told));
    }
    return more;
  }

  const ForgettingRow& row() const { return row_; }
  uint32_t done() const { return done_; }

 private:
  bool is_enough() const { return done_ >= limit_ || pins_.is_enough(); }

  // What was in a removed tree is a former version when its rows are pruned.
  Result<bool> is_ready() {
    if (row_.ready) return true;
    std::optional<Error> failed;
    bool waits = false;
    const std::string prefix(1, keys::kOrphan);
    DFS_CHECK(rows_.scan(prefix, after_prefix(prefix), [&](auto, auto value) {
      const auto row = decode<OrphanRow>(value);
      if (!row) failed = row.error();
      waits = row && row->ended <= index_;
      return !failed && !waits;
    }));
    if (failed) return *failed;
    row_.ready = !waits;
    return row_.ready;
  }

  Result<void> go_through_first() {
    Directory first = std::move(left_.front());
    left_.pop_front();
    ++done_;
    auto tenures = next_tenures(first);
    if (!tenures) return tenures.error();
    for (const Tenure& tenure : *tenures) {
      const auto whole = is_enough() ? Result<bool>(false) : forget_of(first, tenure);
      if (!whole) return whole.error();
      if (!*whole) {
        left_.push_front(std::move(first));
        return {};
      }
      first.row.after.bytes = tenure.key;
      first.row.begun = 0;
    }
    if (tenures->size() == limit_) {
      left_.push_front(std::move(first));
      return {};
    }
    rows_.erase<ToForgetRow>(keys::to_forget(index_, first.ino));
    return {};
  }

  // Those of now, and then those of history, as their keys are in order.
  Result<std::vector<Tenure>> next_tenures(const Directory& directory) {
    const ToForgetRow& row = directory.row;
    const std::string all = keys::entries(directory.ino);
    const std::string one = keys::entry(directory.ino, row.name.bytes);
    const std::string former = row.one ? keys::history_of(one) : keys::kHistory + all;
    const std::pair<std::string, std::string> places[] = {
        {row.one ? one : all, row.one ? one + '\0' : after_prefix(all)},
        {former, after_prefix(former)}};
    std::vector<Tenure> tenures;
    std::optional<Error> failed;
    for (const auto& [begin, until] : places) {
      const std::string from = std::max(begin, row.after.bytes + '\0');
      if (from >= until) continue;
      DFS_CHECK(rows_.scan(from, until, [&](auto key, auto value) {
        if (tenures.size() == limit_) return false;
        auto tenure = tenure_in(key, value);
        if (!tenure) failed = tenure.error();
        if (tenure) tenures.push_back(std::move(*tenure));
        return !failed;
      }));
      if (failed) return *failed;
    }
    return tenures;
  }

  static Result<Tenure> tenure_in(std::string_view key, std::string_view value) {
    const bool is_former = key[0] == keys::kHistory;
    auto history = is_former ? decode<HistoryRow>(value) : Result<HistoryRow>(HistoryRow());
    if (!history) return history.error();
    auto entry = decode<EntryRow>(is_former ? std::string_view(history->value.bytes) : value);
    if (!entry) return entry.error();
    return Tenure{std::string(key), std::move(*entry), is_former ? ended_in(key) : 0};
  }

  // Returns false when it is left for the next command.
  Result<bool> forget_of(Directory& directory, const Tenure& tenure) {
    ++done_;
    if (tenure.entry.since > index_) return true;
    if (tenure.entry.type == FileType::file) return forget_versions(directory, tenure);
    if (tenure.entry.type != FileType::directory) return true;
    const auto belongs = was_last_here(tenure);
    if (!belongs) return belongs.error();
    if (*belongs) left_.push_back({tenure.entry.ino, ToForgetRow()});
    return true;
  }

  // A directory that got another place took its history along.
  Result<bool> was_last_here(const Tenure& tenure) {
    if (tenure.until == 0) return true;
    const std::string key = keys::inode(tenure.entry.ino);
    const auto now = rows_.get<InodeRow>(key);
    if (!now) return now.error();
    if (*now) return false;
    bool later = false;
    DFS_CHECK(rows_.scan(keys::history(key, tenure.until + 1), after_prefix(keys::history_of(key)),
                         [&](auto, auto) {
                           later = true;
                           return false;
                         }));
    return !later;
  }

  Result<bool> went_with_tree(Ino directory, const Tenure& tenure) {
    if (rows_.level() < kSafeDefaultsLevel || tenure.until == 0 || tenure.until > index_) {
      return false;
    }
    return was_last_here({{}, {directory, FileType::directory}, tenure.until});
  }

  // A file with several names loses those in a removed tree only when the tree is pruned. So the
  // version that it had at the removal ends later, and the pruning makes further ones.
  Result<bool> ended_by_pruning(Ino directory, const Tenure& tenure, const InodeRow& version) {
    if (version.since < tenure.until) return true;
    if (version.parent != directory) return false;
    DFS_VALUE(const auto living, rows_.get<InodeRow>(keys::inode(tenure.entry.ino)));
    return !living;
  }

  LogIndex last_end_in(const Tenure& tenure) const {
    return tenure.until == 0 ? index_ : std::min(tenure.until, index_);
  }

  // All versions of the file are judged in their order: see former_content.h.
  Result<bool> forget_versions(Directory& directory, const Tenure& tenure) {
    ToForgetRow& row = directory.row;
    // The entry that was begun may be gone by now, and this is another one.
    if (row.begun != tenure.entry.ino) row.versions_done = 0;
    row.begun = tenure.entry.ino;
    DFS_VALUE(const bool was_pruned, went_with_tree(directory.ino, tenure));
    const LogIndex last = was_pruned ? rows_.index() : last_end_in(tenure);
    const std::string key = keys::inode(tenure.entry.ino);
    std::vector<std::string> versions;
    bool whole = true;
    DFS_CHECK(rows_.scan(keys::history(key, row.versions_done + 1), keys::history(key, last + 1),
                         [&](auto history, auto) {
                           whole = versions.size() < limit_;
                           if (whole) versions.emplace_back(history);
                           return whole;
                         }));
    for (const std::string& history : versions) {
      if (is_enough()) return false;
      DFS_CHECK(judge(history, directory.ino, tenure));
      row.versions_done = ended_in(history);
      ++done_;
    }
    return whole;
  }

  Result<void> judge(const std::string& history, Ino directory, const Tenure& tenure) {
    auto row = rows_.require<HistoryRow>(history);
    if (!row) return row.error();
    auto version = version_in(*row);
    if (!version) return version.error();
    if (version->slices.empty() && version->content.bytes.empty()) return {};
    bool wanted = ended_in(history) > tenure.entry.since && (row_.all || version->uid == row_.uid);
    if (wanted && ended_in(history) > last_end_in(tenure)) {
      DFS_VALUE(wanted, ended_by_pruning(directory, tenure, *version));
    }
    if (!wanted) return contents_.hold(history, std::move(*row), *version);
    const auto needed = pins_.needed_by(history, *row);
    if (!needed) return needed.error();
    if (*needed) return contents_.hold(history, std::move(*row), *version);
    const auto freed = contents_.forget(history, std::move(*row), std::move(*version));
    if (!freed) return freed.error();
    ++row_.versions;
    row_.bytes += *freed;
    return {};
  }

  VersionedRows& rows_;
  const LogIndex index_;  // of the entry that asked for it
  ForgettingRow row_;
  const uint32_t limit_;
  Pins pins_{rows_};
  FormerContent contents_{rows_};
  std::deque<Directory> left_;
  bool more_ = false;  // besides those
  uint32_t done_ = 0;
};

// What is, or was at last, at the entry.
Result<InodeRow> last_at(VersionedRows& rows, const Place& place, const std::string& path) {
  if (place.is_root()) return rows.require<InodeRow>(keys::inode(kRootIno));
  const std::string key = keys::entry(place.parent, place.name);
  auto entry = rows.get<EntryRow>(key);
  if (!entry) return entry.error();
  if (*entry) return rows.require<InodeRow>(keys::inode((*entry)->ino));
  const auto ended = last_end(rows, key);
  if (!ended) return ended.error();
  if (*ended == 0) return no_such_path(path);
  const auto former = rows.require<HistoryRow>(keys::history(key, *ended));
  if (!former) return former.error();
  const auto last = decode<EntryRow>(former->value.bytes);
  if (!last) return last.error();
  PastRows then(rows.table(), Moment{*ended - 1, 0, {}}, rows.index() - 1);
  auto inode = then.get<InodeRow>(keys::inode(last->ino));
  if (!inode) return inode.error();
  return *inode ? Result<InodeRow>(std::move(**inode)) : no_such_path(path);
}

Result<void> check_not_too_many(VersionedRows& rows) {
  size_t count = 0;
  const std::string prefix(1, keys::kForgetting);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto, auto) { return ++count > 0; }));
  if (count < kForgettingMax) {
    const Result<void> share = check_share_of_user<ForgettingRow>(
        rows, {keys::kForgetting, kForgettingMax, "", ""}, count,
        [&](const ForgettingRow& row) { return row.uid == rows.requester().uid; });
    if (share.code() != Code::too_large) return share;
  }
  return Error{Code::busy,
               "the former versions of " + std::to_string(count) +
                   " trees are being forgotten already; try again when some of that is done",
               {},
               1000};
}

}  // namespace

Result<ForgetHistoryReply> forget_history(VersionedRows& rows, const ForgetHistory& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.path));
  DFS_CHECK(check_not_too_many(rows));
  const auto place = answer_at(rows, request.at, request.path, rows.index() - 1,
                               [&](Rows& then) { return find_place(then, request.path, who); });
  if (!place) return place.error();
  const auto inode = last_at(rows, *place, request.path);
  if (!inode) return inode.error();
  if (!owns(who, *inode)) {
    return not_allowed(who, *inode, "may not forget former versions of", "owner", request.path);
  }
  ForgettingRow row;
  row.path = request.path;
  row.uid = who.uid;
  row.all = who.admin;
  row.by = who.user;
  Directory first{place->is_root() ? kRootIno : place->parent, ToForgetRow()};
  first.row.one = !place->is_root();
  first.row.name.bytes = place->name;
  Forgetting forgetting(rows, rows.index(), std::move(row), kAtOnce);
  forgetting.add(std::move(first));
  const auto more = forgetting.run();
  if (!more) return more.error();
  return ForgetHistoryReply{forgetting.row().versions, forgetting.row().bytes, *more,
                            rows.receipt()};
}

Result<Pruned> forget_former(VersionedRows& rows, const ForgetFormer& request) {
  std::optional<Error> failed;
  std::optional<std::pair<LogIndex, ForgettingRow>> first;
  const std::string prefix(1, keys::kForgetting);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    auto row = decode<ForgettingRow>(value);
    if (!row) failed = row.error();
    if (row) first.emplace(read_u64(key, 1), std::move(*row));
    return false;
  }));
  if (failed) return *failed;
  if (!first) return Pruned{};
  Forgetting forgetting(rows, first->first, std::move(first->second), request.limit);
  DFS_CHECK(forgetting.collect());
  const auto more = forgetting.run();
  if (!more) return more.error();
  // What waits for pruning is looked at again later, not at once.
  return Pruned{forgetting.done(), forgetting.row().ready};
}

}  // namespace dfs
