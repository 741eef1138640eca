#include "actors/monitor/health/trend_keeper.h"

#include "messages/feature_levels.h"

namespace dfs {

namespace {

constexpr Duration kTrendsMeasured = std::chrono::seconds(5);
constexpr Duration kTrendsCopied = std::chrono::seconds(10);
constexpr Duration kTrendsSaved = std::chrono::minutes(5);

}  // namespace

void TrendKeeper::begin() {
  if (head_.settings.keeps_trends) scope_.spawn(keep());
}

void TrendKeeper::stop(std::function<void()> stopped) {
  scope_.clear();
  if (!loaded_) return stopped();
  saver_.spawn(finish(std::move(stopped)));
}

Task<void> TrendKeeper::finish(std::function<void()> stopped) {
  if (saving_) DFS_AWAIT(saved_.wait());
  DFS_AWAIT(save());
  stopped();
}

void TrendKeeper::on(const Envelope& envelope, const GetTrends&) {
  // The join leaves out what has become too old.
  Trends told{head_.replica.time_ms()};
  join_trends(told, trends_, told.time_ms);
  head_.service.answer_with(envelope, Result<Trends>(std::move(told)));
}

void TrendKeeper::on(const Envelope& envelope, const ShareTrends& request) {
  join_trends(trends_, request.known, head_.replica.time_ms());
  on(envelope, GetTrends());
}

Task<void> TrendKeeper::keep() {
  DFS_AWAIT(load());
  scope_.spawn(keep_copying());
  Instant saved = head_.bus.now();
  while (true) {
    measure();
    if (head_.bus.now() - saved >= kTrendsSaved && !saving_) {
      saved = head_.bus.now();
      saver_.spawn(save());
    }
    DFS_AWAIT(sleep(head_.bus, kTrendsMeasured));
  }
}

Task<void> TrendKeeper::keep_copying() {
  while (true) {
    DFS_AWAIT(sleep(head_.bus, kTrendsCopied));
    const MemberId leader = head_.replica.leader();
    const bool follows = leader != 0 && leader != head_.replica.id();
    if (!follows || head_.replica.level() < kServersLevel) continue;
    const ShareTrends request{trends_};
    const auto answer = DFS_AWAIT(head_.calls.ask("monitor", request));
    if (answer) join_trends(trends_, answer->message, answer->message.time_ms);
  }
}

void TrendKeeper::measure() {
  if (!head_.works()) return seen_.reset();
  TrendPoint point{head_.replica.time_ms()};
  CounterGrowth::Counters written;
  CounterGrowth::Counters read;
  for (const NodeView& node : head_.cluster.map().nodes) {
    const Heartbeat* const beat = head_.members.last(node.node);
    // Without a node that has not spoken yet, the space would seem to shrink.
    if (beat == nullptr && node.state == NodeState::up) return;
    if (beat == nullptr || node.standing == NodeStanding::out) continue;
    point.used_bytes += beat->used_bytes;
    point.total_bytes += beat->total_bytes;
    written[node.uuid] = beat->bytes_written;
    read[node.uuid] = beat->bytes_read;
  }
  const Instant now = head_.bus.now();
  if (!seen_) seen_ = Seen{now};
  point.covered_ms =
      static_cast<uint64_t>((now - std::exchange(seen_->at, now)) / std::chrono::milliseconds(1));
  point.bytes_written = seen_->written.take(std::move(written));
  point.bytes_read = seen_->read.take(std::move(read));
  point.requests = seen_->requests.take(count_requests_());
  add_measurement(trends_, point);
}

// Without a good file the series begin empty, and the other heads fill them.
Task<void> TrendKeeper::load() {
  const auto bytes = std::make_shared<Result<std::string>>(std::string());
  const std::function<void()> read = [bytes, &disk = disk_, path = file()] {
    *bytes = read_file(disk, path);
  };
  const Result<void> ran = DFS_AWAIT(run(head_.bus, read));
  loaded_ = true;
  if (!ran || !*bytes) co_return;
  const Result<Trends> kept = decode<Trends>(**bytes);
  if (kept) join_trends(trends_, *kept, std::max(head_.replica.time_ms(), head_.bus.wall_ms()));
}

Task<void> TrendKeeper::save() {
  saving_ = true;
  const std::function<void()> write = [&disk = disk_, path = file(), bytes = encode(trends_)] {
    (void)write_file_atomically(disk, path, bytes);
  };
  (void)DFS_AWAIT(run(head_.bus, write));
  saving_ = false;
  saved_.notify();
}

}  // namespace dfs
