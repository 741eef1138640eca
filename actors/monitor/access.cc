#include "actors/monitor/access.h"

#include <string>

#include "messages/reasons.h"

namespace dfs {

namespace {

std::string name_of_asker(const Requester& who) {
  return who.user.empty() ? "uid " + std::to_string(who.uid) : who.user;
}

}  // namespace

Result<void> check_administrator(const Requester& who, bool is_question) {
  if (!who.admin) {
    return Error{Code::denied,
                 name_of_asker(who) +
                     " is no administrator; only administrators see and change what the "
                     "cluster is made of",
                 {{"reason", reason::kRole}}};
  }
  if (who.below.empty() && (!who.read_only || is_question)) return {};
  return Error{Code::denied,
               "the ticket of " + name_of_asker(who) + " is for " +
                   (who.below.empty() ? "reading alone" : "files below " + who.below + " alone"),
               {{"reason", reason::kTicket}}};
}

}  // namespace dfs
