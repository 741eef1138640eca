#include "actors/client/user_import.h"

#include <algorithm>
#include <map>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/groups.h"
#include "actors/client/homes.h"
#include "messages/secure_random.h"

namespace dfs {

namespace {

// Compares the rows with what the cluster has, and with each other.
class ImportPlanner {
 public:
  Task<Result<void>> read_cluster(Client& client, std::vector<uint32_t> wanted_uids) {
    for (ListUsers request;;) {
      DFS_AWAIT_VALUE(const UserList page, client.users(request));
      for (const UserView& user : page.users) note_user(user);
      if (!page.more || page.users.empty()) break;
      request.after = page.users.back().user;
    }
    DFS_AWAIT_VALUE(const std::vector<UserGroup> groups, all_groups(client));
    for (const UserGroup& group : groups) {
      groups_[folded_name(group.group)] = {group.group, group.gid};
      numbers_[group.gid] = "the group " + group.group;
    }
    GetUserNames request;
    for (size_t i = 0; i < wanted_uids.size(); ++i) {
      request.uids.push_back(wanted_uids[i]);
      if (request.uids.size() < GetUserNames::kMax && i + 1 < wanted_uids.size()) continue;
      DFS_AWAIT_VALUE(const UserNames found, client.user_names(request));
      for (const uint32_t uid : found.retired) numbers_[uid] = "a removed user or group";
      request.uids.clear();
    }
    co_return Result<void>();
  }

  ImportPlan plan(const std::vector<ImportedUser>& rows, const std::string& asker) {
    for (const ImportedUser& row : rows) add_row(row);
    for (const ImportStep& step : plan_.steps) {
      const bool rises = step.wanted.role == Role::admin && step.changes_role();
      local_admins_ += rises && !step.there->locked ? 1 : 0;
    }
    for (ImportStep& step : plan_.steps) {
      step.there ? check_present(step, asker) : check_new(step.wanted);
      check_groups(step);
    }
    std::ranges::stable_sort(plan_.problems, {}, &ImportProblem::row);
    // Given numbers come first, or the heads could give them to other new users. The last
    // administrator may step down only after the next one has the role.
    std::ranges::stable_sort(plan_.steps, {}, [](const ImportStep& step) {
      if (step.changes_role() && step.wanted.role == Role::user) return 2;
      return step.wanted.uid == kNobodyUid ? 1 : 0;
    });
    return std::move(plan_);
  }

 private:
  void note_user(const UserView& user) {
    users_[user.user] = user;
    spellings_.emplace(folded_name(user.user), user.user);
    numbers_[user.uid] = "the user " + user.user;
    local_admins_ += user.role == Role::admin && !user.locked && user.source.empty() ? 1 : 0;
  }

  void refuse(const ImportedUser& row, const std::string& text) {
    plan_.problems.push_back({row.row, row.user + ": " + text});
  }

  // Several rows may be about one user, for example with a group in each.
  void add_row(ImportedUser row) {
    if (!users_.contains(row.user)) {
      const auto known = spellings_.find(folded_name(row.user));
      row.user = known != spellings_.end() ? known->second : folded_name(row.user);
    }
    const auto [place, first] = steps_.emplace(row.user, plan_.steps.size());
    if (first) {
      const auto there = users_.find(row.user);
      plan_.steps.push_back({std::move(row)});
      if (there != users_.end()) plan_.steps.back().there = there->second;
      return;
    }
    ImportedUser& earlier = plan_.steps[place->second].wanted;
    const auto merge = [&](auto& into, const auto& value, const auto& none, const char* what) {
      if (into == none) into = value;
      if (value == none || into == value) return;
      refuse(row, "row " + std::to_string(earlier.row) + " has another " + what + " for this user");
    };
    merge(earlier.role, row.role, std::optional<Role>(), "role");
    merge(earlier.uid, row.uid, kNobodyUid, "uid");
    merge(earlier.password, row.password, std::string(), "password");
    earlier.groups.insert(earlier.groups.end(), row.groups.begin(), row.groups.end());
  }

  void check_new(const ImportedUser& wanted) {
    if (groups_.contains(wanted.user)) refuse(wanted, "a group has this name");
    if (users_.size() + ++new_users_ == kUsersMax + 1) {
      refuse(wanted, "the cluster would have more than 100000 users");
    }
    if (wanted.uid == kNobodyUid) return;
    const auto [holder, free] = numbers_.emplace(wanted.uid, "the user " + wanted.user);
    if (!free)
      refuse(wanted, "uid " + std::to_string(wanted.uid) + " belongs to " + holder->second);
  }

  void check_present(const ImportStep& step, const std::string& asker) {
    const ImportedUser& wanted = step.wanted;
    const UserView& there = *step.there;
    if (wanted.uid != kNobodyUid && wanted.uid != there.uid) {
      refuse(wanted, "the user has uid " + std::to_string(there.uid) + ", and a uid never changes");
    }
    if (!step.changes_role()) return;
    if (!there.source.empty()) {
      refuse(wanted, "the user has the role from " + there.source + "; leave the cell empty");
    } else if (there.user == asker) {
      refuse(wanted, "an import cannot change your own role; leave the cell empty");
    } else if (there.role == Role::admin && !there.locked && --local_admins_ == 0) {
      refuse(wanted, "this is the last local administrator; leave the cell empty");
    }
  }

  // Leaves only the missing groups in the step.
  void check_groups(ImportStep& step) {
    const std::vector<uint32_t> has = step.there ? step.there->groups : std::vector<uint32_t>();
    std::set<std::string> seen;
    for (const std::string& name : std::exchange(step.wanted.groups, {})) {
      const std::string key = folded_name(name);
      if (!seen.insert(key).second) continue;
      if (const auto known = groups_.find(key); known != groups_.end()) {
        const GroupName& group = known->second;
        if (!std::ranges::contains(has, group.gid)) step.wanted.groups.push_back(group.group);
      } else if (key == folded_name(step.wanted.user)) {
        continue;  // each user has a private group
      } else if (spellings_.contains(key) || steps_.contains(key)) {
        refuse(step.wanted, "the group " + name + " has the name of a user; choose another name");
      } else {
        const auto [spelling, first] = new_groups_.emplace(key, name);
        if (first) plan_.new_groups.push_back(name);
        if (first && groups_.size() + new_groups_.size() == kUserGroupsMax + 1) {
          refuse(step.wanted, "the cluster would have more than 100000 groups");
        }
        step.wanted.groups.push_back(spelling->second);
      }
    }
    if (has.size() + step.wanted.groups.size() > kGroupsOfUserMax) {
      refuse(step.wanted, "the user would be in more than 64 groups");
    }
  }

  std::map<std::string, UserView> users_;
  std::map<std::string, std::string> spellings_;   // of the users, by folded name
  std::map<std::string, GroupName> groups_;        // by folded name
  std::map<std::string, std::string> new_groups_;  // likewise
  std::map<uint32_t, std::string> numbers_;        // who has each
  std::map<std::string, size_t> steps_;            // the place of each user in the plan
  size_t local_admins_ = 0;
  size_t new_users_ = 0;
  ImportPlan plan_;
};

}  // namespace

Task<Result<ImportPlan>> plan_import(Client& client, std::vector<ImportedUser> rows,
                                     std::string asker) {
  std::vector<uint32_t> uids;
  for (const ImportedUser& row : rows) {
    if (row.uid != kNobodyUid) uids.push_back(row.uid);
  }
  ImportPlanner planner;
  DFS_AWAIT_OK(planner.read_cluster(client, uids));
  co_return planner.plan(rows, asker);
}

Task<Result<UserView>> import_user(Client& client, ImportStep step) {
  const ImportedUser& wanted = step.wanted;
  const Role role = wanted.role.value_or(Role::user);
  if (!step.there) {
    const AddUser request{wanted.user, Blob{wanted.password}, role, true, wanted.uid};
    DFS_AWAIT_VALUE(UserReply added, client.add_user(request));
    co_return std::move(added.user);
  }
  if (!step.changes_role()) co_return *step.there;
  ChangeUser request;
  request.user = wanted.user;
  request.set_role = true;
  request.role = role;
  DFS_AWAIT_VALUE(UserReply changed, client.change_user(request));
  co_return std::move(changed.user);
}

Task<Result<void>> import_groups(Client& client, ImportPlan plan) {
  for (const std::string& name : plan.new_groups) {
    const ChangeGroup request{GroupAction::add, name};
    DFS_AWAIT_OK(ask_monitor(client, request));
  }
  std::map<std::string, ChangeGroup> joins;
  for (const ImportStep& step : plan.steps) {
    for (const std::string& name : step.wanted.groups) {
      ChangeGroup& join =
          joins.emplace(name, ChangeGroup{GroupAction::add_members, name}).first->second;
      join.users.push_back(step.wanted.user);
      if (join.users.size() < kListEntriesMax) continue;
      DFS_AWAIT_OK(ask_monitor(client, join));
      joins.erase(name);
    }
  }
  for (const auto& join : joins) DFS_AWAIT_OK(ask_monitor(client, join.second));
  co_return Result<void>();
}

std::string made_up_password() {
  constexpr std::string_view kLetters = "abcdefghijkmnpqrstuvwxyz23456789";
  std::string password;
  for (const char byte : secure_random(20)) {
    password.push_back(kLetters[static_cast<unsigned char>(byte) % kLetters.size()]);
  }
  return password;
}

Task<ImportedPart> import_part(Client& client, ImportPlan plan, size_t users_max) {
  ImportedPart part;
  for (const ImportStep& step : plan.steps) {
    if (step.there && !step.changes_role()) continue;
    if (part.done.size() == users_max) co_return part;
    ImportedPart::Done done{step};
    if (!step.there && step.wanted.password.empty()) {
      done.made_up_password = done.step.wanted.password = made_up_password();
    }
    const Result<UserView> user = DFS_AWAIT(import_user(client, done.step));
    if (!user) {
      part.failure = user.error();
      co_return part;
    }
    if (!step.there) {
      const Result<Home> home = DFS_AWAIT(provide_home(client, *user));
      if (!home) done.remark = "has no home: " + home.error().text;
    }
    part.done.push_back(std::move(done));
  }
  const Result<void> grouped = DFS_AWAIT(import_groups(client, plan));
  if (!grouped) part.failure = grouped.error();
  part.finished = grouped.ok();
  co_return part;
}

}  // namespace dfs
