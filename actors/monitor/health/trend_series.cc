#include "actors/monitor/health/trend_series.h"

#include <algorithm>

namespace dfs {

namespace {

// By steps, so a clock that goes back a little drops nothing.
bool is_in_range(const TrendRange& range, const TrendPoint& point, int64_t now_ms) {
  const int64_t age = now_ms / range.step_ms - point.time_ms / range.step_ms;
  return point.time_ms > 0 && age >= 0 && age < static_cast<int64_t>(range.steps);
}

// Each of two leaders may have seen traffic that the other one has missed.
TrendPoint joined_point(const TrendPoint& a, const TrendPoint& b) {
  TrendPoint point = b.covered_ms > a.covered_ms ? b : a;
  point.bytes_written = std::max(a.bytes_written, b.bytes_written);
  point.bytes_read = std::max(a.bytes_read, b.bytes_read);
  point.requests = std::max(a.requests, b.requests);
  return point;
}

}  // namespace

void add_measurement(Trends& trends, const TrendPoint& measured) {
  for (const TrendRange& range : kTrendRanges) {
    TrendPoints& points = trends.*range.points;
    std::erase_if(
        points, [&](const TrendPoint& old) { return !is_in_range(range, old, measured.time_ms); });
    TrendPoint sum = measured;
    if (!points.empty() && points.back().time_ms / range.step_ms == sum.time_ms / range.step_ms) {
      const TrendPoint& begun = points.back();
      sum.covered_ms += begun.covered_ms;
      sum.bytes_written += begun.bytes_written;
      sum.bytes_read += begun.bytes_read;
      sum.requests += begun.requests;
      points.pop_back();
    }
    points.push_back(sum);
  }
}

void join_trends(Trends& into, const Trends& other, int64_t now_ms) {
  for (const TrendRange& range : kTrendRanges) {
    std::map<int64_t, TrendPoint> by_step;
    const auto take = [&](const TrendPoints& points) {
      for (const TrendPoint& point : points) {
        if (!is_in_range(range, point, now_ms)) continue;
        TrendPoint& kept = by_step.emplace(point.time_ms / range.step_ms, point).first->second;
        kept = joined_point(kept, point);
      }
    };
    TrendPoints& joined = into.*range.points;
    take(joined);
    take(other.*range.points);
    joined.clear();
    for (const auto& [step, point] : by_step) joined.push_back(point);
  }
}

uint64_t CounterGrowth::take(Counters now) {
  uint64_t growth = 0;
  for (const auto& [name, count] : now) {
    const auto known = before_.find(name);
    if (known == before_.end()) continue;
    growth += count >= known->second ? count - known->second : count;
  }
  before_ = std::move(now);
  return growth;
}

}  // namespace dfs
