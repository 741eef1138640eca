// Who asks, as far as it decides what they may do: taken from a verified ticket (ticket.h) by the
// head that was asked, and kept in the log with what they asked for. Nobody says it of themselves.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "messages/message.h"
#include "messages/ticket.h"

namespace dfs {

// Whether requests need a ticket, and blocks a grant. Chosen when a cluster is founded.
enum class Authentication : uint8_t {
  off = 1,  // everybody is an administrator
  required = 2,
};
inline const char* name_of(Authentication authentication) {
  return authentication == Authentication::required ? "required" : "off";
}

// By which rules a request in the log is judged: those of the release that took it. Each head then
// makes the same of it, whenever it reads it. 1: only their owners make homes, set-id bits end when
// another writes to the file, and a rebalance that begins by itself can be kept from that.
inline constexpr uint32_t kRulesNow = 1;

struct Requester {
  std::string user;
  uint32_t uid = kNobodyUid;
  uint32_t gid = kNobodyUid;
  std::vector<uint32_t> groups;  // besides gid
  bool admin = false;
  std::string below;       // only what is below this directory, and the directory itself; or empty
  bool read_only = false;  // may change nothing
  uint64_t session = 0;    // of the ticket
  int64_t since_ms = 0;    // when the ticket was issued
  uint32_t rules = 0;
  ForOthers others = ForOthers::none;
  // The log does not keep these two: each request shows its permit (caller.h).
  uint64_t open_ino = 0;
  uint32_t open_rights = 0;
  bool has_open(uint64_t ino, uint32_t rights = 0) const {
    return open_ino == ino && (open_rights & rights) == rights;
  }
  bool operator==(const Requester&) const = default;
  DFS_FIELDS(user, uid, gid, groups, admin, below, read_only, session, since_ms, rules, others)
};

// The cluster itself, and everybody where there is no authentication.
inline Requester superuser() {
  return {{}, kAdminUid, kAdminUid, {}, true, {}, false, 0, 0};
}

inline Requester requester_of(const Ticket& ticket) {
  return {
      ticket.user,  ticket.uid,       ticket.gid,     ticket.groups,    ticket.role == Role::admin,
      ticket.below, ticket.read_only, ticket.session, ticket.issued_ms, kRulesNow,
      ticket.others};
}

}  // namespace dfs
