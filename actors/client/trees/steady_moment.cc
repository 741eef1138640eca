#include "actors/client/trees/steady_moment.h"

#include "actors/client/ask.h"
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
    if (!finished) co_return at;
    last.index = finished->receipt.index;
  }
  if (checked->last != 0) co_return last;
  co_return at;
}

}  // namespace

Task<Result<Moment>> steady_moment(Client& client, Moment at) {
  return make_steady(client, std::move(at), true);
}

Task<Result<Moment>> steady_moment_if_possible(Client& client, Moment at) {
  return make_steady(client, std::move(at), false);
}

Task<Result<void>> check_whole_moment(Client& client, Moment at, std::string top) {
  CheckMoment question{std::move(at), std::move(top)};
  do {
    const Result<MomentChecked> checked = DFS_AWAIT(ask_monitor(client, question));
    if (checked.code() == Code::unsupported) break;
    if (!checked) co_return checked.error();
    question.after = checked->next;
  } while (question.after != 0);
  co_return Result<void>();
}

}  // namespace dfs
