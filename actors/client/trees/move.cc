#include "actors/client/trees/move.h"

#include <set>

#include "actors/client/ask.h"
#include "actors/client/paths.h"
#include "actors/client/trees/copy.h"
#include "actors/client/trees/in_place.h"
#include "actors/client/trees/replace.h"
#include "actors/client/trees/sharing.h"
#include "messages/reasons.h"

namespace dfs::trees {

namespace {

// The move itself is done, so only an outage counts as a failure.
Task<Result<void>> reshare_after(Client& client, const Rename& moved) {
  if (parent_path(moved.from) == parent_path(moved.to)) co_return Result<void>();
  const Result<void> shared = DFS_AWAIT(reshare(client, parent_path(moved.from), moved.to));
  if (shared || !is_retryable(shared.code())) co_return Result<void>();
  co_return Error{shared.code(), moved.from + " is now " + moved.to +
                                     ", but may be shared as before: " + shared.error().text};
}

Task<Result<void>> give_place(Client& client, Rename request, LockOptions lock, bool over_tree) {
  if (over_tree) co_return DFS_AWAIT(move_over(client, request.from, request.to, lock));
  DFS_AWAIT_OK(trees::move(client, request, lock));
  co_return Result<void>();
}

// Waits for the locks of other clients, as Client::rename() does.
Task<Result<RenameReply>> rename_heeding_locks(Client& client, RenameIfUnchanged request,
                                               LockOptions lock) {
  request.under = {lock.take, lock.owner, {}};
  const Result<RenameReply> reply = DFS_AWAIT(ask_within(client, request, Duration::zero()));
  if (reply.code() != Code::locked || lock.wait == Duration::zero()) co_return reply;
  LockOwner owner(client.locks(), lock.owner);
  request.under.owner = owner.name();
  const std::set<std::string> in_order{request.from, request.to};
  for (const std::string& path : in_order) {
    const LockWish wish{{path, true}, LockMode::exclusive, lock.wait, "mv", lock.waiting};
    DFS_AWAIT_VALUE(const LockReply locked, owner.acquire(wish));
    request.under.locks.push_back(locked.lock);
  }
  co_return DFS_AWAIT(ask_within(client, request, Duration::zero()));
}

// The copy grows under another name, so the target never has a part of the tree. The source gets
// another name before the last check, so no writer finds it afterwards.
class MoveByCopy {
 public:
  MoveByCopy(Client& client, Rename request, LockOptions lock, bool over_tree)
      : client_(client),
        request_(std::move(request)),
        lock_(std::move(lock)),
        over_tree_(over_tree),
        copy_(partial_path(request_.to, std::to_string(client.bus().random()))),
        hidden_(partial_path(request_.from, std::to_string(client.bus().random()))) {}

  Task<Result<void>> run() {
    LockOwner owner(client_.locks(), lock_.owner);
    if (lock_.take) {
      lock_.owner = owner.name();
      DFS_AWAIT_OK(owner.acquire(
          {{request_.from, true}, LockMode::exclusive, lock_.wait, "mv", lock_.waiting}));
    }
    const Result<void> done = DFS_AWAIT(copy_and_switch());
    // After an outage, the last rename may have happened or not. Both trees stay then.
    if (!done && is_retryable(done.code())) co_return done;
    // The user has what the result says, also if this fails.
    (void)DFS_AWAIT(discard(client_, done ? hidden_ : copy_, lock_));
    if (!done) co_return done;
    co_return DFS_AWAIT(reshare_after(client_, request_));
  }

 private:
  Task<Result<void>> copy_and_switch() {
    DFS_AWAIT_VALUE(const StatReply source, client_.stat(Stat{request_.from}));
    Copy order{request_.from, copy_, {}, Existing::refuse, true};
    order.lock = lock_;
    Tracker tracker;
    DFS_AWAIT_OK(copy(client_, order, tracker));
    DFS_AWAIT_VALUE(const InodeInfo own, client_.stat(copy_));
    DFS_AWAIT_OK(check_may_discard(client_, request_.from, own.uid));
    DFS_AWAIT_VALUE(const RenameReply hid, client_.rename({request_.from, hidden_, false}, lock_));
    Result<void> done = DFS_AWAIT(place_copy(source.freshness.applied, hid.receipt.index));
    if (done) co_return done;
    const auto back = DFS_AWAIT(client_.rename({hidden_, request_.from, false}, lock_));
    if (!back) done.error().text += "; " + request_.from + " may have the name " + hidden_ + " now";
    co_return done;
  }

  Task<Result<void>> place_copy(LogIndex begun, LogIndex hidden_at) {
    DFS_AWAIT_OK(check_unchanged(request_.from, begun, hidden_at));
    DFS_AWAIT_OK(check_unchanged(hidden_, hidden_at, UINT64_MAX));
    co_return DFS_AWAIT(
        give_place(client_, {copy_, request_.to, request_.replace}, lock_, over_tree_));
  }

  Task<Result<void>> check_unchanged(std::string path, LogIndex after, LogIndex before) {
    for (ReadChanges query{path, after};;) {
      DFS_AWAIT_VALUE(const ReadEventsReply page, ask_within(client_, query, Duration::zero()));
      if (!page.events.empty() && page.events.front().index < before) {
        co_return Error{Code::conflict,
                        request_.from + " has changed while it was moved; try again"};
      }
      if (!page.more || !page.events.empty()) co_return Result<void>();
      query.since = page.next;
    }
  }

  Client& client_;
  const Rename request_;
  LockOptions lock_;
  const bool over_tree_;
  const std::string copy_;
  const std::string hidden_;
};

}  // namespace

Task<Result<RenameReply>> move(Client& client, Rename request, LockOptions lock) {
  DFS_AWAIT_VALUE(const RenameReply reply, client.rename(request, lock));
  DFS_AWAIT_OK(reshare_after(client, request));
  co_return reply;
}

Task<Result<RenameReply>> move_if_unchanged(Client& client, RenameIfUnchanged request,
                                            LockOptions lock) {
  DFS_AWAIT_VALUE(const RenameReply reply, rename_heeding_locks(client, request, lock));
  const Rename moved = request.plain();
  DFS_AWAIT_OK(reshare_after(client, moved));
  co_return reply;
}

Task<Result<void>> move_across_quotas(Client& client, Rename request, LockOptions lock,
                                      bool over_tree) {
  Result<void> moved = DFS_AWAIT(give_place(client, request, lock, over_tree));
  if (moved.code() != Code::invalid || !moved.error().has_reason(reason::kQuota)) co_return moved;
  if (moved.error().cause.contains("moves_rules")) {
    co_return Error{Code::conflict,
                    request.from +
                        " has a quota or a bucket with settings in it, and a move into or out of "
                        "a quota would lose these; remove them first, or copy the directory"};
  }
  DFS_AWAIT_VALUE(request.from, real_place_at(client, request.from, Moment()));
  MoveByCopy flow(client, std::move(request), std::move(lock), over_tree);
  co_return DFS_AWAIT(flow.run());
}

}  // namespace dfs::trees
