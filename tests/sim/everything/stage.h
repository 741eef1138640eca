// What all parts of one run share.
#pragma once

#include <memory>
#include <optional>
#include <set>

#include "tests/sim/cluster.h"
#include "tests/sim/everything/ledger.h"
#include "tests/sim/everything/scenario.h"
#include "tests/sim/findings.h"

namespace dfs::sim::everything {

using Done = Task<Result<void>>;

// The directories that stay for the whole run.
inline constexpr const char* kWork = "/work";
inline constexpr const char* kLimited = "/work/limited";
inline constexpr const char* kArchive = "/archive";
inline constexpr const char* kSecret = "/work/secret";
inline constexpr const char* kVersioned = "/s3/versioned";
inline constexpr const char* kBallast = "/ballast";  // no user works there

struct Stage {
  explicit Stage(Scenario drawn)
      : scenario(std::move(drawn)),
        // In a full cluster, history yields before its time.
        ledger([this] { return world.processes().front()->right_wall_ms(); },
               in_ms(options.lifecycle_day),
               scenario.nearly_full ? 0 : in_ms(options.history_retention)),
        world(options.seed),
        cluster(world, options) {
    cluster.hand_out(saved_keys);
  }

  // It is an administrator's, and no harm hits it.
  Client& client() { return Cluster::client(cluster.checker()); }
  void count(const std::string& what, uint64_t times = 1) { findings.tally[what] += times; }
  // It shows in the output of --verbose.
  void tell(const std::string& who, const std::string& what) { world.trace("user", who, 0, what); }

  // Each node restarts with so many more bytes.
  void enlarge_disks(uint64_t bytes) {
    cluster.added_bytes += bytes;
    for (Process* node : cluster.storages()) {
      if (node->running()) node->kill(Crash::process);
    }
    cluster.start_all();
  }

  // Runs a flow of client() to its end.
  template <class T>
  Result<T> await(Task<Result<T>> flow) {
    const auto outcome = std::make_shared<std::optional<Result<T>>>();
    client().scope().spawn(keep(std::move(flow), outcome));
    const auto has_ended = [&] { return outcome->has_value(); };
    if (world.run_until(has_ended, std::chrono::minutes(10))) return std::move(**outcome);
    return Error{Code::timeout, "it does not end"};
  }
  // The same, where a failure is a fault. It returns whether the run may go on.
  bool must(const std::string& what, Done flow) {
    const Result<void> done = await(std::move(flow));
    if (!done) findings.fault(what + " fails: " + done.error().describe());
    return findings.good();
  }

  const Scenario scenario;
  const Options& options = scenario.options;
  Findings findings;
  Ledger ledger;  // the flows that end with the world still use it
  World world;
  Cluster cluster;
  std::set<ObjectId> left_alone;                     // a restore has told that their blocks stay
  std::string ticket;                                // of the administrator; empty without log-ins
  SealingKeys saved_keys = "the first sealing key";  // in the copy and the kit of the operator
  std::map<std::string, std::string>
      hidden_from;  // for each retired key: a path from after its end

 private:
  static int64_t in_ms(Duration time) { return time / std::chrono::milliseconds(1); }
  template <class T>
  static Task<void> keep(Task<Result<T>> flow, std::shared_ptr<std::optional<Result<T>>> outcome) {
    Result<T> result = co_await flow;
    outcome->emplace(std::move(result));
  }
};

}  // namespace dfs::sim::everything
