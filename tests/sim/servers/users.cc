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
  (doubtful_ ? *doubtful_ : files_)[path] = content;
  co_return Result<void>();
}

Task<Result<void>> Users::put_any(Client& client, CopyLevel copies) {
  const bool is_large = !site_.scenario.is_nearly_full && random_.chance(0.5);
  return put(client, is_large ? random_.between(5000, 2 * kOnNodesBytes) : random_.below(2000),
             copies);
}

void Users::put_one() {
  (void)site_.await(put_any(site_.client(), CopyLevel::all));
}

// A disk may be lost at any moment, so these files need all their copies at once.
Task<void> Users::keep_writing() {
  Client& client = site_.users_client();
  while (wants_work_) {
    (void)DFS_AWAIT(put_any(client, CopyLevel::all));
    DFS_AWAIT(sleep(client.bus(), random_.between(0s, 2s)));
  }
  is_working_ = false;
}

Task<Result<void>> Users::enter(Client& client) {
  const LogIn request{kAdminName, {site_.password}};
  DFS_AWAIT_VALUE(const TicketReply reply, client.log_in(request));
  client.set_ticket(reply.ticket.bytes);
  co_return Result<void>();
}

Task<void> Users::write_until(Client& client, Duration end) {
  for (bool has_entered = false; site_.world.now() < end;) {
    if (has_entered) {
      (void)DFS_AWAIT(put_any(client, CopyLevel::standard));
    } else {
      const Result<void> entered = DFS_AWAIT(enter(client));
      has_entered = entered.ok();
    }
    DFS_AWAIT(sleep(client.bus(), random_.between(10ms, 600ms)));
  }
}

void Users::work_through(Client& client, Duration time) {
  client.scope().spawn(write_until(client, site_.world.now() + time));
}

std::string Users::any_file() {
  if (files_.empty()) return {};
  return std::next(files_.begin(), static_cast<ptrdiff_t>(random_.below(files_.size())))->first;
}

Task<void> Users::ask_until(Client& client, Duration end, std::string path) {
  (void)DFS_AWAIT(enter(client));
  while (site_.world.now() < end && answers_ && !files_.empty()) {
    const std::string asked = path.empty() ? any_file() : path;
    const Result<InodeInfo> seen = DFS_AWAIT(client.stat(asked));
    if (seen ? seen->size != files_.at(asked).size : seen.code() == Code::not_found) {
      answers_ = {Code::corrupt, "a client gets a wrong answer about " + asked + ": " +
                                     (seen ? to_json(*seen) : seen.error().describe())};
    }
    ++site_.findings.tally[seen ? "answers are right" : "answers are refused"];
    DFS_AWAIT(sleep(client.bus(), random_.between(1ms, 100ms)));
  }
}

Result<void> Users::check_answers(Client& client, Duration time, const std::string& path) {
  client.scope().spawn(ask_until(client, site_.world.now() + time, path));
  site_.world.run_for(time);
  return answers_;
}

Result<void> Users::check_rescue() {
  rest();
  const auto doubtful = *std::exchange(doubtful_, std::nullopt);
  bool has_moved = false;
  for (const auto& [path, content] : doubtful) {
    DFS_CHECK(site_.within(2min, "the rescue", [&]() -> Result<void> {
      const bool is_in_place = check_file(path, content).ok();
      const std::string found = is_in_place ? path : "/lost+found/admin" + path;
      DFS_CHECK(check_file(found, content));
      files_[found] = content;
      has_moved |= !is_in_place;
      site_.findings.tally["files are rescued"] += !is_in_place;
      return {};
    }));
  }
  site_.world.run_for(10s);
  const Result<void> told = site_.mute("files-rescued");
  return has_moved ? told : Result<void>();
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

Result<void> Users::check_file(const std::string& path, const Content& content) {
  const auto verdict = std::make_shared<SinkVerdict>();
  const Result<TransferReport> read =
      site_.await(site_.client().get(path, make_sink(content, false, verdict), {}));
  if (!read || !verdict->finished || !verdict->fault.empty())
    return {Code::corrupt, path + " is lost: " + (read ? verdict->fault : read.error().describe())};
  ++site_.findings.files_checked;
  return {};
}

Result<void> Users::check_files() {
  rest();
  for (const auto& [path, content] : files_) DFS_CHECK(check_file(path, content));
  return {};
}

}  // namespace dfs::sim::servers
