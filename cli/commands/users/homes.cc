#include "cli/commands/users/homes.h"

#include "cli/parsing/exit_codes.h"

namespace dfs::cli {

namespace {

std::string taken(const std::string& user, const std::string& owner) {
  return home_of(user) + " is there already" + owner + "; to give it to " + user +
         ": dfsctl chown -R " + user + ": " + home_of(user);
}

}  // namespace

bool is_passing(const Error& error) {
  return is_retryable(error.code) || exit_code_of(error.code) == kExitUnavailable ||
         error.code == Code::no_space || error.code == Code::over_quota ||
         error.code == Code::locked || error.code == Code::cancelled;
}

int fail_without_home(Context& context, const std::string& user, const Error& error) {
  context.say("user " + user + " has no home yet; run the same command again to make it");
  return context.fail(home_of(user), error);
}

int give_home(Context& context, const UserView& user) {
  auto home =
      context.session().run<Home>([&](Client& client) { return provide_home(client, user); });
  if (home) {
    if (!home->former.empty()) {
      context.say("a removed user had this name; their files are in " + home->former + " now");
    }
  } else if (is_passing(home.error())) {
    return fail_without_home(context, user.user, home.error());
  } else if (home.error().cause.contains("owner") && home.code() == Code::exists) {
    context.say(taken(user.user, ", and belongs to uid " + home.error().cause["owner"]));
  } else {
    context.say(user.user + " has no directory in /home: " + home.error().text);
  }
  return context.status();
}

std::string why_no_home(const std::string& user, const Error& error) {
  if (error.code != Code::exists) return "you have no directory in /home: " + error.text;
  return "an administrator has to help: " + taken(user, "");
}

}  // namespace dfs::cli
