// Events as they are published, and those of the log without a gap.
#include <algorithm>

#include "actors/client/operations/client_state.h"

namespace dfs {

namespace {
// How soon an event shows whose publication was lost.
constexpr Duration kLookAgain = std::chrono::seconds(1);
// Between questions to a head that does not know yet of what was published.
constexpr Duration kBehindPause = std::chrono::milliseconds(20);
}  // namespace

void Client::State::hear(const Event& event) {
  const auto all = listeners;  // one that hears may add another
  for (const auto& heard : all) heard(event);
  if (opened) opened->hear(event);
  // Others have logs of their own.
  if (event.actor != kLogActor || event.index <= event_published) return;
  event_published = event.index;
  event_news.notify();
}

Task<void> Client::State::await_event(LogIndex since) {
  if (event_published > since) {
    DFS_AWAIT(sleep(bus, kBehindPause));
    co_return;
  }
  const Instant until = bus.now() + kLookAgain;
  const Bus::TimerId timer = bus.after(kLookAgain, [this] { event_news.notify(); });
  struct Guard {
    Bus& bus;
    Bus::TimerId timer;
    ~Guard() { bus.cancel(timer); }
  } guard{bus, timer};
  while (event_published <= since && bus.now() < until) DFS_AWAIT(event_news.wait());
}

template <Request Query>
Task<Result<void>> Client::State::follow(Query query,
                                         std::function<bool(const ReadEventsReply&)> heard) {
  bool answered = false;
  bool waiting = false;
  while (true) {
    const Result<ReadEventsReply> page = DFS_AWAIT(ask(query));
    if (!page) {
      if (!answered || !is_retryable(page.code())) co_return page.error();
      if (!waiting) {
        bus.log(Level::warn, "no head tells of events, waiting for one",
                {{"since", query.since}, {"why", page.error().describe()}});
      }
      waiting = true;
      DFS_AWAIT(sleep(bus, kLookAgain));
      continue;
    }
    const bool again = !page->events.empty() && page->events.front().index <= query.since;
    if (again || (page->more && page->next <= query.since)) {
      co_return Error{Code::malformed, "a head tells of events again that were read already"};
    }
    answered = true;
    waiting = false;
    // A head that is behind has nothing new, and may not know yet how far we are.
    query.since = std::max(query.since, page->next);
    const bool go_on = heard(*page);
    if (!go_on) co_return Result<void>();
    if (page->more) continue;
    DFS_AWAIT(await_event(query.since));
  }
}

Task<void> Client::State::hear_changes() {
  bus.subscribe(kEventTopic);
  while (true) {
    const Result<FindEntryReply> now = DFS_AWAIT(ask(FindEntry{}));
    if (now) {
      opened->forget_all();  // nobody heard of the changes until now
      ReadChanges query;
      query.since = now->index;
      (void)DFS_AWAIT(follow(query, [this](const ReadEventsReply& page) {
        opened->hear(page);
        return true;
      }));
    }
    DFS_AWAIT(sleep(bus, kLookAgain));
  }
}

void Client::listen(std::function<void(const Event&)> heard) {
  if (state_->listeners.empty()) state_->bus.subscribe(kEventTopic);
  state_->listeners.push_back(std::move(heard));
}

Task<Result<void>> Client::follow(ReadEvents query,
                                  std::function<bool(const ReadEventsReply&)> heard) {
  if (state_->listeners.empty()) listen([](const Event&) {});
  return state_->follow(std::move(query), std::move(heard));
}

Task<Result<void>> Client::follow(ReadChanges query,
                                  std::function<bool(const ReadEventsReply&)> heard) {
  if (state_->listeners.empty()) listen([](const Event&) {});
  return state_->follow(std::move(query), std::move(heard));
}

Task<Result<FindEntryReply>> Client::find_entry(FindEntry request) {
  return state_->ask(std::move(request));
}

}  // namespace dfs
