#include "actors/gateway/common/sessions.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/homes.h"
#include "actors/gateway/http/forms.h"
#include "messages/crypto/hashes.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/relayed.h"
#include "messages/reasons.h"
#include "messages/secure_random.h"
#include "messages/ticket.h"

namespace dfs::gateway {

namespace {

constexpr Duration kTidyPeriod = std::chrono::seconds(5);
constexpr size_t kSecretBytes = 32;
constexpr Duration kRoomPause = std::chrono::milliseconds(50);
// Above these sizes of the roll, idle sessions go. The first ones come back without a log-in, or
// their user has many.
constexpr size_t kCrowdedSessions = Sessions::kSessionsMax / 2;
constexpr size_t kPackedSessions = Sessions::kSessionsMax / 10 * 9;
constexpr size_t kManySessionsOfUser = 64;

ClientSettings settings_of(Session& session, std::string ticket, bool spreads_reads) {
  ClientSettings settings;
  settings.ticket = std::move(ticket);
  settings.spreads_reads = spreads_reads;
  settings.joins_changes = true;
  settings.writes_packs = true;
  settings.ticket_renewed = [&session](const TicketReply& renewed) {
    if (!session.cookie.empty()) session.keep_in_cookie(renewed.ticket.bytes);
  };
  return settings;
}

std::string secret_in(const std::string& cookie) {
  return cookie.substr(0, cookie.find('.'));
}

Result<TicketReply> busy_if_throttled(Result<TicketReply> reply) {
  if (reply) return reply;
  Error error = std::move(reply).error();
  const auto why = error.cause.find("reason");
  if (why != error.cause.end() && why->second == reason::kThrottled) error.code = Code::busy;
  return error;
}

}  // namespace

Session::Session(Bus& shared, std::string address, std::string ticket, bool spreads_reads)
    : bus(shared, std::move(address)),
      client(bus, settings_of(*this, std::move(ticket), spreads_reads)) {}

void Session::keep_in_cookie(const std::string& ticket) {
  cookie = secret_in(cookie) + "." + ticket_text(ticket);
}

std::string Session::party_of(const HttpRequest& request) const {
  return user.empty() ? "from " + client_network(request.source) : user;
}

std::string session_cookie(const std::string& value, const HttpRequest& request) {
  return "zdfs=" + value + "; Path=" + request.prefix + "/; HttpOnly; SameSite=Strict" +
         (request.secure ? "; Secure" : "") + (value.empty() ? "; Max-Age=0" : "");
}

bool SessionRoll::enter(size_t name, size_t most, const std::string& user) {
  const auto table = table_.lock();
  if (!table->entries.contains(name)) {
    FairShares::Seat seat = table->shares.take(user, most);
    if (!seat) return false;
    table->entries[name].seat = std::move(seat);
  }
  ++table->entries[name].holders;
  return true;
}

void SessionRoll::leave(size_t name) {
  const auto table = table_.lock();
  if (--table->entries[name].holders == 0) table->entries.erase(name);
}

Sessions::Sessions(Bus& bus, bool spreads_reads, std::shared_ptr<SessionRoll> roll)
    : bus_(bus), spreads_reads_(spreads_reads), roll_(std::move(roll)) {
  guest_ = std::make_shared<Session>(bus_, fresh_address(), "", spreads_reads_);
  addresses_.emplace(guest_->bus.address(), guest_.get());
  tidy();
  look_after_requests();
}

Sessions::~Sessions() {
  for (const Bus::TimerId timer : {timer_, room_timer_, requests_timer_}) bus_.cancel(timer);
}

std::string Sessions::fresh_address() {
  return "client/" + ticket_text(secure_random(12));
}

Result<std::shared_ptr<Session>> Sessions::stranger_at(const std::string& source) {
  const std::string network = client_network(source);
  if (network.empty()) return guest_;
  if (const auto known = strangers_.find(network); known != strangers_.end()) return known->second;
  if (strangers_.size() >= kStrangersMax / 2) make_room_soon();
  if (strangers_.size() >= kStrangersMax) {
    return Error{Code::busy, "too many people log in at this moment; try again", {}, 5000};
  }
  auto session =
      std::make_shared<Session>(bus_, fresh_address().append(kRelayedMark) + network, "");
  addresses_.emplace(session->bus.address(), session.get());
  strangers_.emplace(network, session);
  return session;
}

Task<Result<TicketReply>> Sessions::log_in(std::string source, LogIn request) {
  DFS_CO_VALUE(const std::shared_ptr<Session> stranger, stranger_at(source));
  stranger->bus.speak_for(source);
  const Result<TicketReply> ticket = DFS_AWAIT(stranger->client.log_in(std::move(request)));
  co_return DFS_AWAIT(with_home(busy_if_throttled(ticket)));
}

Task<Result<TicketReply>> Sessions::finish_oidc(std::string source, FinishOidcLogIn request) {
  DFS_CO_VALUE(const std::shared_ptr<Session> stranger, stranger_at(source));
  stranger->bus.speak_for(source);
  const Result<TicketReply> ticket = DFS_AWAIT(ask_monitor(stranger->client, std::move(request)));
  co_return DFS_AWAIT(with_home(busy_if_throttled(unavailable_if_away(ticket))));
}

// A user without a home is logged in all the same, and the next log-in tries again.
Task<Result<TicketReply>> Sessions::with_home(Result<TicketReply> ticket) {
  if (!ticket || ticket->source.empty()) co_return ticket;
  DFS_CO_VALUE(const std::shared_ptr<Session> own,
               add("home " + fresh_address(), ticket->ticket.bytes));
  (void)DFS_AWAIT(claim_missing_home(own->client, *ticket));
  end(own);
  co_return ticket;
}

Task<Result<TicketReply>> Sessions::sign_up(std::string source, SignUp request) {
  DFS_CO_VALUE(const std::shared_ptr<Session> stranger, stranger_at(source));
  stranger->bus.speak_for(source);
  co_return busy_if_throttled(DFS_AWAIT(stranger->client.sign_up(std::move(request))));
}

Result<std::shared_ptr<Session>> Sessions::add(std::string key, const std::string& ticket) {
  const size_t name = std::hash<std::string>()(key);
  const Result<Ticket> known = unverified_ticket(ticket);
  if (std::max(sessions_.size(), roll_->size()) >= kCrowdedSessions) make_room_soon();
  if (sessions_.size() >= kSessionsMax ||
      !roll_->enter(name, kSessionsMax, known ? known->user : "")) {
    return Error{Code::busy, "too many keys and log-ins are in use here; try again", {}, 1000};
  }
  auto session = std::make_shared<Session>(bus_, fresh_address(), ticket, spreads_reads_);
  if (known) {
    session->user = known->user;
    session->admin = known->role == Role::admin;
    session->uid = known->uid;
    session->gid = known->gid;
    session->below = known->below;
    session->read_only = known->read_only;
    session->expires_ms = known->expires_ms;
  }
  session->on_roll = name;
  session->used = bus_.now();
  addresses_.emplace(session->bus.address(), session.get());
  // An ended session with this key waits for tidy() under another one.
  if (auto ended = sessions_.extract(key)) {
    ended.key() = "ended " + ended.mapped()->bus.address();
    sessions_.insert(std::move(ended));
  }
  sessions_.emplace(std::move(key), session);
  return session;
}

Result<std::shared_ptr<Session>> Sessions::add_renewed(std::string key, const std::string& ticket) {
  DFS_VALUE(std::shared_ptr<Session> session, add(std::move(key), ticket));
  session->renewed = true;
  session->expires_ms = bus_.wall_ms() + kIdleMax / std::chrono::milliseconds(1);
  return session;
}

Result<std::shared_ptr<Session>> Sessions::add_cookie(const std::string& secret,
                                                      const std::string& ticket) {
  DFS_VALUE(std::shared_ptr<Session> session, add_renewed("cookie " + secret, ticket));
  session->csrf = ticket_text(hash_bytes(HashKind::sha256, "zdfs csrf 1 " + secret));
  session->cookie = secret;
  session->keep_in_cookie(ticket);
  return session;
}

Result<std::string> Sessions::begin(const TicketReply& ticket) {
  DFS_VALUE(const std::shared_ptr<Session> session,
            add_cookie(ticket_text(secure_random(kSecretBytes)), ticket.ticket.bytes));
  return session->cookie;
}

Result<std::shared_ptr<Session>> Sessions::begin_for_password(const std::string& hash,
                                                              const TicketReply& ticket) {
  return add_renewed("password " + hash, ticket.ticket.bytes);
}

std::shared_ptr<Session> Sessions::find(const std::string& key) {
  const auto found = sessions_.find(key);
  if (found == sessions_.end() || found->second->ended) return nullptr;
  Session& session = *found->second;
  session.used = bus_.now();
  if (session.renewed) {
    session.expires_ms = bus_.wall_ms() + kIdleMax / std::chrono::milliseconds(1);
  }
  return found->second;
}

std::shared_ptr<Session> Sessions::of_cookie(const std::string& cookie) {
  const std::string secret = secret_in(cookie);
  const std::string key = "cookie " + secret;
  if (sessions_.contains(key) || secret == cookie) return find(key);
  // The cluster judges whether the ticket is genuine.
  const Result<std::string> ticket = ticket_of_text(cookie.substr(secret.size() + 1));
  const Result<Ticket> known = ticket ? unverified_ticket(*ticket) : ticket.error();
  if (!known || known->expires_ms <= bus_.wall_ms()) return nullptr;
  const Result<std::shared_ptr<Session>> session = add_cookie(secret, *ticket);
  return session ? *session : nullptr;
}

Result<std::shared_ptr<Session>> Sessions::of_ticket(const std::string& text) {
  const std::string key = "ticket " + text;
  std::shared_ptr<Session> session = find(key);
  if (session == nullptr) {
    const Result<std::string> ticket = ticket_of_text(text);
    if (!ticket || !unverified_ticket(*ticket)) {
      return Error{Code::login_needed, "what the request shows is no ticket; log in"};
    }
    DFS_VALUE(session, add(key, *ticket));
  }
  if (session->expires_ms <= bus_.wall_ms()) {
    end(session);
    return Error{Code::login_needed, "the ticket has expired; log in again"};
  }
  return session;
}

// A refusal is remembered, because each one is an entry in the audit.
Task<Result<void>> Sessions::check_guests() {
  if (refusal_of_guests_) co_return *refusal_of_guests_;
  const Result<InodeInfo> top = DFS_AWAIT(guest_->client.stat("/"));
  if (top.code() == Code::login_needed) refusal_of_guests_ = top.error();
  if (!top) co_return top.error();
  co_return Result<void>();
}

void Sessions::end(const std::shared_ptr<Session>& session) {
  if (session != guest_) session->ended = true;
}

// Only timers destroy sessions: never on the stack of a flow of theirs.
void Sessions::tidy() {
  const Instant now = bus_.now();
  const int64_t wall_ms = bus_.wall_ms();
  std::erase_if(sessions_, [&](const auto& entry) {
    const std::shared_ptr<Session>& session = entry.second;
    const bool idle = now - session->used > kIdleMax || session->expires_ms <= wall_ms;
    if (session.use_count() > 1 || !(session->ended || idle)) return false;
    addresses_.erase(session->bus.address());
    roll_->leave(session->on_roll);
    return true;
  });
  forget_strangers();
  displace_idle();
  timer_ = bus_.after(kTidyPeriod, [this] { tidy(); });
}

void Sessions::forget_strangers() {
  std::erase_if(strangers_, [&](const auto& entry) {
    return entry.second.use_count() == 1 && addresses_.erase(entry.second->bus.address()) != 0;
  });
}

void Sessions::make_room_soon() {
  if (room_timer_ != 0) return;
  room_timer_ = bus_.after(kRoomPause, [this] {
    room_timer_ = 0;
    bus_.cancel(timer_);
    tidy();
  });
}

// An actor can displace only its own sessions. So each begins long before the roll is full.
void Sessions::displace_idle() {
  if (roll_->size() <= kCrowdedSessions) return;
  std::vector<decltype(sessions_)::iterator> idle;
  for (auto each = sessions_.begin(); each != sessions_.end(); ++each) {
    if (each->second.use_count() == 1) idle.push_back(each);
  }
  std::sort(idle.begin(), idle.end(),
            [](auto a, auto b) { return a->second->used < b->second->used; });
  for (const auto& entry : idle) {
    const Session& session = *entry->second;
    const bool goes_first = !session.renewed || roll_->size_of(session.user) > kManySessionsOfUser;
    // A tenth more goes, so that the next sessions cause no further round.
    if (roll_->size() <= (goes_first ? kCrowdedSessions / 10 * 9 : kPackedSessions)) continue;
    addresses_.erase(session.bus.address());
    roll_->leave(session.on_roll);
    sessions_.erase(entry);
  }
}

void Sessions::look_after_requests() {
  for (const auto& [key, session] : sessions_) {
    if (session.use_count() > 1) long_requests_.look_after(session);
  }
  requests_timer_ = bus_.after(LongRequests::kPeriod, [this] { look_after_requests(); });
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
