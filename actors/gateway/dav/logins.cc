#include "actors/gateway/dav/logins.h"

#include "actors/gateway/http/forms.h"
#include "messages/crypto/hashes.h"
#include "messages/reasons.h"

namespace dfs::gateway::dav {

Task<Result<std::shared_ptr<Session>>> Logins::session_of(std::shared_ptr<HttpRequest> request) {
  const Result<void> open = DFS_AWAIT(sessions_.check_guests());
  if (open) co_return sessions_.guest();
  if (open.code() != Code::login_needed) co_return open.error();
  if (const auto token = request->authorization("bearer")) co_return sessions_.of_ticket(*token);
  const auto credentials = request->credentials();
  if (!credentials) co_return Error{Code::login_needed, "log in with your user name and password"};
  Result<std::shared_ptr<Session>> of_token = sessions_.of_ticket(credentials->second);
  if (of_token) co_return of_token;
  co_return DFS_AWAIT(log_in(request->source, credentials->first, credentials->second));
}

// Parallel requests wait for one log-in: the heads would take many for guesses. Each client
// logs in for itself, or a guesser could try passwords against the sessions here without a limit.
Task<Result<std::shared_ptr<Session>>> Logins::log_in(std::string source, std::string user,
                                                      std::string password) {
  const std::string hash =
      hash_bytes(HashKind::sha256, salt_ + client_network(source) + " " + user + ":" + password);
  while (under_way_.contains(hash)) DFS_AWAIT(ended_.wait());
  if (std::shared_ptr<Session> session = sessions_.of_password(hash)) co_return session;
  const Error wrong{Code::login_needed, "the user and the password do not fit"};
  const LogIn request{std::move(user), Blob{std::move(password)}};
  if (request.invalid() != nullptr) co_return wrong;
  struct Turn {
    Logins& logins;
    const std::string& hash;
    ~Turn() {
      logins.under_way_.erase(hash);
      logins.ended_.notify();
    }
  } turn{*this, hash};
  under_way_.insert(hash);
  const Result<TicketReply> ticket = DFS_AWAIT(sessions_.log_in(source, request));
  if (!ticket && (ticket.error().has_reason(reason::kCodeNeeded) ||
                  ticket.error().has_reason(reason::kFactorNeeded))) {
    co_return Error{Code::login_needed,
                    "WebDAV cannot ask for your second factor; give a token as the password"};
  }
  if (!ticket) co_return ticket.code() == Code::denied ? wrong : ticket.error();
  co_return sessions_.begin_for_password(hash, *ticket);
}

}  // namespace dfs::gateway::dav
