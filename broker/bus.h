// How an actor sees the world: time, messages, a pool for blocking work. Two implementations run
// the very same actors: ZmqBus (real sockets, actor_thread.h) and SimBus (virtual time, tests/sim).
#pragma once

#include <chrono>
#include <ctime>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "messages/envelope.h"

namespace dfs {

using Duration = std::chrono::nanoseconds;

// A point of the bus's clock, which never goes back and has no relation to the wall clock. It goes
// on while the machine is suspended, for leases end meanwhile: others may have been granted what
// was held here.
struct BusClock {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<BusClock>;
  static constexpr bool is_steady = true;
};
using Instant = BusClock::time_point;

// Now, for whoever has no bus to ask.
inline Instant steady_now() {
  timespec now{};
  (void)clock_gettime(CLOCK_BOOTTIME, &now);
  return Instant(std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec));
}

// How the connection behind a link fares below whole messages, as the kernel counts it. On a slow
// line a message takes seconds, and those who wait for it must tell that from silence.
struct Line {
  uint64_t sent = 0;       // bytes that the other machine has taken
  uint64_t received = 0;   // bytes that came
  uint64_t leaving = 0;    // bytes that wait to be taken, as far as the kernel has them
  uint64_t arriving = 0;   // bytes that came of a message that is not complete, about
  Duration round_trip{0};  // to the other machine and back, with the queues on the way
  // The line is not local, and it loses packets or its queues are full. TCP then pauses for
  // seconds, so silence says little about the peer.
  bool congested = false;

  // Whether a large message is on its way, so that others wait behind it.
  static constexpr uint64_t kLarge = 4096;
  bool is_busy() const { return leaving >= kLarge || arriving >= kLarge; }

  // TCP doubles its pause after each loss. This covers five losses in a row on a full line.
  static constexpr Duration kStallMax = std::chrono::seconds(25);
  Duration stall() const { return congested ? kStallMax : Duration::zero(); }

  // How much longer than nearby a first answer may take: the round trips to connect, to agree on
  // the encryption and to ask, and the repetition of what was lost. Nothing on a fast line.
  static constexpr Duration kNearby = std::chrono::milliseconds(50);
  static constexpr int kRoundTrips = 6;
  Duration delay() const {
    return round_trip <= kNearby ? Duration::zero() : kRoundTrips * round_trip;
  }
};

enum class Level { debug, info, warn, error };

// One key=value of a log line.
struct LogField {
  std::string_view key;
  std::string value;
  LogField(std::string_view k, std::string v) : key(k), value(std::move(v)) {}
  LogField(std::string_view k, const char* v) : key(k), value(v) {}
  LogField(std::string_view k, uint64_t v) : key(k), value(std::to_string(v)) {}
};

// All of it is called on the actor's own thread only, and nothing of it blocks.
class Bus {
 public:
  virtual ~Bus() = default;

  // This actor's address; `from` of what it sends. A storage node learns its number by joining and
  // takes its address then.
  virtual const std::string& address() const = 0;
  virtual void set_address(std::string address) = 0;

  virtual Instant now() const = 0;
  virtual int64_t wall_ms() const = 0;  // Unix time; may jump
  virtual uint64_t random() = 0;        // uniform; from the seed in the simulator

  // Calls `fire` once, after `delay` or a little later. cancel() of a timer that fired is harmless.
  using TimerId = uint64_t;  // never 0
  virtual TimerId after(Duration delay, std::function<void()> fire) = 0;
  virtual void cancel(TimerId timer) = 0;

  // Sends on a link, connecting first where the link is an endpoint. Success means queued, not
  // delivered. `unavailable`: the peer is gone. `busy`: the link's queue is full; nothing was sent.
  // An empty header.from is filled with address(). Order is kept per link while it is up.
  // A link that breaks is reported once through Actor::link_down; what was queued on it is lost,
  // and the next send connects anew.
  virtual Result<void> send(const Link& link, Envelope envelope) = 0;
  // How a link is doing: one that this actor connects, or a peer that sent large messages. Of one
  // that is not connected yet the round trip is that of others; all else is zero, and so is
  // everything where nothing is counted.
  virtual Line line(const Link& link) {
    (void)link;
    return {};
  }
  Result<void> reply(Envelope envelope) {  // of reply_to()
    const Link link = envelope.link;
    return send(link, std::move(envelope));
  }
  // The links to the brokers of this cluster: those configured, in their order, then those added.
  virtual const std::vector<Link>& brokers() const = 0;
  // From now on `broker` ("tcp://127.0.0.1:7000") is one of them, for requests, publications and
  // subscriptions alike. One that is known already, or that cannot be an address, changes nothing.
  virtual void add_broker(const Link& broker) = 0;
  // Where peers reach this actor directly ("tcp://127.0.0.1:7101"), or empty.
  virtual const std::string& endpoint() const = 0;

  // Publishing never fails and may lose: it is for heartbeats and wake-ups. What was published on a
  // topic with a subscribed prefix arrives at Actor::observe(), the last value of each topic first.
  virtual void publish(std::string topic, Envelope envelope) = 0;
  virtual void subscribe(std::string prefix) = 0;

  // Runs `work` on the pool, off the actor's thread, where it may block and must touch nothing of
  // the actor that changes meanwhile; then `done` on the actor's thread. `busy` when the pool's
  // queue is full; neither is called then. Works may run in any order and in parallel.
  virtual Result<void> run(std::function<void()> work, std::function<void()> done) = 0;

  // `event` is a constant of a few words; what varies goes into the fields.
  virtual void log(Level level, std::string_view event,
                   std::initializer_list<LogField> fields = {}) = 0;
};

}  // namespace dfs
