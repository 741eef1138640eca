#include "actors/client/capacity.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <set>

namespace dfs {

namespace {

constexpr ErasureCode kUsualCodes[] = {{2, 1}, {3, 1}, {2, 2}, {4, 1}, {3, 2}, {4, 2},
                                       {6, 2}, {6, 3}, {8, 2}, {8, 3}, {8, 4}, {10, 4}};
constexpr int64_t kForecastDayMs = 24 * 3'600'000;
constexpr int64_t kForecastBasisMsMin = 5 * 60'000;
constexpr int64_t kForecastBasisMsMax = 7 * kForecastDayMs;
constexpr double kForecastMsMax = 3653.0 * kForecastDayMs;

uint64_t room_for_writers(const Heartbeat& beat, const std::string& disk_class) {
  ClassSpace space{"", beat.total_bytes, beat.used_bytes, beat.accepts_writes, beat.kept};
  if (!disk_class.empty()) {
    const ClassSpace* const found = find_class(beat.classes, disk_class);
    if (found == nullptr) return 0;
    space = *found;
  }
  const uint64_t kept = space.kept.for_repairs + space.kept.for_node;
  return space.accepts_writes ? space.free_bytes() - std::min(space.free_bytes(), kept) : 0;
}

// Of each machine, or of each node; the largest first.
std::vector<uint64_t> free_rooms(const ClusterStatus& status, const std::string& disk_class,
                                 bool by_machine) {
  std::map<std::string, uint64_t> by_name;
  for (const NodeStatus& node : status.nodes) {
    const NodeView& view = node.view;
    if (view.standing != NodeStanding::in || !view.has_class(disk_class)) continue;
    const bool is_shared = by_machine && !view.host.empty();
    by_name[is_shared ? view.host : "/" + std::to_string(view.node)] +=
        room_for_writers(node.heartbeat, disk_class);
  }
  std::vector<uint64_t> rooms;
  rooms.reserve(by_name.size());
  for (const auto& [name, room] : by_name) rooms.push_back(room);
  std::ranges::sort(rooms, std::greater<>());
  return rooms;
}

// How many bytes each of `width` copies or shards can have. A place takes only one of each block,
// so one that is much larger than the others cannot be filled.
uint64_t room_of_each_share(const std::vector<uint64_t>& rooms, size_t width) {
  if (width == 0 || rooms.size() < width) return 0;
  uint64_t rest = std::accumulate(rooms.begin(), rooms.end(), uint64_t{0});
  for (size_t i = 0; width > 1 && rooms[i] > rest / width; ++i, --width) rest -= rooms[i];
  return rest / width;
}

PoolChoice choice_among(const std::vector<uint64_t>& rooms, uint32_t replicas, ErasureCode code) {
  const Redundancy redundancy(replicas, code);
  const uint32_t width = redundancy.nodes();
  return {replicas,
          code.is_set() ? code.text() : "",
          width,
          rooms.size() >= width,
          width - redundancy.nodes_to_read(),
          (100 * redundancy.nodes_to_read() + width / 2) / width,
          room_of_each_share(rooms, width) * redundancy.nodes_to_read(),
          rooms.size() > width};
}

// The finest points that there are for each time.
TrendPoints points_for_forecast(const Trends& trends) {
  TrendPoints points;
  for (const TrendRange& range : kTrendRanges) {
    const int64_t end_ms = points.empty() ? INT64_MAX : points.front().time_ms;
    TrendPoints older = trends.*range.points;
    std::erase_if(older, [&](const TrendPoint& point) {
      return point.time_ms >= end_ms || point.time_ms < trends.time_ms - kForecastBasisMsMax;
    });
    points.insert(points.begin(), older.begin(), older.end());
  }
  return points;
}

}  // namespace

PoolChoices pool_choices(const ClusterStatus& status, const std::string& disk_class) {
  const std::vector<uint64_t> rooms = free_rooms(status, disk_class, true);
  std::set<std::string> classes;
  for (const NodeStatus& node : status.nodes) {
    for (const ClassSize& each : node.view.classes) classes.insert(each.name);
  }
  PoolChoices all{static_cast<uint32_t>(rooms.size()), {classes.begin(), classes.end()}};
  for (uint32_t copies = 1; copies <= kReplicasMax; ++copies) {
    all.choices.push_back(choice_among(rooms, copies, {}));
  }
  for (const ErasureCode code : kUsualCodes) all.choices.push_back(choice_among(rooms, 0, code));
  return all;
}

PoolFreeSpace free_space_of(const ClusterStatus& status, const PoolView& pool) {
  const Redundancy redundancy = pool.redundancy();
  // With too few machines, the copies go to several nodes of one.
  std::vector<uint64_t> rooms = free_rooms(status, pool.disk_class, true);
  if (rooms.size() < redundancy.nodes()) rooms = free_rooms(status, pool.disk_class, false);
  const size_t width = std::min<size_t>(redundancy.nodes(), rooms.size());
  const uint64_t share = room_of_each_share(rooms, width);
  const size_t of_content = redundancy.nodes_to_read();
  return {share * width, width < of_content ? 0 : share * of_content};
}

SpaceForecast space_forecast(const ClusterStatus& status, const Trends& trends) {
  SpaceForecast forecast;
  if (!status.pools.empty()) {
    const PoolFreeSpace space = free_space_of(status, status.pools.front());
    forecast.free_bytes = space.disk_bytes;
    forecast.content_bytes = space.content_bytes;
  }
  const TrendPoints points = points_for_forecast(trends);
  double growth = 0;
  int64_t basis_ms = 0;
  for (size_t i = 1; i < points.size(); ++i) {
    // A disk that comes or goes brings its used space along, and that is no growth.
    const auto [least, most] = std::minmax(points[i - 1].total_bytes, points[i].total_bytes);
    if (most - least > most / 1000) continue;
    growth +=
        static_cast<double>(points[i].used_bytes) - static_cast<double>(points[i - 1].used_bytes);
    basis_ms += points[i].time_ms - points[i - 1].time_ms;
  }
  if (basis_ms < kForecastBasisMsMin) return forecast;
  const double per_ms = growth / static_cast<double>(basis_ms);
  forecast.basis_ms = basis_ms;
  forecast.bytes_per_day = std::llround(per_ms * kForecastDayMs);
  const auto free_bytes = static_cast<double>(forecast.free_bytes);
  if (per_ms > 0 && free_bytes / per_ms < kForecastMsMax) {
    forecast.full_in_ms = std::llround(free_bytes / per_ms);
  }
  return forecast;
}

}  // namespace dfs
