// What the operations on groups and on outside users share.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

// Groups (groups_machine.cc).
// `own_gid`: that of the group which wants the name. Errors: `exists`.
Result<void> check_group_name(Rows& rows, const std::string& name, uint32_t own_gid);
Result<void> check_room_for_group(Rows& rows);
void put_group(PendingRows& rows, const UserGroupRow& group);
// The caller has checked the name, the number and the room.
Result<void> store_new_group(PendingRows& rows, UserGroupRow& group, const Origin& origin);
void give_name(PendingRows& rows, UserGroupRow& group, const std::string& name,
               const Origin& origin);
void note_group(PendingRows& rows, const char* topic, const UserGroupRow& group,
                const Origin& origin, const std::string& what = {});

// Numbers (outside_numbers.cc). The errors are `exists`, and say who has the number.
// Whether a source may give this number to `group`, or with null to a user as the first group.
Result<void> check_outside_gid(Rows& rows, uint32_t gid, const OutsideGroup* group);
// From now on only a source gives this number.
Result<void> hold_outside_gid(PendingRows& rows, uint32_t gid);

// Groups from outside (outside_groups.cc).
Result<std::optional<UserGroupRow>> group_with_id(Rows& rows, const std::string& id);
// The group that is, or will become, this group of the source.
Result<std::optional<UserGroupRow>> known_group(Rows& rows, const std::string& source,
                                                const OutsideGroup& told);
struct OutsideGroups {
  std::vector<uint32_t> gids;
  std::vector<std::string> refusals;  // one for each group that is left out after a clash
  std::string gid_refusal;            // that of the group with the person's gid
};
// The groups of the person, who is the user `name`. It makes the missing ones.
Result<OutsideGroups> take_groups(PendingRows& rows, const std::string& name, const Person& person,
                                  const Origin& origin);
Result<void> bind_group(PendingRows& rows, UserGroupRow group, const EditGroup& command);

// Users from outside (outside_users.cc).
// The name of the user who is, or will become, this person.
Result<std::optional<std::string>> known_user(Rows& rows, const Person& person);
// The user of a log-in, as the source describes the person now. The caller stores the row.
Result<UserRow> admitted_person(PendingRows& rows, const AdmitUser& command);
struct OutsideRights {
  uint32_t gid = kNobodyUid;
  std::vector<uint32_t> groups;
  Role role = Role::user;
};
// Groups that an administrator has given stay. A loss or another role ends all sessions.
Result<void> set_outside_rights(PendingRows& rows, const std::string& name, UserRow& user,
                                const OutsideRights& rights, const Origin& origin, bool fresh);

// Exports and imports (records.cc).
Result<PeoplePage> export_people(Rows& rows, const ExportPeople& request);
// Like place_people(), but it goes on after a problem. The caller drops the changes.
Result<PeopleImported> try_records(PendingRows& rows, const PlacePeople& command);

}  // namespace dfs::lock
