#include "actors/gateway/common/long_requests.h"

#include "actors/client/transfers/transfer.h"
#include "actors/gateway/common/sessions.h"
#include "messages/doors/prolonged.h"

namespace dfs::gateway {

// While new requests come, the ticket is good: they would be refused otherwise.
void LongRequests::look_after(const std::shared_ptr<Session>& session) {
  if (gateway_key_.empty() || session->renewed || !session->may_prolong) return;
  if (session->bus.now() - session->used < kPeriod) return;
  const bool ends_soon = session->expires_ms - session->bus.wall_ms() < kProlongedMs;
  if (ends_soon || session->watched) questions_.spawn(prolong(session));
}

// The session keeps its `expires_ms`, so it takes no new request. The new ticket stays here.
Task<void> LongRequests::prolong(std::shared_ptr<Session> session) {
  session->may_prolong = false;
  Calls& calls = session->client.workbench().calls;
  const ProlongTicket request{gateway_key_};
  const CallOptions options;
  const Result<Answer<ProlongTicket>> answer =
      DFS_AWAIT(calls.ask<ProlongTicket>("lock", request, options));
  session->may_prolong = answer || is_retryable(answer.code());
  if (answer && !answer->message.ticket.bytes.empty())
    calls.set_ticket(answer->message.ticket.bytes);
  if (answer.code() != Code::login_needed) co_return;
  calls.set_ticket("");
  session->standing = answer.error();
  session->ended = true;
}

}  // namespace dfs::gateway
