#include "actors/monitor/heads_news.h"

#include "messages/cluster/known_heads.h"
#include "messages/crypto/succession.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr uint64_t kStampedHeadMax = 0xfff;

// The upper half of a stamp: 20 bits for the cluster and its incarnation, and 12 for its last head.
// The last head keeps a stamp apart from 0 and kNoHeadsKnown.
uint64_t age_of_heads(const std::string& cluster, uint64_t incarnation, MemberId last_head) {
  const uint64_t era = ((~crc32c(cluster) >> 12) + incarnation) & 0xfffff;
  return era << 12 | std::clamp<uint64_t>(last_head, 1, kStampedHeadMax);
}

HeadsNews news_of_heads(const std::string& cluster, uint64_t incarnation,
                        const ChangeMembers& heads) {
  HeadsNews news{cluster};
  std::string list;
  for (const Member& head : heads.members) {
    if (head.broker.empty() || news.brokers.size() == kKnownHeadsMax) continue;
    news.brokers.push_back(head.broker);
    list += head.broker + ' ';
  }
  news.stamp = age_of_heads(cluster, incarnation, heads.last_id) << 32 | crc32c(list);
  return news;
}

}  // namespace

ToldKeys::ToldKeys(const HeadKeys& keys)
    : present(keys.cluster_keys), former(former_keys_of(keys)) {
  for (const std::string& key : present) stamp ^= crc32c(key);
}

bool knows_later_heads(const Replica& replica, const std::string& cluster, uint64_t incarnation,
                       const Header& request) {
  if (request.known_heads <= kNoHeadsKnown || !replica.is_alone()) return false;
  const uint64_t own = age_of_heads(cluster, incarnation, replica.members().last_id);
  const uint64_t told = request.known_heads >> 32;
  return told > own && told <= (own | kStampedHeadMax);
}

bool tell_of_heads(Bus& bus, const Replica& replica, const std::string& cluster,
                   uint64_t incarnation, const ToldKeys& keys, const Envelope& request) {
  const Header& asked = request.header;
  if (asked.known_heads == 0) return true;
  const bool is_foreign = !asked.cluster.empty() && asked.cluster != cluster;
  HeadsNews news = news_of_heads(cluster, incarnation, replica.members());
  news.stamp ^= keys.stamp;
  // A head that has no leader may have been removed, and then has an old list.
  const bool is_current = replica.leader() != 0 && !news.brokers.empty();
  if (is_foreign || (is_current && news.stamp != asked.known_heads)) {
    news.keys = keys.present;
    news.former_keys = keys.former;
    Envelope told = reply_to(request, news);
    told.header.request = told.header.trace = 0;
    told.taken_ns = 0;  // it counts as no answer
    (void)bus.reply(std::move(told));
  }
  if (is_foreign && asked.request != 0) {
    const Error error{Code::unavailable, "this address belongs to another cluster now"};
    (void)bus.reply(reply_to(request, error));
  }
  return !is_foreign;
}

}  // namespace dfs
