// The log-in of a person for whom a directory or a provider has vouched.
#include <algorithm>

#include "actors/lock/operations.h"
#include "actors/lock/outside/outside.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr size_t kAnswersKept = 8;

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
    if (std::ranges::count(gids, group->gid) == 0) gids.push_back(group->gid);
  }
  return gids;
}

// Groups that an administrator has given stay.
Result<void> follow_outside(PendingRows& rows, const AdmitUser& command, UserRow& user,
                            bool fresh) {
  DFS_VALUE(const std::vector<uint32_t> outside, admitted_groups(rows, command));
  const size_t lost = std::erase_if(user.groups, [&](uint32_t gid) {
    return std::ranges::count(user.outside_groups, gid) > 0 &&
           std::ranges::count(outside, gid) == 0;
  });
  const size_t kept = user.groups.size();
  for (const uint32_t gid : outside) {
    if (std::ranges::count(user.groups, gid) == 0) user.groups.push_back(gid);
  }
  if (user.groups.size() > kGroupsOfUserMax) {
    return outside_refusal(reason::kIdentity,
                           command.user + " would be in more than 64 groups; ask an administrator");
  }
  user.outside_groups = outside;
  const bool other_role = std::exchange(user.role, command.role) != command.role;
  if (lost > 0 || other_role) DFS_CHECK(end_all(rows, command.user, user, By::admin));
  if (fresh || (lost == 0 && !other_role && kept == user.groups.size())) return {};
  auto fields = told(command.user, {command.source, command.from});
  fields["what"] = other_role ? std::string("role ") + name_of(command.role) : "groups";
  rows.note("user-changed", std::move(fields));
  return {};
}

}  // namespace

Result<Granted> admit_user(PendingRows& rows, const AdmitUser& command) {
  DFS_VALUE(UserRow user, admitted_user(rows, command));
  if (command.answer != 0) {
    if (std::ranges::count(user.answers, command.answer) > 0) {
      return outside_refusal(reason::kAnswer,
                             "this answer of the provider was used already; log in again");
    }
    if (user.answers.size() == kAnswersKept) user.answers.erase(user.answers.begin());
    user.answers.push_back(command.answer);
  }
  DFS_CHECK(follow_outside(rows, command, user, user.login_ms == 0));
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
