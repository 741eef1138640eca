// Requests and their replies, with deadlines, retries and idempotent request ids.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "broker/bus.h"
#include "broker/task.h"
#include "messages/dispatch.h"

namespace dfs {

struct CallOptions {
  // Of silence: on a slow line it begins anew as long as bytes of a large message move.
  Duration deadline = std::chrono::seconds(10);
  Payload payload = {};
  uint64_t trace = 0;
  uint64_t request = 0;       // 0: a fresh id. The same id marks a retry of the same request.
  bool shows_ticket = false;  // of call(): to a head; storage nodes are shown a pass, if anything
  std::string ticket = {};    // somebody else's, in place of one's own ticket or pass
  // Of call(), for payloads. While they move, or wait behind others that do, `moving` is told
  // several times a second how many bytes of the payload have, of the request and of the reply, for
  // which `reply_bytes` are expected. On a fast line it is told nothing: the reply is there before.
  uint64_t reply_bytes = 0;
  std::function<void(uint64_t bytes)> moving = {};
  // Likewise, of a payload that the peer hands on to others: told the same when the peer says that
  // bytes move there (PartUnderWay). The deadline begins anew then, too.
  std::function<void(uint64_t bytes)> moving_on = {};
  Duration held = {};  // of ask(): the service may keep the answer back so long, on purpose
};

template <Request R>
struct Answer {
  typename R::Reply message;
  Payload payload;
};

// One per actor. The actor passes replies to receive() and broken links to link_down().
class Calls {
 public:
  explicit Calls(Bus& bus);
  ~Calls();
  Calls(const Calls&) = delete;
  Calls& operator=(const Calls&) = delete;

  // One attempt on one link. Fails with the peer's error, with `unavailable` at once when the link
  // breaks, with `busy` when its queue is full, with `timeout` after the deadline.
  template <Request R>
  Task<Result<Answer<R>>> call(Link link, std::string to, R request, CallOptions options = {}) {
    constexpr bool has_grant = requires {
      request.grant;
    };
    return answer_to<R>(
        call(std::move(link), envelope_of(request, std::move(to)), has_grant, std::move(options)));
  }

  // Asks a service through the brokers and keeps asking (the new leader, another broker, a little
  // later with jitter) while the error is retryable and the deadline allows, always with the same
  // request id. An election is waited out with short pauses. When a broker stays silent for
  // kAttempt the next one is asked too, and whichever answers first counts; when all have been
  // silent each is given twice the time. When no broker was ever reached, gives up after
  // kNobodyThere already, once each has refused the connection. The error's text names the brokers.
  template <Request R>
  Task<Result<Answer<R>>> ask(std::string service, R request, CallOptions options = {}) {
    return answer_to<R>(ask(envelope_of(request, std::move(service)), std::move(options)));
  }
  // The same for a request that is encoded already. The reply may be of the type Error.
  Task<Result<Envelope>> ask(Envelope envelope, CallOptions options);

  // What ask() shows from now on, to say who asks (messages/ticket.h); empty: nothing.
  void set_ticket(std::string ticket) { ticket_ = std::move(ticket); }
  bool has_ticket() const { return !ticket_.empty(); }
  // Makes what call() shows to storage nodes (messages/cluster/passes.h), but with requests that
  // have a grant of their own.
  void set_pass(std::function<std::string()> pass) { pass_ = std::move(pass); }

  // From now on ask() sends the reads of messages/cluster/local_reads.h to all heads in turn.
  void spread_reads();

  // ask() refuses heads of a lower incarnation than this one, or than any that has answered.
  uint64_t incarnation() const { return incarnation_; }
  void know_incarnation(uint64_t seen) { incarnation_ = std::max(incarnation_, seen); }

  // True when the envelope was the reply to a pending call, which has been resumed, or a word ahead
  // of that. A reply that comes after its call gave up is false, and is to be dropped.
  bool receive(Envelope& envelope);
  void link_down(const Link& link);

  // How much longer than nearby a first answer on this link may take.
  Duration delay(const Link& link) { return bus_.line(link).delay(); }

  uint64_t fresh_request();
  size_t pending() const { return pending_.size(); }

  static constexpr Duration kNobodyThere = std::chrono::milliseconds(1500);
  // A closed port fails a connection at once, a missing neighbour after 3 s. A later failure may be
  // packet loss on a full line, and the next attempt may work.
  static constexpr Duration kFailsSoon = std::chrono::seconds(4);
  static constexpr Duration kAttempt = std::chrono::milliseconds(600);  // of ask(), the first
  static constexpr Duration kAttemptMax = std::chrono::seconds(3);
  // Pauses grow to the first while somebody may be about to lead, then to the second.
  static constexpr Duration kElectionPause = std::chrono::milliseconds(50);
  static constexpr Duration kPauseMax = std::chrono::milliseconds(400);
  static constexpr Duration kElection = std::chrono::seconds(3);
  // Between two looks at links on which payloads are on their way.
  static constexpr Duration kLook = std::chrono::milliseconds(100);
  // What moves in so long beside large messages: pings, and answers of a few words.
  static constexpr uint64_t kBesides = 256;
  // A deadline begins anew at most so often: where large messages move all the time, one that was
  // lost is not waited for without end.
  static constexpr uint32_t kRenewalsMax = 20;
  // After so many answers through the broker of another head, ask() looks for the leader's own.
  static constexpr uint32_t kDetoursMax = 100;
  static constexpr Duration kSearchAgain = std::chrono::seconds(10);
  // With more brokers than these, ask() pings the others when one fails: so many at once.
  static constexpr size_t kFewBrokers = 3;
  static constexpr size_t kSearchedMax = 64;
  static constexpr Duration kSearchWait = std::chrono::milliseconds(200);
  static constexpr Duration kSearchPause = std::chrono::seconds(1);
  // A head that failed to answer a spread read gets none for this long.
  static constexpr Duration kAvoided = std::chrono::seconds(10);

 private:
  // Payload that is on its way, of the request and of the reply.
  struct OnWay {
    uint64_t leaving = 0;
    uint64_t arriving = 0;
    uint64_t arrived = 0;
    uint64_t moved = 0;
    std::function<void(uint64_t)> tell;
    std::function<void(uint64_t)> tell_beyond;
  };
  struct Pending {
    Link link;
    uint64_t request;
    Duration deadline;
    Bus::TimerId timer;
    std::function<void(Result<Envelope>)> done;
    uint64_t payload = 0;   // bytes, of the request
    uint64_t line = 0;      // bytes that had moved on the link when that was looked at last
    uint32_t renewals = 0;  // of the deadline
    OnWay on_way = {};
    std::optional<Instant> moved = {};  // then some of that did, last
  };
  class Attempts;  // of one ask(), on several brokers at once when some are silent
  struct Patience;
  struct Search;
  struct Spreading {
    uint64_t turn = 0;
    std::map<Link, Instant> avoided_until = {};  // by broker
  };
  struct Guard {
    Calls& calls;
    uint64_t id;
    ~Guard() { calls.forget(id); }
  };

  template <Request R>
  static Task<Result<Answer<R>>> answer_to(Task<Result<Envelope>> asking) {
    DFS_CO_VALUE(Envelope reply, co_await asking);
    DFS_CO_VALUE(auto message, reply_as<typename R::Reply>(reply));
    co_return Answer<R>{std::move(message), std::move(reply.payload)};
  }
  Task<Result<Envelope>> call(Link link, Envelope envelope, bool has_grant, CallOptions options);

  // Sends and registers; `done` is called exactly once, never from inside begin(), unless
  // forgotten.
  uint64_t begin(const Link& link, Envelope envelope, Duration deadline,
                 std::function<void(Result<Envelope>)> done);
  void finish(uint64_t id, Result<Envelope> outcome);
  void forget(uint64_t id);
  void time_out(uint64_t id);
  Duration time_left(Pending& pending);
  void follow(uint64_t id, CallOptions options);
  void under_way(uint64_t id);
  void look();
  void stop_looking();
  void answered(const Pending& pending);
  void give_back(const Link& link, uint64_t bytes);
  std::optional<Result<Envelope>> judge(Result<Envelope> reply, size_t index, Patience& patience);
  Result<void> check_incarnation(const Header& answer);
  bool is_silent(const Link& broker, uint64_t& moved, Patience& patience);
  Instant pause_after(Patience& patience);
  Task<Result<Envelope>> ask_envelope(Envelope envelope, Duration deadline, Duration held);
  // The broker at `index` is no good; unless that was noticed already, the next one is tried.
  void leave_broker(size_t index);
  bool wants_search();
  // Moves to a broker that reaches the leader. Returns the places of those that refused.
  Task<std::set<size_t>> search_live_broker(Instant end);
  void ping_for_search(size_t index, const std::shared_ptr<Search>& search);
  void count_detour(const std::string& service, const Header& answer);
  void search_broker_of(const std::string& leader);
  std::optional<Link> broker_for_read(const Header& request);
  Task<std::optional<Envelope>> read_through(Link broker, Envelope request, Duration deadline);

  Bus& bus_;
  std::map<uint64_t, Pending> pending_;           // by call id
  std::multimap<uint64_t, uint64_t> by_request_;  // request id → call id
  uint64_t last_id_ = 0;
  size_t following_ = 0;           // calls of which payload is on its way
  std::map<Link, Line> followed_;  // their links, as they were looked at last
  // Bytes of answers since then that had not been counted as such.
  std::map<Link, uint64_t> answered_;
  Bus::TimerId look_timer_ = 0;
  size_t broker_ = 0;            // index of the broker that worked last
  bool reached_broker_ = false;  // some broker answered something, ever
  Instant search_again_;
  uint32_t detours_ = 0;
  std::optional<Instant> searched_;  // for the broker of the leader
  std::optional<Spreading> spreading_;
  std::string ticket_;
  uint64_t incarnation_ = 0;
  std::function<std::string()> pass_;
};

}  // namespace dfs
