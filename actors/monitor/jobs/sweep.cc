#include "actors/monitor/jobs/sweep.h"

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

SweepStep no_batch() {
  co_return JobStep();
}

SweepStep await_batch(Proposal proposal, uint64_t limit) {
  DFS_AWAIT_VALUE(const std::string answer, proposal.answer());
  DFS_CO_VALUE(const Pruned pruned, decode<Pruned>(answer));
  co_return JobStep{pruned.more || pruned.rows >= limit, pruned.rows};
}

}  // namespace dfs
