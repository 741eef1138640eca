// Answers about a moment of the past: a time, a log entry or a snapshot.
#pragma once

#include <string>

#include "actors/monitor/rows/past_rows.h"

namespace dfs {

struct Snapshot {
  LogIndex index = 0;
  SnapshotRow row;
};

// `not_found` when there is none of that name.
Result<Snapshot> find_snapshot(Rows& rows, const std::string& name);

// `at` with the log entry of the snapshot that it names, if it names one. `not_found` when there is
// none, `invalid` when `path` is not in it.
Result<Moment> moment_in_log(Rows& rows, const Moment& at, const std::string& path);

// Answers from the rows as they were at `at`, or from those of now. `path`: what is asked about.
// `last`: the last entry they have seen.
template <class Answer>
auto answer_at(Rows& rows, const Moment& at, const std::string& path, LogIndex last,
               const Answer& answer) -> decltype(answer(rows)) {
  if (at.is_now()) return answer(rows);
  const Result<Moment> moment = moment_in_log(rows, at, path);
  if (!moment) return moment.error();
  PastRows then(rows.table(), *moment, last);
  if (const Result<void> known = then.check_known(path); !known) return known.error();
  return answer(then);
}

}  // namespace dfs
