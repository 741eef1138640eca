#include "broker/runtime/zmq_bus.h"

#include <algorithm>
#include <cerrno>
#include <chrono>

#include "broker/log.h"
#include "broker/refusals.h"
#include "broker/runtime/sockets.h"
#include "broker/runtime/trace_notes.h"

namespace dfs {
namespace {

// Messages taken from one source before the others have their turn.
constexpr size_t kBatch = 128;
constexpr size_t kTimerBatch = 1024;
constexpr size_t kComplaintsMax = 256;  // peers; beyond that, complaints are counted only

// The places of the fixed items, of which a negative descriptor is skipped.
enum : size_t {
  kWakeItem,
  kResultsItem,
  kRouterItem,
  kSubscriberItem,
  kNamesItem,
  kDirectItem,
  kFixedItems
};

int descriptor_of(zmq::socket_t& socket) {
  return socket ? socket.get(zmq::sockopt::fd) : -1;
}

}  // namespace

ZmqBus::ZmqBus(zmq::context_t& context, const ActorSettings& settings, int wake_fd)
    : context_(context),
      settings_(settings),
      wake_fd_(wake_fd),
      address_(settings.address),
      pool_(settings.has_direct_pool ? make_direct_courier() : make_socket_courier(context),
            settings.pool_threads, settings.pool_jobs_max),
      published_(random_.next()) {
  if (settings_.counts_period > Duration::zero()) {
    after(settings_.counts_period, [this] { tell_counts(); });
  }
  if (settings_.heads) {
    settings_.brokers = settings_.heads->known().brokers();
    follower_ = std::make_unique<HeadFollower>(*this, settings_.heads,
                                               [this](const Link& gone) { drop_broker(gone); });
  }
  if (settings_.security) begin_with_keys();
}

ZmqBus::~ZmqBus() = default;

// A broker that did not know yet who this is has refused the sockets for news, which would try
// again only after the time for a handshake.
void ZmqBus::set_address(std::string address) {
  const bool same = address == address_;
  address_ = std::move(address);
  if (same || settings_.security == nullptr) return;
  for (const Link& broker : settings_.brokers) renew_news(broker);
}

Result<void> ZmqBus::open() {
  if (settings_.listen.empty()) return {};
  router_ = make_socket(context_, zmq::socket_type::router,
                        static_cast<int>(settings_.link_messages_max));
  const Security* security = settings_.security.get();
  if (security != nullptr && security->served) {
    serve_encrypted(router_, *security->served, settings_.audience);
  }
  try {
    intake_ = std::make_unique<Intake>(context_, router_, address_);
  } catch (const zmq::error_t& error) {
    return Result<void>(Code::busy, std::string("no socket is left: ") + error.what());
  }
  DFS_CHECK(bind_socket(router_, settings_.listen));
  endpoint_ = bound_endpoint(router_);
  if (!is_numeric(settings_.listen)) {  // the name may lead elsewhere one day
    const std::string host = HostPort::of(settings_.listen).host;
    endpoint_ = HostPort{host, HostPort::of(endpoint_).port}.endpoint();
  }
  for (const std::string& endpoint : settings_.listen_also) {
    DFS_CHECK(bind_socket(router_, endpoint));
    if (endpoint.starts_with("inproc://")) direct_links().listen(endpoint);
  }
  if (settings_.advertise.starts_with("tcp://")) {
    endpoint_ = settings_.advertise;
  } else if (!settings_.advertise.empty() && endpoint_.starts_with("tcp://")) {
    const size_t colon = endpoint_.rfind(':');
    endpoint_ = HostPort{settings_.advertise, endpoint_.substr(colon + 1)}.endpoint();
  }
  if (security != nullptr && endpoint_.starts_with("tcp://")) {
    endpoint_ += security->endpoint_suffix();
  }
  if (settings_.listens_directly) direct_links().listen(endpoint_);
  return {};
}

// A storage node that has no number yet has no topic either.
void ZmqBus::tell_counts() {
  after(settings_.counts_period, [this] { tell_counts(); });
  if (address_.find('/') == std::string::npos) return;
  const ActorCounts counts{address_, counts_.read(), static_cast<uint32_t>(pool_.waiting())};
  publish(kCountsTopic + address_, envelope_of(counts));
}

int64_t ZmqBus::wall_ms() const {
  const auto since_epoch = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count();
}

Bus::TimerId ZmqBus::after(Duration delay, std::function<void()> fire) {
  return timers_.add(now() + std::max(delay, Duration::zero()), std::move(fire));
}

Result<void> ZmqBus::send(const Link& link, Envelope envelope) {
  if (envelope.header.from.empty()) envelope.header.from = address_;
  if (follower_) follower_->mark(link, envelope.header);
  TraceNotes& notes = TraceNotes::of_process();
  if (const uint64_t followed = notes.followed(); followed != 0) envelope.header.trace = followed;
  if (is_noted(envelope.header.trace)) notes.sent(address_, link, envelope, busy_for_, now());
  if (envelope.taken_ns != 0) counts_.sent(envelope, now());
  if (is_direct(link)) return direct_->send(link, std::move(envelope));
  if (is_peer_link(link)) {
    if (!router_ || !routing_id_of(link, routing_id_)) {
      return {Code::unavailable, "there is no such peer: " + link};
    }
    due_.router = true;
    intake_->at_work();
    return send_frames(router_, routing_id_, std::move(envelope));
  }
  Result<Connection*> connection = way_for(envelope.header.type, link);
  if (!connection) return std::move(connection).error();
  (*connection)->used = now();
  (*connection)->due = true;
  if ((*connection)->named) return send_when_named(**connection, std::move(envelope));
  return send_frames((*connection)->dealer, {}, std::move(envelope));
}

void ZmqBus::publish(std::string topic, Envelope envelope) {
  DFS_ASSERT(!topic.empty());
  if (!publisher_) connect_all(publisher_, zmq::socket_type::pub, &BrokerEndpoints::publish);
  if (envelope.header.from.empty()) envelope.header.from = address_;
  envelope.header.request = ++published_;
  envelope.payload = {};
  (void)send_frames(publisher_, topic, std::move(envelope));
}

void ZmqBus::subscribe(std::string prefix) {
  if (!subscriber_) {
    connect_all(subscriber_, zmq::socket_type::sub, &BrokerEndpoints::subscribe);
    items_valid_ = false;
  }
  subscriber_.set(zmq::sockopt::subscribe, prefix);
}

Result<void> ZmqBus::run(std::function<void()> work, std::function<void()> done) {
  if (busy_for_ != 0) return run_noted(std::move(work), std::move(done));
  return pool_.run(std::move(work), std::move(done));
}

Result<void> ZmqBus::run_noted(std::function<void()> work, std::function<void()> done) {
  const auto noted = std::make_shared<TraceNotes::Work>();
  noted->asked = now();
  return pool_.run(
      [this, noted, work = std::move(work)] {
        noted->begun = now();
        work();
        noted->ended = now();
      },
      [this, noted, request = busy_for_, done = std::move(done)] {
        TraceNotes::of_process().worked(address_, request, *noted);
        busy_for_ = request;
        done();
        busy_for_ = 0;
      });
}

void ZmqBus::log(Level level, std::string_view event, std::initializer_list<LogField> fields) {
  log_event(level, address_, event, fields);
}

int ZmqBus::wait_ms(Duration wait_max) {
  Duration wait = std::min(wait_max, timers_.sleep_from(now()));
  if (!broken_.empty()) wait = Duration::zero();
  // Rounded up: a timer must not fire early, nor the loop spin until it is due.
  return static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(
                              std::clamp<Duration>(wait, Duration::zero(), std::chrono::hours(1)))
                              .count());
}

void ZmqBus::list_poll_items() {
  std::vector<int> items(kFixedItems);
  items[kWakeItem] = wake_fd_;
  items[kResultsItem] = pool_.descriptor();
  items[kRouterItem] = descriptor_of(router_);
  items[kSubscriberItem] = descriptor_of(subscriber_);
  items[kNamesItem] = resolver_ ? resolver_->descriptor() : -1;
  items[kDirectItem] = direct_ ? direct_->descriptor() : -1;
  polled_.clear();
  for (const auto& [link, connection] : connections_) {
    polled_.push_back(connection.get());
    items.push_back(descriptor_of(connection->dealer));
    items.push_back(descriptor_of(connection->watcher));
  }
  for (const auto& [descriptor, ready] : watched_) items.push_back(descriptor);
  poller_.set(std::move(items));
  due_ = {true, static_cast<bool>(router_), static_cast<bool>(subscriber_), resolver_ != nullptr};
  items_valid_ = true;
}

bool ZmqBus::anything_due() const {
  return due_.results || due_.router || due_.subscriber || due_.names ||
         std::any_of(polled_.begin(), polled_.end(),
                     [](const Connection* c) { return c->due || c->watcher_due; });
}

std::span<const size_t> ZmqBus::wait_for_items(Actor& actor, Duration wait_max) {
  DirectLinks* const direct = direct_.get();
  if (direct != nullptr) direct->wake_receivers();
  const bool sleeps = !anything_due() && (direct == nullptr || direct->prepare_to_sleep());
  const int timeout = sleeps ? wait_ms(wait_max) : 0;
  if (!sleeps || direct == nullptr || !settings_.runs_on_senders) return poller_.wait(timeout);
  direct->offer_turn([this, &actor] { return serve_for_sender(actor); });
  const std::span<const size_t> items = poller_.wait(timeout);
  direct->offer_turn(nullptr);
  return items;
}

// Another thread calls this while the own one is in the poller. So it leaves the items of the
// poller alone. True if nothing is left for the own thread.
bool ZmqBus::serve_for_sender(Actor& actor) {
  const std::optional<Instant> alarm = timers_.next();
  serve_direct_links(actor);
  if (due_.router) serve_router(actor);
  direct_->wake_receivers();
  return items_valid_ && !anything_due() && timers_.next() == alarm && direct_->prepare_to_sleep();
}

// Notes what is due. True when `wake_fd` is readable.
bool ZmqBus::poll_items(Actor& actor, Duration wait_max) {
  readable_.clear();
  bool woken = false;
  for (const size_t item : wait_for_items(actor, wait_max)) {
    woken |= item == kWakeItem;
    due_.results |= item == kResultsItem;
    due_.router |= item == kRouterItem;
    due_.subscriber |= item == kSubscriberItem;
    due_.names |= item == kNamesItem;
    direct_signalled_ |= item == kDirectItem;
    if (item < kFixedItems) continue;
    const size_t further = item - kFixedItems;
    if (further >= 2 * polled_.size()) {
      readable_.push_back(poller_.descriptor_at(item));
    } else {
      Connection& connection = *polled_[further / 2];
      (further % 2 == 0 ? connection.due : connection.watcher_due) = true;
    }
  }
  return woken;
}

void ZmqBus::watch(int descriptor, std::function<void()> ready) {
  watched_.insert_or_assign(descriptor, std::move(ready));
  items_valid_ = false;
}

void ZmqBus::unwatch(int descriptor) {
  if (watched_.erase(descriptor) != 0) poller_.remove(descriptor);
  items_valid_ = false;
}

// One that is called may watch others, or end its own watch.
void ZmqBus::serve_watched() {
  for (const int descriptor : readable_) {
    const auto found = watched_.find(descriptor);
    if (found == watched_.end()) continue;
    const std::function<void()> ready = found->second;
    ready();
  }
}

bool ZmqBus::turn(Actor& actor, Duration wait_max) {
  if (!items_valid_) list_poll_items();
  const bool woken = poll_items(actor, wait_max);
  serve_due(actor);
  serve_watched();
  // Last, so that an answer that waits here already, after this thread got no processor for a
  // while, is heard before its deadline is.
  timers_.fire(now(), kTimerBatch);
  // Each send made its socket due. A look at them now saves a poll that could not sleep.
  if (items_valid_ && anything_due()) serve_due(actor);
  return woken;
}

void ZmqBus::serve_due(Actor& actor) {
  if (due_.results) due_.results = pool_.collect(kBatch);
  if (direct_) serve_direct_links(actor);
  if (due_.router) serve_router(actor);
  if (due_.subscriber) serve_news(actor);
  if (std::exchange(due_.names, false)) serve_names();
  serve_connections(actor);
  report_broken(actor);
  if (direct_) direct_->wake_receivers();
}

void ZmqBus::serve_direct_links(Actor& actor) {
  for (Envelope& envelope : direct_->take(kBatch, std::exchange(direct_signalled_, false))) {
    deliver(std::move(envelope), actor);
  }
}

// Handlers may add connections; polled_ stays as it was until the next round, and those that were
// closed meanwhile live until its end.
void ZmqBus::serve_connections(Actor& actor) {
  judge_lines();
  for (Connection* connection : polled_) {
    LinkNews news;
    if (std::exchange(connection->watcher_due, false)) news = read_watcher(connection->watcher);
    if (news.descriptor >= 0) {
      connection->gauge.connected(news.descriptor, now());
      look_at(*connection);
    }
    if (connection->silent) news.end = std::max(news.end, LinkEnd::broke);
    const bool broke = news.end != LinkEnd::none;
    if (broke || news.established) note_news(*connection, news);
    // What came before the break is still delivered, all of it.
    if (connection->due || broke) {
      serve_connection(*connection, actor, broke ? SIZE_MAX : kBatch);
    }
    if (!broke || connection->closed) continue;
    connection->dealer.set(zmq::sockopt::linger, 0);  // what was queued is lost, as promised
    close(connection->key);
  }
}

void ZmqBus::report_broken(Actor& actor) {
  const std::vector<std::unique_ptr<Connection>> broken = std::exchange(broken_, {});
  for (const auto& connection : broken) {
    poller_.remove(descriptor_of(connection->dealer));
    poller_.remove(descriptor_of(connection->watcher));
    if (connection->key == connection->link) actor.link_down(connection->link);
  }
}

void ZmqBus::serve_router(Actor& actor) {
  intake_->at_work();
  for (size_t i = 0; i < kBatch; ++i) {
    if (!receive_frames(router_, raw_)) {
      due_.router = false;
      intake_->at_rest();
      return;
    }
    const zmq::message_t& routing_id = raw_.frames[0];
    intake_->completed(raw_.frames[raw_.count - 1]);
    Envelope envelope;
    envelope.link = peer_link({routing_id.data<char>(), routing_id.size()});
    note_sender(envelope.link, raw_.frames[raw_.count - 1]);
    std::string source = source_of(routing_id);
    if (settings_.security != nullptr) {
      ProvenPeer peer = peer_of(routing_id, *settings_.security);
      envelope.peer = std::move(peer.name);
      envelope.peer_key = std::move(peer.key);
    }
    take(raw_.from(1), std::move(envelope), actor, &source);
  }
}

void ZmqBus::serve_connection(Connection& connection, Actor& actor, size_t batch) {
  for (size_t i = 0; i < batch && !connection.closed; ++i) {
    if (!receive_frames(connection.dealer, raw_)) {
      connection.due = false;
      return;
    }
    if (i == 0) connection.used = now();
    connection.gauge.completed();
    Envelope envelope;
    envelope.link = connection.link;
    take(raw_.from(0), std::move(envelope), actor, nullptr);
  }
}

void ZmqBus::serve_news(Actor& actor) {
  for (size_t i = 0; i < kBatch; ++i) {
    if (!receive_frames(subscriber_, raw_)) {
      due_.subscriber = false;
      return;
    }
    Envelope envelope;
    const std::string topic(raw_.frames[0].data<char>(), raw_.frames[0].size());
    const Result<void> decoded = decode_frames(raw_.from(1), raw_.overlong, envelope);
    if (!decoded) {
      envelope.link = "topic " + topic;
      envelope.header.request = 0;  // nobody waits for an answer to a publication
      refuse(envelope, decoded.error());
    } else if (echoes_.fresh(topic, envelope.header.from, envelope.header.request)) {
      actor.observe(topic, std::move(envelope));
    }
  }
}

// `source`, when not null, goes before what the sender wrote.
void ZmqBus::take(std::span<zmq::message_t> frames, Envelope envelope, Actor& actor,
                  std::string* source) {
  const Result<void> decoded = decode_frames(frames, raw_.overlong, envelope);
  if (source != nullptr) envelope.header.source = std::move(*source);
  if (!decoded) return refuse(envelope, decoded.error());
  deliver(std::move(envelope), actor);
}

void ZmqBus::deliver(Envelope envelope, Actor& actor) {
  if (keys_ && keys_->take(envelope)) return;
  if (follower_ && follower_->take(envelope)) {
    if (keys_ && keys_->trust(follower_->keys())) use_new_keys();
    return;
  }
  if (settings_.counts_period > Duration::zero()) AnswerCounts::note(envelope, now());
  if (is_noted(envelope.header.trace)) return take_noted(std::move(envelope), actor);
  actor.receive(std::move(envelope));
}

// What was noted is known here and not to the actor, so it is told here too.
void ZmqBus::take_noted(Envelope envelope, Actor& actor) {
  TraceNotes& notes = TraceNotes::of_process();
  if (envelope.header.type == ReadTrace::kType) {
    const auto request = decode<ReadTrace>(envelope.body);
    if (!request) return refuse(envelope, request.error());
    (void)reply(reply_to(envelope, notes.read(request->trace)));
    return;
  }
  busy_for_ = notes.received(address_, envelope, now());
  actor.receive(std::move(envelope));
  busy_for_ = 0;
}

void ZmqBus::refuse(const Envelope& envelope, const Error& error) {
  const bool answerable = envelope.header.type != Type::None &&
                          envelope.header.type != Type::Error && envelope.header.request != 0;
  if (answerable) (void)reply(reply_to(envelope, error));

  const Instant at = now();
  auto found = complaints_.find(envelope.link);
  if (found == complaints_.end() && complaints_.size() >= kComplaintsMax) {
    std::erase_if(complaints_,
                  [&](const auto& entry) { return at - entry.second.logged >= kComplaintPeriod; });
    if (complaints_.size() >= kComplaintsMax) return;
  }
  const bool first = found == complaints_.end();
  if (first) found = complaints_.emplace(envelope.link, Complaint{at}).first;
  Complaint& complaint = found->second;
  ++complaint.count;
  if (!first && at - complaint.logged < kComplaintPeriod) return;
  log(Level::warn, "message refused",
      {{"peer", envelope.link},
       {"code", name_of(error.code)},
       {"why", error.text},
       {"count", std::exchange(complaint.count, 0)}});
  complaint.logged = at;
}

}  // namespace dfs
