// Adds many users and their groups. A plan checks all rows first and changes nothing. An import
// only adds, and sets roles, so it can be repeated.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct ImportedUser {
  size_t row = 0;  // for messages
  std::string user = {};
  std::optional<Role> role = {};
  uint32_t uid = kNobodyUid;
  std::string password = {};  // the first one, if the user is new
  std::vector<std::string> groups = {};
};
struct ImportProblem {
  size_t row = 0;
  std::string text;
};

struct ImportStep {
  ImportedUser wanted;  // with the name as the cluster has it, and only the missing groups
  std::optional<UserView> there = {};

  Role role() const { return wanted.role.value_or(there ? there->role : Role::user); }
  bool changes_role() const { return there && wanted.role && *wanted.role != there->role; }
  bool changes() const { return !there || changes_role() || !wanted.groups.empty(); }
};
struct ImportPlan {
  std::vector<ImportProblem> problems;  // by row; with one of them the rest is of no use
  std::vector<ImportStep> steps;        // one for each user
  std::vector<std::string> new_groups;
};

// `asker`: the administrator who is logged in.
Task<Result<ImportPlan>> plan_import(Client& client, std::vector<ImportedUser> rows,
                                     std::string asker);
// Adds the user of a step or sets the role. A new user needs a password in the step.
Task<Result<UserView>> import_user(Client& client, ImportStep step);
// After all users: makes the new groups, and adds the members.
Task<Result<void>> import_groups(Client& client, ImportPlan plan);

// 100 bits that can be read aloud.
std::string made_up_password();

struct ImportedPart {
  struct Done {
    ImportStep step;
    std::string made_up_password = {};
    std::string remark = {};  // why the user has no home
  };
  std::vector<Done> done;
  bool finished = false;  // false: make a new plan from the same rows, and go on
  std::optional<Error> failure;
};
// Adds up to `users_max` users with their homes, or sets their roles. After the last one it does
// the groups.
Task<ImportedPart> import_part(Client& client, ImportPlan plan, size_t users_max);

}  // namespace dfs
