// Users and groups as records for another cluster (messages/teams/people.h).
#include <algorithm>

#include "actors/accounts/machine/policy_machine.h"
#include "actors/accounts/teams/team_rows.h"

namespace dfs::lock {

namespace {

Result<PeopleRecord> group_record(Rows& rows, uint32_t gid) {
  DFS_VALUE(const GidRow number, rows.require<GidRow>(keys::gid(gid)));
  PeopleRecord record{RecordKind::unnamed_group, number.group};
  record.gid = gid;
  record.outside_gid = number.outside_gid;
  record.ids = number.ids;
  if (number.group.empty()) return record;
  DFS_VALUE(const auto group, rows.require<UserGroupRow>(keys::user_group(number.group)));
  record.kind = RecordKind::group;
  record.source = group.source;
  record.ids = group.ids;
  return record;
}

// The user who has this number now.
Result<std::optional<UserRow>> living_holder(Rows& rows, uint32_t uid, const UidRow& number) {
  DFS_VALUE(auto user, rows.get<UserRow>(keys::user(number.user)));
  if (user && user->uid != uid) user.reset();
  return user;
}

Result<PeopleRecord> user_record(Rows& rows, uint32_t uid) {
  DFS_VALUE(const UidRow number, rows.require<UidRow>(keys::uid(uid)));
  DFS_VALUE(const auto user, living_holder(rows, uid, number));
  PeopleRecord record{RecordKind::removed_user, number.user, uid};
  record.gid = number.without_group ? kNobodyUid : uid;
  const std::string& subject = user ? user->subject : number.subject;
  if (!subject.empty()) record.ids.push_back(subject);
  if (!user) return record;
  record.kind = RecordKind::user;
  record.gid = user->gid;
  record.role = user->role;
  record.locked = user->locked;
  record.left = user->left;
  record.source = user->source;
  for (const uint32_t gid : user->groups) {
    const bool outside = std::ranges::contains(user->outside_groups, gid);
    (outside ? record.outside_groups : record.groups).push_back(gid);
  }
  return record;
}

Error taken_here(const char* kind, uint32_t number, const std::string& holder) {
  return {Code::exists, kind + (" " + std::to_string(number)) + " belongs to " + holder + " here"};
}

// Returns whether the user has gained a group.
Result<bool> join_all(UserRow& user, const std::vector<uint32_t>& gids) {
  const size_t before = user.groups.size();
  for (const uint32_t gid : gids) {
    if (!std::ranges::contains(user.groups, gid)) user.groups.push_back(gid);
  }
  if (user.groups.size() <= kGroupsOfUserMax) return user.groups.size() > before;
  return Error{Code::no_space, "the user would be in more than 64 groups"};
}

// Each method checks a record first, and changes the rows only then.
class RecordPlacer {
 public:
  RecordPlacer(PendingRows& rows, const Origin& origin) : rows_(rows), origin_(origin) {}

  Result<RecordOutcome> place(const PeopleRecord& record) {
    return record.is_of_user() ? place_user(record) : place_group(record);
  }

 private:
  Result<RecordOutcome> place_group(const PeopleRecord& record) {
    DFS_VALUE(const auto number, rows_.get<GidRow>(keys::gid(record.gid)));
    if (number) {
      // The first group of outside users may have a name at one site only.
      const bool shared = number->outside_gid && record.outside_gid && number->ids.empty();
      if (folded_name(number->group) == folded_name(record.name)) return keep_group(record);
      if (shared && record.name.empty() && record.ids.empty()) return RecordOutcome();
      if (!shared || !number->group.empty()) {
        return taken_here("gid", record.gid,
                          number->group.empty() ? "a removed group" : "the group " + number->group);
      }
    } else {
      DFS_CHECK(check_outside_gid(rows_, record.gid, nullptr));
    }
    if (record.kind == RecordKind::group) return add_group(record);
    rows_.put(keys::gid(record.gid), GidRow{{}, record.outside_gid, record.ids});
    return RecordOutcome{true};
  }

  Result<RecordOutcome> keep_group(const PeopleRecord& record) {
    DFS_VALUE(const auto group, rows_.get<UserGroupRow>(keys::user_group(record.name)));
    if (!group) return RecordOutcome();
    for (const std::string& id : record.ids) {
      const auto own = std::ranges::find(group->ids, kind_of_id(id), kind_of_id);
      const bool differs = own != group->ids.end() && *own != id;
      if (differs && kind_of_id(id) != kind_of_id(place_id({}))) {
        return Error{Code::exists, "the group has another id here"};
      }
    }
    return RecordOutcome();
  }

  Result<RecordOutcome> add_group(const PeopleRecord& record) {
    DFS_CHECK(check_group_name(rows_, record.name, record.gid));
    DFS_CHECK(check_room_for_group(rows_));
    for (const std::string& id : record.ids) {
      DFS_VALUE(const auto other, group_with_id(rows_, id));
      if (other) return Error{Code::exists, "the group " + other->name + " has its id here"};
    }
    UserGroupRow group{record.name, record.gid, record.source, 0, record.ids};
    group.exclusive = !record.source.empty() && !record.ids.empty();
    group.outside_gid = record.outside_gid;
    for (const std::string& id : group.ids) rows_.put(keys::group_id(id), GroupIdRow{group.gid});
    DFS_CHECK(store_new_group(rows_, group, origin_));
    return RecordOutcome{true};
  }

  Result<RecordOutcome> place_user(const PeopleRecord& record) {
    const bool lives = record.kind == RecordKind::user;
    const std::string subject = record.ids.empty() ? "" : record.ids.front();
    DFS_VALUE(const auto number, rows_.get<UidRow>(keys::uid(record.uid)));
    if (number) {
      DFS_VALUE(auto user, living_holder(rows_, record.uid, *number));
      // Each cluster begins with an administrator of its own.
      if (!lives && (!user || record.uid == kAdminUid)) return RecordOutcome();
      if (lives && user && number->user == record.name) return keep_user(record, subject, *user);
      if (user && record.uid == kAdminUid) {
        return taken_here("uid", record.uid,
                          number->user + " (dfsctl user rename gives that user another name)");
      }
      return taken_here("uid", record.uid, user ? "the user " + number->user : "a removed user");
    }
    DFS_VALUE(const auto group, rows_.get<GidRow>(keys::gid(record.uid)));
    const bool may_share = group && group->outside_gid && !(lives && record.source.empty());
    if (group && record.gid == record.uid && !may_share) {
      return taken_here("gid", record.gid, "a group");
    }
    if (lives) return add_user(record, subject);
    rows_.put(keys::uid(record.uid), UidRow{record.name, record.gid != record.uid, subject});
    return RecordOutcome{true};
  }

  Result<RecordOutcome> keep_user(const PeopleRecord& record, const std::string& subject,
                                  UserRow user) {
    const bool has_ids = !subject.empty() && !user.subject.empty();
    if (user.source != record.source || (has_ids && subject != user.subject)) {
      return Error{Code::exists, "the user has another source or id here"};
    }
    DFS_VALUE(const bool joins, join_all(user, record.groups));
    if (joins) {
      DFS_CHECK(recheck_holders(rows_));
      rows_.put(keys::user(record.name), user);
      auto fields = told(record.name, origin_);
      fields["what"] = "groups";
      rows_.note("user-changed", std::move(fields));
    }
    return RecordOutcome{false, joins, user.source.empty() && user.password.empty()};
  }

  Result<RecordOutcome> add_user(const PeopleRecord& record, const std::string& subject) {
    UserRow user;
    user.uid = record.uid;
    user.gid = record.gid;
    user.role = record.role;
    user.locked = record.locked;
    user.source = record.source;
    user.outside_groups = record.outside_groups;
    DFS_CHECK(join_all(user, record.groups));
    DFS_CHECK(join_all(user, record.outside_groups));
    DFS_CHECK(check_new_user(rows_, record.name, user));
    if (!user.source.empty()) DFS_CHECK(bind_user(rows_, record.name, user, subject));
    user.left = record.left;
    user.awaited = user.awaited && subject.empty() && !user.left;
    DFS_CHECK(store_new_user(rows_, record.name, user));
    auto fields = told(record.name, origin_);
    fields["role"] = name_of(user.role);
    fields["uid"] = std::to_string(user.uid);
    rows_.note("user-added", std::move(fields));
    return RecordOutcome{true, false, user.source.empty()};
  }

  PendingRows& rows_;
  const Origin& origin_;
};

}  // namespace

Result<PeoplePage> export_people(Rows& rows, const ExportPeople& request) {
  static_assert(keys::kGid < keys::kUid);
  std::vector<std::string> found;
  for (const char kind : {keys::kGid, keys::kUid}) {
    const std::string prefix(1, kind);
    const std::string from = std::max(prefix, request.after.bytes + '\0');
    if (from >= after_prefix(prefix)) continue;
    DFS_CHECK(rows.scan(from, after_prefix(prefix), [&](auto key, auto) {
      if (found.size() < kRecordsMax) found.emplace_back(key);
      return found.size() < kRecordsMax;
    }));
  }
  PeoplePage page;
  for (const std::string& key : found) {
    uint32_t number = 0;
    for (const char byte : key.substr(1)) number = number << 8 | static_cast<unsigned char>(byte);
    DFS_VALUE(PeopleRecord record,
              key.front() == keys::kGid ? group_record(rows, number) : user_record(rows, number));
    page.records.push_back(std::move(record));
  }
  if (found.size() == kRecordsMax) page.next.bytes = found.back();
  return page;
}

Result<PeopleImported> try_records(PendingRows& rows, const PlacePeople& command) {
  PeopleImported imported;
  RecordPlacer placer(rows, command.origin);
  for (const PeopleRecord& record : command.records) {
    const Result<RecordOutcome> outcome = placer.place(record);
    const bool refused = outcome.code() == Code::exists || outcome.code() == Code::no_space;
    if (!outcome && !refused) return outcome.error();
    imported.outcomes.push_back(outcome ? *outcome
                                        : RecordOutcome{.problem = outcome.error().text});
  }
  return imported;
}

Result<PeopleImported> place_people(PendingRows& rows, const PlacePeople& command) {
  DFS_VALUE(PeopleImported imported, try_records(rows, command));
  for (size_t i = 0; i < imported.outcomes.size(); ++i) {
    const std::string& problem = imported.outcomes[i].problem;
    if (!problem.empty()) return Error{Code::exists, command.records[i].name + ": " + problem};
  }
  return imported;
}

}  // namespace dfs::lock
