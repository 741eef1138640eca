// The users of a site. They write all the time, and they know what the cluster has acknowledged.
#pragma once

#include <map>

#include "tests/sim/content.h"
#include "tests/sim/health/judge.h"
#include "tests/sim/servers/site.h"

namespace dfs::sim::servers {

class Users {
 public:
  explicit Users(Site& site) : site_(site) {}

  void work();
  void rest();
  Result<void> fill_three_quarters();

  // A majority can store, so a directory and a file must succeed soon.
  Result<void> check_changes_go_on();
  // If the health is ok, each block must have all its copies.
  Result<void> check_health_is_true();
  // If a block has no copy, the map must show each live holder of its group as lacking.
  Result<void> check_map_is_true();
  Result<void> check_files();
  HealthJudge& judge() { return judge_; }

 private:
  Task<Result<void>> put(Client& client, uint64_t bytes, CopyLevel copies);
  Task<void> keep_writing();
  JudgedCluster as_judged();

  Site& site_;
  Random random_ = site_.random.fork();
  std::map<std::string, Content> files_;
  bool wants_work_ = false;
  bool is_working_ = false;
  HealthJudge judge_{as_judged()};
};

}  // namespace dfs::sim::servers
