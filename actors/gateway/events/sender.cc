#include "actors/gateway/events/sender.h"

#include "actors/client/ask.h"
#include "actors/gateway/events/records.h"
#include "broker/backoff.h"

namespace dfs::gateway {

namespace {

constexpr Duration kHoldPeriod = std::chrono::seconds(2);
constexpr Duration kHoldAnswerMax = std::chrono::seconds(5);
constexpr Duration kHoldSure = std::chrono::milliseconds(kTargetLeaseMs * 4 / 5);  // clocks differ
constexpr Duration kReleaseMax = std::chrono::seconds(1);
// A subscription would make the leader publish each change to the gateway, also those of buckets
// without rules.
constexpr Duration kSenderLookPeriod = std::chrono::milliseconds(250);
constexpr Backoff kPostPauses(std::chrono::milliseconds(100), std::chrono::seconds(10));
constexpr Duration kComplaintPeriod = std::chrono::minutes(1);

}  // namespace

EventSender::EventSender(Client& client, Watching& watching, std::string gateway_key,
                         TargetName target, PostSettings settings, Traffic::Webhook& counts)
    : client_(client),
      bus_(client.bus()),
      gateway_key_(std::move(gateway_key)),
      target_(std::move(target)),
      id_(bus_.random() | 1),
      counts_(counts),
      poster_(bus_, watching, std::move(settings)) {}

EventSender::~EventSender() {
  bus_.cancel(lapse_);
}

Result<void> EventSender::open() {
  if (const Result<void> opened = poster_.open(); !opened) {
    return Error{opened.code(), "the webhook " + target_.name + ": " + opened.error().text};
  }
  return {};
}

void EventSender::start() {
  if (holding_.size() == 0) holding_.spawn(hold());
}

Task<void> EventSender::stop() {
  holding_.clear();
  pause();
  const HoldTarget release{gateway_key_, target_, id_, place_, true};
  const Result<TargetHeld> released = DFS_AWAIT(ask_within(client_, release, kReleaseMax));
  if (!released) complain("the next gateway may repeat events", released.error());
}

Task<void> EventSender::hold() {
  while (true) {
    const Instant asked = bus_.now();
    const HoldTarget request{gateway_key_, target_, id_, place_};
    const Result<TargetHeld> reply = DFS_AWAIT(ask_within(client_, request, kHoldAnswerMax));
    heard(reply, asked);
    counts_.delay_ms = unsent_ms_ == 0 ? 0 : std::max<int64_t>(bus_.wall_ms() - unsent_ms_, 0);
    DFS_AWAIT(sleep(bus_, std::max(asked + kHoldPeriod - bus_.now(), Duration::zero())));
  }
}

void EventSender::heard(const Result<TargetHeld>& reply, Instant asked) {
  if (!reply) return complain("the heads do not let this gateway send events", reply.error());
  // Another gateway may have sent while this process stood still.
  if (!reply->held || bus_.now() >= sure_until_) pause();
  if (!reply->held) {
    place_ = {};
    return;
  }
  sure_until_ = asked + kHoldSure;
  bus_.cancel(lapse_);
  lapse_ = bus_.after(std::max(sure_until_ - bus_.now(), Duration::zero()), [this] { pause(); });
  if (std::exchange(counts_.sends, true)) return;
  place_ = reply->place;
  bus_.log(Level::info, "this gateway sends the events of a webhook",
           {{"target", target_.name}, {"entry", place_.entry}});
  sending_.spawn(send_all());
}

void EventSender::pause() {
  bus_.cancel(lapse_);
  sending_.clear();
  counts_.sends = false;
  unsent_ms_ = 0;
}

Task<void> EventSender::send_all() {
  while (true) {
    const ReadTargetEvents request{gateway_key_, target_, place_};
    const Result<KeyEventPage> page = DFS_AWAIT(ask_monitor(client_, request));
    if (!page) {
      complain("the heads do not tell the events of a webhook", page.error());
      DFS_AWAIT(sleep(bus_, kHoldPeriod));
      continue;
    }
    if (!page->lost.empty()) {
      ++counts_.gaps;
      bus_.log(Level::error, "a webhook has missed events; compare its data with the buckets",
               {{"target", target_.name}, {"entry", place_.entry}, {"why", page->lost}});
    }
    for (const KeyEvent& event : page->events) DFS_AWAIT(send(event));
    place_ = page->next;
    if (!page->more) DFS_AWAIT(sleep(bus_, kSenderLookPeriod));
  }
}

Task<void> EventSender::send(const KeyEvent& event) {
  place_ = event.place;
  unsent_ms_ = event.time_ms;
  for (Backoff pauses = kPostPauses;;) {
    // The timer that ends this flow may be late.
    if (bus_.now() < sure_until_) {
      const Result<void> posted = DFS_AWAIT(poster_.post(webhook_json(event)));
      if (posted) break;
      ++counts_.failures;
      complain("a webhook does not take an event; the gateway tries again", posted.error());
    }
    DFS_AWAIT(sleep(bus_, pauses.next()));
  }
  ++counts_.events;
  unsent_ms_ = 0;
}

void EventSender::complain(const char* what, const Error& why) {
  Instant& next = next_complaint_[what];
  if (bus_.now() < next) return;
  next = bus_.now() + kComplaintPeriod;
  bus_.log(Level::warn, what, {{"target", target_.name}, {"why", why.text}});
}

}  // namespace dfs::gateway
