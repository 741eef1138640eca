// Homes: directories in /home that the cluster makes, each for the user whose name it has.
#pragma once

#include <string>

#include "actors/client/homes.h"
#include "cli/commands.h"
#include "messages/users.h"

namespace dfs::cli {

// Makes the home of a user whom the asking administrator has added, and says what they have to know
// of it. Returns the exit status.
int give_home(Context& context, const UserView& user);

// Whether the same command may get further later.
bool is_passing(const Error& error);
// Says that the user has no home yet, and how to finish. Returns the exit status.
int fail_without_home(Context& context, const std::string& user, const Error& error);

// Why a user who signed up has no home, after `error` of claim_home().
std::string why_no_home(const std::string& user, const Error& error);

}  // namespace dfs::cli
