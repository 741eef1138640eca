#include "cli/homes.h"

namespace dfs::cli {

namespace {

std::string taken(const std::string& user, const std::string& owner) {
  return home_of(user) + " is there already" + owner + "; to give it to " + user +
         ": dfsctl chown -R " + user + ": " + home_of(user);
}

}  // namespace

std::string give_home(Context& context, const UserView& user) {
  auto made =
      context.session().run<std::string>([&](Client& client) { return client.give_home(user); });
  if (made) return {};
  if (made.code() != Code::exists) {
    return user.user + " has no directory in /home: " + made.error().text;
  }
  return taken(user.user, ", and belongs to uid " + made.error().cause["owner"]);
}

std::string why_no_home(const std::string& user, const Error& error) {
  if (error.code != Code::exists) return "you have no directory in /home: " + error.text;
  return "an administrator has to help: " + taken(user, "");
}

}  // namespace dfs::cli
