#include "messages/teams/groups.h"

#include <algorithm>

#include "messages/utf8.h"

namespace dfs {

const char* bad_group(const std::string& name) {
  if (name.empty()) return "the name of the group is empty";
  if (name.size() > kUserBytesMax) return "the name of the group is longer than 64 bytes";
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  if (!is_utf8(name) || std::ranges::any_of(name, is_control)) {
    return "the name of the group is not plain UTF-8 text";
  }
  if (name.find_first_of(":,;") != name.npos) return "the name of the group has ':', ',' or ';'";
  if (name.front() == '-' || name.front() == ' ' || name.back() == ' ') {
    return "the name of the group begins with '-' or a space, or ends with a space";
  }
  const bool number = name.find_first_not_of("0123456789") == name.npos;
  return number ? "the name of the group is a number" : nullptr;
}

const char* ChangeGroup::invalid() const {
  if (action < GroupAction::add || action > GroupAction::bind) {
    return "the action is not known";
  }
  if (const char* why = bad_group(group)) return why;
  if (users.size() > kListEntriesMax) return "more than 1000 users";
  for (const std::string& user : users) {
    if (const char* why = bad_any_user(user)) return why;
  }
  if (action == GroupAction::bind) {
    return source.empty() ? "the source is missing" : bad_source(source, id);
  }
  if (action >= GroupAction::add_members && users.empty()) return "the users are missing";
  return action == GroupAction::rename ? bad_group(new_name) : nullptr;
}

}  // namespace dfs
