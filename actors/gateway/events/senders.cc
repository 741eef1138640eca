#include "actors/gateway/events/senders.h"

namespace dfs::gateway {

namespace {

Task<void> stop_sender(EventSender& sender, std::function<void()> stopped) {
  DFS_AWAIT(sender.stop());
  stopped();
}

}  // namespace

Result<void> EventSenders::open(const Webhooks& webhooks) {
  Result<void> outcome;
  for (const auto& [name, webhook] : webhooks) {
    if (senders_.contains(name)) continue;
    auto sender =
        std::make_unique<EventSender>(client_, watching_, gateway_key_, TargetName{root_, name},
                                      webhook, traffic_.webhooks[name]);
    if (const Result<void> opened = sender->open(); !opened) {
      outcome = opened;
      continue;
    }
    senders_.emplace(name, Sending{webhook, std::move(sender)});
  }
  return outcome;
}

Task<Result<void>> EventSenders::change(Webhooks wanted) {
  for (auto each = senders_.begin(); each != senders_.end();) {
    const auto same = wanted.find(each->first);
    if (same != wanted.end() && same->second == each->second.settings) {
      ++each;
      continue;
    }
    DFS_AWAIT(each->second.sender->stop());
    each = senders_.erase(each);
  }
  std::erase_if(traffic_.webhooks, [&](const auto& old) { return !wanted.contains(old.first); });
  const Result<void> opened = open(wanted);
  for (auto& each : senders_) each.second.sender->start();
  co_return opened;
}

void EventSenders::stop(std::function<void()> stopped) {
  const auto busy = std::make_shared<size_t>(senders_.size() + 1);
  const auto one_less = [busy, stopped = std::move(stopped)] {
    if (--*busy == 0) stopped();
  };
  for (auto& each : senders_) stopping_.spawn(stop_sender(*each.second.sender, one_less));
  one_less();
}

}  // namespace dfs::gateway
