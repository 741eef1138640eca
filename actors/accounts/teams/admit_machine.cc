// The log-in of a person for whom a directory or a provider has vouched.
#include <algorithm>

#include "actors/accounts/outside/outside.h"
#include "actors/accounts/teams/team_rows.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr size_t kAnswersKept = 8;

// These three apply a command from below kServersLevel, which knows people and groups by name.

// The user of that person; a new one at the first log-in.
Result<UserRow> admitted_user(PendingRows& rows, const AdmitUser& command) {
  DFS_VALUE(std::optional<UserRow> user, rows.get<UserRow>(keys::user(command.user)));
  if (user && (user->source != command.source || user->subject != command.subject)) {
    return outside_refusal(reason::kIdentity, "another user of this cluster has the name " +
                                                  command.user + "; ask an administrator");
  }
  if (user && user->locked) {
    return outside_refusal(reason::kIdentity,
                           "the user " + command.user + " is locked; ask an administrator");
  }
  if (user) return std::move(*user);
  UserRow fresh;
  fresh.role = command.role;
  fresh.source = command.source;
  fresh.subject = command.subject;
  DFS_VALUE(fresh, insert_user(rows, command.user, fresh));
  if (!command.subject.empty()) rows.put(keys::subject(command.subject), SubjectRow{command.user});
  auto fields = told(command.user, {command.source, command.from});
  fields["role"] = name_of(command.role);
  fields["uid"] = std::to_string(fresh.uid);
  rows.note("user-added", std::move(fields));
  return fresh;
}

// Makes the missing groups. It leaves out a name that the private group of a user has.
Result<std::vector<uint32_t>> admitted_groups(PendingRows& rows, const AdmitUser& command) {
  std::vector<uint32_t> gids;
  for (const std::string& name : command.groups) {
    DFS_VALUE(const auto known, rows.get<UserGroupRow>(keys::user_group(name)));
    const Result<UserGroupRow> group =
        known ? *known
              : insert_group(rows, {name, kNobodyUid, command.source, 0},
                             {command.source, command.from});
    if (group.code() == Code::exists) continue;
    if (!group) return group.error();
    if (!std::ranges::contains(gids, group->gid)) gids.push_back(group->gid);
  }
  return gids;
}

Result<void> follow_by_name(PendingRows& rows, const AdmitUser& command, UserRow& user) {
  DFS_VALUE(const std::vector<uint32_t> groups, admitted_groups(rows, command));
  return set_outside_rights(rows, command.user, user, {user.gid, groups, command.role},
                            {command.source, command.from}, user.login_ms == 0);
}

}  // namespace

Result<Granted> admit_user(PendingRows& rows, const AdmitUser& command) {
  const bool by_name = command.person.empty();
  DFS_VALUE(UserRow user, by_name ? admitted_user(rows, command) : admitted_person(rows, command));
  if (command.answer != 0) {
    if (std::ranges::contains(user.answers, command.answer)) {
      return outside_refusal(reason::kAnswer,
                             "this answer of the provider was used already; log in again");
    }
    if (user.answers.size() == kAnswersKept) user.answers.erase(user.answers.begin());
    user.answers.push_back(command.answer);
  }
  if (by_name) DFS_CHECK(follow_by_name(rows, command, user));
  user.login_ms = time_of(rows, command.now_ms);
  user.failures = 0;
  SessionRow session;
  session.source = command.from;
  session.renewed_ms = command.renewed_ms;
  const SessionStart start{command.session, command.now_ms, command.lasts_ms};
  DFS_VALUE(Granted granted, begin(rows, command.user, user, start, std::move(session)));
  auto fields = told(command.user, {command.user, command.from});
  fields["with"] = command.source;
  rows.note("login", std::move(fields));
  return granted;
}

}  // namespace dfs::lock
