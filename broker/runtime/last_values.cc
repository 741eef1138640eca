#include "broker/runtime/last_values.h"

#include "messages/counts.h"
#include "messages/events.h"
#include "messages/users.h"

namespace dfs {
namespace {

size_t bytes_of(const LastValues::Value& value) {
  return value.topic.size() + value.header.size() + value.body.size();
}

// Whoever tells it does so again and again, as long as they live.
bool fades(std::string_view topic) {
  return topic.starts_with(kHeartbeatTopic) || topic.starts_with(kCountsTopic);
}

}  // namespace

bool LastValues::keeps(std::string_view topic) {
  return topic == kMapTopic || topic == kTicketsTopic || fades(topic);
}

void LastValues::put(std::string_view topic, std::string_view header, std::string_view body,
                     Instant now) {
  const auto known = values_.find(topic);
  if (known != values_.end()) forget(known);
  Value value{std::string(topic), std::string(header), std::string(body), now};
  bytes_ += bytes_of(value);
  values_.add(std::string(topic), std::move(value));
  while (values_.size() > limits_.topics_max || bytes_ > limits_.bytes_max) {
    forget(values_.oldest());
  }
}

std::vector<const LastValues::Value*> LastValues::matching(std::string_view prefix,
                                                           Instant now) const {
  std::vector<const Value*> found;
  const auto& by_topic = values_.by_key();
  for (auto it = by_topic.lower_bound(prefix); it != by_topic.end(); ++it) {
    const Value& value = it->second->second;
    if (!value.topic.starts_with(prefix)) break;
    if (fades(value.topic) && now - value.stored > limits_.heartbeat_age_max) continue;
    found.push_back(&value);
  }
  return found;
}

void LastValues::forget(Values::iterator value) {
  bytes_ -= bytes_of(value->second);
  values_.erase(value);
}

}  // namespace dfs
