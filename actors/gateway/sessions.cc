#include "actors/gateway/sessions.h"

#include "messages/secure_random.h"
#include "messages/ticket.h"
#include "messages/ticket_text.h"

namespace dfs::gateway {

namespace {

constexpr Duration kTidyPeriod = std::chrono::seconds(5);
constexpr size_t kSecretBytes = 32;

ClientSettings settings_with(std::string ticket) {
  ClientSettings settings;
  settings.ticket = std::move(ticket);
  return settings;
}

}  // namespace

Session::Session(Bus& shared, std::string address, std::string ticket)
    : bus(shared, std::move(address)), client(bus, settings_with(std::move(ticket))) {}

Sessions::Sessions(Bus& bus) : bus_(bus) {
  guest_ = std::make_shared<Session>(bus_, fresh_address(), "");
  addresses_.emplace(guest_->bus.address(), guest_.get());
  tidy();
}

Sessions::~Sessions() {
  bus_.cancel(timer_);
}

std::string Sessions::fresh_address() {
  return "client/" + ticket_text(secure_random(12));
}

std::shared_ptr<Session> Sessions::add(std::string key, const std::string& ticket) {
  auto session = std::make_shared<Session>(bus_, fresh_address(), ticket);
  if (const auto known = unverified_ticket(ticket)) {
    session->user = known->user;
    session->admin = known->role == Role::admin;
    session->uid = known->uid;
    session->expires_ms = known->expires_ms;
  }
  session->used = bus_.now();
  addresses_.emplace(session->bus.address(), session.get());
  sessions_.insert_or_assign(std::move(key), session);
  return session;
}

Result<std::string> Sessions::begin(const TicketReply& ticket) {
  if (sessions_.size() >= kSessionsMax) {
    return Error{Code::busy, "too many people are logged in here; try again later", {}, 10'000};
  }
  std::string cookie = ticket_text(secure_random(kSecretBytes));
  const std::shared_ptr<Session> session = add("cookie " + cookie, ticket.ticket.bytes);
  session->by_cookie = true;
  session->csrf = ticket_text(secure_random(kSecretBytes));
  // The client renews its ticket for as long as the session is used.
  session->expires_ms = bus_.wall_ms() + kIdleMax / std::chrono::milliseconds(1);
  return cookie;
}

std::shared_ptr<Session> Sessions::find(const std::string& key) {
  const auto found = sessions_.find(key);
  if (found == sessions_.end() || found->second->ended) return nullptr;
  Session& session = *found->second;
  session.used = bus_.now();
  if (session.by_cookie) {
    session.expires_ms = bus_.wall_ms() + kIdleMax / std::chrono::milliseconds(1);
  }
  return found->second;
}

std::shared_ptr<Session> Sessions::of_cookie(const std::string& cookie) {
  return find("cookie " + cookie);
}

Result<std::shared_ptr<Session>> Sessions::of_ticket(const std::string& text) {
  const std::string key = "ticket " + text;
  std::shared_ptr<Session> session = find(key);
  if (session == nullptr) {
    const Result<std::string> ticket = ticket_of_text(text);
    if (!ticket || !unverified_ticket(*ticket)) {
      return Error{Code::login_needed, "what the request shows is no ticket; log in"};
    }
    if (sessions_.size() >= kSessionsMax) {
      return Error{Code::busy, "too many people are logged in here; try again later", {}, 10'000};
    }
    session = add(key, *ticket);
  }
  if (session->expires_ms <= bus_.wall_ms()) {
    end(session);
    return Error{Code::login_needed, "the ticket has expired; log in again"};
  }
  return session;
}

void Sessions::end(const std::shared_ptr<Session>& session) {
  if (session != guest_) session->ended = true;
}

// Only here are sessions destroyed: never on the stack of a flow of theirs.
void Sessions::tidy() {
  const Instant now = bus_.now();
  const int64_t wall_ms = bus_.wall_ms();
  std::erase_if(sessions_, [&](const auto& entry) {
    const std::shared_ptr<Session>& session = entry.second;
    const bool idle = now - session->used > kIdleMax || session->expires_ms <= wall_ms;
    if (session.use_count() > 1 || !(session->ended || idle)) return false;
    addresses_.erase(session->bus.address());
    return true;
  });
  timer_ = bus_.after(kTidyPeriod, [this] { tidy(); });
}

void Sessions::receive(Envelope envelope) {
  const auto found = addresses_.find(envelope.header.to);
  if (found != addresses_.end()) found->second->client.receive(std::move(envelope));
}

void Sessions::observe(const std::string& topic, const Envelope& envelope) {
  for (const auto& [address, session] : addresses_) {
    if (session->followers > 0) session->client.observe(topic, envelope);
  }
}

void Sessions::link_down(const Link& link) {
  for (const auto& [address, session] : addresses_) session->client.link_down(link);
}

}  // namespace dfs::gateway
