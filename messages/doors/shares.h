// Shared links, a part of the conversation "users". The lock actor answers.
//
// A shared link is a service token to read one path, with a short random code. The owner lists and
// ends it like any token (EndSession). A visitor shows the code to a gateway, and the gateway gets
// a ticket for it. The visitor never sees that ticket.
#pragma once

#include <string>
#include <vector>

#include "messages/users.h"

namespace dfs {

inline constexpr size_t kShareCodeBytes = 20;  // letters of base64url: 120 bits
inline constexpr int64_t kVisitMs = 12 * 3'600'000LL;

struct SharedLink {
  uint64_t session = 0;  // for EndSession
  std::string code;
  std::string path;
  int64_t made_ms = 0;
  int64_t expires_ms = 0;
  bool has_password = false;
  uint32_t visits = 0;
  uint32_t visits_max = 0;  // 0: any number
  DFS_MESSAGE(SharedLink, session, code, path, made_ms, expires_ms, has_password, visits,
              visits_max)
};
// Makes a shared link. Errors: those of AddServiceToken.
struct AddShare {
  std::string code;  // chosen at random by the asker
  std::string path;
  int64_t lasts_ms = 0;
  Blob password = {};  // empty: none
  uint32_t visits_max = 0;
  using Reply = SharedLink;
  const char* invalid() const;
  DFS_MESSAGE(AddShare, code, path, lasts_ms, password, visits_max)
};

struct ShareList {
  std::vector<SharedLink> links;
  DFS_MESSAGE(ShareList, links)
};
// Lists the links of the asker that have not expired. A service token cannot ask.
struct ListShares {
  using Reply = ShareList;
  DFS_MESSAGE(ListShares)
};

struct OpenedShare {
  Blob ticket;  // lasts a day at most
  Blob visit;   // proves this visit until `until_ms`
  int64_t until_ms = 0;
  int64_t expires_ms = 0;  // of the link
  DFS_MESSAGE(OpenedShare, ticket, visit, until_ms, expires_ms)
};
// Begins a visit of a shared link, or continues one. It needs no ticket. Errors: `not_found`, the
// link has ended; `denied`, the password is missing or wrong; `expired`, the link has had all its
// visits; `busy`, after many wrong passwords.
struct OpenShare {
  std::string code;
  Blob password = {};
  Blob visit = {};  // of an earlier reply; while it is valid, nothing is checked or counted
  using Reply = OpenedShare;
  const char* invalid() const;
  DFS_MESSAGE(OpenShare, code, password, visit)
};

}  // namespace dfs
