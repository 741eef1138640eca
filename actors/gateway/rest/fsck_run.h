// The one fsck that a gateway runs in the background, and what the last one has found.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs::gateway {

struct FsckFaultView {
  std::string fault;  // as name_of() says
  std::string path;   // empty: it is about a group or a node
  std::string text;
  bool former = false;  // it is about a former version
  DFS_FIELDS(fault, path, text, former)
};
struct FsckView {
  std::string state = "none";  // or "running", "done", "stopped", "failed"
  std::string path = {};
  int64_t began_ms = 0;
  int64_t ended_ms = 0;
  uint64_t files = 0;
  uint64_t bytes = 0;
  uint64_t fault_count = 0;
  std::vector<FsckFaultView> faults = {};  // the first ones
  std::string trouble = {};                // why it has failed
  DFS_FIELDS(state, path, began_ms, ended_ms, files, bytes, fault_count, faults, trouble)
};

class FsckRun {
 public:
  static constexpr size_t kFaultsKept = 200;
  using Check = std::function<Task<Result<FsckSummary>>(FsckOptions)>;

  explicit FsckRun(Bus& bus) : bus_(bus) {}

  // `check` lives until the run ends. Error: `conflict`, another one runs.
  Result<void> start(const std::string& path, Check check);
  void stop();
  const FsckView& view() const { return view_; }

 private:
  Task<void> run(Check check);
  void end_as(const char* state);

  Bus& bus_;
  FsckView view_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs::gateway
