// A client may spread its reads over all heads (README.md, "Spreading reads").
#include <algorithm>

#include "broker/calls.h"
#include "messages/cluster/local_reads.h"

namespace dfs {

namespace {

// Only the leader writes denials to the audit log.
bool is_for_leader(Code code) {
  return code == Code::busy || code == Code::denied || code == Code::login_needed;
}

Code code_of(const Envelope& reply) {
  if (reply.header.type != Type::Error) return Code::ok;
  const Result<ErrorReply> refusal = decode<ErrorReply>(reply.body);
  return refusal ? static_cast<Code>(refusal->code) : refusal.code();
}

}  // namespace

// Each client begins at another broker, so that short commands spread too.
void Calls::spread_reads() {
  spreading_ = Spreading{bus_.random()};
}

// The broker whose turn it is, or nothing: then the leader gets the request.
std::optional<Link> Calls::broker_for_read(const Header& request) {
  const std::vector<Link>& brokers = bus_.brokers();
  if (!spreading_ || request.to != "monitor" || !is_local_read(request.type)) return std::nullopt;
  for (size_t tried = 0; tried < brokers.size(); ++tried) {
    const Link& broker = brokers[spreading_->turn / kReadsInARow % brokers.size()];
    const bool avoided = bus_.now() < spreading_->avoided_until[broker];
    spreading_->turn += avoided ? kReadsInARow : 1;
    if (!avoided) return broker;
  }
  return std::nullopt;
}

// One attempt. Returns nothing when the leader has to answer instead.
Task<std::optional<Envelope>> Calls::read_through(Link broker, Envelope request,
                                                  Duration deadline) {
  request.header.to = kLocalMonitor;
  const Duration patience = std::min(kAttempt + delay(broker), deadline / 2);
  Completion<Result<Envelope>> completion;
  Guard guard{*this, begin(broker, std::move(request), patience, completion.fire())};
  Result<Envelope> reply = co_await completion;
  const Code code = reply ? code_of(*reply) : Code::unavailable;
  if (is_for_leader(code)) co_return std::nullopt;
  if (is_retryable(code) || code == Code::io_error) {
    spreading_->avoided_until[broker] = bus_.now() + kAvoided;
    co_return std::nullopt;
  }
  reached_broker_ = true;
  co_return std::move(*reply);
}

}  // namespace dfs
