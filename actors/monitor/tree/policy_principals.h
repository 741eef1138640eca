// Binds the names in the policy of a bucket to the ids of users and groups
// (messages/doors/principals.h).
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/bucket_rules.h"

namespace dfs {

// `documents` have got a new policy, or have lost theirs. `invalid` if a name means nobody, or
// several users.
Result<void> bind_new_policy(VersionedRows& rows, BucketDocuments& documents);
// For the entry that raises the level. No name can change before that entry, so it binds all
// policies at once. A name that means nobody stays so.
Result<void> bind_stored_policies(VersionedRows& rows);

struct UserRename {
  uint32_t uid = 0;
  std::string former_name;
  std::string name;
  int64_t taken_over_ms = 0;  // when the user got the former name from a removed one; 0: it was new
};
// `of_lock`: what a command changes in the rows of the lock actor.
Result<std::vector<UserRename>> renames_in(Rows& rows, const Batch& of_lock);
// Each policy with ${aws:username} keeps the former name of such a user. `batch` gets those rows.
Result<void> keep_former_names(Table& table, const Batch& of_lock, Batch& batch);

}  // namespace dfs
