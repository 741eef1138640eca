#include "tests/sim/servers/users.h"

namespace dfs::sim::servers {

using namespace std::chrono_literals;

namespace {

constexpr uint64_t kOnNodesBytes = 70'000;  // the heads do not keep such a file

}  // namespace

Task<Result<void>> Users::put(Client& client, uint64_t bytes, CopyLevel copies) {
  const std::string path = "/file-" + std::to_string(++site_.findings.operations);
  const Content content{random_.next(), bytes};
  TransferOptions options;
  options.copies = copies;
  options.deadline = 10s;
  const Result<TransferReport> done =
      DFS_AWAIT(client.put(make_source(content, false), path, options));
  if (!done) {
    ++site_.findings.unknown;
    co_return done.error();
  }
  files_[path] = content;
  co_return Result<void>();
}

// A disk may be lost at any moment, so these files need all their copies at once.
Task<void> Users::keep_writing() {
  Client& client = site_.users_client();
  while (wants_work_) {
    const bool is_large = !site_.scenario.is_nearly_full && random_.chance(0.5);
    const uint64_t bytes =
        is_large ? random_.between(5000, 2 * kOnNodesBytes) : random_.below(2000);
    (void)DFS_AWAIT(put(client, bytes, CopyLevel::all));
    DFS_AWAIT(sleep(client.bus(), random_.between(0s, 2s)));
  }
  is_working_ = false;
}

JudgedCluster Users::as_judged() {
  const auto paths = [this] {
    std::vector<std::string> all;
    all.reserve(files_.size());
    for (const auto& file : files_) all.push_back(file.first);
    return all;
  };
  return {site_.world,
          site_.findings,
          std::bind_front(&Site::client, &site_),
          paths,
          [this] { return check_files(); },
          site_.scenario.is_nearly_full};
}

void Users::work() {
  wants_work_ = true;
  if (!std::exchange(is_working_, true)) site_.users_client().scope().spawn(keep_writing());
}

void Users::rest() {
  wants_work_ = false;
  site_.world.run_until([this] { return !is_working_; }, 5min);
}

Result<void> Users::fill_three_quarters() {
  constexpr uint64_t kFileBytes = 240'000;
  const uint64_t files =
      site_.scenario.capacity_bytes() * site_.members.size() / 2 * 3 / 4 / (256 << 10);
  for (uint64_t i = 0; i < files; ++i) {
    DFS_CHECK(site_.within(1min, "filling", [&] {
      return site_.await(put(site_.client(), kFileBytes, CopyLevel::all));
    }));
  }
  return {};
}

Result<void> Users::check_changes_go_on() {
  return site_.within(40s, "a change", [&]() -> Result<void> {
    const std::string path = "/directory-" + std::to_string(++site_.findings.operations);
    DFS_CHECK(site_.await(site_.client().make_dir(path, false)));
    return site_.await(put(site_.client(), kOnNodesBytes, CopyLevel::standard));
  });
}

// The heads hear of a fault with the next heartbeat, so the health must stay ok for a while.
Result<void> Users::check_health_is_true() {
  std::string fault;
  FsckOptions options;
  options.files_only = true;
  options.found = [&](const FsckFinding& finding) { fault = finding.path + ": " + finding.text; };
  for (int look = 0; look < 3; ++look) {
    fault.clear();
    const Result<FsckSummary> summary = site_.await(site_.client().fsck(options));
    const Result<ClusterStatus> status = site_.await(site_.client().status());
    if (summary) site_.findings.blocks_checked += summary->blocks;
    if (!status || status->health != "ok" || fault.empty()) return {};
    site_.world.run_for(2s);
  }
  return {Code::corrupt, "the health is ok, but " + fault};
}

Result<void> Users::check_map_is_true() {
  return site_.within(10s, "a true map", [this]() -> Result<void> {
    DFS_VALUE(const ClusterMap map, site_.await(site_.client().map()));
    Result<void> truth;
    FsckOptions options;
    options.files_only = true;
    options.found = [&](const FsckFinding& finding) {
      if (finding.fault != FsckFault::no_copy) return;
      const GroupView& group = *std::ranges::find(map.groups, finding.group, &GroupView::group);
      for (const NodeView& node : map.nodes) {
        if (node.state == NodeState::up && group.holds(node.node) && !group.lacks(node.node))
          truth = {Code::corrupt, "a node counts as complete, but " + finding.text};
      }
    };
    DFS_CHECK(site_.await(site_.client().fsck(options)));
    return truth;
  });
}

Result<void> Users::check_files() {
  rest();
  for (const auto& file : files_) {
    const auto verdict = std::make_shared<SinkVerdict>();
    const Result<TransferReport> read =
        site_.await(site_.client().get(file.first, make_sink(file.second, false, verdict), {}));
    if (!read || !verdict->finished || !verdict->fault.empty())
      return {Code::corrupt,
              file.first + " is lost: " + (read ? verdict->fault : read.error().describe())};
    ++site_.findings.files_checked;
  }
  return {};
}

}  // namespace dfs::sim::servers
