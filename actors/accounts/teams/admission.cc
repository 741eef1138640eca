#include "actors/accounts/teams/admission.h"

#include <algorithm>
#include <set>

#include "actors/accounts/machine/policy_reads.h"
#include "actors/accounts/outside/name_forms.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr size_t kOutsideNamesMax = 16;

Error unfit_name(const char* why) {
  return outside_refusal(
      reason::kIdentity,
      std::string("your name cannot be that of a user here: ") + why + "; ask an administrator");
}

Error too_many_groups(const std::string& name) {
  return outside_refusal(reason::kIdentity, name +
                                                " is in more than 64 groups; an administrator must "
                                                "narrow the groups that the cluster gets");
}

// Drops each group for which `is_wanted` says no. It gets the group of the cluster, if any.
template <class IsWanted>
Result<void> keep_groups(Rows& rows, Person& person, IsWanted is_wanted) {
  for (OutsideGroup& told : std::exchange(person.groups, {})) {
    DFS_VALUE(const auto known, known_group(rows, person.source, told));
    if (is_wanted(told, known)) person.groups.push_back(std::move(told));
  }
  return {};
}

// No file and no policy names a group that the cluster lacks. So a user who is there already
// does without such groups, if a ticket has no room for them.
Result<void> narrow_groups(Rows& rows, Person& person, bool is_there) {
  DFS_VALUE(person.places, holding_places(rows, person));  // also of groups that are left out
  DFS_CHECK(keep_groups(rows, person, [](const OutsideGroup& told, const auto& known) {
    return known || !told.name.empty();
  }));
  if (!is_there || person.groups.size() <= kGroupsOfUserMax) return {};
  return keep_groups(rows, person,
                     [](const auto&, const auto& known) { return known.has_value(); });
}

}  // namespace

Person normal_person(Person person, const char* source, const OutsideLogIns& settings) {
  person.source = source;
  person.far_numbers = settings.far_numbers;
  person.name = normal_outside_name(person.name);
  person.names.resize(std::min(person.names.size(), kOutsideNamesMax));
  for (std::string& name : person.names) {
    name = normal_outside_name(name);
    if (bad_any_user(name) != nullptr) name.clear();
  }
  std::set<std::string> seen;
  for (OutsideGroup& group : std::exchange(person.groups, {})) {
    if (bad_group(group.name) != nullptr) group.name.clear();
    if (seen.insert(group.id + " " + group.place).second) person.groups.push_back(std::move(group));
  }
  return person;
}

void log_gaps(Bus& bus, const Person& person) {
  if (!person.knows_groups) {
    bus.log(Level::warn, "a log-in leaves the groups and the role as they were",
            {{"user", person.name.substr(0, kNameBytesMax)}, {"why", person.remark}});
  }
  for (const OutsideGroup& group : person.groups) {
    const char* const why = bad_group(group.name);
    if (why == nullptr) continue;
    bus.log(Level::info, "a log-in leaves a group out",
            {{"user", person.name.substr(0, kNameBytesMax)},
             {"group", group.name.substr(0, kNameBytesMax)},
             {"why", why}});
  }
}

Result<AdmitUser> admission_of(Rows& rows, Person person) {
  const char* const why = bad_any_user(person.name);
  if (why != nullptr) person.name.clear();
  DFS_VALUE(const auto known, known_user(rows, person));
  AdmitUser command;
  command.user = known.value_or(person.name);
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(command.user)));
  // Only a whole answer lets a person in for the first time, or back in.
  const bool is_inside = known && user && !user->left && (!user->awaited || person.knows_groups);
  if (!is_inside && !person.lack.empty()) {
    return outside_refusal(reason::kIdentity, person.lack + "; ask an administrator");
  }
  if (!known && why != nullptr) return unfit_name(why);
  DFS_CHECK(narrow_groups(rows, person, known.has_value()));
  if (person.groups.size() > kGroupsOfUserMax) return too_many_groups(command.user);
  command.person.push_back(std::move(person));
  return command;
}

Result<AdmitUser> admission_by_name(Rows& rows, const Person& person) {
  if (!person.knows_groups) {
    return outside_refusal(reason::kProviderAway, person.remark + "; try again later");
  }
  AdmitUser command;
  command.user = person.names.empty() ? person.name : person.names.front();
  if (person.source == kOidcSource) command.subject = person.subject;
  DFS_VALUE(const auto known, rows.get<SubjectRow>(keys::subject(command.subject)));
  if (known) command.user = known->user;
  if (const char* why = bad_user(command.user)) return unfit_name(why);
  std::set<std::string> seen;
  for (const OutsideGroup& group : person.groups) {
    const bool counts = !group.name.empty() && !group.by_number;
    if (counts && seen.insert(folded_name(group.name)).second) command.groups.push_back(group.name);
  }
  if (command.groups.size() > kGroupsOfUserMax) return too_many_groups(command.user);
  command.role = person.admin ? Role::admin : Role::user;
  return command;
}

Result<FollowPerson> news_of(Rows& rows, const std::string& name, const UserRow& user,
                             Person person) {
  if (bad_any_user(person.name) != nullptr) person.name.clear();
  if (person.left) person.groups.clear();
  DFS_CHECK(narrow_groups(rows, person, true));
  if (person.groups.size() > kGroupsOfUserMax) {
    DFS_CHECK(keep_groups(rows, person, [&](const auto&, const auto& known) {
      return known && std::ranges::contains(user.groups, known->gid);
    }));
  }
  return FollowPerson{name, user.uid, user.told_index, std::move(person)};
}

}  // namespace dfs::lock
