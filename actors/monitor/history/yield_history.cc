#include "actors/monitor/history/forgetting.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/history/operations.h"
#include "actors/monitor/history/snapshots.h"

namespace dfs {

namespace {

// In the order in which versions ended, which is also that of each file.
class Yielding {
 public:
  Yielding(VersionedRows& rows, const YieldHistory& request) : rows_(rows), request_(request) {}

  Result<Yielded> run() {
    yielded_.after = request_.after;
    DFS_CHECK(pins_.load());
    const auto marks = next_marks();
    if (!marks) return marks.error();
    const size_t skipped = keys::history_since(0).size();
    for (const std::string& mark : *marks) {
      if (yielded_.bytes >= request_.bytes || pins_.is_enough()) {
        yielded_.more = true;
        break;
      }
      DFS_CHECK(judge(mark.substr(skipped)));
      yielded_.after.bytes = mark;
    }
    if (yielded_.versions > 0) tell();
    return std::move(yielded_);
  }

 private:
  Result<std::vector<std::string>> next_marks() {
    const auto kept = rows_.get<KeptRow>(keys::kept());
    if (!kept) return kept.error();
    const std::string from = std::max(keys::history_since(kept->value_or(KeptRow()).history_ms),
                                      request_.after.bytes + '\0');
    std::vector<std::string> marks;
    DFS_CHECK(
        rows_.scan(from, after_prefix(std::string(1, keys::kHistoryByTime)), [&](auto key, auto) {
          yielded_.more = marks.size() == request_.limit;
          if (!yielded_.more) marks.emplace_back(key);
          return !yielded_.more;
        }));
    return marks;
  }

  Result<void> judge(const std::string& history) {
    if (keys::row_of_history(history)[0] != keys::kInode) return {};
    auto row = rows_.require<HistoryRow>(history);
    if (!row) return row.error();
    auto version = version_in(*row);
    if (!version) return version.error();
    if (version->type != FileType::file || version->slices.empty()) return {};
    const auto needed = pins_.needed_by(history, *row);
    if (!needed) return needed.error();
    if (*needed) return contents_.hold(history, std::move(*row), *version);
    last_ended_ms_ = row->ended_ms;
    const auto freed = contents_.forget(history, std::move(*row), std::move(*version));
    if (!freed) return freed.error();
    ++yielded_.versions;
    yielded_.bytes += *freed;
    return {};
  }

  void tell() {
    rows_.note("history-yielded", {{"versions", std::to_string(yielded_.versions)},
                                   {"bytes", std::to_string(yielded_.bytes)},
                                   {"until_ms", std::to_string(last_ended_ms_)},
                                   {"free_percent", std::to_string(request_.free_percent)},
                                   {"reason", "the storage nodes are nearly full"}});
  }

  VersionedRows& rows_;
  const YieldHistory& request_;
  Pins pins_{rows_};
  FormerContent contents_{rows_};
  Yielded yielded_;
  int64_t last_ended_ms_ = 0;
};

}  // namespace

Result<Yielded> yield_history(VersionedRows& rows, const YieldHistory& request) {
  return Yielding(rows, request).run();
}

}  // namespace dfs
