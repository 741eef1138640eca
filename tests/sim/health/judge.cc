#include "tests/sim/health/judge.h"

#include <set>

#include "actors/client/memory_files.h"
#include "messages/cluster/maintenance.h"
#include "messages/cluster/troubled_files.h"
#include "messages/crypto/saved_keys.h"

namespace dfs::sim {

using namespace std::chrono_literals;

namespace {

constexpr size_t kFilesSampled = 16;
constexpr size_t kJudgedFileBytes = 70'000;  // the heads do not keep such a file

template <class T>
Task<void> hand_to_judge(Task<Result<T>> flow, std::shared_ptr<std::optional<Result<T>>> to) {
  Result<T> result = co_await flow;
  to->emplace(std::move(result));
}

// A rule may have removed the file.
Task<void> note_if_unreadable(Client& client, std::string path, std::set<std::string>& failed) {
  TransferOptions options;
  options.deadline = 3s;
  const Result<TransferReport> read =
      DFS_AWAIT(client.get(path, std::make_shared<MemorySink>(), options));
  if (!read && read.code() != Code::not_found) failed.insert(path);
}

Task<Result<std::set<std::string>>> unreadable_among(Client& client,
                                                     std::vector<std::string> paths) {
  std::set<std::string> failed;
  TaskScope reads;
  for (const std::string& path : paths) reads.spawn(note_if_unreadable(client, path, failed));
  while (reads.size() > 0) DFS_AWAIT(sleep(client.bus(), 100ms));
  co_return failed;
}

template <class T>
void shuffle_for_judge(std::vector<T>& all, Random& random) {
  for (size_t left = all.size(); left > 1; --left)
    std::swap(all[left - 1], all[random.below(left)]);
}

}  // namespace

template <class T>
Result<T> HealthJudge::await(Task<Result<T>> flow) {
  const auto outcome = std::make_shared<std::optional<Result<T>>>();
  cluster_.client().scope().spawn(hand_to_judge(std::move(flow), outcome));
  cluster_.world.run_until([&] { return outcome->has_value(); }, 10min);
  return outcome->value_or(Error{Code::timeout, "it does not end"});
}

template <Request R>
Result<typename R::Reply> HealthJudge::ask(R request) {
  return await(ask_monitor(cluster_.client(), std::move(request)));
}

Result<void> HealthJudge::within(Duration limit, const std::function<Result<void>()>& attempt) {
  World& world = cluster_.world;
  for (const Duration end = world.now() + limit;; world.run_for(1s)) {
    Result<void> done = attempt();
    if (done || world.now() >= end) return done;
  }
}

Result<void> HealthJudge::check_no_finding() {
  return within(2min, [this]() -> Result<void> {
    DFS_VALUE(const ClusterStatus status, ask(GetStatus()));
    if (status.unsaved_keys) {
      DFS_VALUE(const SavedKeys saved, ask(ExportKeys()));
      DFS_CHECK(ask(ConfirmKeys{digest_of(saved.keys)}));
    }
    for (const HealthFinding& finding : status.findings) {
      const bool is_about_room =
          finding.code == "disk-filling" || finding.code == "repair-would-not-fit";
      if ((cluster_.is_nearly_full && is_about_room) || finding.muted_until_ms != 0) continue;
      return {Code::corrupt, "a cluster without faults has the finding " + to_json(finding)};
    }
    if (status.health != "ok") return {Code::corrupt, "no finding explains: " + status.reason};
    ++cluster_.findings.tally["health: no finding"];
    return {};
  });
}

Result<void> HealthJudge::check_count() {
  std::vector<std::string> sample = cluster_.paths();
  shuffle_for_judge(sample, random_);
  sample.resize(std::min(sample.size(), kFilesSampled));
  return within(kCountShows, [&] { return compare_count(sample); });
}

Result<void> HealthJudge::compare_count(const std::vector<std::string>& sample) {
  DFS_VALUE(std::set<std::string> failed, await(unreadable_among(cluster_.client(), sample)));
  if (failed.empty()) return {};
  const auto fault = [&](const std::string& text) {
    return Error{Code::corrupt, *failed.begin() + " cannot be read, but " + text};
  };
  DFS_VALUE(const ClusterStatus status, ask(GetStatus()));
  const FileTroubles& counts = status.troubled_files;
  if (status.health == "ok") return fault("the health is ok");
  if (status.may_fail.machines > 0) return fault(status.may_fail.text);
  if (counts.unreadable + counts.lost < failed.size())
    return fault("the count is " + to_json(counts));
  if (std::ranges::count(status.findings, severity::kCritical, &HealthFinding::severity) == 0)
    return fault("no finding is critical");
  ListTroubledFiles request;
  do {
    DFS_VALUE(const TroubledFileList page, ask(request));
    for (const TroubledFile& file : page.files) {
      if (file.snapshot.empty() && file.version.empty()) failed.erase(file.path);
    }
    request.after = page.next;
  } while (!request.after.empty());
  if (!failed.empty()) return fault("it is not listed");
  ++cluster_.findings.tally["health: unreadable files are counted"];
  return {};
}

Result<void> HealthJudge::change_in(const std::string& pool) {
  Client& client = cluster_.client();
  const std::string path = "/judge-" + std::to_string(random_.next());
  DFS_CHECK(await(client.make_dir(path, false)));
  DFS_CHECK(await(client.set_attributes({.path = path, .set_pool = true, .pool = pool})));
  TransferOptions options;
  options.deadline = 10s;
  const auto source = std::make_shared<MemorySource>(std::string(kJudgedFileBytes, 'j'));
  DFS_CHECK(await(client.put(source, path + "/file", options)));
  DFS_CHECK(await(client.remove(path, true)));
  return {};
}

Result<void> HealthJudge::check_service(const ClusterStatus& status, const std::string& promise) {
  ++cluster_.findings.tally["health: " + promise];
  const std::string broken = "the cluster said that " + promise + ", but ";
  for (const PoolView& pool : status.pools) {
    if (pool.retired) continue;
    const Result<void> changed = within(kCountShows, [&] { return change_in(pool.name); });
    if (!changed) {
      return {Code::corrupt, broken + "a change in the pool " + pool.name +
                                 " fails: " + changed.error().describe()};
    }
  }
  const Result<void> read = cluster_.read_all();
  return read ? read : Error{Code::corrupt, broken + read.error().describe()};
}

// The second round asks a cluster that has lost a machine already.
Result<void> HealthJudge::try_promises(std::vector<JudgedMachine> running) {
  shuffle_for_judge(running, random_);
  const auto stop = [&](size_t count) {
    for (; count > 0 && !running.empty(); --count, running.pop_back()) running.back().stop();
  };
  for (int round = 0; round < 2; ++round) {
    DFS_VALUE(const ClusterStatus status, ask(GetStatus()));
    if (status.health == "ok") DFS_CHECK(check_service(status, "all is ok"));
    const NodeId node = running.empty() ? 0 : running.back().node;
    const bool by_number = status.may_fail.machines > 0 && (node == 0 || random_.chance(0.5));
    if (!by_number && (node == 0 || !ask(MaintainNode{node}))) break;
    stop(by_number ? status.may_fail.machines : 1);
    const Duration shown = cluster_.world.now() + kStopShows;
    DFS_CHECK(check_service(status, by_number ? "machines may fail" : "a machine may stop"));
    if (round == 0 && cluster_.world.now() < shown)
      cluster_.world.run_for(shown - cluster_.world.now());
  }
  // Only a majority of the heads can count. A spare may have become one of them meanwhile.
  std::erase_if(running, [](const JudgedMachine& machine) { return machine.has_head(); });
  stop(2);
  return check_count();
}

}  // namespace dfs::sim
