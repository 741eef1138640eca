// The Bus over ZeroMQ: all sockets of one actor and the round that serves them. Used by
// ActorThread alone; everything on the actor's thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>
#include <zmq.hpp>

#include "broker/head_follower.h"
#include "broker/key_follower.h"
#include "broker/runtime/actor_thread.h"
#include "broker/runtime/answer_counts.h"
#include "broker/runtime/direct_links.h"
#include "broker/runtime/echo_filter.h"
#include "broker/runtime/frames.h"
#include "broker/runtime/intake.h"
#include "broker/runtime/line_gauge.h"
#include "broker/runtime/link_troubles.h"
#include "broker/runtime/poller.h"
#include "broker/runtime/pool.h"
#include "broker/runtime/resolver.h"
#include "broker/runtime/sockets.h"
#include "broker/runtime/timers.h"
#include "broker/watching.h"
#include "messages/secure_random.h"

namespace dfs {

class ZmqBus : public Bus, public Watching {
 public:
  // turn() also ends when `wake_fd` becomes readable; reading it is the caller's business.
  ZmqBus(zmq::context_t& context, const ActorSettings& settings, int wake_fd);
  ~ZmqBus() override;

  // Opens the ROUTER. Fails when an endpoint is unusable or taken.
  Result<void> open();
  // One round: waits until something happens, at most `wait_max`, then hands a limited batch from
  // each source to the actor, so that no source starves another. True when `wake_fd` is readable.
  bool turn(Actor& actor, Duration wait_max);
  // No more works; returns when the running ones have ended. Their `done` is not called.
  void stop_pool() { pool_.stop(); }

  const std::string& address() const override { return address_; }
  void set_address(std::string address) override;
  Instant now() const override { return steady_now(); }
  int64_t wall_ms() const override;
  uint64_t random() override { return random_.next(); }
  TimerId after(Duration delay, std::function<void()> fire) override;
  void cancel(TimerId timer) override { timers_.cancel(timer); }
  Result<void> send(const Link& link, Envelope envelope) override;
  Line line(const Link& link) override;
  const std::vector<Link>& brokers() const override { return settings_.brokers; }
  void add_broker(const Link& broker) override;
  const std::string& endpoint() const override { return endpoint_; }
  void publish(std::string topic, Envelope envelope) override;
  void subscribe(std::string prefix) override;
  Result<void> run(std::function<void()> work, std::function<void()> done) override;
  void log(Level level, std::string_view event, std::initializer_list<LogField> fields) override;
  void watch(int descriptor, std::function<void()> ready) override;
  void unwatch(int descriptor) override;

 private:
  // A link to an endpoint: a DEALER of its own, so that its end is seen and its queue is its own.
  struct Connection {
    ~Connection() { stop_watching(dealer); }
    Link link;
    Link key;                // in connections_
    std::string server_key;  // empty: it is plain
    zmq::socket_t dealer;
    zmq::socket_t watcher;
    bool due = true;  // see due_
    bool watcher_due = true;
    Instant used;
    LineGauge gauge;
    bool silent = false;  // for too long: it is to be given up
    bool named = false;   // by a name that is being looked up, while what is sent waits
    std::deque<Envelope> waiting = {};
    bool closed = false;
  };
  // Where a socket for news is connected to, or is to be.
  struct News {
    zmq::socket_t* socket = nullptr;
    Link broker = {};
    std::string number = {};  // empty: being looked up
    std::string key = {};     // of the broker, with which it was connected
  };
  struct Complaint {
    Instant logged;
    uint64_t count = 0;  // since it was logged
  };

  DirectLinks& direct_links();
  bool is_direct(const Link& link);
  Result<Connection*> way_for(Type type, const Link& link);
  Result<Connection*> connect(const Link& link, const Link& key);
  const Line& look_at(Connection& connection);
  void judge_lines();
  void note_sender(const Link& peer, zmq::message_t& last_frame);
  Result<std::string> key_for(const Link& link, const LinkParts& parts);
  void note_news(const Connection& connection, const LinkNews& news);
  void begin_with_keys();
  void use_new_keys();
  void follow_key(const Link& broker);
  void renew_news(const Link& broker);
  void drop_broker(const Link& broker);
  void close_idlest();
  void close(Link key);
  void connect_all(zmq::socket_t& socket, zmq::socket_type type,
                   std::string BrokerEndpoints::*endpoint);
  void connect_news(zmq::socket_t& socket, const Link& broker,
                    std::string BrokerEndpoints::*endpoint);
  void look_up(const std::string& endpoint);
  void serve_names();
  void connect_news_at(News& news, const std::string& number);
  void follow_address(const Link& broker, const std::string& number);
  void found(const std::string& endpoint, const std::string& number);
  void not_found(const std::string& endpoint, const Error& why);

  void tell_counts();

  int wait_ms(Duration wait_max);
  void list_poll_items();
  bool anything_due() const;
  std::span<const size_t> wait_for_items(Actor& actor, Duration wait_max);
  bool serve_for_sender(Actor& actor);
  bool poll_items(Actor& actor, Duration wait_max);
  void serve_due(Actor& actor);
  void serve_watched();
  Result<void> send_when_named(Connection& connection, Envelope envelope);
  void serve_connections(Actor& actor);
  void serve_router(Actor& actor);
  void serve_direct_links(Actor& actor);
  void serve_news(Actor& actor);
  void serve_connection(Connection& connection, Actor& actor, size_t batch);
  void report_broken(Actor& actor);
  void take(std::span<zmq::message_t> frames, Envelope envelope, Actor& actor, std::string* source);
  void deliver(Envelope envelope, Actor& actor);
  void refuse(const Envelope& envelope, const Error& error);
  // The same for what belongs to a trace that is noted.
  void take_noted(Envelope envelope, Actor& actor);
  Result<void> run_noted(std::function<void()> work, std::function<void()> done);

  zmq::context_t& context_;
  ActorSettings settings_;
  int wake_fd_;
  std::string address_;
  std::string endpoint_;
  SecureNumbers random_;
  Timers timers_;
  Pool pool_;

  zmq::socket_t router_;
  std::unique_ptr<Intake> intake_;       // of the ROUTER
  std::unique_ptr<DirectLinks> direct_;  // from the first use of an inproc endpoint on
  zmq::socket_t publisher_;
  zmq::socket_t subscriber_;
  std::unordered_map<Link, std::unique_ptr<Connection>> connections_;  // by key
  Duration round_trip_{0};  // of the connection that was looked at last
  bool remote_ = false;     // likewise
  Instant judged_{};
  std::unordered_map<Link, LineGauge> senders_;  // peers that sent large messages
  std::unordered_map<std::string, News> news_;   // by endpoint, as it was configured
  std::unique_ptr<Resolver> resolver_;           // when there are names
  struct Missing {
    Error why;
    Instant at;
  };
  std::unordered_map<std::string, Missing> missing_;  // endpoints whose names were not found
  // Broken or closed during this round; destroyed, and reported, at its end.
  std::vector<std::unique_ptr<Connection>> broken_;

  // What is waited for are the descriptors of the sockets, which tell of a change and not of a
  // state: once, and perhaps not at all when a send on the same socket noticed the change first. So
  // a socket that was told of, or sent on, is due, and is received from until it proves empty.
  Poller poller_;
  std::vector<Connection*> polled_;               // two items each, behind the fixed ones
  std::map<int, std::function<void()>> watched_;  // an item each, behind those
  std::vector<int> readable_;                     // of those, in this round
  bool items_valid_ = false;
  struct {
    bool results = true;
    bool router = true;
    bool subscriber = true;
    bool names = true;
  } due_;
  bool direct_signalled_ = false;

  RawMessage raw_;          // reused, like routing_id_, to spare allocations
  std::string routing_id_;  // of the peer being answered
  uint64_t busy_for_ = 0;   // the request, when it is noted (trace_notes.h)
  AnswerCounts counts_;
  EchoFilter echoes_;
  uint64_t published_;  // sequence of the last publication
  std::unordered_map<Link, Complaint> complaints_;
  LinkTroubles troubles_;
  std::unique_ptr<HeadFollower> follower_;  // with settings_.heads
  std::unique_ptr<KeyFollower> keys_;       // with settings_.security
};

}  // namespace dfs
