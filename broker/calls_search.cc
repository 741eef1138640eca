// Among many brokers, a client finds one that works by asking many at once (README.md).
#include "broker/calls.h"
#include "messages/cluster.h"

namespace dfs {

struct Calls::Search {
  size_t open = 0;  // pings
  bool found = false;
  std::set<size_t> absent = {};
  std::function<void(bool)> wake = {};
};

bool Calls::wants_search() {
  if (bus_.brokers().size() <= kFewBrokers || bus_.now() < search_again_) return false;
  search_again_ = bus_.now() + kSearchPause;
  return true;
}

// A pong that comes after the wait still counts.
Task<std::set<size_t>> Calls::search_live_broker(Instant end) {
  struct WaitTimer {
    Bus& bus;
    Bus::TimerId id;
    ~WaitTimer() { bus.cancel(id); }
  };
  const auto search = std::make_shared<Search>();
  for (size_t next = 0; next < bus_.brokers().size() && !search->found && bus_.now() < end;) {
    Completion<bool> over;
    search->wake = over.fire();
    const size_t until = std::min(next + kSearchedMax, bus_.brokers().size());
    while (next < until) ping_for_search(next++, search);
    const Duration wait = std::min(kSearchWait + delay(Link()), end - bus_.now());
    const WaitTimer timer{bus_, bus_.after(wait, [fire = over.fire()] { fire(true); })};
    [[maybe_unused]] const bool ended = co_await over;
  }
  co_return search->absent;
}

void Calls::ping_for_search(size_t index, const std::shared_ptr<Search>& search) {
  Envelope ping = envelope_of(Ping{}, "monitor");
  ping.header.request = fresh_request();
  ping.header.incarnation = incarnation_;
  ++search->open;
  const auto heard = [this, search, index](const Result<Envelope>& pong) {
    const bool works = pong && pong->header.type == Type::Pong;
    if (pong.code() == Code::unavailable) search->absent.insert(index);
    if (works && !std::exchange(search->found, true)) broker_ = index;
    const std::function<void(bool)> wake = search->wake;  // the woken flow replaces it
    if (--search->open == 0 || works) wake(true);
  };
  begin(bus_.brokers()[index], std::move(ping), kAttemptMax, heard);
}

}  // namespace dfs
