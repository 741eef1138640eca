// An outside user is the subject. Log-ins and the leader's own questions keep the row up to date.
#include <algorithm>

#include "actors/accounts/machine/policy_machine.h"
#include "actors/accounts/outside/outside.h"
#include "actors/accounts/teams/team_rows.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

Error identity_refusal(std::string text) {
  return outside_refusal(reason::kIdentity, std::move(text));
}

void note_change(PendingRows& rows, const std::string& name, const Origin& origin,
                 std::string what) {
  auto fields = told(name, origin);
  fields["what"] = std::move(what);
  rows.note("user-changed", std::move(fields));
}

// Whether a user without a subject is this person.
bool fits_by_name(const std::string& name, const UserRow& user, const Person& person) {
  if (user.source != person.source || !user.subject.empty()) return false;
  if (user.awaited || person.names.empty()) {
    return name == person.name || std::ranges::contains(person.names, name);
  }
  // The user is from below kServersLevel. An entry that is younger than the last log-in is not the
  // one that logged in. Nor is one that comes after the name was missing.
  return name == person.names.front() && person.made_ms <= user.login_ms &&
         (!user.left || person.subject.empty());
}

Role role_of(const Person& person) {
  return person.admin ? Role::admin : Role::user;
}

// Keeps the groups that the user has, and as many new ones as fit.
void fit_into_ticket(const UserRow& user, std::vector<uint32_t>& gids) {
  const size_t local = std::ranges::count_if(user.groups, [&](uint32_t gid) {
    return !std::ranges::contains(user.outside_groups, gid) && !std::ranges::contains(gids, gid);
  });
  if (local + gids.size() <= kGroupsOfUserMax) return;
  std::stable_partition(gids.begin(), gids.end(),
                        [&](uint32_t gid) { return std::ranges::contains(user.groups, gid); });
  gids.resize(kGroupsOfUserMax - local);
}

// Brings the row of one user in line with what the source says.
class UserFollower {
 public:
  UserFollower(PendingRows& rows, const std::string& name, const Person& person, std::string from)
      : rows_(rows), name_(name), person_(person), origin_{person.source, std::move(from)} {}

  Result<UserRow> add() {
    UserRow user;
    user.source = person_.source;
    user.subject = person_.subject;
    user.role = role_of(person_);
    DFS_CHECK(check_new_user(rows_, name_, user));
    DFS_VALUE(groups_, take_groups(rows_, name_, person_, origin_));
    Result<void> numbered = number_outside_user(rows_, user, person_);
    if (numbered && !groups_.gid_refusal.empty()) {
      numbered = Error{Code::exists, groups_.gid_refusal};
    }
    if (numbered.code() == Code::exists) {
      return identity_refusal("your numbers clash: " + numbered.error().text +
                              "; an administrator can add you with another uid: dfsctl user add " +
                              "--source " + person_.source + " --uid NUMBER " + name_);
    }
    DFS_CHECK(numbered);
    DFS_VALUE(user, store_new_user(rows_, name_, user));
    if (!user.subject.empty()) rows_.put(keys::subject(user.subject), SubjectRow{name_});
    auto fields = told(name_, origin_);
    fields["role"] = name_of(user.role);
    fields["uid"] = std::to_string(user.uid);
    rows_.note("user-added", std::move(fields));
    DFS_CHECK(take_told_policies(rows_, user, person_));
    const OutsideRights rights{user.gid, groups_.gids, user.role};
    DFS_CHECK(set_outside_rights(rows_, name_, user, rights, origin_, true));
    return user;
  }

  // Only a log-in can be refused for too many groups.
  Result<void> update(UserRow& user, bool logs_in) {
    const bool first = user.login_ms == 0 && user.awaited;
    if (!person_.left) DFS_CHECK(take_told_policies(rows_, user, person_));
    identify(user);
    if (std::exchange(user.left, person_.left) != person_.left) {
      note_change(rows_, name_, origin_, person_.left ? "has left" : "is back");
    }
    if (person_.left) return end_all(rows_, name_, user, By::admin);
    // Where both numbers agree, the private group is the group of the source.
    if (person_.uid == user.uid && person_.gid == user.gid) {
      DFS_CHECK(hold_outside_gid(rows_, user.gid));
    }
    OutsideRights rights{user.gid, user.outside_groups, user.role};
    if (person_.knows_groups) {
      DFS_VALUE(groups_, take_groups(rows_, name_, person_, origin_));
      rights.groups = groups_.gids;
      rights.role = role_of(person_);
    }
    if (!logs_in) fit_into_ticket(user, rights.groups);
    DFS_VALUE(rights.gid, first_group(user, first));
    return set_outside_rights(rows_, name_, user, rights, origin_, false);
  }

  void note_refused_groups() {
    for (const std::string& refusal : groups_.refusals) {
      rows_.note("denied", {{"user", name_},
                            {"known", "yes"},
                            {"source", origin_.source},
                            {"what", refusal},
                            {"count", "1"}});
    }
  }

 private:
  void identify(UserRow& user) {
    user.awaited = false;
    if (user.subject.empty() && !person_.subject.empty()) {
      user.subject = person_.subject;
      rows_.put(keys::subject(user.subject), SubjectRow{name_});
      note_change(rows_, name_, origin_, "bound to " + user.subject);
    }
    if (person_.names.empty()) return;
    user.outside_name = std::ranges::contains(person_.names, name_) ? "" : person_.names.front();
    user.outside_uid = person_.uid == user.uid ? kNobodyUid : person_.uid;
  }

  // A gid from the source follows the source. A private group stays, because files have it.
  Result<uint32_t> first_group(const UserRow& user, bool first) {
    if (person_.gid == kNobodyUid || person_.gid == user.gid) return user.gid;
    DFS_VALUE(const auto own, rows_.get<GidRow>(keys::gid(user.gid)));
    const bool follows = own && own->outside_gid;
    if (!follows && !first) return user.gid;
    const Result<void> usable = check_outside_gid(rows_, person_.gid, nullptr);
    if (!usable && usable.code() != Code::exists) return usable.error();
    if (usable && groups_.gid_refusal.empty()) {
      DFS_CHECK(hold_outside_gid(rows_, person_.gid));
      return person_.gid;
    }
    if (!usable) groups_.refusals.push_back("the first group: " + usable.error().text);
    if (!follows) return user.gid;
    // The person has lost the former group all the same.
    DFS_VALUE(const uint32_t gid, fresh_number(rows_, person_.far_numbers));
    rows_.put(keys::gid(gid), GidRow());
    return gid;
  }

  PendingRows& rows_;
  const std::string& name_;
  const Person& person_;
  const Origin origin_;
  OutsideGroups groups_;
};

}  // namespace

Result<std::optional<std::string>> known_user(Rows& rows, const Person& person) {
  if (!person.subject.empty()) {
    DFS_VALUE(const auto bound, rows.get<SubjectRow>(keys::subject(person.subject)));
    if (bound) return std::optional(bound->user);
  }
  std::vector<std::string> names = person.names;
  names.insert(names.begin(), person.name);
  for (const std::string& name : names) {
    DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(name)));
    if (user && fits_by_name(name, *user, person)) return std::optional(name);
  }
  return std::optional<std::string>();
}

Result<UserRow> admitted_person(PendingRows& rows, const AdmitUser& command) {
  const Person& person = command.person.front();
  const std::string& name = command.user;
  DFS_VALUE(const auto known, known_user(rows, person));
  if (known.value_or(person.name) != name) {
    return identity_refusal("your user has just changed; log in again");
  }
  DFS_VALUE(std::optional<UserRow> user, rows.get<UserRow>(keys::user(name)));
  if (user && !known) {
    return identity_refusal("another user of this cluster has the name " + name +
                            "; an administrator can rename that user, or bind it to you");
  }
  if (user && user->locked) {
    return identity_refusal("the user " + name + " is locked; ask an administrator");
  }
  UserFollower follower(rows, name, person, command.from);
  if (user) {
    DFS_CHECK(follower.update(*user, true));
  } else {
    DFS_VALUE(user, follower.add());
  }
  follower.note_refused_groups();
  user->told_index = rows.index();
  return std::move(*user);
}

Result<Noted> follow_person(PendingRows& rows, const FollowPerson& command) {
  const Person& person = command.person;
  DFS_VALUE(const auto before, rows.get<UserRow>(keys::user(command.user)));
  if (!before || before->uid != command.uid || before->told_index != command.told_index) {
    return Noted();
  }
  // A person who is not there yet has not left.
  if (before->awaited && person.left) return Noted();
  const bool is_missing = person.left && person.names.empty();
  DFS_VALUE(const auto known, known_user(rows, person));
  if (!is_missing && known != command.user) return Noted();
  UserRow user = *before;
  DFS_CHECK(UserFollower(rows, command.user, person, {}).update(user, false));
  if (same(user, *before)) return Noted();
  user.told_index = rows.index();
  rows.put(keys::user(command.user), user);
  return Noted();
}

Result<void> bind_user(PendingRows& rows, const std::string& name, UserRow& user,
                       const std::string& subject) {
  if (!user.subject.empty()) rows.erase(keys::subject(user.subject));
  if (!subject.empty()) {
    DFS_VALUE(const auto other, rows.get<SubjectRow>(keys::subject(subject)));
    if (other) return {Code::exists, "the user " + other->user + " has this id; remove it first"};
    rows.put(keys::subject(subject), SubjectRow{name});
  }
  user.subject = subject;
  user.awaited = true;
  user.left = user.must_change = false;
  user.password = {};
  user.password_index = user.told_index = rows.index();
  user.outside_name.clear();
  user.outside_uid = kNobodyUid;
  return {};
}

Result<void> set_outside_rights(PendingRows& rows, const std::string& name, UserRow& user,
                                const OutsideRights& rights, const Origin& origin, bool fresh) {
  const size_t lost = std::erase_if(user.groups, [&](uint32_t gid) {
    return std::ranges::contains(user.outside_groups, gid) &&
           !std::ranges::contains(rights.groups, gid);
  });
  const size_t kept = user.groups.size();
  for (const uint32_t gid : rights.groups) {
    if (!std::ranges::contains(user.groups, gid)) user.groups.push_back(gid);
  }
  if (user.groups.size() > kGroupsOfUserMax) {
    return identity_refusal(name + " would be in more than 64 groups; ask an administrator");
  }
  user.outside_groups = rights.groups;
  const bool other_gid = std::exchange(user.gid, rights.gid) != rights.gid;
  const bool other_role = std::exchange(user.role, rights.role) != rights.role;
  const bool ends = lost > 0 || other_gid || other_role;
  if (ends) DFS_CHECK(end_all(rows, name, user, By::admin));
  if (fresh || (!ends && kept == user.groups.size())) return {};
  note_change(rows, name, origin,
              other_role ? std::string("role ") + name_of(rights.role) : "groups");
  return recheck_holders(rows);
}

}  // namespace dfs::lock
