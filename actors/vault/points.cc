#include "actors/vault/points.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <span>
#include <tuple>

#include "actors/replica/log/log_record.h"
#include "actors/vault/base_parts.h"
#include "actors/vault/timelines.h"

namespace dfs::vault {

std::string moment_text(int64_t time_ms) {
  const std::time_t seconds = time_ms / 1000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S", &parts);
  return text.data() + ("." + std::to_string(1000 + time_ms % 1000).substr(1)) + "Z";
}

Result<std::vector<VaultTimeline>> timelines_of(Store& store,
                                                const std::vector<VaultPoint>& points) {
  std::vector<VaultTimeline> all;
  for (const VaultPoint& name : points) {
    if (all.empty() || all.back().newest.writer != name.writer) all.emplace_back();
    all.back().newest = name;
  }
  for (VaultTimeline& timeline : all) {
    if (timeline.newest.writer == 1) continue;
    const Result<Point> point = store.get_as<Point>(point_name(timeline.newest));
    if (point.code() == Code::unavailable) return point.error();
    if (point) timeline.origin = point->origin;
  }
  return all;
}

Result<void> check_reached(const Point& point, const AppliedRow& reached) {
  if (reached.index == point.at.index && reached.hash == point.at.hash) return {};
  return {Code::conflict, "at log entry " + std::to_string(point.at.index) +
                              ", the table differs from that of the heads; restore with dfsd " +
                              point.release + ", which wrote the point"};
}

Result<void> PointReader::list() {
  points_.clear();
  for (NamePage page{{""}, true}; page.more;) {
    DFS_VALUE(page, patiently([&] { return store_.list(kPoints, page.names.back()); }));
    for (const std::string& name : page.names) {
      if (const std::optional<VaultPoint> point = parse_point_name(name)) points_.push_back(*point);
    }
  }
  return {};
}

Result<void> PointReader::list_or_explain() {
  const Result<void> label = patiently([&] { return store_.check_label(); });
  if (!label && !is_bad_key(label.code())) return label.error();
  DFS_CHECK(list());
  if (points_.empty()) {
    return Error{
        Code::not_found,
        label ? "the vault " + store_.address() +
                    " has no point; its first copy had not ended, or the points were "
                    "deleted. In a bucket with versions, remove the delete markers"
              : "there is no vault at " + store_.address() + "; check the kit and the endpoint"};
  }
  return {};
}

Result<FoundPoint> PointReader::find(int64_t until_ms, uint64_t timeline) {
  DFS_CHECK(list_or_explain());
  return find_listed(until_ms, timeline);
}

Result<FoundPoint> PointReader::choose(int64_t until_ms, uint64_t timeline) {
  if (timeline != 0) return find(until_ms, timeline);
  DFS_CHECK(list_or_explain());
  DFS_VALUE(const std::vector<VaultTimeline> all, timelines());
  std::vector<VaultTimeline> candidates;  // each ends at the wanted time
  for (const VaultTimeline& each : without_overruled(all)) {
    const auto newest = std::ranges::find_last_if(points_, [&](const VaultPoint& point) {
      return point.writer == each.newest.writer && point.time_ms <= until_ms;
    });
    if (!newest.empty()) candidates.push_back({newest.front(), each.origin});
  }
  if (candidates.size() < 2)
    return find_listed(until_ms, candidates.empty() ? 0 : candidates.front().newest.writer);
  DFS_VALUE(FoundPoint found, find_listed(until_ms, candidates.back().newest.writer));
  candidates.back().origin = found.point.origin;  // an old kit may not open the later points
  if (is_one_line(candidates)) return found;
  return Error{Code::usage, "the vault " + store_.address() +
                                " has a fork of timelines, and each side has changes that the "
                                "other lacks; choose one with --vault-timeline NUMBER"};
}

Result<FoundPoint> PointReader::find_listed(int64_t until_ms, uint64_t timeline) {
  if (timeline != 0 && !std::ranges::contains(points_, timeline, &VaultPoint::writer)) {
    return Error{Code::not_found, "the vault " + store_.address() + " has no timeline " +
                                      std::to_string(timeline) + "; its last one is " +
                                      std::to_string(points_.back().writer)};
  }
  int64_t oldest_ms = INT64_MAX;  // of those that are too young
  for (auto name = points_.rbegin(); name != points_.rend(); ++name) {
    if (timeline != 0 && name->writer != timeline) continue;
    if (name->time_ms > until_ms) oldest_ms = std::min(oldest_ms, name->time_ms);
    if (name->time_ms > until_ms) continue;
    Result<Point> point = patiently([&] { return store_.get_as<Point>(point_name(*name)); });
    if (point) return FoundPoint{*name, std::move(*point)};
    // The list may still show a point that was pruned.
    if (point.code() == Code::not_found) continue;
    if (point.code() != Code::corrupt) return point.error();
    point.error().text += ", or this kit is older than a change of the sealing key";
    // Such a kit opens all points up to the change, and no later one.
    const auto opens = [this](const VaultPoint& each) {
      return store_.get(point_name(each)).code() != Code::corrupt;
    };
    auto closed = name.base() - 1;
    if (closed != points_.begin() && !opens(closed[-1]))
      closed = std::partition_point(points_.begin(), closed, opens);
    return with_advice(point.error(), closed->writer, closed->index);
  }
  const std::string lack = oldest_ms == INT64_MAX
                               ? " lists points that are gone"
                               : " has no point as old as " + moment_text(until_ms) +
                                     "; its oldest one is of " + moment_text(oldest_ms);
  return Error{Code::not_found, "the vault " + store_.address() + lack +
                                    ". In a bucket with versions, remove the delete markers"};
}

Result<std::vector<VaultTimeline>> PointReader::timelines() {
  return patiently([&] { return timelines_of(store_, points_); });
}

Error PointReader::with_advice(Error error, uint64_t writer, LogIndex before) const {
  if (!is_bad_key(error.code)) return error;
  return {Code::corrupt, error.text + "; repair the bucket" + way_back(writer, before)};
}

std::string PointReader::way_back(uint64_t writer, LogIndex before) const {
  for (auto name = points_.rbegin(); name != points_.rend(); ++name) {
    if (std::tie(name->writer, name->index) >= std::tie(writer, before)) continue;
    return ", or go back to an earlier point with --at " + moment_text(name->time_ms);
  }
  return "";
}

Result<void> PointReader::unpack_base(const Chain& chain, const SealingKeys& secret, Disk& disk,
                                      const std::string& directory) {
  BaseParts base(secret, disk, directory);
  for (uint32_t part = 0; part < chain.parts; ++part) {
    const Result<Payload> bytes = patiently([&] { return store_.get(part_name(chain, part)); });
    if (!bytes) return with_advice(bytes.error(), chain.writer, chain.base);
    DFS_CHECK(base.add(bytes->view()));
  }
  return base.finish();
}

Result<void> PointReader::load(const Point& point, const SealingKeys& secret, Replay& replay,
                               Disk& disk, const std::string& directory) {
  const Chain& chain = point.chain;
  if (Result<void> unpacked = unpack_base(chain, secret, disk, directory); !unpacked) {
    (void)disk.remove_tree(directory);
    return unpacked;
  }
  DFS_CHECK(replay.table().restore(disk, directory));
  DFS_CHECK(replay.load());
  const std::vector<std::string> names = names_of(chain);
  for (const std::string& name : std::span(names).subspan(chain.parts)) {
    const LogIndex first = replay.applied().index + 1;
    const Result<Payload> bytes = patiently([&] { return store_.get(name); });
    if (!bytes) return with_advice(bytes.error(), chain.writer, first);
    DFS_VALUE(const LogEntries entries, decode_entries(bytes->view()));
    DFS_CHECK(replay.apply(entries));
  }
  Result<void> reached = check_reached(point, replay.applied());
  if (!reached) reached.error().text += way_back(chain.writer, chain.base + 1);
  return reached;
}

}  // namespace dfs::vault
