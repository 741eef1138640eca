#include "actors/monitor/leader/sweep.h"

#include "actors/monitor/rows/commands.h"

namespace dfs {

bool any_row(Table& table, const std::string& from, const std::string& until) {
  bool any = false;
  const Result<void> scanned = table.scan(from, until, [&](auto, auto) {
    any = true;
    return false;
  });
  return scanned && any;
}

bool any_row(Table& table, char kind) {
  const std::string prefix(1, kind);
  return any_row(table, prefix, after_prefix(prefix));
}

void Sweep::finish(const char* name, uint64_t limit, const Result<Outcome>& outcome) {
  running_ = false;
  if (!outcome) return head_.command_failed(name, outcome.error());
  const auto pruned = decode<Pruned>(outcome->body);
  if (pruned && (pruned->more || pruned->rows >= limit)) look_after(kPause);
}

}  // namespace dfs
