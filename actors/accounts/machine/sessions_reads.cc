// Questions about sessions, and the tickets that come of them.
#include <algorithm>

#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

namespace {

constexpr size_t kPolicyBytesOfPage = 256 * 1024;

Result<SessionList> page_of_sessions(Rows& rows, const std::string& wanted,
                                     const ListSessions& request, bool with_policies) {
  SessionList list;
  size_t policy_bytes = 0;
  std::optional<Error> failed;
  const bool everybody = wanted == "*";
  const std::string prefix = everybody ? std::string(1, keys::kSession) : keys::sessions_of(wanted);
  std::string from = prefix;
  append_u64(from, request.after);
  DFS_CHECK(rows.scan(from + '\0', after_prefix(prefix), [&](auto key, auto) {
    if (list.sessions.size() >= request.limit || policy_bytes >= kPolicyBytesOfPage) {
      list.more = true;
      return false;
    }
    const uint64_t number = read_u64(key, prefix.size());
    auto row = rows.require<SessionRow>(keys::session(number));
    if (!row) {
      failed = row.error();
      return false;
    }
    list.sessions.push_back({number, row->user, row->label, row->source, row->below, row->read_only,
                             row->began_ms, row->expires_ms, row->others,
                             row->share.empty() ? row->access_key : "", row->gateway, row->token,
                             !row->share.empty(), with_policies ? row->policy : ""});
    policy_bytes += list.sessions.back().policy.size();
    return true;
  }));
  if (failed) return *failed;
  return list;
}

}  // namespace

Result<SessionList> list_sessions(Rows& rows, const ListSessions& request, const Ticket& asker) {
  const std::string wanted = request.user.empty() ? asker.user : normal_user(request.user);
  if (wanted != asker.user && !sees_everybody(asker)) {
    return Error{Code::denied, "only administrators see the sessions of others"};
  }
  return page_of_sessions(rows, wanted, request, true);
}

Result<std::vector<SessionView>> tokens_of(Rows& rows, const std::string& name, By by) {
  DFS_VALUE(SessionList all, page_of_sessions(rows, name, ListSessions(), false));
  std::erase_if(all.sessions, [&](const SessionView& one) {
    return !one.token || (one.gateway && by == By::user);
  });
  return std::move(all.sessions);
}

Result<TicketKeys> ticket_keys(Rows& rows) {
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  TicketKeys told;
  told.cluster = all->cluster;
  told.version = all->told_version();
  const std::string keys_from(1, keys::kTicketKey);
  DFS_CHECK(rows.scan(keys_from, after_prefix(keys_from), [&](auto key, auto value) {
    const auto row = decode<KeyRow>(value);
    uint32_t number = 0;
    for (size_t i = 1; i < key.size(); ++i) {
      number = number << 8 | static_cast<unsigned char>(key[i]);
    }
    if (row) told.keys.push_back({number, row->verify_key});
    return true;
  }));
  const std::string prefix(1, keys::kRevocation);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    const auto row = decode<RevocationRow>(value);
    const size_t end = key.find('\0');
    if (!row || end == key.npos) return true;
    told.revoked.push_back(
        {std::string(key.substr(1, end - 1)), row->before_ms, read_u64(key, end + 1)});
    return true;
  }));
  return told;
}

// The ticket stays the same for half a day. So a gateway needs few sessions for a key.
Result<TicketReply> short_ticket(Rows& rows, uint64_t number, const SessionRow& session,
                                 int64_t now_ms) {
  constexpr int64_t kStepMs = kAccessTicketMs / 2;
  DFS_VALUE(const auto all, rows.require<UsersRow>(keys::users()));
  DFS_VALUE(const auto user, rows.require<UserRow>(keys::user(session.user)));
  Ticket ticket = session_ticket(all, user, number, session, session.issued_ms);
  const int64_t from_ms = std::max(now_ms, ticket.issued_ms) / kStepMs * kStepMs;
  ticket.expires_ms = std::min(ticket.expires_ms, from_ms + kAccessTicketMs);
  return signed_ticket(rows, {ticket, {}});
}

Result<TicketReply> signed_ticket(Rows& rows, const Granted& granted) {
  const Ticket& ticket = granted.ticket;
  auto key = rows.require<KeyRow>(keys::ticket_key(ticket.key));
  if (!key) return key.error();
  TicketReply reply;
  reply.ticket.bytes = sign_ticket(ticket, key->secret.bytes);
  reply.user = ticket.user;
  reply.role = ticket.role;
  reply.expires_ms = ticket.expires_ms;
  reply.must_change = ticket.must_change;
  reply.receipt = granted.receipt;
  return reply;
}

}  // namespace dfs::lock
