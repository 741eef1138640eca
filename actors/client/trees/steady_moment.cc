#include "actors/client/trees/steady_moment.h"

#include "actors/client/ask.h"
#include "actors/client/trees/tree_walk.h"
#include "messages/doors/moments.h"

namespace dfs {

namespace {

Task<Result<Moment>> make_steady(Client& client, Moment at, bool must) {
  if (!at.snapshot.empty()) co_return at;
  const CheckMoment question{at};
  const Result<MomentChecked> checked = DFS_AWAIT(ask_monitor(client, question));
  if (checked.code() == Code::unsupported) co_return at;
  if (!checked) co_return checked.error();
  Moment last{checked->last};
  if (checked->may_change) {
    const Result<VersionsFinished> finished = DFS_AWAIT(ask_monitor(client, FinishAllVersions()));
    if (!finished && must) co_return finished.error();
    if (finished) last.index = finished->receipt.index;
  }
  if (checked->last != 0) co_return last;
  co_return at;
}

bool ends_check(const Error& error) {
  const bool is_refusal = error.code == Code::conflict && !error.cause.contains("unproven");
  return is_refusal || is_retryable(error.code);
}

// The heads refuse the listing of a directory with such a file.
Task<Result<void>> check_by_walk(Client& client, Moment at, std::string top) {
  Result<TreeWalk> walk = DFS_AWAIT(walk_from(client, top, at));
  if (!walk) co_return ends_check(walk.error()) ? walk.error() : Result<void>();
  while (true) {
    const Result<std::optional<WalkedEntry>> entry = DFS_AWAIT(walk->next());
    if (!entry && ends_check(entry.error())) co_return entry.error();
    if (entry && !*entry) co_return Result<void>();
  }
}

}  // namespace

Task<Result<Moment>> steady_moment(Client& client, Moment at) {
  return make_steady(client, std::move(at), true);
}

Task<Result<Moment>> steady_moment_if_possible(Client& client, Moment at) {
  return make_steady(client, std::move(at), false);
}

Task<Result<void>> check_whole_moment(Client& client, Moment at, std::string top) {
  if (at.is_now() || !at.snapshot.empty()) co_return Result<void>();
  CheckMoment question{at, top};
  do {
    const Result<MomentChecked> checked = DFS_AWAIT(ask_monitor(client, question));
    if (!checked && ends_check(checked.error())) co_return checked.error();
    if (!checked) co_return DFS_AWAIT(check_by_walk(client, at, top));
    question.after = checked->next;
  } while (question.after != 0);
  co_return Result<void>();
}

}  // namespace dfs
