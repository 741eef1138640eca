// ListenBucketNotification of MinIO: the events of a bucket from now on, as lines of JSON.
#include "actors/gateway/events/records.h"
#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/formats/notification.h"
#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

// Each listener lets the leader read all new events of the log.
constexpr size_t kListenersMax = 128;
constexpr size_t kListenersOfUserMax = 32;
constexpr Duration kListenerLookPeriod = std::chrono::milliseconds(250);
constexpr Duration kListenerLookMax = std::chrono::seconds(2);
// Only a write shows that a client has gone, so this also frees its place.
constexpr uint32_t kPingSecondsMax = 10;
constexpr const char* kPingLine = "{\"Records\":null}\n";

// The rules of a bucket must allow both actions, because events show keys.
Task<Result<void>> authorize_listener(Call& call) {
  DFS_AWAIT_OK(authorize(call, "ListenBucketNotification"));
  const bool is_lent = call.lent != nullptr;
  DFS_AWAIT_OK(authorize(call, "ListBucket"));
  if (!is_lent) call.lent = {};
  co_return Result<void>();
}

// It shows whether the rights of the files allow a listing.
ListKeys first_key_of(const ReadKeyEvents& query) {
  return {query.bucket, Listed::keys, query.filter.prefix, "/", "", "", 1};
}

Result<EventFilter> filter_in_query(const HttpRequest& request) {
  EventFilter filter{
      {request.parameter("events")}, prefix_of(request), request.parameter("suffix")};
  for (const auto& [name, value] : request.repeated) {
    if (name == "events") filter.names.push_back(value);
  }
  DFS_CHECK(check_filter(filter));
  return filter;
}

// It reads from the heads only when the client has taken the last lines, so nothing piles up.
class Listener : public Content {
 public:
  Listener(const Call& call, ReadKeyEvents query, Duration ping)
      : request_(call.request),
        call_{request_,      call.settings, call.uploads, call.downloads,
              call.sessions, call.signers,  call.buckets, call.traffic},
        user_(call.signer.session->user),
        query_(std::move(query)),
        ping_(ping) {
    call_.signer = call.signer;
    call_.operation = call.operation;
    call_.bucket = call.bucket;
    call_.name = call.name;
    call_.claim = call.claim;
    ++call_.traffic.listeners[user_];
  }
  ~Listener() override {
    if (--call_.traffic.listeners[user_] == 0) call_.traffic.listeners.erase(user_);
  }

  bool endless() const override { return true; }
  bool ahead() const override { return false; }

  Task<Result<Pieces>> next() override {
    const Instant until = call_.bus().now() + ping_;
    std::string lines = std::exchange(begun_, true) ? "" : kPingLine;
    while (lines.empty() && call_.bus().now() < until) {
      if (!std::exchange(more_, false)) DFS_AWAIT(sleep(call_.bus(), kListenerLookPeriod));
      Result<std::string> read = DFS_AWAIT(read_lines());
      if (!read && !is_retryable(read.code())) co_return read.error();
      if (read) lines = std::move(*read);
    }
    if (lines.empty()) lines.append(kPingLine);
    co_return Pieces(1, Payload::of(std::move(lines)));
  }

 private:
  // The key may have ended, or the policy or the rights of the files may have changed.
  Task<Result<void>> authorize_again() {
    const Instant now = call_.bus().now();
    DFS_AWAIT_VALUE(const SharedRules rules, call_.buckets.rules_of(call_.name.bucket));
    if (rules == call_.rules && now < allowed_until_) co_return Result<void>();
    call_.rules = rules;
    allowed_until_ = {};
    DFS_AWAIT_OK(call_.identify(call_.claim));
    DFS_AWAIT_OK(authorize_listener(call_));
    // A listener still hears of the last keys of a bucket that is gone.
    const auto listed =
        DFS_AWAIT(ask_within(call_.client(), first_key_of(query_), kListenerLookMax));
    if (!listed && listed.code() != Code::not_found) co_return listed.error();
    allowed_until_ = now + KnownBuckets::kKept;
    co_return Result<void>();
  }

  Task<Result<std::string>> read_lines() {
    DFS_AWAIT_OK(authorize_again());
    DFS_AWAIT_VALUE(const KeyEventPage page, ask_within(call_.client(), query_, kListenerLookMax));
    if (!page.lost.empty()) {
      call_.bus().log(Level::warn, "a listener has missed events",
                      {{"user", user_}, {"bucket", call_.bucket}, {"why", page.lost}});
      co_return Error{Code::expired, page.lost};
    }
    // The right may have ended while the heads read. The next look then has the rights that are
    // left.
    const std::shared_ptr<Session> reader = call_.acting();
    DFS_AWAIT_OK(authorize_again());
    if (reader != call_.acting()) co_return std::string();
    query_.place = page.next;
    more_ = page.more;
    std::string lines;
    for (const KeyEvent& event : page.events) lines += listener_json(event);
    co_return lines;
  }

  HttpRequest request_;
  Call call_;
  const std::string user_;
  ReadKeyEvents query_;
  const Duration ping_;
  Instant allowed_until_{};
  bool begun_ = false;
  bool more_ = false;
};

Result<void> check_room_for_listener(const Call& call) {
  size_t all = 0;
  size_t own = 0;
  for (const auto& [user, count] : call.traffic.listeners) {
    all += count;
    if (user == call.signer.session->user) own = count;
  }
  const bool has_users = !call.settings.ticket.empty();
  if (all < kListenersMax && (own < kListenersOfUserMax || !has_users)) return {};
  return fault("SlowDown", "a gateway has at most 128 listeners, and 32 of one user");
}

}  // namespace

Reply listen_to_bucket(Call& call) {
  DFS_AWAIT_OK(authorize_listener(call));
  DFS_CO_VALUE(EventFilter filter, filter_in_query(call.request));
  DFS_CO_VALUE(const uint32_t ping, call.limit("ping", kPingSecondsMax));
  ReadKeyEvents query{call.name.bucket, std::move(filter)};
  DFS_AWAIT_OK(call.ask(first_key_of(query)));
  DFS_AWAIT_VALUE(const FindEntryReply now, call.ask(FindEntry{}));
  query.place = {now.index + 1};
  DFS_CO_CHECK(check_room_for_listener(call));
  HttpResponse response{200,
                        {{"Content-Type", "text/event-stream"}, {"Cache-Control", "no-store"}}};
  response.headers.emplace_back("X-Accel-Buffering", "no");
  response.content =
      std::make_shared<Listener>(call, std::move(query), std::chrono::seconds(std::max(ping, 1u)));
  response.content_size = Content::kUnknownSize;
  co_return response;
}

}  // namespace dfs::gateway::s3
