#include "actors/client/trees/local/owner_numbers.h"

#include <grp.h>
#include <pwd.h>

#include <algorithm>

#include "actors/client/trees/local/on_pool.h"

namespace dfs::trees {

namespace {

constexpr Duration kNamesDeadline = std::chrono::seconds(2);  // numbers do as well

// Calls getpwuid_r(3) or one of its kin, and returns a field of the entry.
template <class Value, class Entry, class Key, class Field>
Result<Value> read_account(int (*read)(Key, Entry*, char*, size_t, Entry**),
                           std::type_identity_t<Key> key, Field Entry::*field) {
  Entry entry{};
  Entry* found = nullptr;
  std::string space(1024, '\0');
  while (read(key, &entry, space.data(), space.size(), &found) == ERANGE &&
         space.size() < 1 << 20) {
    space.resize(space.size() * 4);
  }
  if (found == nullptr) return {Code::not_found, "this machine does not know the owner"};
  return Value(entry.*field);
}

Result<std::string> local_name(Owner kind, uint32_t id) {
  return kind == Owner::user ? read_account<std::string>(::getpwuid_r, id, &passwd::pw_name)
                             : read_account<std::string>(::getgrgid_r, id, &group::gr_name);
}

Result<uint32_t> local_number(Owner kind, const std::string& name) {
  return kind == Owner::user ? read_account<uint32_t>(::getpwnam_r, name.c_str(), &passwd::pw_uid)
                             : read_account<uint32_t>(::getgrnam_r, name.c_str(), &group::gr_gid);
}

}  // namespace

Task<UserNames> OwnerNumbers::ask(GetUserNames request) {
  if (unanswered_) co_return UserNames();
  Result<UserNames> answer = DFS_AWAIT(client_.user_names(request, kNamesDeadline));
  if (answer) co_return std::move(*answer);
  unanswered_ = answer.code() != Code::malformed;  // that is about one name
  co_return UserNames();
}

Task<uint32_t> OwnerNumbers::number_there(Owner kind, uint32_t id) {
  const Result<std::string> name =
      DFS_AWAIT(on_pool<std::string>(client_.bus(), [kind, id] { return local_name(kind, id); }));
  if (!name) co_return id;
  GetUserNames request;
  request.users.push_back(*name);
  if (kind == Owner::group) request.groups.push_back(*name);
  const UserNames found = DFS_AWAIT(ask(request));
  if (!found.groups.empty()) co_return found.groups.front().gid;
  for (const UserName& user : found.names) {
    if (user.user == *name && (kind == Owner::user || user.gid == user.uid)) co_return user.uid;
  }
  co_return id;
}

Task<uint32_t> OwnerNumbers::number_here(Owner kind, uint32_t id) {
  GetUserNames request;
  request.uids.push_back(id);
  if (kind == Owner::group) request.gids.push_back(id);
  const UserNames found = DFS_AWAIT(ask(request));
  std::string name = found.groups.empty() ? "" : found.groups.front().group;
  for (const UserName& user : found.names) {
    if (name.empty() && user.uid == id && (kind == Owner::user || user.gid == id)) name = user.user;
  }
  if (name.empty()) co_return id;
  const auto look_up = [kind, name] { return local_number(kind, name); };
  const Result<uint32_t> number = DFS_AWAIT(on_pool<uint32_t>(client_.bus(), look_up));
  co_return number ? *number : id;
}

Task<uint32_t> OwnerNumbers::translate(Owner kind, uint32_t id, bool to_cluster) {
  if (id == 0 || !by_name_) co_return id;  // root is the same everywhere, whatever its name
  const std::tuple key(kind, id, to_cluster);
  while (looking_ && !known_.contains(key)) DFS_AWAIT(looked_.wait());
  if (!known_.contains(key)) {
    looking_ = true;
    const uint32_t number = DFS_AWAIT(to_cluster ? number_there(kind, id) : number_here(kind, id));
    known_.emplace(key, number);
    looking_ = false;
    looked_.notify();
  }
  co_return known_.at(key);
}

Task<std::vector<AclEntry>> OwnerNumbers::translate(std::vector<AclEntry> list, bool to_cluster) {
  for (AclEntry& entry : list) {
    if (entry.tag != AclTag::user && entry.tag != AclTag::group) continue;
    const Owner kind = entry.tag == AclTag::user ? Owner::user : Owner::group;
    entry.id = DFS_AWAIT(translate(kind, entry.id, to_cluster));
  }
  std::sort(list.begin(), list.end(), [](const AclEntry& a, const AclEntry& b) {
    return std::pair(a.tag, a.id) < std::pair(b.tag, b.id);
  });
  co_return list;
}

}  // namespace dfs::trees
