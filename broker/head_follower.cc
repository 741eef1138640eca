#include "broker/head_follower.h"

#include <algorithm>

#include "messages/cluster.h"
#include "messages/cluster/local_reads.h"

namespace dfs {

namespace {

bool is_service_of_heads(const std::string& to) {
  return to == "monitor" || to == "monitor-replica" || to == kLocalMonitor || to == "lock";
}

bool has_link(const std::vector<Link>& links, const Link& link) {
  return std::ranges::contains(links, link);
}

}  // namespace

// A command asks something soon. A daemon may not, and its only broker may go.
HeadFollower::HeadFollower(Bus& bus, std::shared_ptr<HeadBook> book,
                           std::function<void(const Link&)> drop)
    : bus_(bus),
      book_(std::move(book)),
      drop_(std::move(drop)),
      known_(book_->known()),
      ping_(bus.random() | 1) {
  const bool is_daemon = bus_.address() == "gateway" || bus_.address().starts_with("agent/");
  timer_ = bus_.after(is_daemon ? Duration::zero() : kIdle, [this] { ping_if_idle(); });
}

bool HeadFollower::is_broker(const Link& link) const {
  return has_link(bus_.brokers(), link);
}

// The settings say which cluster is meant. All other addresses must lead to the known one.
bool HeadFollower::decides_cluster(const Link& link) const {
  return has_link(known_.configured, link) && !former_.contains(link);
}

void HeadFollower::mark(const Link& link, Header& header) {
  if (!is_service_of_heads(header.to) || !is_broker(link)) return;
  header.known_heads = known_.stamp != 0 ? known_.stamp : kNoHeadsKnown;
  if (!decides_cluster(link)) header.cluster = known_.cluster;
  asked_ = true;
  if (!first_asked_) first_asked_ = bus_.now();
}

bool HeadFollower::take(const Envelope& envelope) {
  const Header& header = envelope.header;
  const bool is_news = header.type == Type::HeadsNews && header.request == 0;
  if (header.from.starts_with("monitor/") && is_broker(envelope.link)) {
    if (is_news) {
      Result<HeadsNews> news = decode<HeadsNews>(envelope.body);
      if (news) learn(envelope.link, std::move(*news));
    } else {
      note_answer(envelope.link);
    }
  }
  return is_news || header.request == ping_;
}

void HeadFollower::note_answer(const Link& link) {
  answered_ = true;
  if (link == answered_last_) return;
  const bool is_first = std::exchange(answered_last_, link).empty();
  if (!is_first || !first_asked_) return;
  const std::vector<Link>& brokers = bus_.brokers();
  const auto place = static_cast<size_t>(std::ranges::find(brokers, link) - brokers.begin());
  const bool was_slow = place > 0 && bus_.now() - *first_asked_ >= kSlowStart;
  if ((!was_slow && place < kPassedOver) || known_.first == link) return;
  known_.first = link;
  save();
}

void HeadFollower::learn(const Link& link, HeadsNews news) {
  const bool is_other = !known_.cluster.empty() && news.cluster != known_.cluster;
  if (is_other && !decides_cluster(link)) {
    bus_.log(Level::info, "broker is of another cluster", {{"broker", link}});
    if (bus_.brokers().size() > 1) drop_(link);
    return;
  }
  if (news.stamp == known_.stamp && !is_other) return;
  std::erase_if(news.brokers, [](const Link& broker) { return !is_head_address(broker); });
  if (is_other) former_.clear();
  for (const Link& broker : known_.configured) {
    if (has_link(news.brokers, broker)) {
      former_.erase(broker);
    } else if (!is_other && has_link(known_.heads, broker)) {
      former_.insert(broker);
    }
  }
  learn_keys(news);
  known_.cluster = std::move(news.cluster);
  known_.stamp = news.stamp;
  known_.heads = std::move(news.brokers);
  for (const Link& head : known_.heads) bus_.add_broker(head);
  const std::vector<Link> wanted = known_.brokers();
  const std::vector<Link> before = bus_.brokers();
  for (const Link& broker : before) {
    if (!has_link(wanted, broker) && bus_.brokers().size() > 1) drop_(broker);
  }
  save();
}

// The settings may have the next key before the heads do. So only a former key of theirs goes.
void HeadFollower::learn_keys(const HeadsNews& news) {
  if (known_.keys.empty() || news.keys.empty() || !std::ranges::all_of(news.keys, is_public_key))
    return;
  std::vector<std::string> trusted = news.keys;
  for (const std::string& key : known_.keys) {
    if (!has_link(trusted, key) && !has_link(news.former_keys, key)) trusted.push_back(key);
  }
  if (std::ranges::is_permutation(trusted, known_.keys)) trusted.clear();
  known_.learned_keys = std::move(trusted);
}

void HeadFollower::note_keys(const std::vector<std::string>& proven) {
  known_.learned_keys = proven;
  known_.stamp = 0;
  save();
}

// If the pool is full, the book is saved with the next change, or when it ends.
void HeadFollower::save() {
  if (book_->note(known_)) (void)bus_.run([book = book_] { book->save(); }, [] {});
}

void HeadFollower::ping_if_idle() {
  timer_ = bus_.after(kIdle, [this] { ping_if_idle(); });
  const bool asked = std::exchange(asked_, false);
  const bool answered = std::exchange(answered_, false);
  // A node that has no number yet keeps asking to join, and brokers cannot send it news.
  if ((asked && answered && known_.stamp != 0) || bus_.address() == "storage") return;
  Envelope ping = envelope_of(Ping{}, "monitor-replica");
  ping.header.request = ping_;
  // All gateways have the same address.
  if (bus_.address() == "gateway") ping.header.from = "client/" + std::to_string(ping_);
  std::vector<Link> targets = bus_.brokers();
  if (answered && is_broker(answered_last_)) targets = {answered_last_};
  targets.resize(std::min(targets.size(), kKnownHeadsMax));
  for (const Link& broker : targets) (void)bus_.send(broker, ping);
  asked_ = false;
}

}  // namespace dfs
