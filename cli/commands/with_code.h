// Sends a request with a password, and asks for the code of a second factor if the heads want one.
#pragma once

#include "cli/commands.h"
#include "cli/terminal/passwords.h"
#include "messages/reasons.h"

namespace dfs::cli {

// `source` has given the password. `send` takes the request, and returns a Result.
template <class R, class Send>
auto with_code(PasswordSource& source, R request, const Send& send) -> decltype(send(request)) {
  auto reply = send(request);
  if (reply || !reply.error().has_reason(reason::kCodeNeeded)) return reply;
  const Result<std::string> code = source.next("code of the second factor");
  if (code.code() == Code::usage) {
    reply.error().text += "; the code is the last line of --password-file";
    return reply;
  }
  if (!code) return code.error();
  request.code = *code;
  if (const char* why = request.invalid()) return Error{Code::usage, why};
  return send(request);
}

inline Result<TicketReply> log_in_with_code(Context& context, PasswordSource& source,
                                            const LogIn& request) {
  return with_code(source, request, [&](const LogIn& whole) {
    return context.session().run<TicketReply>([&](Client& client) { return client.log_in(whole); });
  });
}

}  // namespace dfs::cli
