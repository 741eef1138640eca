// The users of a site. They write all the time, and they know what the cluster has acknowledged.
#pragma once

#include <map>
#include <optional>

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
  void put_one();  // it may fail
  // A program on the machine writes for so long. Its process must outlive that.
  void work_through(Client& client, Duration time);

  // The files from now on may be acknowledged by a timeline that loses.
  void expect_fork() { doubtful_.emplace(); }
  // Each of those must soon be in its place, or in /lost+found with a finding.
  Result<void> check_rescue();
  // For so long, the client asks for the files from before a fork, or for the file `path`. It may
  // get no answer, but no wrong one.
  Result<void> check_answers(Client& client, Duration time, const std::string& path = {});
  std::string any_file();  // empty if there is none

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
  Task<Result<void>> put_any(Client& client, CopyLevel copies);
  Task<void> keep_writing();
  Task<void> write_until(Client& client, Duration end);
  Task<void> ask_until(Client& client, Duration end, std::string path);
  Task<Result<void>> enter(Client& client);
  Result<void> check_file(const std::string& path, const Content& content);
  JudgedCluster as_judged();

  Site& site_;
  Random random_ = site_.random.fork();
  std::map<std::string, Content> files_;
  std::optional<std::map<std::string, Content>> doubtful_;
  Result<void> answers_;
  bool wants_work_ = false;
  bool is_working_ = false;
  HealthJudge judge_{as_judged()};
};

}  // namespace dfs::sim::servers
