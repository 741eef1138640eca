#include "actors/client/trees/move.h"

#include "actors/client/ask.h"
#include "actors/client/paths.h"
#include "actors/client/trees/copy.h"
#include "actors/client/trees/in_place.h"
#include "actors/client/trees/remove.h"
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

Task<Result<void>> check_unchanged(Client& client, std::string path, LogIndex since) {
  for (ReadChanges query{path, since};;) {
    DFS_AWAIT_VALUE(const ReadEventsReply page, ask_within(client, query, Duration::zero()));
    if (!page.events.empty()) {
      co_return Error{Code::conflict, path + " has changed while it was moved; try again"};
    }
    if (!page.more) co_return Result<void>();
    query.since = page.next;
  }
}

// The copy grows under another name, so `to` never has a part of the tree.
Task<Result<void>> place_copy(Client& client, const Rename& request, const LockOptions& lock) {
  DFS_AWAIT_VALUE(const StatReply source, client.stat(Stat{request.from}));
  Copy order{request.from, partial_path(request.to, std::to_string(client.bus().random()))};
  order.existing = Existing::refuse;
  order.whole = true;
  order.lock = lock;
  Tracker tracker;
  Result<void> done = DFS_AWAIT(copy(client, order, tracker));
  if (done) done = DFS_AWAIT(check_unchanged(client, request.from, source.freshness.applied));
  if (done) {
    const auto named =
        DFS_AWAIT(client.rename(Rename{order.to, request.to, request.replace}, lock));
    if (named) co_return done;
    done = named.error();
  }
  (void)DFS_AWAIT(trees::remove(client, Remove{order.to, true}, lock));
  co_return done;
}

Task<Result<void>> copy_and_remove(Client& client, Rename request, LockOptions lock) {
  DFS_AWAIT_VALUE(request.from, real_place_at(client, request.from, Moment()));
  LockOwner owner(client.locks(), lock.owner);
  if (lock.take) {
    lock.owner = owner.name();
    DFS_AWAIT_OK(
        owner.acquire({{request.from, true}, LockMode::exclusive, lock.wait, "mv", lock.waiting}));
  }
  DFS_AWAIT_OK(place_copy(client, request, lock));
  // The source may be gone in part, so the copy stays.
  Result<RemoveReply> removed = DFS_AWAIT(trees::remove(client, Remove{request.from, true}, lock));
  if (!removed) {
    removed.error().text =
        request.to + " is a whole copy, but " + request.from + " stays: " + removed.error().text;
    co_return removed.error();
  }
  co_return DFS_AWAIT(reshare_after(client, request));
}

}  // namespace

Task<Result<RenameReply>> move(Client& client, Rename request, LockOptions lock) {
  DFS_AWAIT_VALUE(const RenameReply reply, client.rename(request, lock));
  DFS_AWAIT_OK(reshare_after(client, request));
  co_return reply;
}

Task<Result<void>> move_across_quotas(Client& client, Rename request, LockOptions lock) {
  const Result<RenameReply> moved = DFS_AWAIT(trees::move(client, request, lock));
  if (moved) co_return Result<void>();
  if (moved.code() != Code::invalid || !moved.error().has_reason(reason::kQuota)) {
    co_return moved.error();
  }
  co_return DFS_AWAIT(copy_and_remove(client, request, lock));
}

}  // namespace dfs::trees
