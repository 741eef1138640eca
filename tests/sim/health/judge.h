// Holds the health of a cluster against what its users can really do. An error is a fault.
#pragma once

#include <functional>

#include "actors/client/ask.h"
#include "tests/sim/findings.h"
#include "tests/sim/world.h"

namespace dfs::sim {

struct JudgedMachine {
  NodeId node = 0;  // 0: it has none
  std::function<bool()> has_head;
  std::function<void()> stop;
};

struct JudgedCluster {
  World& world;
  Findings& findings;
  std::function<Client&()> client;                  // an administrator's
  std::function<std::vector<std::string>()> paths;  // of the acknowledged files
  std::function<Result<void>()> read_all;           // and compare their bytes
  bool is_nearly_full = false;                      // which is worth a warning
};

class HealthJudge {
 public:
  // The manual gives these times: until a stopped machine shows, and until its files are counted.
  static constexpr Duration kStopShows = std::chrono::seconds(10);
  static constexpr Duration kCountShows = std::chrono::seconds(30);

  explicit HealthJudge(JudgedCluster cluster) : cluster_(std::move(cluster)) {}

  // All faults have ended, so all findings must end. It saves the keys, as an operator does.
  Result<void> check_no_finding();
  // It reads some files. Each one that fails must be counted and listed, and rules out "ok".
  Result<void> check_count();
  // Stops machines while the cluster allows it, and then more. The caller starts them again.
  Result<void> try_promises(std::vector<JudgedMachine> running);

 private:
  template <class T>
  Result<T> await(Task<Result<T>> flow);
  template <Request R>
  Result<typename R::Reply> ask(R request);
  Result<void> within(Duration limit, const std::function<Result<void>()>& attempt);
  Result<void> compare_count(const std::vector<std::string>& sample);
  Result<void> check_service(const ClusterStatus& status, const std::string& promise);
  Result<void> change_in(const std::string& pool);

  JudgedCluster cluster_;
  Random random_ = cluster_.world.random().fork();
};

}  // namespace dfs::sim
