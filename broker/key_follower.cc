#include "broker/key_follower.h"

#include <algorithm>
#include <charconv>

#include "broker/security.h"
#include "messages/cluster/known_heads.h"
#include "messages/crypto/succession.h"

namespace dfs {

namespace {

// Empty if `broker` is not tcp://HOST:PORT.
Link greeter_beside(const Link& broker) {
  constexpr int kDistance = 4;
  const size_t digits = broker.rfind(':') + 1;
  const char* const end = broker.data() + broker.size();
  uint16_t port = 0;
  const auto [rest, error] = std::from_chars(broker.data() + digits, end, port);
  if (error != std::errc() || rest != end || port + kDistance > UINT16_MAX) return {};
  return broker.substr(0, digits) + std::to_string(port + kDistance) + "#" + kGreeterSuffix;
}

}  // namespace

KeyFollower::KeyFollower(Bus& bus, std::vector<std::string> keys, std::function<void()> found)
    : bus_(bus), keys_(std::move(keys)), found_(std::move(found)), request_(bus.random() | 1) {}

KeyFollower::~KeyFollower() {
  for (const auto& [greeter, question] : questions_) bus_.cancel(question.timer);
}

bool KeyFollower::trust(const std::vector<std::string>& keys) {
  if (std::ranges::is_permutation(keys, keys_)) return false;
  keys_ = keys;
  return true;
}

const std::string& KeyFollower::key_for(const Link& link, size_t turn) const {
  const auto known = accepted_.find(link);
  const bool is_trusted = known != accepted_.end() && std::ranges::contains(keys_, known->second);
  return is_trusted ? known->second : keys_[turn % keys_.size()];
}

void KeyFollower::accepted(const Link& link, const std::string& key) {
  if (std::ranges::contains(bus_.brokers(), link)) accepted_[link] = key;
}

void KeyFollower::refused(const Link& link) {
  accepted_.erase(link);
  const Link greeter = greeter_beside(link);
  if (!found_ || greeter.empty() || !std::ranges::contains(bus_.brokers(), link)) return;
  const auto [place, is_new] = questions_.try_emplace(greeter);
  if (!is_new && bus_.now() - place->second.asked < kAskAgain) return;
  // The bus is in the middle of its connections now, and must not get a new one.
  const auto ask = [this, greeter] {
    Envelope question = envelope_of(DescribeCluster{}, "greeter");
    question.header.request = request_;
    if (!bus_.send(greeter, std::move(question))) lost(greeter);
  };
  place->second = {bus_.now(), bus_.after(Duration::zero(), ask)};
}

bool KeyFollower::lost(const Link& link) {
  const auto question = questions_.find(link);
  if (question == questions_.end()) return false;
  question->second.is_open = false;
  return true;
}

// A greeter proves nothing, so nothing that comes from it reaches the actor.
bool KeyFollower::take(const Envelope& envelope) {
  if (!lost(envelope.link)) return false;
  if (envelope.header.type != ClusterCard::kType || envelope.header.request != request_)
    return true;
  const Result<ClusterCard> card = decode<ClusterCard>(envelope.body);
  if (!card) return true;
  const std::vector<std::string> successors = successors_in(*card, keys_);
  if (successors.empty() || keys_.size() + successors.size() > kKnownKeysMax) return true;
  keys_.insert(keys_.begin(), successors.begin(), successors.end());
  bus_.log(Level::info, "the cluster has a new key", {{"key", keys_.front()}});
  found_();
  return true;
}

bool KeyFollower::awaits_greeter(const Link& broker) const {
  const auto question = questions_.find(greeter_beside(broker));
  return question != questions_.end() && question->second.is_open &&
         bus_.now() - question->second.asked < kGreeterAnswers;
}

}  // namespace dfs
