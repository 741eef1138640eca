// Who is logged in here. Each has a client with their own ticket, so that the cluster alone judges
// what they may do.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/client/client.h"
#include "actors/client/owner_names.h"
#include "actors/gateway/common/client_bus.h"
#include "actors/gateway/common/long_requests.h"
#include "actors/gateway/http/guarded.h"
#include "actors/gateway/http/http.h"
#include "messages/fair_share.h"
#include "messages/teams/oidc.h"

namespace dfs::gateway {

struct Session {
  Session(Bus& shared, std::string address, std::string ticket, bool spreads_reads = false);
  void keep_in_cookie(const std::string& ticket);
  OwnerNames owner_names() { return {client, user, uid, gid}; }
  // What has no end of its own, such as a feed or a lock, ends then.
  bool has_expired() const { return !user.empty() && !renewed && expires_ms <= bus.wall_ms(); }
  // Whose share a request uses: that of the user, or else that of the client's network.
  std::string party_of(const HttpRequest& request) const;

  ClientBus bus;
  std::string user = {};  // empty: nobody is logged in
  bool admin = false;
  uint32_t uid = 0;
  uint32_t gid = 0;
  std::string below = {};   // of a token, as in its ticket
  bool read_only = false;   // likewise
  bool renewed = false;     // its client renews the ticket, so it lasts as long as it is used
  std::string csrf = {};    // with a cookie: what changing requests show besides
  std::string cookie = {};  // what the browser should keep: it changes with the ticket
  int64_t expires_ms = 0;
  Instant used = {};
  bool ended = false;
  size_t on_roll = 0;    // its name in the SessionRoll
  size_t followers = 0;  // flows that want to hear what is published
  // For LongRequests.
  bool watched = false;  // its requests would not notice that the user is locked
  bool may_prolong = true;
  Result<void> standing = {};  // why its requests must end
  Client client;
};

// The value of Set-Cookie. An empty `value` removes the cookie.
std::string session_cookie(const std::string& value, const HttpRequest& request);

// The sessions of all actors of a gateway. One that several actors have counts once.
class SessionRoll {
 public:
  // False if the name is new, and the user has their share of `most`.
  bool enter(size_t name, size_t most, const std::string& user = {});
  void leave(size_t name);
  size_t size() const { return table_.lock()->entries.size(); }
  size_t size_of(const std::string& user) const { return table_.lock()->shares.of(user); }

 private:
  struct Entry {
    FairShares::Seat seat;
    uint32_t holders = 0;
  };
  struct Table {
    FairShares shares;
    std::map<size_t, Entry> entries;
  };

  Guarded<Table> table_;
};

// Those of one actor.
class Sessions {
 public:
  static constexpr size_t kSessionsMax = 10'000;
  static constexpr size_t kStrangersMax = 4096;  // clients that log in at the same time
  static constexpr Duration kIdleMax = std::chrono::hours(12);

  explicit Sessions(Bus& bus, bool spreads_reads = false,
                    std::shared_ptr<SessionRoll> roll = std::make_shared<SessionRoll>());
  ~Sessions();
  Sessions(const Sessions&) = delete;
  Sessions& operator=(const Sessions&) = delete;

  // Nobody in particular: for questions without a ticket, and for clusters that ask for none.
  const std::shared_ptr<Session>& guest() const { return guest_; }
  // Both ask in the name of the client with the IP address `source`, so that only this client waits
  // after failures. `busy` when it has to.
  Task<Result<TicketReply>> log_in(std::string source, LogIn request);
  Task<Result<TicketReply>> sign_up(std::string source, SignUp request);
  Task<Result<TicketReply>> finish_oidc(std::string source, FinishOidcLogIn request);
  // Begins one and returns what the cookie says. `busy` when there are too many.
  Result<std::string> begin(const TicketReply& ticket);
  // A cookie is a secret, a dot and the ticket. So its session goes on after a restart, and at
  // another gateway. Null when it has ended.
  std::shared_ptr<Session> of_cookie(const std::string& cookie);
  // Whoever shows the same ticket again is in the same session. `login_needed` when it is no ticket
  // or has expired; whether it is genuine is for the cluster to say.
  Result<std::shared_ptr<Session>> of_ticket(const std::string& text);
  // For clients that send a password with each request: the session under a hash of it, or null.
  std::shared_ptr<Session> of_password(const std::string& hash) { return find("password " + hash); }
  Result<std::shared_ptr<Session>> begin_for_password(const std::string& hash,
                                                      const TicketReply& ticket);
  // It takes no more requests, and goes when those under way are answered.
  void end(const std::shared_ptr<Session>& session);
  size_t size() const { return roll_->size(); }  // of the whole gateway
  LongRequests& long_requests() { return long_requests_; }

  // `login_needed` if the cluster asks for tickets. It does so from its beginning or never.
  Task<Result<void>> check_guests();

  // Of the actor.
  void receive(Envelope envelope);
  void observe(const std::string& topic, const Envelope& envelope);
  void link_down(const Link& link);

 private:
  Result<std::shared_ptr<Session>> add(std::string key, const std::string& ticket);
  Result<std::shared_ptr<Session>> add_renewed(std::string key, const std::string& ticket);
  Result<std::shared_ptr<Session>> add_cookie(const std::string& secret, const std::string& ticket);
  std::shared_ptr<Session> find(const std::string& key);
  Result<std::shared_ptr<Session>> stranger_at(const std::string& source);
  Task<Result<TicketReply>> with_home(Result<TicketReply> ticket);
  std::string fresh_address();
  void tidy();
  void make_room_soon();
  void displace_idle();
  void forget_strangers();
  void look_after_requests();

  Bus& bus_;
  const bool spreads_reads_;
  const std::shared_ptr<SessionRoll> roll_;
  std::map<std::string, std::shared_ptr<Session>, std::less<>> sessions_;   // by what is shown
  std::map<std::string, std::shared_ptr<Session>, std::less<>> strangers_;  // by their network
  std::map<std::string, Session*, std::less<>> addresses_;
  std::shared_ptr<Session> guest_;
  std::optional<Error> refusal_of_guests_;
  Bus::TimerId timer_ = 0;
  Bus::TimerId room_timer_ = 0;
  Bus::TimerId requests_timer_ = 0;
  LongRequests long_requests_;
};

}  // namespace dfs::gateway
