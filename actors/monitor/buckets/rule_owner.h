// The owner of a bucket, as its lifecycle rules act for them.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/buckets/buckets.h"

namespace dfs {

// Has the user and the group of the bucket, and no other group.
Requester owner_of(const Bucket& bucket);

// A rule does only what both owner_of() and the user with their real groups may do. So no group
// widens a rule, and a group that shuts the owner out also stops the rule.
class RuleOwner {
 public:
  // `bucket` must outlive the result.
  static Result<RuleOwner> load(Rows& rows, const Bucket& bucket);

  // Whether the bucket obeys its lifecycle, and the owner can reach it to see and remove that.
  Result<bool> has_rules() const;
  // Whether they may list the key. With `takes_file`, they must also be able to remove its file.
  Result<bool> may_end(const std::string& key, bool takes_file) const;

 private:
  RuleOwner(Rows& rows, const Bucket& bucket) : rows_(rows), bucket_(bucket) {}
  Result<void> check_may_end(const Requester& who, const std::string& path, bool takes_file) const;

  Rows& rows_;
  const Bucket& bucket_;
  std::vector<Requester> askers_;
};

}  // namespace dfs
