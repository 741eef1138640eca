#include "actors/monitor/access.h"

#include <algorithm>
#include <array>
#include <string>
#include <tuple>

#include "actors/monitor/operation_table.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr auto kRules =
    std::apply([](const auto&... each) { return std::array{each.rule...}; }, kRequests);

std::string name_of(const Requester& who) {
  return who.user.empty() ? "uid " + std::to_string(who.uid) : who.user;
}

}  // namespace

const RequestRule* rule_of(Type type) {
  const auto* const rule = std::find_if(kRules.begin(), kRules.end(),
                                        [&](const RequestRule& each) { return each.type == type; });
  return rule == kRules.end() ? nullptr : rule;
}

Result<void> check_administrator(const Requester& who, Type type) {
  if (!who.admin) {
    return Error{Code::denied,
                 name_of(who) +
                     " is no administrator; only administrators see and change what the "
                     "cluster is made of",
                 {{"reason", reason::kRole}}};
  }
  if (who.below.empty() && (!who.read_only || rule_of(type)->question)) return {};
  return Error{Code::denied,
               "the ticket of " + name_of(who) + " is for " +
                   (who.below.empty() ? "reading alone" : "files below " + who.below + " alone"),
               {{"reason", reason::kTicket}}};
}

}  // namespace dfs
