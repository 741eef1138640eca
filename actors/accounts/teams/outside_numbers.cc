// The numbers of outside users and groups. A directory counts uids and gids apart, so a user and
// a group may have the same number. But no number ever goes to a second user or a second group.
#include <algorithm>

#include "actors/accounts/teams/team_rows.h"

namespace dfs::lock {

namespace {

// Above the ranges of SSSD and FreeIPA, and below 2^31.
constexpr uint32_t kFirstFarNumber = 2'100'000'000;

Error number_clash(const char* kind, uint32_t number, const std::string& holder) {
  return {Code::exists, kind + (" " + std::to_string(number)) + " belongs, or belonged, to " +
                            holder + " in this cluster"};
}

Error no_number(const char* kind) {
  return {Code::exists, std::string("the ") + kind + " is no number below 4294967295"};
}

Result<void> check_outside_uid(Rows& rows, uint32_t uid, const std::string& subject) {
  if (uid == kBadNumber) return no_number("uid");
  DFS_VALUE(const auto holder, rows.get<UidRow>(keys::uid(uid)));
  if (!holder || (!subject.empty() && holder->subject == subject)) return {};
  return number_clash("uid", uid, "the user " + holder->user);
}

bool may_share(const GidRow& number, const OutsideGroup* group) {
  if (!number.outside_gid) return false;
  if (group == nullptr) return number.ids.empty();
  const std::string& id = group->id.empty() ? group->place : group->id;
  return number.group.empty() && (number.ids.empty() || std::ranges::contains(number.ids, id));
}

}  // namespace

Result<uint32_t> fresh_number(PendingRows& rows, bool far) {
  DFS_VALUE(UsersRow all, rows.require<UsersRow>(keys::users()));
  while (true) {
    const uint32_t wanted = far ? kFirstFarNumber + all.next_uid++ : kNobodyUid;
    Result<uint32_t> number = unused_number(rows, all, wanted);
    if (number.code() == Code::exists) continue;
    rows.put(keys::users(), all);
    return number;
  }
}

Result<void> check_outside_gid(Rows& rows, uint32_t gid, const OutsideGroup* group) {
  if (gid == kBadNumber) return no_number("gid");
  DFS_VALUE(const auto number, rows.get<GidRow>(keys::gid(gid)));
  if (number) {
    if (may_share(*number, group)) return {};
    return number_clash("gid", gid,
                        number->group.empty() ? "a removed group" : "the group " + number->group);
  }
  DFS_VALUE(const auto user, rows.get<UidRow>(keys::uid(gid)));
  if (!user || user->without_group) return {};
  return number_clash("gid", gid, "the private group of " + user->user);
}

Result<void> hold_outside_gid(PendingRows& rows, uint32_t gid) {
  DFS_VALUE(const auto number, rows.get<GidRow>(keys::gid(gid)));
  if (!number) rows.put(keys::gid(gid), GidRow{{}, true});
  return {};
}

Result<void> number_outside_user(PendingRows& rows, UserRow& user, const Person& wanted) {
  user.uid = wanted.uid;
  if (user.uid == kNobodyUid) {
    DFS_VALUE(user.uid, fresh_number(rows, wanted.far_numbers));
  }
  DFS_CHECK(check_outside_uid(rows, user.uid, user.subject));
  if (wanted.gid != kNobodyUid) {
    user.gid = wanted.gid;
    DFS_CHECK(check_outside_gid(rows, user.gid, nullptr));
    return hold_outside_gid(rows, user.gid);
  }
  user.gid = user.uid;
  DFS_VALUE(const auto taken, rows.get<GidRow>(keys::gid(user.gid)));
  if (!taken) return {};
  DFS_VALUE(user.gid, fresh_number(rows, wanted.far_numbers));
  rows.put(keys::gid(user.gid), GidRow());
  return {};
}

}  // namespace dfs::lock
