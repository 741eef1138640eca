#include "actors/client/owner_names.h"

namespace dfs {

namespace {

constexpr Duration kOwnerNamesDeadline = std::chrono::seconds(2);

std::vector<uint32_t> take_page(std::vector<uint32_t>& numbers) {
  const size_t left = numbers.size() - std::min(numbers.size(), GetUserNames::kMax);
  std::vector<uint32_t> page(numbers.begin() + static_cast<ptrdiff_t>(left), numbers.end());
  numbers.resize(left);
  return page;
}

std::string name_or_number(const std::map<uint32_t, std::string>& names, uint32_t number) {
  const auto found = names.find(number);
  return found == names.end() || found->second.empty() ? std::to_string(number) : found->second;
}

}  // namespace

OwnerNames::OwnerNames(Client& client, const std::string& user, uint32_t uid, uint32_t gid)
    : client_(client), may_ask_(!user.empty()) {
  if (!may_ask_ || uid == kNobodyUid) return;
  users_[uid] = user;
  if (gid == uid) groups_[gid] = user;
}

void OwnerNames::want_user(uint32_t uid) {
  if (users_.try_emplace(uid).second) wanted_.uids.push_back(uid);
}

void OwnerNames::want(const InodeInfo& info) {
  want_user(info.uid);
  if (groups_.try_emplace(info.gid).second) wanted_.gids.push_back(info.gid);
}

Task<void> OwnerNames::learn() {
  while (may_ask_ && !(wanted_.uids.empty() && wanted_.gids.empty())) {
    GetUserNames request;
    request.uids = take_page(wanted_.uids);
    request.gids = take_page(wanted_.gids);
    const Result<UserNames> found = DFS_AWAIT(client_.user_names(request, kOwnerNamesDeadline));
    may_ask_ = found.ok();
    if (!found) break;
    for (const UserName& name : found->names) users_[name.uid] = name.user;
    for (const GroupName& name : found->groups) groups_[name.gid] = name.group;
  }
}

std::string OwnerNames::user(uint32_t uid) const {
  return name_or_number(users_, uid);
}

std::string OwnerNames::group(uint32_t gid) const {
  return name_or_number(groups_, gid);
}

}  // namespace dfs
