// A group from outside is its id. Its name only decides which group it joins when it first comes.
#include <algorithm>

#include "actors/accounts/teams/team_rows.h"

namespace dfs::lock {

namespace {

bool has_id_of_kind(const UserGroupRow& group, const std::string& id) {
  return std::ranges::contains(group.ids, kind_of_id(id), kind_of_id);
}

// A local group, or one from below kServersLevel, takes one group of each source.
bool is_open_to(const UserGroupRow& group, const std::string& source) {
  const auto is_of_source = [&](const std::string& id) { return id.starts_with(source); };
  return !group.exclusive && std::ranges::none_of(group.ids, is_of_source);
}

// Only the group's own number proves that a local group is the one which a gid means.
bool joins_by_name(const UserGroupRow& group, const std::string& source, const OutsideGroup& told) {
  return is_open_to(group, source) && (!told.by_number || told.gid == group.gid);
}

// "staff~1234"
std::string name_with_number(std::string name, uint32_t gid) {
  const std::string ending = "~" + std::to_string(gid);
  size_t size = std::min(name.size(), kUserBytesMax - ending.size());
  while (size > 0 && (name[size] & 0xc0) == 0x80) --size;  // not inside a character
  name.resize(size);
  return name + ending;
}

// The id replaces the former one of its kind. Another group that has the id loses it.
Result<void> give_id(PendingRows& rows, UserGroupRow& group, const std::string& id) {
  if (id.empty() || std::ranges::contains(group.ids, id)) return {};
  DFS_VALUE(auto other, group_with_id(rows, id));
  if (other) {
    std::erase(other->ids, id);
    put_group(rows, *other);
  }
  const auto former = std::ranges::find(group.ids, kind_of_id(id), kind_of_id);
  if (former != group.ids.end()) {
    rows.erase(keys::group_id(*former));
    group.ids.erase(former);
  }
  group.ids.push_back(id);
  rows.put(keys::group_id(id), GroupIdRow{group.gid});
  return {};
}

// Finds the groups of one person.
class GroupTaker {
 public:
  GroupTaker(PendingRows& rows, const std::string& user, const Person& person, const Origin& origin)
      : rows_(rows), user_(user), person_(person), origin_(origin) {}

  // Nothing if the group does not count here. Errors: `exists`, `no_space`.
  Result<std::optional<uint32_t>> take(const OutsideGroup& told) {
    DFS_VALUE(std::optional<UserGroupRow> group, known_group(rows_, person_.source, told));
    if (group) {
      DFS_CHECK(follow(*group, told));
    } else {
      DFS_VALUE(const bool counts, is_worth_a_group(told));
      if (!counts) return std::optional<uint32_t>();
      DFS_VALUE(group, add(told));
    }
    DFS_CHECK(give_id(rows_, *group, told.id));
    DFS_CHECK(give_id(rows_, *group, told.place));
    put_group(rows_, *group);
    return std::optional(group->gid);
  }

 private:
  // The name of a user belongs to the user's private group.
  Result<bool> is_worth_a_group(const OutsideGroup& told) {
    if (told.name.empty()) return false;
    DFS_VALUE(const auto named, rows_.get<UserGroupRow>(keys::user_group(told.name)));
    if (named) return !is_open_to(*named, person_.source);
    if (folded_name(told.name) == user_) return false;
    for (const std::string& form : {told.name, folded_name(told.name)}) {
      DFS_VALUE(const auto user, rows_.get<UserRow>(keys::user(form)));
      if (user) return user->gid == told.gid;
    }
    return true;
  }

  Result<UserGroupRow> add(const OutsideGroup& told) {
    DFS_CHECK(check_room_for_group(rows_));
    UserGroupRow group{{}, told.gid, person_.source};
    group.exclusive = true;
    group.outside_gid = told.gid != kNobodyUid;
    group.outside_name = told.name;
    if (group.outside_gid) {
      DFS_CHECK(check_outside_gid(rows_, told.gid, &told));
    } else {
      DFS_VALUE(group.gid, fresh_number(rows_, person_.far_numbers));
    }
    DFS_VALUE(group.name, free_name(told, group.gid));
    DFS_CHECK(store_new_group(rows_, group, origin_));
    return group;
  }

  // A name from `dfsctl group rename` stays until the directory changes its own.
  Result<void> follow(UserGroupRow& group, const OutsideGroup& told) {
    if (is_open_to(group, person_.source) && !(told.id + told.place).empty()) {
      const std::string& id = told.id.empty() ? told.place : told.id;
      note_group(rows_, "group-changed", group, origin_, "bound to " + id);
    }
    group.outside_gid |= told.gid == group.gid;
    if (group.source != kLdapSource || told.place.empty() || told.name.empty()) return {};
    const std::string former = std::exchange(group.outside_name, told.name);
    if (former.empty() || former == told.name) return {};
    const Result<std::string> name = free_name(told, group.gid);
    if (name.code() == Code::exists) return {};
    if (!name) return name.error();
    if (*name != group.name) give_name(rows_, group, *name, origin_);
    return {};
  }

  Result<std::string> free_name(const OutsideGroup& told, uint32_t gid) {
    DFS_VALUE(auto holder, rows_.get<UserGroupRow>(keys::user_group(told.name)));
    DFS_VALUE(const auto user, rows_.get<UserRow>(keys::user(folded_name(told.name))));
    if (holder ? holder->gid == gid : !user || user->gid == gid) return told.name;
    // A group whose DN belongs to another entry now is gone, or has a new name there.
    const bool yields =
        holder && holder->source == kLdapSource && std::ranges::contains(holder->ids, told.place);
    const uint32_t marked = yields ? holder->gid : gid;
    std::string numbered = name_with_number(told.name, marked);
    DFS_CHECK(check_group_name(rows_, numbered, marked));
    if (!yields) return numbered;
    give_name(rows_, *holder, numbered, origin_);
    return told.name;
  }

  PendingRows& rows_;
  const std::string& user_;
  const Person& person_;
  const Origin& origin_;
};

}  // namespace

Result<std::optional<UserGroupRow>> group_with_id(Rows& rows, const std::string& id) {
  DFS_VALUE(const auto known, rows.get<GroupIdRow>(keys::group_id(id)));
  if (!known) return std::optional<UserGroupRow>();
  DFS_VALUE(const GidRow number, rows.require<GidRow>(keys::gid(known->gid)));
  return rows.get<UserGroupRow>(keys::user_group(number.group));
}

Result<std::optional<UserGroupRow>> known_group(Rows& rows, const std::string& source,
                                                const OutsideGroup& told) {
  DFS_VALUE(auto group, group_with_id(rows, told.id));
  if (group) return group;
  // The DN counts only where one side lacks the id.
  DFS_VALUE(group, group_with_id(rows, told.place));
  if (group && (told.id.empty() || !has_id_of_kind(*group, told.id))) return group;
  DFS_VALUE(group, rows.get<UserGroupRow>(keys::user_group(told.name)));
  if (group && !joins_by_name(*group, source, told)) group.reset();
  return group;
}

Result<OutsideGroups> take_groups(PendingRows& rows, const std::string& name, const Person& person,
                                  const Origin& origin) {
  OutsideGroups taken;
  GroupTaker taker(rows, name, person, origin);
  for (const OutsideGroup& told : person.groups) {
    const Result<std::optional<uint32_t>> gid = taker.take(told);
    if (gid.code() == Code::exists || gid.code() == Code::no_space) {
      taken.refusals.push_back("the group " + told.name + ": " + gid.error().text);
      const bool is_first = told.gid == person.gid && told.gid != kNobodyUid;
      if (is_first && gid.code() == Code::exists) taken.gid_refusal = gid.error().text;
      continue;
    }
    if (!gid) return gid.error();
    if (*gid && !std::ranges::contains(taken.gids, **gid)) taken.gids.push_back(**gid);
  }
  return taken;
}

Result<void> bind_group(PendingRows& rows, UserGroupRow group, const EditGroup& command) {
  const ChangeGroup& change = command.change;
  std::erase_if(group.ids, [&](const std::string& id) {
    if (id.starts_with(change.source)) rows.erase(keys::group_id(id));
    return id.starts_with(change.source);
  });
  group.exclusive = false;
  group.outside_gid = true;
  group.outside_name.clear();
  if (!change.id.empty()) {
    const std::string id =
        change.source == kLdapSource ? entry_id(change.id) : claimed_group_id(change.id);
    DFS_VALUE(const auto other, group_with_id(rows, id));
    if (other) return {Code::exists, "the group " + other->name + " has this id; remove it first"};
    DFS_CHECK(give_id(rows, group, id));
  }
  put_group(rows, group);
  note_group(rows, "group-changed", group, command.origin, "source " + change.source);
  return {};
}

}  // namespace dfs::lock
