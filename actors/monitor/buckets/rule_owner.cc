#include "actors/monitor/buckets/rule_owner.h"

#include <algorithm>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/buckets/key_files.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/former_homes.h"

namespace dfs {

Requester owner_of(const Bucket& bucket) {
  Requester owner;
  owner.uid = bucket.inode.uid;
  owner.gid = bucket.inode.gid;
  owner.admin = owner.uid == kAdminUid;
  owner.rules = kRulesNow;
  return owner;
}

Result<RuleOwner> RuleOwner::load(Rows& rows, const Bucket& bucket) {
  RuleOwner owner(rows, bucket);
  Requester who = owner_of(bucket);
  if (who.admin) return owner;
  owner.askers_.push_back(who);
  DFS_VALUE(const auto name, rows.get<lock::UidRow>(kLockRows + lock::keys::uid(who.uid)));
  if (!name) return owner;
  DFS_VALUE(auto user, rows.get<lock::UserRow>(kLockRows + lock::keys::user(name->user)));
  if (!user || user->uid != who.uid || user->role == Role::admin) return owner;
  who.gid = user->gid;
  who.groups = std::move(user->groups);
  owner.askers_.push_back(std::move(who));
  return owner;
}

Result<bool> RuleOwner::has_rules() const {
  for (const Requester& who : askers_) {
    const Result<Place> place = find_place(rows_, bucket_.path, who);
    if (place.code() == Code::denied) return false;
    if (!place) return place.error();
  }
  DFS_VALUE(const auto row, rows_.get<BucketRow>(bucket_key(bucket_.path)));
  if (!row) return false;
  return obeys_lifecycle(rows_, bucket_.path, *row);
}

Result<bool> RuleOwner::may_end(const std::string& key, bool takes_file) const {
  for (const Requester& who : askers_) {
    const Result<void> checked = check_may_end(who, KeyName{bucket_.path, key}.path(), takes_file);
    if (checked.code() == Code::denied) return false;
    DFS_CHECK(checked);
  }
  return true;
}

// The directories of a former version may be gone. Those that are left must let the owner in.
Result<void> RuleOwner::check_may_end(const Requester& who, const std::string& path,
                                      bool takes_file) const {
  std::vector<Ino> way;
  const Result<Place> place = find_place(rows_, path, who, &way);
  if (!place && !leads_nowhere(place.code())) return place.error();
  for (auto ino = std::ranges::find(way, bucket_.ino); ino != way.end(); ++ino) {
    DFS_VALUE(const InodeRow directory, rows_.require<InodeRow>(keys::inode(*ino)));
    DFS_CHECK(check_rights(who, directory, kMayRead, path));
  }
  if (!takes_file || !place || !place->entry) return {};
  return check_may_take(rows_, *place, who, path);
}

}  // namespace dfs
