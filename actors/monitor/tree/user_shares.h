// Keeps one user from taking all rows of a kind that the cluster limits (messages/fair_share.h).
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/fair_share.h"
#include "messages/raft.h"

namespace dfs {

struct SharedLimit {
  char kind;  // of the rows
  uint64_t most;
  const char* what;    // a plural
  const char* advice;  // what the user can do
};

// `too_large` unless the requester may add a row. The caller has checked that `all` is below the
// limit. Administrators may take the last rows too.
template <Fielded Row, class IsOwn>
Result<void> check_share_of_user(VersionedRows& rows, const SharedLimit& limit, uint64_t all,
                                 IsOwn is_own) {
  const bool is_free = rows.level() < kServersLevel || rows.requester().admin;
  if (is_free || has_fair_share(all, all, limit.most)) return {};
  uint64_t own = 0;
  const std::string prefix(1, limit.kind);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto, std::string_view value) {
    const Result<Row> row = decode<Row>(value);
    own += row && is_own(*row) ? 1 : 0;
    return true;
  }));
  if (has_fair_share(own, all, limit.most)) return {};
  return Error{Code::too_large,
               "this user has " + std::to_string(own) + " of the " + std::to_string(limit.most) +
                   " " + limit.what + " that the cluster can have, and the rest is for others; " +
                   limit.advice,
               {{"limit", std::to_string(limit.most)}}};
}

}  // namespace dfs
