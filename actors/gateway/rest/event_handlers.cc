// What happens, as server-sent events (HTML Living Standard, 9.2).
#include <charconv>
#include <deque>
#include <optional>

#include "actors/client/ask.h"
#include "actors/gateway/rest/handlers.h"
#include "messages/doors/activity.h"
#include "messages/events.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

// A client that does not read is left; it goes on later where it was.
constexpr size_t kWaitingBytesMax = 4 << 20;
// Silence for longer would be taken for a dead connection by what is between.
constexpr Duration kSilenceMax = std::chrono::seconds(15);

// The id goes with the last event of an entry: who comes back with it has all of the entry.
std::string text_of(const ReadEventsReply& page) {
  std::string text;
  for (size_t i = 0; i < page.events.size(); ++i) {
    const Event& event = page.events[i];
    const bool last = i + 1 == page.events.size() || page.events[i + 1].index != event.index;
    if (last) text += "id: " + std::to_string(event.index) + "\n";
    text += "data: " + to_json(event) + "\n\n";
  }
  return text;
}

class EventContent : public Content {
 public:
  EventContent(std::shared_ptr<Session> session, bool follow)
      : session_(std::move(session)), follow_(follow) {
    ++session_->followers;
  }
  ~EventContent() override {
    session_->bus.cancel(timer_);
    scope_.clear();
    --session_->followers;
  }

  // Returns when the first page is there, or cannot be.
  template <Request Query>
  Task<Result<void>> begin(Query query) {
    scope_.spawn(read(std::move(query)));
    while (!begun_ && !over_) DFS_AWAIT(changed_.wait());
    // The flow that notified is still on the stack, and the caller may destroy this object next.
    DFS_AWAIT(sleep(session_->bus, Duration::zero()));
    if (!begun_ && failure_) co_return *failure_;
    co_return Result<void>();
  }

  bool endless() const override { return true; }
  Task<Result<Pieces>> next() override {
    timer_ = session_->bus.after(kSilenceMax, [this] {
      text_ += ":\n\n";
      over_ = over_ || session_->has_expired();
      changed_.notify();
    });
    while (text_.empty() && !over_) DFS_AWAIT(changed_.wait());
    session_->bus.cancel(timer_);
    Pieces pieces;
    if (!text_.empty()) pieces.push_back(Payload::of(std::exchange(text_, {})));
    co_return pieces;
  }

 private:
  template <Request Query>
  Task<void> read(Query query) {
    const Result<void> followed = DFS_AWAIT(session_->client.follow(
        std::move(query), [this](const ReadEventsReply& page) { return take(page); }));
    if (!followed) failure_ = followed.error();
    over_ = true;
    changed_.notify();
  }

  bool take(const ReadEventsReply& page) {
    if (begun_ && session_->has_expired()) return false;
    // Something is sent at once, so that the other side knows that it is connected.
    if (!std::exchange(begun_, true)) text_ = ":\n\n";
    text_ += text_of(page);
    changed_.notify();
    return text_.size() < kWaitingBytesMax && (follow_ || page.more);
  }

  std::shared_ptr<Session> session_;
  const bool follow_;
  std::string text_;
  bool begun_ = false;
  bool over_ = false;
  std::optional<Error> failure_;
  Bus::TimerId timer_ = 0;
  Signal changed_;
  TaskScope scope_;  // last: its flow uses all of the above
};

// "4711", or an age as "90s", "10m", "2h", "3d"; the entry after which to begin.
Task<Result<LogIndex>> start_of(Call call) {
  std::string text = call.request->header("last-event-id");
  if (text.empty()) text = call.request->parameter("since");
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (!text.empty() && error == std::errc() && stop == end) co_return number;
  int64_t time_ms = 0;  // now
  if (!text.empty()) {
    constexpr std::string_view kUnits = "smhd";
    constexpr int64_t kSeconds[] = {1, 60, 3600, 86400};
    const size_t unit = stop + 1 == end ? kUnits.find(*stop) : kUnits.npos;
    if (error != std::errc() || unit == kUnits.npos || number > 100'000) {
      co_return Error{Code::invalid, "since=" + text + " is neither a log entry nor an age as 2h"};
    }
    time_ms = call.session->bus.wall_ms() - static_cast<int64_t>(number) * kSeconds[unit] * 1000;
  }
  DFS_AWAIT_VALUE(const FindEntryReply found, call.client().find_entry(FindEntry{time_ms}));
  co_return found.index;
}

// Empty: the request names none.
Result<std::string> path_of_events(const HttpRequest& request) {
  DFS_VALUE(std::string path, path_of_text(request.parameter("path")));
  if (const char* why = path.empty() ? nullptr : bad_path(path)) {
    return Error{Code::bad_name, path + ": " + why};
  }
  return path;
}

}  // namespace

// Everybody is told of what they may read; administrators also of nodes, heads and tasks, unless
// they ask for a path.
Answered follow_events(Call call) {
  DFS_AWAIT_VALUE(const LogIndex since, start_of(call));
  DFS_CO_VALUE(const std::string path, path_of_events(*call.request));
  const bool follow = call.request->parameter("follow") != "0";
  auto content = std::make_shared<EventContent>(call.session, follow);
  const bool all = path.empty() && (call.session->admin || call.session->user.empty());
  ReadEvents everything;
  everything.since = since;
  ReadChanges below;
  below.since = since;
  below.own = call.request->flag("own");
  if (!path.empty()) below.path = path;
  DFS_AWAIT_OK(all ? content->begin(everything) : content->begin(below));
  HttpResponse response;
  response.headers = {{"Content-Type", "text/event-stream"}, {"Cache-Control", "no-store"}};
  response.headers.emplace_back("X-Accel-Buffering", "no");  // else nginx holds events back
  response.content = std::move(content);
  response.content_size = Content::kUnknownSize;
  co_return response;
}

Answered list_activity(Call call) {
  DFS_CO_VALUE(const std::string path, path_of_events(*call.request));
  DFS_CO_VALUE(const uint64_t until, number_of(*call.request, "until", 0, UINT64_MAX));
  DFS_CO_VALUE(const uint64_t limit, number_of(*call.request, "limit", kActivityMax, kActivityMax));
  const ReadActivity request{path.empty() ? "/" : path, until, static_cast<uint32_t>(limit),
                             call.request->flag("own"), path.empty()};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  co_return answer_of(DFS_AWAIT(ask_within(call.client(), request, Duration::zero())));
}

}  // namespace dfs::gateway
