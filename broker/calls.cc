#include "broker/calls.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <set>

#include "broker/backoff.h"
#include "messages/reasons.h"

namespace dfs {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

Calls::Calls(Bus& bus) : bus_(bus) {}

Calls::~Calls() {
  bus_.cancel(look_timer_);
  for (auto& [id, pending] : pending_) bus_.cancel(pending.timer);
}

uint64_t Calls::fresh_request() {
  // Random rather than counted: a process that restarts under the same address must not reuse ids.
  uint64_t request = 0;
  while (request == 0) request = bus_.random();
  return request;
}

uint64_t Calls::begin(const Link& link, Envelope envelope, Duration deadline,
                      std::function<void(Result<Envelope>)> done) {
  const uint64_t id = ++last_id_;
  const uint64_t request = envelope.header.request;
  envelope.header.deadline_ms = static_cast<uint32_t>(
      std::clamp<int64_t>(duration_cast<milliseconds>(deadline).count(), 1, UINT32_MAX));
  const uint64_t payload = envelope.payload.size();
  const Result<void> sent = bus_.send(link, std::move(envelope));
  // A refusal comes through the timer too, so that `done` never runs inside begin().
  const Bus::TimerId timer =
      sent ? bus_.after(deadline, [this, id] { time_out(id); })
           : bus_.after(Duration::zero(), [this, id, why = sent.error()] { finish(id, why); });
  pending_.emplace(id, Pending{link, request, deadline, timer, std::move(done), payload});
  by_request_.emplace(request, id);
  return id;
}

void Calls::forget(uint64_t id) {
  const auto found = pending_.find(id);
  if (found == pending_.end()) return;
  bus_.cancel(found->second.timer);
  if (found->second.on_way.tell && --following_ == 0) stop_looking();
  const auto [first, last] = by_request_.equal_range(found->second.request);
  for (auto it = first; it != last; ++it) {
    if (it->second == id) {
      by_request_.erase(it);
      break;
    }
  }
  pending_.erase(found);
}

void Calls::finish(uint64_t id, Result<Envelope> outcome) {
  const auto found = pending_.find(id);
  if (found == pending_.end()) return;
  auto done = std::move(found->second.done);
  forget(id);
  done(std::move(outcome));
}

bool Calls::receive(Envelope& envelope) {
  const auto [first, last] = by_request_.equal_range(envelope.header.request);
  for (auto it = first; it != last; ++it) {
    // The same request may be pending on two links (a hedge); the reply belongs to its own.
    const Pending& pending = pending_.at(it->second);
    if (pending.link != envelope.link) continue;
    if (envelope.header.type == Type::PartUnderWay) {
      under_way(it->second);
      return true;
    }
    answered(pending);
    finish(it->second, std::move(envelope));
    return true;
  }
  return false;
}

void Calls::link_down(const Link& link) {
  std::vector<uint64_t> broken;
  for (const auto& [id, pending] : pending_) {
    if (pending.link == link) broken.push_back(id);
  }
  for (const uint64_t id : broken) {
    finish(id, Error{Code::unavailable, "no connection to " + link});
  }
}

class Calls::Attempts {
 public:
  struct Outcome {
    size_t index;  // of the broker
    Result<Envelope> reply;
  };

  Attempts(Calls& calls, Envelope envelope, Instant end)
      : calls_(calls), bus_(calls.bus_), envelope_(std::move(envelope)), end_(end) {}
  ~Attempts() {
    bus_.cancel(timer_);
    for (const auto& [index, id] : under_way_) calls_.forget(id);
  }
  Attempts(const Attempts&) = delete;
  Attempts& operator=(const Attempts&) = delete;

  void go_on_until(Instant end) { end_ = end; }

  // Takes the place of an earlier one on the same broker: its reply would do as well.
  void begin(size_t index) {
    const std::vector<Link>& brokers = bus_.brokers();
    const Link& broker = brokers[index % brokers.size()];
    if (const auto earlier = under_way_.find(broker); earlier != under_way_.end()) {
      calls_.forget(earlier->second);
    }
    under_way_[broker] = calls_.begin(broker, envelope_, end_ - bus_.now(),
                                      [this, index, broker](Result<Envelope> reply) {
                                        under_way_.erase(broker);
                                        outcomes_.push_back({index, std::move(reply)});
                                        wake();
                                      });
  }
  // The next outcome of any, or nothing when it is `until` before there is one.
  Task<std::optional<Outcome>> next(Instant until) {
    if (outcomes_.empty()) {
      Completion<bool> woken;
      wake_.emplace(woken.fire());
      timer_ = bus_.after(until - bus_.now(), [this] { wake(); });
      [[maybe_unused]] const bool awake = co_await woken;
      wake_.reset();
      bus_.cancel(timer_);
    }
    if (outcomes_.empty()) co_return std::nullopt;
    Outcome outcome = std::move(outcomes_.front());
    outcomes_.pop_front();
    co_return std::optional<Outcome>(std::move(outcome));
  }

 private:
  // Last in whoever calls it: the flow that goes on may be over, and these attempts gone.
  void wake() {
    if (!wake_) return;
    const Completion<bool>::Fire fire = *wake_;
    fire(true);
  }

  Calls& calls_;
  Bus& bus_;
  const Envelope envelope_;
  Instant end_;
  std::map<Link, uint64_t> under_way_;  // call ids
  std::deque<Outcome> outcomes_;
  std::optional<Completion<bool>::Fire> wake_;
  Bus::TimerId timer_ = 0;
};

void Calls::leave_broker(size_t index) {
  if (broker_ == index) ++broker_;
}

// What one ask() goes by.
struct Calls::Patience {
  Instant start;
  Instant end;
  Instant limit;  // of what `end` is put off to, while large messages move
  Backoff backoff{milliseconds(10), kElectionPause};
  Backoff silence{kAttempt, kAttemptMax};  // that a broker is allowed
  size_t silences = 0;
  std::map<size_t, Instant> asked = {};  // brokers, and since when without a failure
  std::set<size_t> absent = {};          // brokers whose connection failed soon
  std::set<size_t> hopeless = {};        // brokers that will never take a connection
  Error last{Code::unavailable, "no attempt was made"};
  std::optional<Error> refusal = {};  // the answer to the latest attempt, if it got one
  bool is_stranger = false;           // a broker did not know the key of this side

  // The deadline may end the last attempt before any broker could answer. That says nothing, so the
  // refusal before it stays the reason.
  void end_attempt(const std::optional<Error>& refusal_before, Instant begun, Instant now) {
    const bool cut_short = last.code == Code::timeout && now >= end && now - begun < kAttempt;
    if (cut_short && refusal_before) last = *refusal_before;
  }
};

// The reply that ends the asking, or nothing, when asking again may help: why is in patience.last.
Result<void> Calls::check_incarnation(const Header& answer) {
  if (!answer.from.starts_with("monitor/")) return {};
  know_incarnation(answer.incarnation);
  if (answer.incarnation == incarnation_) return {};
  return {Code::unavailable, answer.from + " is a head from before the restore of this cluster"};
}

std::optional<Result<Envelope>> Calls::judge(Result<Envelope> reply, size_t index,
                                             Patience& patience) {
  if (!reply) {
    leave_broker(index);
    const size_t place = index % bus_.brokers().size();
    const auto asked = patience.asked.extract(place);
    if (asked && bus_.now() - asked.mapped() < kFailsSoon) patience.absent.insert(place);
    patience.last = std::move(reply).error();
    const bool never = patience.last.code == Code::denied || patience.last.code == Code::usage;
    if (never) patience.hopeless.insert(place);
    // No broker will ever take a connection from this side: it must be told, not waited for.
    if (never && patience.hopeless.size() >= bus_.brokers().size()) return patience.last;
    return std::nullopt;
  }
  reached_broker_ = true;
  if (const Result<void> current = check_incarnation(reply->header); !current) {
    leave_broker(index);
    patience.last = current.error();
    return std::nullopt;
  }
  if (reply->header.type != Type::Error) return reply;
  auto refusal = decode<ErrorReply>(reply->body);
  if (!refusal) return std::move(refusal).error();
  patience.last = refusal->to_error();
  const Code code = patience.last.code;
  if (!is_retryable(code) || code == Code::stale_map) return patience.last;
  patience.refusal = patience.last;
  patience.is_stranger |= patience.last.has_reason(reason::kStranger);
  broker_ = index;  // it is alive
  // Elections are over by then: perhaps only this broker is cut off.
  const bool long_ago = bus_.now() - patience.start >= kNobodyThere;
  if (code == Code::unavailable && long_ago) leave_broker(index);
  return std::nullopt;
}

// Whether `broker` is silent, or a large message is on its way, of which `moved` had been seen.
bool Calls::is_silent(const Link& broker, uint64_t& moved, Patience& patience) {
  const Line line = bus_.line(broker);
  const uint64_t before = std::exchange(moved, line.sent + line.received);
  if (!line.is_busy() || moved == before) return true;
  const Instant soon = bus_.now() + 2 * (patience.silence.peek() + line.delay());
  patience.end = std::max(patience.end, std::min(soon, patience.limit));
  return bus_.now() >= patience.end;
}

// When to ask again after patience.last.
Instant Calls::pause_after(Patience& patience) {
  const bool electing = patience.last.code != Code::busy && bus_.now() - patience.start < kElection;
  patience.backoff.set_longest(electing ? kElectionPause : kPauseMax);
  const Duration pause = patience.backoff.next_with_jitter(bus_.random());
  const auto told = milliseconds(std::min(patience.last.retry_after_ms, 2000u));
  return std::min(bus_.now() + std::max<Duration>(pause, told), patience.end);
}

Task<Result<Envelope>> Calls::call(Link link, Envelope envelope, bool has_grant,
                                   CallOptions options) {
  if (!options.ticket.empty()) {
    envelope.header.ticket = std::move(options.ticket);
  } else if (options.shows_ticket) {
    envelope.header.ticket = ticket_;
  } else if (!has_grant && pass_ && envelope.header.to.starts_with("storage")) {
    envelope.header.ticket = pass_();
  }
  envelope.payload = std::move(options.payload);
  envelope.header.trace = options.trace;
  envelope.header.request = options.request != 0 ? options.request : fresh_request();
  Completion<Result<Envelope>> completion;
  const uint64_t id = begin(link, std::move(envelope), options.deadline, completion.fire());
  if (options.moving) follow(id, std::move(options));
  Guard guard{*this, id};
  co_return co_await completion;
}

Task<Result<Envelope>> Calls::ask(Envelope envelope, CallOptions options) {
  envelope.payload = std::move(options.payload);
  envelope.header.ticket = options.ticket.empty() ? ticket_ : std::move(options.ticket);
  envelope.header.trace = options.trace;
  envelope.header.request = options.request != 0 ? options.request : fresh_request();
  co_return DFS_AWAIT(ask_envelope(std::move(envelope), options.deadline, options.held));
}

Task<Result<Envelope>> Calls::ask_envelope(Envelope envelope, Duration deadline, Duration held) {
  const std::vector<Link>& brokers = bus_.brokers();
  const std::string service = envelope.header.to;
  if (brokers.empty()) {
    co_return Error{Code::usage, "no broker is configured; set `broker` to one or more addresses"};
  }
  const Instant start = bus_.now();
  envelope.header.incarnation = incarnation_;
  if (const std::optional<Link> broker = broker_for_read(envelope.header)) {
    std::optional<Envelope> reply = DFS_AWAIT(read_through(*broker, envelope, deadline));
    if (reply && check_incarnation(reply->header)) co_return std::move(*reply);
  }
  Patience patience{start, start + deadline, start + kRenewalsMax * deadline};
  Attempts attempts(*this, std::move(envelope), patience.end);
  while (bus_.now() < patience.end) {
    const size_t index = broker_;
    const Instant begun = bus_.now();
    const std::optional<Error> refusal_before = std::exchange(patience.refusal, std::nullopt);
    attempts.begin(index);
    patience.asked.try_emplace(index % brokers.size(), bus_.now());
    const Link broker = brokers[index % brokers.size()];
    uint64_t moved = 0;
    std::optional<Instant> again_at;  // set when this broker has said, or shown, that it cannot
    Instant silent_at = bus_.now() + held + patience.silence.peek() + delay(broker);
    while (true) {
      std::optional<Attempts::Outcome> outcome =
          DFS_AWAIT(attempts.next(again_at.value_or(std::min(silent_at, patience.end))));
      if (!outcome) {
        if (again_at || is_silent(broker, moved, patience)) break;
        attempts.go_on_until(patience.end);
        silent_at = bus_.now() + patience.silence.peek() + delay(broker);
        continue;
      }
      const bool given_up = outcome->index != index && !outcome->reply;
      if (outcome->reply) count_detour(service, outcome->reply->header);
      auto final = judge(std::move(outcome->reply), outcome->index, patience);
      if (final) co_return std::move(*final);
      // Large content takes long to come from a vault. The head says so only while it does come.
      if (patience.last.has_reason(reason::kFetching)) {
        patience.end = std::max(patience.end, bus_.now() + deadline);
        attempts.go_on_until(patience.end);
      }
      if (!again_at && !given_up) again_at = pause_after(patience);
    }
    if (!again_at) {
      patience.last = Error{Code::timeout, "no answer in time from " + broker};
      leave_broker(index);
      const bool all = ++patience.silences % brokers.size() == 0;
      if (all) patience.silence.skip(1);
    }
    patience.end_attempt(refusal_before, begun, bus_.now());
    const bool has_time = bus_.now() + kSearchWait < patience.end;
    if (!patience.refusal && has_time && wants_search()) {
      std::set<size_t> absent = DFS_AWAIT(search_live_broker(patience.end));
      patience.absent.merge(absent);
    }
    // One that is connected and silent may be at work on the answer.
    const bool nobody = !reached_broker_ && patience.absent.size() >= brokers.size();
    if (nobody && bus_.now() - patience.start >= kNobodyThere) break;
  }
  const Error& last = patience.last;
  std::string tried;
  for (const Link& broker : brokers) tried += (tried.empty() ? "" : ", ") + broker;
  const auto waited = duration_cast<milliseconds>(bus_.now() - patience.start).count();
  Error silence{last.code == Code::timeout ? Code::timeout : Code::unavailable,
                "`" + service + "` did not answer within " + std::to_string(waited) +
                    " ms through broker " + tried + " (last: " + last.describe() +
                    "); is the cluster running?",
                {{"service", service}, {"brokers", tried}}};
  if (patience.is_stranger) silence.cause["reason"] = reason::kStranger;
  co_return silence;
}

}  // namespace dfs
