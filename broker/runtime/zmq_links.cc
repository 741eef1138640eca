// Whom the bus connects to, and how.
#include <algorithm>

#include "broker/runtime/sockets.h"
#include "broker/runtime/zmq_bus.h"

namespace dfs {
namespace {

constexpr int kNewsQueueMax = 10'000;
constexpr Duration kJudgePeriod = std::chrono::seconds(1);
constexpr Duration kMissingLasts = std::chrono::seconds(1);
constexpr Duration kLookUpAgain = std::chrono::seconds(5);  // for the sockets for news
constexpr size_t kMissingMax = 4096;
constexpr size_t kLargeMessage = 65'536;
constexpr size_t kSendersMax = 4096;
constexpr const char* kBeside = " beside";  // of the key of a second connection

bool passes_others(Type type) {
  return type == Type::Ping || type == Type::RenewUploads || type == Type::RenewLocks ||
         type == Type::RenewTicket;
}

}  // namespace

DirectLinks& ZmqBus::direct_links() {
  if (!direct_) {
    direct_ = std::make_unique<DirectLinks>(context_.handle(), settings_.link_messages_max);
    items_valid_ = false;
  }
  return *direct_;
}

// A link that began on a socket stays there, which keeps its messages in order.
bool ZmqBus::is_direct(const Link& link) {
  if (is_peer_link(link)) return direct_ && direct_->reach(link);
  if (connections_.contains(link)) return false;
  return (direct_ || DirectLinks::has_listener(context_.handle(), link)) &&
         direct_links().reach(link);
}

// Small things that must not come late pass large messages that are on their way: they have a
// second connection of the same link then. Nothing depends on their order. Of its end nobody is
// told: where the other side is gone, the first one ends too.
Result<ZmqBus::Connection*> ZmqBus::way_for(Type type, const Link& link) {
  Result<Connection*> usual = connect(link, link);
  if (!usual || !passes_others(type) || !(*usual)->gauge.look(now()).is_busy()) return usual;
  return connect(link, link + kBeside);
}

// Remembers on which connection a peer sends large messages.
void ZmqBus::note_sender(const Link& peer, zmq::message_t& last_frame) {
  if (last_frame.size() < kLargeMessage) return;
  const int descriptor = zmq_msg_get(last_frame.handle(), ZMQ_SRCFD);
  if (senders_.size() >= kSendersMax) senders_.clear();
  LineGauge& gauge = senders_[peer];
  if (gauge.descriptor() != descriptor) gauge.connected(descriptor, now());
  gauge.completed(now());
}

Line ZmqBus::line(const Link& link) {
  if (is_peer_link(link)) {
    const auto sender = senders_.find(link);
    return sender == senders_.end() ? Line() : sender->second.look(now());
  }
  if (is_direct(link)) return {};
  const auto found = connections_.find(link);
  if (found == connections_.end() || found->second->gauge.descriptor() < 0) {
    Line line;
    line.round_trip = round_trip_;
    line.congested = remote_;  // the packets that open the connection may be lost
    return line;
  }
  return look_at(*found->second);
}

// A link that has no connection yet is judged by this one.
const Line& ZmqBus::look_at(Connection& connection) {
  const Line& line = connection.gauge.look(now());
  round_trip_ = line.round_trip;
  remote_ = connection.gauge.is_remote();
  return line;
}

// Ends connections from which nothing comes any more.
void ZmqBus::judge_lines() {
  const Instant at = now();
  if (at - judged_ < kJudgePeriod) return;
  judged_ = at;
  for (const auto& [key, connection] : connections_) {
    if (!connection->gauge.is_silent(at) || connection->silent) continue;
    connection->silent = true;
    log(Level::info, "connection given up", {{"link", connection->link}, {"why", "it is silent"}});
  }
}

// `key` is the link, or that of its second connection.
Result<ZmqBus::Connection*> ZmqBus::connect(const Link& link, const Link& key) {
  const auto found = connections_.find(key);
  if (found != connections_.end()) return found->second.get();
  if (link.empty()) return Result<Connection*>(Code::unavailable, "there is no link to send on");
  const LinkParts parts = parts_of(link);
  if (link.starts_with("tcp://") && HostPort::of(parts.endpoint).host.empty()) {
    return Result<Connection*>(
        Code::usage,
        "`" + link + "` is not tcp://HOST:PORT; an IPv6 address is written as [ADDRESS]");
  }
  if (connections_.size() >= settings_.links_max) close_idlest();
  if (const auto why = troubles_.why(link, now()); why && !(keys_ && keys_->awaits_greeter(link)))
    return Result<Connection*>(Code::denied, *why);
  auto connection = std::make_unique<Connection>();
  connection->link = link;
  connection->key = key;
  auto server_key = key_for(link, parts);
  if (!server_key) return server_key.error();
  connection->server_key = *server_key;
  try {
    connection->dealer = make_socket(context_, zmq::socket_type::dealer,
                                     static_cast<int>(settings_.link_messages_max));
    if (remote_) {
      const auto stall_ms = static_cast<int>(Line::kStallMax / std::chrono::milliseconds(1));
      connection->dealer.set(zmq::sockopt::connect_timeout, stall_ms);
    }
    if (!server_key->empty()) {
      connect_encrypted(connection->dealer, settings_.security->own, *server_key);
    }
    connection->watcher = watch_connection(context_, connection->dealer);
  } catch (const zmq::error_t& error) {
    return Result<Connection*>(Code::busy, std::string("no socket is left: ") + error.what());
  }
  if (is_numeric(parts.endpoint)) {
    DFS_CHECK(connect_socket(connection->dealer, parts.endpoint));
  } else {
    if (const auto missing = missing_.find(parts.endpoint); missing != missing_.end()) {
      if (now() - missing->second.at < kMissingLasts) return missing->second.why;
      missing_.erase(missing);
    }
    connection->named = true;
    look_up(parts.endpoint);
  }
  items_valid_ = false;
  return connections_.emplace(key, std::move(connection)).first->second.get();
}

// The server's key to connect with; empty: plain.
Result<std::string> ZmqBus::key_for(const Link& link, const LinkParts& parts) {
  const Security* security = settings_.security.get();
  const bool remote = link.starts_with("tcp://");
  if (!remote || parts.suffix == kPlainSuffix || parts.suffix == kGreeterSuffix)
    return std::string();
  if (security == nullptr) {
    if (parts.suffix.empty()) return std::string();
    return Error{Code::denied,
                 link +
                     " is encrypted, and this side was told to be insecure; give it the "
                     "cluster's key instead"};
  }
  if (!parts.suffix.empty()) {
    DFS_CHECK(check_public_key(parts.suffix));
    return parts.suffix;
  }
  if (keys_->keys().empty()) return Error{Code::usage, "no key of the cluster is known"};
  return keys_->key_for(link, troubles_.key(link));
}

// A head asks no greeter, because it trusts only its own files.
void ZmqBus::begin_with_keys() {
  const std::vector<std::string>& given = settings_.security->cluster_keys;
  std::function<void()> on_successor;
  if (!std::ranges::contains(given, settings_.security->own.public_key)) {
    on_successor = [this] {
      if (follower_) follower_->note_keys(keys_->keys());
      use_new_keys();
    };
  }
  keys_ = std::make_unique<KeyFollower>(*this, follower_ ? follower_->keys() : given,
                                        std::move(on_successor));
}

void ZmqBus::use_new_keys() {
  troubles_ = {};
  for (const Link& broker : settings_.brokers) follow_key(broker);
}

// Remembers how a connection fared, so that what will not work is told instead of tried for ever.
void ZmqBus::note_news(const Connection& connection, const LinkNews& news) {
  const Link& link = connection.link;
  if (news.established) {
    troubles_.established(link, now());
    if (keys_) keys_->accepted(link, connection.server_key);
    follow_key(link);
  }
  if (keys_ && news.end != LinkEnd::none && keys_->lost(link)) return;
  if (keys_ && news.end == LinkEnd::unfinished) keys_->refused(link);
  const bool encrypts = settings_.security != nullptr && parts_of(link).suffix != kPlainSuffix;
  const size_t keys = encrypts ? keys_->keys().size() : 1;
  if (const auto why = troubles_.ended(link, news.end, encrypts, keys, now())) {
    log(Level::warn, "connection refused", {{"link", link}, {"why", *why}});
  }
}

// The sockets for news do not find out by themselves which of several keys a broker has now.
void ZmqBus::follow_key(const Link& broker) {
  const auto key = key_for(broker, parts_of(broker));
  const bool outdated = key && std::any_of(news_.begin(), news_.end(), [&](const auto& each) {
                          const News& news = each.second;
                          return news.broker == broker && !news.key.empty() && news.key != *key;
                        });
  if (outdated) renew_news(broker);
}

void ZmqBus::renew_news(const Link& broker) {
  const auto endpoints = BrokerEndpoints::of(broker);
  if (!endpoints) return;
  const auto move = [&](zmq::socket_t& socket, std::string BrokerEndpoints::*endpoint) {
    if (!socket) return;
    const std::string number = news_[(*endpoints).*endpoint].number;
    if (!number.empty()) (void)zmq_disconnect(socket.handle(), number.c_str());
    connect_news(socket, broker, endpoint);
  };
  move(publisher_, &BrokerEndpoints::publish);
  move(subscriber_, &BrokerEndpoints::subscribe);
  due_.subscriber = static_cast<bool>(subscriber_);
}

void ZmqBus::close_idlest() {
  const auto idlest = std::min_element(
      connections_.begin(), connections_.end(),
      [](const auto& a, const auto& b) { return a.second->used < b.second->used; });
  if (idlest != connections_.end()) close(idlest->first);
}

void ZmqBus::close(Link key) {
  const auto found = connections_.find(key);
  found->second->closed = true;
  broken_.push_back(std::move(found->second));
  connections_.erase(found);
  items_valid_ = false;
}

void ZmqBus::connect_all(zmq::socket_t& socket, zmq::socket_type type,
                         std::string BrokerEndpoints::*endpoint) {
  socket = make_socket(context_, type, kNewsQueueMax);
  for (const Link& broker : settings_.brokers) connect_news(socket, broker, endpoint);
}

void ZmqBus::connect_news(zmq::socket_t& socket, const Link& broker,
                          std::string BrokerEndpoints::*endpoint) {
  Result<BrokerEndpoints> endpoints = BrokerEndpoints::of(broker);
  if (!endpoints) {
    return log(Level::error, "cannot reach broker", {{"why", endpoints.error().text}});
  }
  const std::string& asked = (*endpoints).*endpoint;
  news_[asked] = {&socket, broker};
  if (is_numeric(asked)) return found(asked, asked);
  look_up(asked);
}

void ZmqBus::connect_news_at(News& news, const std::string& number) {
  if (const auto key = key_for(news.broker, parts_of(news.broker)); key && !key->empty()) {
    connect_encrypted(*news.socket, settings_.security->own, *key);
    news.key = *key;
  }
  const Result<void> connected = connect_socket(*news.socket, number);
  if (!connected) log(Level::error, "cannot reach broker", {{"why", connected.error().text}});
  news.number = number;
  due_.subscriber = static_cast<bool>(subscriber_);
}

// Messages to a host whose name is being looked up.
Result<void> ZmqBus::send_when_named(Connection& connection, Envelope envelope) {
  if (connection.waiting.size() >= settings_.link_messages_max) {
    return {Code::busy, "the name of " + connection.link + " is still being looked up"};
  }
  connection.waiting.push_back(std::move(envelope));
  return {};
}

void ZmqBus::look_up(const std::string& endpoint) {
  if (!resolver_) {
    resolver_ = std::make_unique<Resolver>();
    items_valid_ = false;
  }
  resolver_->ask(endpoint);
}

void ZmqBus::serve_names() {
  for (const Resolver::Found& each : resolver_->take()) {
    if (each.number) {
      found(each.endpoint, *each.number);
    } else {
      not_found(each.endpoint, each.number.error());
    }
  }
}

void ZmqBus::found(const std::string& endpoint, const std::string& number) {
  if (const auto news = news_.find(endpoint); news != news_.end() && news->second.number.empty()) {
    connect_news_at(news->second, number);
  }
  bool named = false;
  for (const auto& [key, connection] : connections_) {
    if (!connection->named || parts_of(connection->link).endpoint != endpoint) continue;
    named = true;
    connection->named = false;
    connection->silent = !connect_socket(connection->dealer, number);
    connection->due = true;
    for (Envelope& envelope : std::exchange(connection->waiting, {})) {
      (void)send_frames(connection->dealer, {}, std::move(envelope));
    }
  }
  if (named) follow_address(endpoint, number);
}

// libzmq connects the sockets for news again by itself, and always to the same number.
void ZmqBus::follow_address(const Link& broker, const std::string& number) {
  const auto endpoints = BrokerEndpoints::of(broker);
  const auto news = endpoints ? news_.find(endpoints->publish) : news_.end();
  const auto other = endpoints ? news_.find(endpoints->subscribe) : news_.end();
  const auto moved = [&](const auto& each) {
    return each != news_.end() && !each->second.number.empty() &&
           HostPort::of(each->second.number).host != HostPort::of(number).host;
  };
  if (moved(news) || moved(other)) renew_news(broker);
}

void ZmqBus::not_found(const std::string& endpoint, const Error& why) {
  log(Level::warn, "host not found", {{"endpoint", endpoint}, {"why", why.text}});
  if (const auto news = news_.find(endpoint); news != news_.end() && news->second.number.empty()) {
    after(kLookUpAgain, [this, endpoint] { look_up(endpoint); });
  }
  if (missing_.size() >= kMissingMax) missing_.clear();
  missing_.insert_or_assign(endpoint, Missing{why, now()});
  for (const auto& [key, connection] : connections_) {
    if (!connection->named || parts_of(connection->link).endpoint != endpoint) continue;
    connection->silent = true;  // it ends like one that broke
    connection->due = true;
  }
}

void ZmqBus::add_broker(const Link& broker) {
  std::vector<Link>& brokers = settings_.brokers;
  if (std::ranges::contains(brokers, broker)) return;
  if (!BrokerEndpoints::of(broker)) return;
  log(Level::info, "broker added", {{"broker", broker}});
  brokers.push_back(broker);
  // The sockets that are not there yet will connect to all of them.
  if (publisher_) connect_news(publisher_, broker, &BrokerEndpoints::publish);
  if (subscriber_) connect_news(subscriber_, broker, &BrokerEndpoints::subscribe);
  due_.subscriber = static_cast<bool>(subscriber_);
}

// The connection for requests stays, because answers may be on their way.
void ZmqBus::drop_broker(const Link& broker) {
  log(Level::info, "broker dropped", {{"broker", broker}});
  std::erase_if(news_, [&](const auto& each) {
    const News& news = each.second;
    if (news.broker != broker) return false;
    if (!news.number.empty()) (void)zmq_disconnect(news.socket->handle(), news.number.c_str());
    return true;
  });
  std::erase(settings_.brokers, broker);
  due_.subscriber = static_cast<bool>(subscriber_);
}

}  // namespace dfs
