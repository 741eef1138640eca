#include "actors/monitor/tree/whole_rows.h"

#include <array>
#include <ctime>

#include "actors/monitor/tree/tree.h"
#include "messages/doors/moments.h"

namespace dfs {

namespace {

// One entry of a mount may amend a version and begin the next. Then no moment lies between them.
constexpr size_t kAdjoiningVersionsMax = 16;

bool shows_later_content(const InodeRow& inode, const Moment& at) {
  if (!has_amended_content(inode)) return false;
  return at.index != 0 ? inode.amended > at.index : inode.written_ms > at.time_ms;
}

// As --at takes it.
std::string second_as_moment(int64_t time_ms) {
  const time_t seconds = time_ms / 1000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 40> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%FT%TZ", &parts)};
}

std::string entry_as_moment(LogIndex entry) {
  return "entry:" + std::to_string(entry);
}

}  // namespace

Result<std::optional<std::string>> WholeRows::read(std::string_view key) {
  Result<std::optional<std::string>> value = PastRows::read(key);
  if (later_file_ || !value || !*value || !key.starts_with(keys::kInode)) return value;
  Result<InodeRow> inode = decode<InodeRow>(**value);
  if (!inode) return unreadable(key, inode.error());
  if (shows_later_content(*inode, moment_)) later_file_ = {std::string(key), std::move(*inode)};
  return value;
}

// 0: the file did not exist before, or that is forgotten.
Result<LogIndex> WholeRows::whole_entry_before(const LaterFile& file) {
  DFS_VALUE(const auto kept, get<KeptRow>(keys::kept()));
  const LogIndex first = std::max<LogIndex>(kept.value_or(KeptRow()).history_index, 1);
  LogIndex begun = file.inode.since;
  for (size_t i = 0; i < kAdjoiningVersionsMax && begun > first; ++i) {
    const Moment before{begun - 1};
    DFS_VALUE(const auto former, PastRows(table(), before, last_entry_).get<InodeRow>(file.key));
    if (!former) break;
    if (!shows_later_content(*former, before)) return before.index;
    begun = former->since;
  }
  return LogIndex{0};
}

// For a reader of several files, of which others may have been open at other times.
Result<std::string> WholeRows::whole_for_all_files(const InodeRow& file) {
  DFS_VALUE(const auto kept, get<KeptRow>(keys::kept()));
  DFS_VALUE(const auto root, get<InodeRow>(keys::inode(kRootIno)));
  DFS_VALUE(const TreeRow tree, require<TreeRow>(keys::tree()));
  const int64_t known_ms =
      std::max(kept.value_or(KeptRow()).history_ms, root ? root->created_ms : 0);
  const int64_t period_end_ms = version_period_of(file.since_ms) * kUnfinishedMsMax - 1;
  std::string text = "all files are whole in a snapshot, and at the end of each 10 minutes";
  if (period_end_ms >= known_ms) text += ", such as " + second_as_moment(period_end_ms);
  if (tree.kept_at >= file.amended) text += ", and at " + entry_as_moment(tree.kept_at);
  return text;
}

Result<void> WholeRows::check_whole(const Requester& who) {
  if (!later_file_) return {};
  // A snapshot finishes all versions. But below kSafeDefaultsLevel, a later rename sets `amended`.
  DFS_VALUE(const auto snapshot, get<SnapshotRow>(keys::snapshot(moment_.index)));
  if (snapshot) return {};
  const InodeRow& file = later_file_->inode;
  DFS_VALUE(const LogIndex before, whole_entry_before(*later_file_));
  DFS_VALUE(const std::string for_all, whole_for_all_files(file));
  const std::string nearest = before == 0 ? "the nearest whole moment of that file is "
                                          : "the nearest whole moments of that file are " +
                                                entry_as_moment(before) + " and ";
  Error error{Code::conflict,
              "a program was writing " + (owns(who, file) ? shown(file.name) : "a file") +
                  " at that moment, from " + second_as_moment(file.since_ms) + " to " +
                  second_as_moment(file.written_ms) + ", and history has only its later content; " +
                  nearest + entry_as_moment(file.amended) + "; " + for_all,
              {{"whole_after", std::to_string(file.amended)}}};
  if (before != 0) error.cause["whole_before"] = std::to_string(before);
  return error;
}

}  // namespace dfs
