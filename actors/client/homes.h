// Adds and renames users with their homes. Each flow has several steps, and can be repeated after a
// failure.
#pragma once

#include <optional>
#include <string>

#include "actors/client/client.h"
#include "messages/reasons.h"

namespace dfs {

struct Home {
  std::string path = {};
  std::string former = {};  // where the home of a removed user of that name is now, if it moved
};

// `name` is a valid one. An ordinary user finds only their own.
Task<Result<std::optional<UserView>>> find_user(Client& client, std::string name);

// For an administrator. Errors: `exists`, another user owns the path (cause `owner`).
Task<Result<Home>> provide_home(Client& client, UserView user);
// For the user who is logged in. Errors: `exists`, also for a home of their own.
Task<Result<Home>> claim_home(Client& client, std::string user);

// After a log-in: makes the home of a user from a directory or a provider, if it is missing.
// Returns the path of a new home, or an empty text.
Task<Result<std::string>> claim_missing_home(Client& client, TicketReply session);

// The heads say `denied` when their directory or provider is away, so that the client does not ask
// again and again. For a person it is `unavailable`.
template <class T>
Result<T> unavailable_if_away(Result<T> reply) {
  if (!reply && reply.error().has_reason(reason::kProviderAway)) {
    reply.error().code = Code::unavailable;
  }
  return reply;
}

struct Invited {
  UserReply reply;
  bool has_password = true;  // false: the user was there and keeps their password
};
// Adds the user, for provide_home() to follow. If an earlier call added the user and no home
// followed, this call succeeds too. It sets the password again, unless somebody has used the
// account. Such an account needs `also_used`. Other users who are there give `exists`.
Task<Result<Invited>> invite_user(Client& client, AddUser request, bool also_used);

struct RenamedUser {
  UserReply reply;
  Home home = {};  // its path is empty if the user has none
};
// Gives the user and the home a new name. The home moves first, so the call can be repeated.
Task<Result<RenamedUser>> rename_user(Client& client, std::string name, std::string new_name);

// Scripts add a user and then make the home themselves. So for an administrator, `mkdir` accepts an
// empty home, and a /home that has only empty homes. It sets a mode that was asked for, and keeps
// the owner. For any other path this returns `exists`, the error of the request.
Task<Result<MakeDirReply>> accept_unused_home(Client& client, MakeDir request, Error exists);

}  // namespace dfs
