// The last lines of a log, in a form that anybody may read. Safe from any thread.
#pragma once

#include <deque>
#include <mutex>
#include <string>
#include <vector>

#include "broker/bus.h"

namespace dfs {

class RecentLog {
 public:
  // Warnings and errors have so many places of their own. So routine lines push none of them out.
  static constexpr size_t kLinesMax = 200;

  // Keeps `module` and `event`, which are constants of the program. Of a field it keeps only what
  // one of two lists allows: a number of a known kind, or the words of a known failure.
  void add(Level level, std::string_view module, std::string_view event,
           std::initializer_list<LogField> fields);
  std::vector<std::string> lines() const;  // each begins with its time in UTC; the oldest first

 private:
  using Lines = std::deque<std::pair<uint64_t, std::string>>;  // with their numbers

  mutable std::mutex guard_;
  uint64_t count_ = 0;
  Lines routine_;
  Lines troubles_;
};

// Of this process. It has the lines from the level `info` on, whatever the log itself takes.
RecentLog& recent_log();

}  // namespace dfs
