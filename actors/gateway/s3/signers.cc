#include "actors/gateway/s3/signers.h"

#include "actors/client/ask.h"
#include "actors/gateway/s3/errors.h"
#include "messages/crypto/hashes.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/access_keys.h"

namespace dfs::gateway::s3 {

Task<Result<Signer>> Signers::identify(const Signed& claim) {
  if (const char* why = bad_access_key(claim.access_key))
    co_return fault("InvalidAccessKeyId", why);
  const std::string credential = claim.access_key + "/" + claim.scope;
  const Opened* known = opened_.find(credential);
  // The heads also get a signature that does not match: the key may have a new secret.
  if (known == nullptr || known->until_ms <= bus_.wall_ms() ||
      !same_secret(s3_signature(known->signing_key, claim.text), claim.signature)) {
    const OpenAccessKey request{gateway_key_, claim.access_key, claim.signed_ms,
                                claim.region, claim.text,       claim.signature};
    DFS_AWAIT_VALUE(const auto reply, ask_monitor(sessions_.guest()->client, request));
    DFS_CO_VALUE(const Ticket ticket, unverified_ticket(reply.ticket.bytes));
    if (ticket.expires_ms <= bus_.wall_ms()) {
      co_return fault_at(bus_.wall_ms(), "AccessDenied",
                         "the ticket of the access key has expired");
    }
    forget(claim);
    known = opened_.remember(credential, {reply.signing_key.bytes, ticket_text(reply.ticket.bytes),
                                          std::min(ticket.expires_ms, bus_.wall_ms() + kKeptMs)});
  }
  DFS_CO_VALUE(std::shared_ptr<Session> session, sessions_.of_ticket(known->ticket));
  co_return Signer{std::move(session), SignatureChain(claim, known->signing_key)};
}

void Signers::forget(const Signed& claim) {
  opened_.forget(claim.access_key + "/" + claim.scope);
}

}  // namespace dfs::gateway::s3
